package history

import "slices"

// HasMovedReaderOf reports whether a group of any written move consumes a matching topic, on either cluster. It stays
// true after a cluster has forgotten that group's offsets (offsets.retention.minutes).
func (h *History) HasMovedReaderOf(matches func(topic string) bool) bool {
	isReader := func(g GroupMove) bool { return slices.ContainsFunc(slices.Concat(g.SourceTopics, g.Topics), matches) }
	return slices.ContainsFunc(h.Written, func(e Entry) bool { return slices.ContainsFunc(e.Groups, isReader) })
}

package lag

import "maps"

// History keeps each partition's Progress from one round of a long-running command to the next. A round may measure a
// partition several times, each time against the last finished round. The zero value is an empty History.
type History struct{ finished, current map[Key]*Progress }

// Key names a source partition of a flow.
type Key struct {
	Flow, Topic string
	Partition   int32
}

// forgetAfterMs is how long a partition is remembered once it is no longer seen. Its history should survive an outage of
// the cluster, but not stay for ever after the topic was deleted.
const forgetAfterMs = 3_600_000

// Earlier returns the partition's progress in the last finished round that saw it, or nil.
func (h *History) Earlier(k Key) *Progress { return h.finished[k] }

// Add records a partition's progress in the current round, unless one of its logs could not be read.
func (h *History) Add(k Key, p Progress) {
	if !p.memory.hasTargetEnd {
		return
	}
	if h.current == nil {
		h.finished, h.current = map[Key]*Progress{}, map[Key]*Progress{}
	}
	h.current[k] = &p
}

// FinishRound makes the latest measurements the basis of the next round. nowMs is by this host's clock.
func (h *History) FinishRound(nowMs int64) {
	maps.Copy(h.finished, h.current)
	clear(h.current)
	maps.DeleteFunc(h.finished, func(_ Key, p *Progress) bool { return nowMs-p.memory.seenMs > forgetAfterMs })
}

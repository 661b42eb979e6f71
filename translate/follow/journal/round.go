package journal

import (
	"time"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// round is one journal line: the offsets that were about to be committed.
type round struct {
	Time     int64             `json:"time"` // ms
	TopicIDs map[string]string `json:"topicIds"`
	Writes   []topicWrite      `json:"writes"`
}

type topicWrite struct {
	Group   string `json:"group"`
	Created bool   `json:"created,omitempty"` // the group did not exist
	Topic   string `json:"topic"`
	// Moves holds plain commits compactly, as {partition, old offset, new offset}. Commits that have a leader epoch or metadata, or no old
	// offset, are in Rows instead.
	Moves [][3]int64               `json:"moves,omitempty"`
	Rows  []apply.JournalPartition `json:"rows,omitempty"`
}

func roundOf(at time.Time, changes []apply.GroupOffsetChange, topicID func(string) string) round {
	const usualWidth = 32 // typical number of partitions per topic
	out := round{Time: at.UnixMilli(), TopicIDs: map[string]string{}}
	for _, c := range changes {
		for i, r := range c.Partitions {
			if i == 0 || r.Topic != c.Partitions[i-1].Topic {
				out.Writes = append(out.Writes, topicWrite{
					Group:   c.Group,
					Created: !c.Existed,
					Topic:   r.Topic,
					Moves:   make([][3]int64, 0, min(len(c.Partitions)-i, usualWidth)),
				})
				out.TopicIDs[r.Topic] = topicID(r.Topic)
			}
			if w := &out.Writes[len(out.Writes)-1]; isOffsetOnly(r.Before) && isOffsetOnly(r.To) {
				w.Moves = append(w.Moves, [3]int64{int64(r.Partition), r.Before.Offset, r.To.Offset})
			} else {
				w.Rows = append(w.Rows, r)
			}
		}
	}
	return out
}

func isOffsetOnly(c *plan.CommittedOffset) bool { return c != nil && *c == *plan.OffsetOnly(c.Offset) }

func (w topicWrite) rows() []apply.JournalPartition {
	out := w.Rows
	for _, m := range w.Moves {
		out = append(out, apply.JournalPartition{Topic: w.Topic, Partition: int32(m[0]), Before: plan.OffsetOnly(m[1]), To: plan.OffsetOnly(m[2])})
	}
	return out
}

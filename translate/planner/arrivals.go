package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Arrival is the last move that brought a group to the source, which has since been lost.
//
// The move has replaced the group's offsets there. A state file or checkpoint from before it is still a lower bound if
// it is not above the new offset. If it is, the group was rewound or the log was truncated. For example, the file has
// 150, and the group returned at 100: the translation of 150 may skip 50 records.
type Arrival struct {
	Time    int64                          // when the offsets were written, in Unix ms
	Offsets map[kafka.TopicPartition]int64 // empty if the move's plan cannot be read
	// Drill, if not nil, has the offsets that a later drill has read on the source. They show a rewind in the same way.
	Drill *Arrival
}

// supersedes reports whether an offset is older than the move, and is not known to be a lower bound. The zero Arrival
// supersedes nothing.
func (a Arrival) supersedes(tp kafka.TopicPartition, last lastKnownOffset) bool {
	if drill := a.Drill; drill != nil && last.at < drill.Time && last.from.Offset > drill.Offsets[tp] {
		return true
	}
	readAt := last.at
	if last.basis == plan.FromCheckpoint {
		readAt -= checkpointDelayMs
	}
	return a.Time > 0 && readAt < a.Time && last.from.Offset > a.Offsets[tp]
}

// isAfter allows for translate, which saves its time in whole seconds.
func (a Arrival) isAfter(savedAt int64) bool { return savedAt/1000 < a.Time/1000 }

// reportStaleState adds a caveat on the groups that have moved since the state file saved their offsets.
func (d *Draft) reportStaleState() {
	if d.sel.State == nil {
		return
	}
	var subjects []plan.CaveatSubject
	for _, g := range d.groups {
		if d.sel.Arrivals[g.group.Group].isAfter(d.translationsSavedAt(g)) {
			subjects = append(subjects, plan.CaveatSubject{Group: g.group.Group})
		}
	}
	if len(subjects) > 0 {
		d.addCaveat(d.staleStateCaveat(subjects))
	}
}

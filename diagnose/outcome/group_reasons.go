package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// groupReasons gathers from a group's partitions why it has its outcome.
type groupReasons struct {
	faulty        *finding.PartitionResult // the worst partition that has a warning or an error
	duplicates    finding.DuplicateParts
	dueSeconds    int64
	notArriving   map[kafka.TopicPartition]*finding.CountRange
	empty         int
	belowLogStart int
}

func (g *groupReasons) add(r *finding.PartitionResult) {
	if r.Disposition == finding.DispositionFaulty && (g.faulty == nil || Rank(r.Outcome) > Rank(g.faulty.Outcome)) {
		g.faulty = r
	}
	g.duplicates, g.dueSeconds = g.duplicates.Plus(r.DuplicateParts), max(g.dueSeconds, r.Resume.DueSeconds)
	if r.LacksNewRecords {
		if g.notArriving == nil {
			g.notArriving = map[kafka.TopicPartition]*finding.CountRange{}
		}
		g.notArriving[kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}] = r.Resume.Unreplicated
	}
	if r.Resume.IsBelowLogStart {
		g.belowLogStart++
	} else if r.Resume.IsEmptyWithoutOffset {
		g.empty++
	}
}

func (g *groupReasons) writeTo(out *finding.GroupOutcome) {
	if g.faulty != nil {
		out.Code = g.faulty.Status.Code
	}
	out.DuplicatesFrom, out.DueSeconds, out.NotArriving = g.duplicates.Largest(), g.dueSeconds, g.notArriving
	out.EmptyWithoutOffset, out.BelowLogStart = g.empty, g.belowLogStart
}

package cutover

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// replicationLagWait returns a Wait that lists the topics with unreplicated records. It lists none in a failover,
// because a lost source replicates nothing more.
func replicationLagWait(p *plan.Plan) Wait {
	if isMadeWithoutSource(p) {
		return Wait{Kind: WaitLag}
	}
	return lagWaitOf(p.LogEnds)
}

// lagWaitOf returns a Wait with the total of the partitions' unreplicated records, and the topics that have any.
func lagWaitOf(ends []plan.LogEnd) Wait {
	w := Wait{Kind: WaitLag}
	for _, e := range ends {
		if e.Unreplicated > 0 {
			w.Names = append(w.Names, e.From.Topic)
			w.Records = w.Records + e.Unreplicated
		}
	}
	w.Names = sorted.Set(w.Names)
	return w
}

// lastKnownLag returns the replication lag of a lost source as the state file has it, or nil if none was recorded. The
// result sums the measured partitions, and has the time of the oldest measurement.
func lastKnownLag(p *plan.Plan) *history.LastKnownLag {
	lag := &history.LastKnownLag{TotalPartitions: len(p.LogEnds)}
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			at, err := time.Parse(time.RFC3339, s.MeasuredAt)
			if c.Kind != plan.CaveatUnknownDataLoss || err != nil || s.Records == nil {
				continue
			}
			if lag.Time.IsZero() || at.Before(lag.Time) {
				lag.Time = at
			}
			lag.Offsets, lag.Partitions = lag.Offsets+*s.Records, lag.Partitions+1
		}
	}
	if lag.Partitions == 0 {
		return nil
	}
	return lag
}

// limitLagToCommits lowers the replication lag in p.LogEnds, for topics whose producers keep running, to the
// unreplicated records that the groups have already consumed. The move need only wait for those, since they would
// become duplicates. The later records reach the groups through MirrorMaker 2 after the move.
func (r *route) limitLagToCommits(p *plan.Plan) {
	rows := map[kafka.TopicPartition][]*plan.Row{}
	for _, row := range p.Rows() {
		if row.SourceCommit != nil {
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}
			rows[tp] = append(rows[tp], row)
		}
	}

	for i := range p.LogEnds {
		e := &p.LogEnds[i]
		if role := r.roleOf(e.From.Topic); role == history.ProducersStay || role == history.ProducersElsewhere {
			e.Unreplicated, e.IsKnown = consumedLag(*e, rows[e.From])
		}
	}
}

// consumedLag returns the most unreplicated records that any group has consumed in a partition. Each row is the plan's
// entry for one group in that partition.
//
// For example, if the source log ends at 100, its last 30 records are unreplicated, and a group has committed 90, the
// result is 30 - (100 - 90) = 20.
func consumedLag(e plan.LogEnd, rows []*plan.Row) (records int64, isKnown bool) {
	isKnown = true
	for _, row := range rows {
		switch {
		case row.Verdict.FoundFirstUnconsumed():
		case row.Unreplicated > 0:
			records = max(records, row.Unreplicated)
		case e.IsKnown:
			records = max(records, e.Unreplicated-(row.SourceEnd-row.SourceOffset()))
		default:
			isKnown = false
		}
	}

	if e.IsKnown { // a commit beyond the log end is never replicated
		records = min(records, e.Unreplicated)
	}
	return records, isKnown
}

package quiet

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// limitLagToCommits lowers the replication lag in p.LogEnds, for topics whose producers keep running, to the
// unreplicated records that the groups have already consumed. The move need only wait for those, since they would
// become duplicates. The later records reach the groups through MirrorMaker 2 after the move.
func limitLagToCommits(s *situation.Situation, p *plan.Plan) {
	rows := map[kafka.TopicPartition][]*plan.Row{}
	for _, row := range p.Rows() {
		if row.SourceCommit != nil {
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}
			rows[tp] = append(rows[tp], row)
		}
	}

	for i := range p.LogEnds {
		e := &p.LogEnds[i]
		if role := producer.RoleOf(s, e.From.Topic); role == history.ProducersStay || role == history.ProducersElsewhere {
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

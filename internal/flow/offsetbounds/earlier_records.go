package offsetbounds

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// The offset syncs make a rewind look harmless: whatever precedes it comes again. That is not so if the records before it have
// another origin than those after it.

// EarlierRecordsBelow returns the Obstacle for resuming at a target offset above such records, or nil. It is never certain, since
// only the records themselves show whether the source has them.
func EarlierRecordsBelow(row flow.GroupPartition, offset int64) *Obstacle {
	backlog := row.BacklogOfOldSource()
	kind, records, most := RecordsOfOldSource, proof.Range(backlog.Target), backlog.Most
	if reversal := row.Reversal(); reversal != nil {
		if left := proof.Range(reversal.MayBeLeftBehind); left.Len() > 0 {
			kind, records, most = LeftByOppositeFlow, left, left.Len()
		}
	}
	if records.Len() == 0 {
		return nil
	}
	logStart := row.TargetPartition().OrZero().Start.OrZero()
	passed := records.Intersect(proof.Range{Start: max(logStart, provedOffset(row, row.SourceOffset().ValueOr(-1))), End: offset})
	if passed.Len() <= 0 {
		return nil
	}
	return &Obstacle{Kind: kind, Offset: offset, Safe: passed.Start, Skipped: finding.CountBetween(0, min(most, passed.Len()))}
}

func describeEarlierRecords(row flow.GroupPartition, o *Obstacle, subject string) string {
	f := row.Flow
	if o.Kind == RecordsOfOldSource {
		return fmt.Sprintf("%s was recreated on %s while the group was behind, and %s is past %s of the old topic",
			row.Topic, f.Source, subject, o.Skipped.WithNoun("unconsumed record"))
	}
	if row.Reversal().ReplicatedBack == nil {
		return fmt.Sprintf("the direction of replication was reversed. %s-%d on %s has %s from before that which may never have "+
			"reached %s, and %s is past those", row.Topic, row.Part, f.Target, o.Skipped.WithNoun("record"), f.Source, subject)
	}
	return fmt.Sprintf("%s. Before them lie %s that may never have reached %s, and %s is past those",
		DescribeReplicatedBack(f, fmt.Sprintf("%s-%d", row.Topic, row.Part), row.Reversal().ReplicatedBack),
		o.Skipped.WithNoun("record"), f.Source, subject)
}

// DescribeReplicatedBack says that a flow has appended replicas to their originals. where names the partitions or topics.
func DescribeReplicatedBack(f *flow.Flow, where string, records *finding.CountRange) string {
	return fmt.Sprintf("the direction of replication was reversed, and %s has replicated %s of %s back to %s, which has them twice",
		f.Name(), records.WithNoun("record"), where, f.Target)
}

package planner

import (
	"math"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Failovers holds the rows (one per group and partition) of the plans with which groups failed over from a lost
// cluster. The keys are the partitions of that cluster.
type Failovers map[kafka.TopicPartition][]*plan.Row

// addFailover records in the mapping of a failback how far the partition had been replicated when its cluster was lost.
// That matters if the topic has the same name on both clusters: the records that are replicated back then follow those
// that were never replicated. forward has the offset syncs of the flow along which the groups failed over.
func (p *drafter) addFailover(mapping *partitionMapping, forward OffsetSyncsRef) {
	// The rows are those of the failover, so their source is the target of this failback, and vice versa.
	var failover account.Failover
	for _, row := range p.sel.Failovers[mapping.To.TopicPartition] {
		if IDsDiffer(row.TopicID, mapping.targetTopicID) { // the topic was recreated since
			continue
		}
		failover.HasHappened = true
		failover.SourceEnd = max(failover.SourceEnd, row.TargetLogEnd)
		if row.SourceCommit != nil && row.Verdict.FoundFirstUnconsumed() {
			failover.ReplicatedTo = max(failover.ReplicatedTo, row.SourceOffset())
		}
	}
	if !failover.HasHappened {
		return
	}

	forward.SyncedPartition.Partition = mapping.To.Partition
	if syncs, _ := syncsIn(p.snap, forward); syncs != nil {
		// Later syncs count too, since the forward flow may have caught up when the lost cluster returned. But if it
		// has run after the flow that replicates back, it was given new start offsets, and only its syncs from before
		// the failover count.
		last := int64(math.MaxInt64)
		hasRunAfterReturnFlow := mapping.alternative != nil && mapping.Syncs.IsFailback
		if hasRunAfterReturnFlow {
			last = failover.SourceEnd - 1
		}
		failover.ReplicatedTo = max(failover.ReplicatedTo, p.syncedTargetOffset(forward, last)+1)
	}
	if failover.ReplicatedTo == 0 { // nothing is known
		failover.ReplicatedTo = mapping.target.OrZero().Start.OrZero()
	}

	mapping.Syncs.Topics.Failover = failover
	if mapping.alternative != nil {
		mapping.alternative.Syncs.Topics.Failover = failover
	}
}

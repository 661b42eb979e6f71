package planner

import (
	"math"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Failovers has, by partition of a cluster, the rows of the plans with which groups left it when it was lost.
type Failovers map[kafka.TopicPartition][]*plan.Row

// addFailover tells the check of a failback how far a partition was replicated when its cluster was lost. That matters if
// the topic has one name on both clusters: the records that come back then follow those that were never replicated.
// forward has the offset syncs of the flow along which the groups failed over.
func (p *drafter) addFailover(c *partitionMapping, forward OffsetSyncsRef) {
	var f account.Failover
	for _, row := range p.sel.Failovers[c.To.TopicPartition] {
		if idsDiffer(row.TopicID, c.targetTopicID) {
			continue
		}
		f.HasHappened, f.SourceEnd = true, max(f.SourceEnd, row.TargetLogEnd)
		if row.SourceCommit != nil && row.Verdict.FoundFirstUnconsumed() {
			f.ReplicatedTo = max(f.ReplicatedTo, row.SourceOffset())
		}
	}
	if !f.HasHappened {
		return
	}
	forward.SyncedPartition.Partition = c.To.Partition
	if syncs, _ := syncsIn(p.snap, forward); syncs != nil {
		// The flow may have caught up when the cluster returned. But if it has run after the return flow, it was given
		// new start offsets, and its later syncs say nothing about the records in between.
		last := int64(math.MaxInt64)
		if hasRunAfterReturnFlow := c.alternative != nil && c.Syncs.IsFailback; hasRunAfterReturnFlow {
			last = f.SourceEnd - 1
		}
		f.ReplicatedTo = max(f.ReplicatedTo, p.syncedTargetOffset(forward, last)+1)
	}
	if f.ReplicatedTo == 0 { // nothing is known
		f.ReplicatedTo = c.target.OrZero().Start.OrZero()
	}
	c.Syncs.Topics.Failover = f
	if c.alternative != nil {
		c.alternative.Syncs.Topics.Failover = f
	}
}

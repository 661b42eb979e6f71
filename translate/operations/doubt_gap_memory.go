package operations

import (
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const (
	// maxUnseen lets the counts outlast an outage of a cluster, but not a deleted topic for ever.
	maxUnseen = 24 * time.Hour
	// maxRememberedHoles limits the holes of one partition. The oldest go first.
	maxRememberedHoles = 256
)

// gapMemory has the counts of earlier snapshots, so that a hole is read once, and a loss outlasts the source's retention.
type gapMemory map[logPair]rememberedGaps

// logPair identifies a source log and its target log. Without topic ids (KIP-516, 2.8), any rewind may mean a new topic.
type logPair struct {
	flow, topic        string
	partition          int32
	sourceID, targetID string
	rewinds            int64
}

type rememberedGaps struct {
	snapshot.GapRead
	newestSync int64 // its source offset
	seenAtMs   int64
}

func logPairOf(row flow.GroupPartition) logPair {
	f := row.Flow
	pair := logPair{flow: f.Name(), topic: row.Topic, partition: row.Part}
	pair.sourceID, pair.targetID = f.Src.TopicID(row.Topic), f.Dst.TopicID(row.TargetTopicName)
	if pair.sourceID == "" || pair.targetID == "" {
		pair.rewinds = row.SyncSummary().OrZero().Rewinds
	}
	return pair
}

// recall returns the counts that still hold.
func (m gapMemory) recall(row flow.GroupPartition) snapshot.GapRead {
	earlier := m[logPairOf(row)]
	targetStart := row.TargetPartition().OrZero().Start.OrZero()
	earlier.Holes = slices.DeleteFunc(slices.Clone(earlier.Holes), func(counted loss.Hole) bool {
		// The connector's stored offset and the target's log end are read at different times. A hole that ends at them has
		// no exact end, and would make the next one look larger once replication has gone on.
		hasSameEnd := func(h loss.Hole) bool {
			return h.Source.End == counted.Source.End && h.Target.End == counted.Target.End
		}
		isOvertaken := counted.Source.End > earlier.newestSync && !slices.ContainsFunc(offsetbounds.HolesOf(row).All, hasSameEnd)
		return isOvertaken || counted.Target.End < targetStart
	})
	return earlier.GapRead
}

func (m *gapMemory) keep(row flow.GroupPartition, read snapshot.GapRead, nowMs int64) {
	if *m == nil {
		*m = gapMemory{}
	}
	read.Holes = read.Holes[max(0, len(read.Holes)-maxRememberedHoles):]
	(*m)[logPairOf(row)] = rememberedGaps{read, row.SyncSummary().OrZero().Newest.Upstream, nowMs}
}

func (m gapMemory) forgetUnseen(nowMs int64) {
	maps.DeleteFunc(m, func(_ logPair, r rememberedGaps) bool { return nowMs-r.seenAtMs > maxUnseen.Milliseconds() })
}

package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// recordAtZero is the record at offset 0 of a source partition, with the oldest offset sync, which is of a later record.
type recordAtZero struct {
	wire.ListedOffset
	oldestSync snapshot.Sync
}

// compareAtZero looks up the records at offset 0 of the target. It returns the timestamps that tell something. If the target has
// fewer offsets than the source, the same record shows that they are missing in the middle. If it has enough only because of older
// records, or most of its records are older, those may be of an earlier topic.
func (c *collector) compareAtZero(ctx context.Context, f *snapshot.Flow, onSource []recordAtZero) (telling []snapshot.FirstRecordTimes) {
	dst, policy := c.byAlias[f.Target], f.ReplicationPolicy(mm2.Version{})
	targetTopic := func(r recordAtZero) string { return policy.TargetTopicName(f.Source, r.Topic) }
	onSource = lists.Filter(onSource, func(r recordAtZero) bool {
		p := dst.partition(targetTopic(r), r.Partition)
		return p != nil && p.Start.ValueOr(-1) == 0
	})
	isLocal := dst.localTopics(ctx, sorted.Set(lists.Map(onSource, targetTopic)))
	if onSource = lists.Filter(onSource, func(r recordAtZero) bool { return isLocal[targetTopic(r)] }); len(onSource) == 0 {
		return nil
	}

	queries := lists.Map(onSource, func(r recordAtZero) wire.ListOffsetsQuery { return firstRecordQuery(targetTopic(r), r.Partition) })
	var ofFirstAsNew []wire.ListOffsetsQuery
	var older []int // indexes into telling
	var oldestSyncs []snapshot.Sync
	for i, first := range dst.Client.ListOffsets(ctx, queries) {
		source := onSource[i]
		times := snapshot.FirstRecordTimes{Topic: source.Topic, Partition: source.Partition, OnSource: source.Timestamp, OnTarget: first.Timestamp}
		switch hasFewer := source.oldestSync.Downstream < source.oldestSync.Upstream; {
		case first.Err != nil || first.Offset != 0 || first.Timestamp <= 0:
		case hasFewer && times.OnTarget == times.OnSource:
			telling = append(telling, times)
		case times.OnTarget < times.OnSource:
			queries[i].Timestamp = times.OnSource
			ofFirstAsNew, older, telling = append(ofFirstAsNew, queries[i]), append(older, len(telling)), append(telling, times)
			oldestSyncs = append(oldestSyncs, source.oldestSync)
		}
	}
	if len(older) == 0 {
		return telling
	}
	for n, asNew := range dst.Client.ListOffsets(ctx, ofFirstAsNew) {
		times, surplus := telling[older[n]], oldestSyncs[n].Downstream-oldestSyncs[n].Upstream
		times.FirstAsNew = asNew.Offset
		if asNew.Err == nil && asNew.Offset > surplus && (surplus >= 0 || times.AreMostOlder(oldestSyncs[n].Downstream)) {
			telling[older[n]] = times
		}
	}
	return slices.DeleteFunc(telling, func(t snapshot.FirstRecordTimes) bool { return t.OnTarget < t.OnSource && t.FirstAsNew <= 0 })
}

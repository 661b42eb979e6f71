package cutover

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// failoverEnds brackets, by target topic and partition, the offset at which the replicated records ended in an earlier failover.
type failoverEnds struct {
	// lowest is where the return flow starts. If it is too low, old records come back as duplicates.
	lowest map[string][]int64
	// highest limits where a failback looks for the records that the failover left behind.
	highest map[string][]int64
}

// findEndsAtFailover reads the ends of renamed topics, which only MirrorMaker 2 writes. Under the same name, the producers' records
// follow, so it translates the source's log end offset: that stops before the first record which only the target has.
func (r *runner) findEndsAtFailover(ctx context.Context, found *checkResult) (ends failoverEnds, _ error) {
	var shared, renamed []string
	for _, t := range topicMoves(found.plan) {
		if t.Topic == t.TargetTopic {
			shared = append(shared, t.Topic)
		} else {
			renamed = append(renamed, t.TargetTopic)
		}
	}
	present, targetErr := r.to.endsOfExisting(ctx, slices.Concat(shared, renamed))
	sourceEnds, sourceErr := r.from.endsOfExisting(ctx, filter(shared, func(topic string) bool { return present[topic] != nil }))
	ends = failoverEnds{lowest: maps.Clone(present), highest: present}
	if err := cmp.Or(targetErr, sourceErr); err != nil || len(sourceEnds) == 0 {
		return ends, err
	}
	for topic := range sourceEnds {
		ends.lowest[topic] = make([]int64, len(present[topic])) // a partition without a translation returns from its start
	}
	p, err := r.translateLogEnds(ctx, sourceEnds)
	if err != nil {
		return ends, err
	}
	topics := map[endQuality][]string{}
	for _, row := range p.Rows() {
		if int(row.Partition) >= len(present[row.Topic]) {
			continue
		}
		end, quality := endOfReplicas(row)
		ends.lowest[row.Topic][row.Partition], topics[quality] = end, append(topics[quality], row.Topic)
		if quality != lowerBound {
			ends.highest[row.Topic][row.Partition] = end
		}
	}
	if names := sorted.Set(topics[lowerBound]); len(names) > 0 {
		found.notef("In %s, records from before the failover may be replicated back, as duplicates.", flow.JoinTruncated(names, 5))
	}
	if names := sorted.Set(topics[assumedEnd]); len(names) > 0 {
		found.notef("In %s, not all records could be compared. If MirrorMaker 2 has replicated there since the producers started on %q, "+
			"some of their records may not be replicated back.", flow.JoinTruncated(names, 5), r.toInfo.Alias)
	}
	return ends, nil
}

// endQuality says how well the end of the replicated records in a partition is known.
type endQuality int

const (
	exactEnd   endQuality = iota
	assumedEnd            // exact, unless records of producers lie among replicas that were not compared
	lowerBound
)

const (
	// signsOfProducers pass over records that the source does not account for. Here those are what must be replicated back.
	signsOfProducers = proof.AssumeSurplusIsRepeat | proof.AssumeUnknownProducerIsLater | proof.AssumeEarlierReplicator |
		proof.AssumeOtherProducersNotNeeded | proof.AssumeOlderRecordsNotNeeded | proof.AssumeTransformed
	uncomparedRecords = proof.AssumeOnlyReplicas | proof.AssumeDeletedOriginsConsumed
)

// endOfReplicas takes the translation of a source partition's log end offset.
func endOfReplicas(row *plan.Row) (int64, endQuality) {
	switch {
	case !row.HasAcceptedOffset() || row.Level == proof.Unverified || row.Skipped > 0:
		return 0, lowerBound
	case row.Assumptions&signsOfProducers != 0:
		return min(row.AssumedRange.Start, *row.TargetOffset), lowerBound
	case row.Basis != plan.ByRecords || row.Duplicates > 0:
		return *row.TargetOffset, lowerBound
	case row.Assumptions&uncomparedRecords != 0:
		return *row.TargetOffset, assumedEnd
	}
	return *row.TargetOffset, exactEnd
}

// selectionOfEnds accepts any number of duplicates, and none of the run's flags that allow a skip.
func selectionOfEnds(ends map[string][]int64) planner.Selection {
	sel := planner.Selection{Options: plan.Options{MaxDuplicates: math.MaxInt64}}
	for _, topic := range slices.Sorted(maps.Keys(ends)) {
		for id, end := range ends[topic] {
			at := kafka.TopicPartition{Topic: topic, Partition: int32(id)}
			sel.GrouplessOffsets = append(sel.GrouplessOffsets, plan.GrouplessOffset{TopicPartition: at, Offset: end})
		}
	}
	return sel
}

func (r *runner) translateLogEnds(ctx context.Context, ends map[string][]int64) (*plan.Plan, error) {
	s := r.Session.Fork()
	defer s.Close()
	o := r.planningOptions()
	keepOnlyFlow(s, o.Flow)
	pl, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return nil, err
	}
	p, _, err := pl.Plan(ctx, selectionOfEnds(ends))
	return p, err
}

package follow

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// This file reports target offsets in partitions in which a group's source offset was deleted or has expired. follow never
// rewinds those: without a commit, nothing shows what the group's owners intend.

// readTopics returns the source topics that the group reads.
func (g *group) readTopics() []string {
	reader := uncommitted.Reader{Subscriptions: g.onSource.subscriptions}
	for _, o := range g.source {
		reader.CommittedTopics = append(reader.CommittedTopics, o.Topic)
	}
	return reader.Topics()
}

// orphanedPartitions returns the source partitions that the group reads without a commit, and in which its target offset may
// be above the log start.
func (f *Follower) orphanedPartitions(g *group) (out []kafka.TopicPartition) {
	for _, o := range g.target {
		topic := f.sourceTopics[o.Topic]
		_, isCommitted := findCommitted(g.source, topic, o.Partition)
		isAtLogStart := o.Offset <= g.logStarts[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}]
		if !isCommitted && !isAtLogStart && int(o.Partition) < len(f.source.topics[topic].Partitions) {
			out = append(out, kafka.TopicPartition{Topic: topic, Partition: o.Partition})
		}
	}
	if len(out) == 0 {
		return nil
	}
	topics := g.readTopics()
	out = slices.DeleteFunc(out, func(tp kafka.TopicPartition) bool { return !slices.Contains(topics, tp.Topic) })
	slices.SortFunc(out, kafka.TopicPartition.Compare)
	return out
}

// evaluateStaleOffsets compares the groups' orphaned target offsets with the translation of the source's log start offset.
func (f *Follower) evaluateStaleOffsets(ctx context.Context, groups []*group, now time.Time) error {
	standIns := f.atSourceLogStarts(ctx, groups)
	if len(standIns) == 0 {
		return nil
	}
	draft, err := f.newPlanDraft(f.config.Selection, standIns, now)
	if err != nil {
		return err
	}
	requests := draft.OffsetsToTranslate()
	for i := range requests {
		requests[i].CompareOffsets = nil // counting the records would read them in every round
	}
	options := f.roundOptions(f.config.FetchOptions)
	options.KeepsProgress = false // that has had its share of this round
	answers, err := f.syncs.TranslateOffsets(ctx, []fetch.Cluster{f.source.reader(), f.target.reader()}, requests, options)
	if err != nil {
		return err
	}
	for i, x := range requests {
		g := f.groups[x.Group]
		if at, hasOffset := findCommitted(g.target, x.To.Topic, x.To.Partition); hasOffset {
			g.status.worsen(staleOffsetStatus(g, g.target[at], x.Offset, &answers[i]))
			g.scheduleRetry(now)
		}
	}
	return nil
}

// atSourceLogStarts returns copies of the groups with orphaned partitions, whose only commits are the log start offsets there.
// An offset that cannot be read counts as 0.
func (f *Follower) atSourceLogStarts(ctx context.Context, groups []*group) (standIns []*group) {
	partitions := map[kafka.TopicPartition]bool{}
	for _, g := range groups {
		orphaned := f.orphanedPartitions(g)
		if len(orphaned) == 0 {
			continue
		}
		standIn := *g
		standIn.source = nil
		for _, tp := range orphaned {
			partitions[tp] = true
			standIn.source = append(standIn.source, wire.CommittedOffset{Topic: tp.Topic, Partition: tp.Partition, Epoch: kafka.NoLeaderEpoch})
		}
		standIns = append(standIns, &standIn)
	}
	if len(standIns) == 0 {
		return nil
	}
	logs := f.source.logsOf(ctx, partitions)
	for _, g := range standIns {
		for i, o := range g.source {
			g.source[i].Offset = logs[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}].Start
		}
	}
	return standIns
}

// staleOffsetStatus takes a commit on the target, and the translation a of the source's log start offset.
func staleOffsetStatus(g *group, commit wire.CommittedOffset, sourceStart int64, a *planner.TranslationResult) GroupStatus {
	p := uncommitted.Partition{Offset: commit.Offset, Target: proof.Range{End: commit.Offset}}
	p.MayHaveExpired = uncommitted.Expiry{IsSubscribed: len(g.onSource.subscriptions) > 0}.IsPossible()
	if a.Target != nil {
		p.Target = proof.Range{Start: a.Target.Start, End: a.Target.End}
	}
	if a.Source != nil {
		p.Source = &proof.Range{Start: a.Source.Start, End: a.Source.End}
	}
	if found, isFound := a.BestTranslation(sourceStart); isFound {
		// Markers and compaction leave offsets without records, so the distance is only an upper bound.
		p.Passed = &loss.Count{Min: min(1, max(0, commit.Offset-found.High)), Max: max(0, commit.Offset-found.Offset)}
	}

	start, verb := p.Start(), "may"
	switch {
	case start.Effect == uncommitted.Skips:
		verb = "would"
	case !start.Effect.IsStale():
		return replayStatus(start)
	}
	because := fmt.Sprintf("%s-%d is at offset %d, but the group has no offset for it on the source: a failover %s skip the earlier records",
		commit.Topic, commit.Partition, commit.Offset, verb)
	fix := fmt.Sprintf("if they must be consumed, %s; or run on the target: kafka-consumer-groups.sh --delete-offsets --group %s --topic %s:%d",
		manualRewindHint, finding.ShellQuote(g.targetID), commit.Topic, commit.Partition)
	return GroupStatus{StateWouldSkipRecords, codes.PlanWouldSkip, because, fix}
}

// replayStatus returns the status of a partition without a commit whose offset skips nothing.
func replayStatus(start uncommitted.Start) GroupStatus {
	if start.Replayed.Max > 0 {
		return GroupStatus{State: StateAtLogStart}
	}
	return GroupStatus{}
}

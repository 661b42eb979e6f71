package outcome

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Uncommitted is a replicated partition that a group reads, and in which it is known to have no commit on the source.
type Uncommitted struct {
	Row flow.GroupPartition
	uncommitted.Start
	// decidesOutcome is set if the group's offset on the target is known not to be its own progress. Before a move it is
	// not set, since the move replaces that offset.
	decidesOutcome bool
}

// IsStale reports whether the group's offset on the target skips records or may do so.
func (u Uncommitted) IsStale() bool {
	return u.decidesOutcome && u.Effect.IsStale()
}

// HasOutcome reports whether the partition has an outcome of its own, although the group has no commit in it.
func (u Uncommitted) HasOutcome() bool { return u.IsStale() || u.awaitsPartition() }

// awaitsPartition reports whether the partition was added on the source, and has records that the target lacks so far.
func (u Uncommitted) awaitsPartition() bool {
	row := u.Row
	isAdded := row.TargetPartition().Absent() && row.Flow.Dst.Topic(row.TargetTopicName) != nil
	return isAdded && u.Skipped.Max > 0 && isJudgedAsStandby(row)
}

// Decide returns the outcome of a partition that has one.
func (u Uncommitted) Decide() Decision {
	row, offset := u.Row, u.Row.TargetOffset().OrZero()
	if u.awaitsPartition() {
		why := describeMissingPartition(row)
		resume := &finding.ResumePoint{Why: why, DueSeconds: row.Flow.TopicDiscoveryDeadlineMs() / 1000}
		resume.Unreplicated = finding.CountBetween(0, u.Skipped.Max)
		return Decision{Assessment: pendingAt(finding.StageReplication, why), row: row}.with(finding.OutcomePending, resume)
	}
	resume := &finding.ResumePoint{
		TargetOffset: &offset,
		Duplicates:   finding.CountOf(u.Replayed),
		Loss:         finding.Loss{Skipped: finding.CountOf(u.Skipped), Unreplicated: finding.CountBetween(0, 0)},
		Why:          fmt.Sprintf("it has no commit in %s-%d on %s, but offset %d on %s", row.Topic, row.Part, row.Flow.Source, offset, row.Flow.Target),
	}
	if u.Skipped.Min > 0 {
		return Decision{Assessment: okAt(finding.StageAccuracy, resume.Why), row: row}.with(finding.OutcomeSkipsRecords, resume)
	}
	if u.Effect == uncommitted.BeyondLogEnd {
		resume.Why += ", which is beyond the log end, and skips records once the log has reached it"
		return Decision{Assessment: unknownAt(finding.StageAccuracy, "target.end", snapshot.Undetermined(resume.Why)), row: row}.
			with(finding.OutcomeUnknown, resume)
	}
	resume.Why += ", which may skip " + resume.Skipped.WithNoun("record")
	if u.Effect == uncommitted.SkipsUnlessExpired {
		resume.Why += ", unless it consumed them and its commit has expired"
		return Decision{Assessment: unknownAt(finding.StageAccuracy, "committed.source", snapshot.Undetermined(resume.Why)), row: row}.
			with(finding.OutcomeUnknown, resume)
	}
	resume.Why += offsetbounds.AdviceToSettle(row)
	d := Decision{Assessment: unknownAt(finding.StageAccuracy, "exact", snapshot.Undetermined(resume.Why)), row: row}
	return d.with(finding.OutcomeUnknown, resume)
}

var uncommittedCache flow.Cache[map[string][]Uncommitted]

// UncommittedOf returns, by group, the selected partitions without a commit. The result must not be modified.
func UncommittedOf(f *flow.Flow) map[string][]Uncommitted {
	return uncommittedCache.PerFlow(f, func(f *flow.Flow) map[string][]Uncommitted {
		byGroup := map[string][]Uncommitted{}
		for group, topics := range consumedTopics(f) {
			if f.Dst.GroupHasMembers(group) {
				continue
			}
			for _, name := range topics {
				if found := uncommittedIn(f, group, name); len(found) > 0 {
					byGroup[group] = append(byGroup[group], found...)
				}
			}
		}
		return byGroup
	})
}

// FormerTopics returns the topics in which a group has only an offset on the target, and which it may or may not still read.
func FormerTopics(f *flow.Flow, group string) []string {
	onSource := f.Src.Group(group)
	if onSource == nil || !onSource.Offsets.Known() || f.SelectedByFlag.Topics || f.Dst.GroupHasConsumed(group) {
		return nil
	}
	reader := uncommitted.Reader{Subscriptions: onSource.Subscriptions}
	for _, commit := range onSource.Offsets.OrZero() {
		reader.CommittedTopics = append(reader.CommittedTopics, commit.Topic)
	}
	return reader.FormerTopics(f.TopicsWithTargetOffset(group))
}

// consumedTopics returns the selected topics that each selected group reads.
func consumedTopics(f *flow.Flow) map[string][]string {
	topics := map[string][]string{}
	for i, row := range f.GroupPartitions {
		continuesTopic := i > 0 && row.Group == f.GroupPartitions[i-1].Group && row.Topic == f.GroupPartitions[i-1].Topic
		if row.Part >= 0 && !continuesTopic {
			topics[row.Group] = append(topics[row.Group], row.Topic)
		}
	}
	selected, _ := flow.CompilePatterns(f.Model.Snap.Scope.Topics)
	isLeftOut := func(topic string) bool { return len(selected) > 0 && !flow.AnyMatch(selected, topic) }
	for group, committed := range topics {
		reader := uncommitted.Reader{Subscriptions: f.Src.Group(group).Subscriptions, CommittedTopics: committed}
		topics[group] = slices.DeleteFunc(reader.Topics(), isLeftOut)
	}
	return topics
}

func uncommittedIn(f *flow.Flow, group, name string) (found []Uncommitted) {
	topic := f.Src.Topic(name)
	if topic == nil || !f.IsReplicatedTopic(name) {
		return nil
	}
	for _, p := range topic.Partitions {
		if f.Src.CommittedOffset(group, name, p.ID).Absent() {
			row := f.ResolveGroupPartition(group, name, p.ID)
			start := startWithoutCommit(row, p)
			found = append(found, Uncommitted{row, start, start.Effect != uncommitted.Resets && isJudgedAsStandby(row)})
		}
	}
	return found
}

func startWithoutCommit(row flow.GroupPartition, onSource snapshot.Partition) uncommitted.Start {
	offset := row.TargetOffset().ValueOr(-1)
	p := uncommitted.Partition{Source: logOf(onSource), Offset: -1}
	switch target := logOf(row.TargetPartition().OrZero()); {
	case target != nil:
		p.Offset, p.Target = offset, *target
	case offset > 0 && !row.TargetPartition().Absent(): // any record below it may be there
		p.Offset, p.Target = offset, proof.Range{End: offset}
		return p.Start()
	}
	if p.Source != nil && p.Start().Effect == uncommitted.MaySkip {
		passed := offsetbounds.Of(row, p.Source.Start).SkippedIfResumedAt(p.Offset)
		p.Passed = &loss.Count{Min: passed.Min, Max: *passed.Max}
		isFromDrill := standing.RowOf(row).Author.Is(committer.Consumer)
		p.MayHaveExpired = !isFromDrill && offsetbounds.MayHaveExpired(row.Flow, row.Group, kafka.TopicPartition{Topic: row.Topic, Partition: row.Part})
	}
	return p.Start()
}

// logOf returns nil if the log start or end offset is unknown.
func logOf(p snapshot.Partition) *proof.Range {
	if !p.Start.Known() || !p.End.Known() {
		return nil
	}
	return &proof.Range{Start: p.Start.OrZero(), End: p.End.OrZero()}
}

// isJudgedAsStandby reports whether the flow is meant to protect the group, and its offset on the target cannot be the
// progress of its real consumers.
func isJudgedAsStandby(row flow.GroupPartition) bool {
	f, filter := row.Flow, row.GroupFilterDecision()
	isExcluded := filter.Known && !filter.Passes || standing.RowOf(row).Exclusion == standing.ExcludedOnPurpose
	if isExcluded || standing.ScopeOf(f.Model).IsForMove || syncsNoOffsets(f) || row.TargetGroup().Unknown() {
		return false
	}
	r := standing.GroupOf(f, row.Group)
	if !r.Target.IsStandby() || r.MayBelongOnTarget() || r.Home.Includes(standing.OnTarget) {
		return false
	}
	wasUsedOnTarget := row.HasRunOnTarget() || standing.RowOf(row).Author.Is(committer.Consumer)
	return r.Home == standing.OnSource || !wasUsedOnTarget
}

// addUncommitted adds to a group the partitions without a commit that have no outcome of their own. MirrorMaker 2 sets no
// offset in those, so auto.offset.reset=latest would skip their records. That changes no outcome: the group may be about to
// commit, or may assign itself only some partitions. Nor does a replay from the log start, which follow and cutover choose.
func addUncommitted(g *finding.GroupOutcome, partitions []Uncommitted) {
	var total int64
	for _, u := range partitions {
		if g.Moved || u.HasOutcome() {
			continue
		}
		if u.decidesOutcome {
			g.Duplicates.Add(finding.CountOf(u.Replayed))
		}
		if u.Skipped.Max > 0 {
			total += u.Skipped.Max
			g.UncommittedPartitions = append(g.UncommittedPartitions, fmt.Sprintf("%s-%d", u.Row.Topic, u.Row.Part))
		}
	}
	if total > 0 {
		g.Uncommitted = finding.CountBetween(0, total)
	}
}

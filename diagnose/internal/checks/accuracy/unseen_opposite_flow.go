package accuracy

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var unseenLoop = check.Check{
	Code: codes.FailbackReinjects,
}.OnFlow(findUnseenOppositeFlow)

// unseenFlow holds the traces of a flow from the target back to the source, whose filters are not in the snapshot.
type unseenFlow struct {
	flow    *flow.Flow
	syncs   *snapshot.TopicLocation // its offset-syncs topic, if that was written beside this flow's own
	workers string                  // the group of a return resource's workers, if it has members
}

// findUnseenOppositeFlow reports that the clusters show an opposite flow which the input lacks.
func findUnseenOppositeFlow(f *flow.Flow) check.Problem {
	if f.ReverseFlow() != nil || loops.Of(f).Exists() {
		return nil
	}
	p := unseenFlow{flow: f, workers: activity.ReturnWorkers(f)}
	location := mm2.OnSource
	if f.SyncsCluster == f.Target {
		location = mm2.OnTarget
	}
	back := mm2.InternalTopicsOf(f.EffectiveReplicationPolicy(), f.Target, f.Source, location, f.PossibleReleases().Version)
	ownSince := f.Syncs.OrZero().FirstRecordTime
	for _, t := range f.OtherSyncsTopics.OrZero() {
		// An older topic may be this flow's own, from before a change of offset-syncs.topic.location.
		if t.Cluster == back.OffsetSyncsCluster && t.Topic == back.OffsetSyncs && ownSince > 0 && t.LastRecordTime > ownSince {
			p.syncs = &t
		}
	}
	if p.mayHideLoop() || p.unreadTrace() != nil {
		return p
	}
	if !loops.KeepsNamesBothWays(f) && p.workers == "" && !p.writesPrefixedTopics() {
		return nil
	}
	if p.isEndedReturnFlow() {
		return nil
	}
	// An mm2.properties has both directions, so a quiet topic is the leftover of a flow that it disables.
	if p.workers == "" && (p.syncs == nil || f.Mode == mm2.ModeDedicated && !p.areBothBusy()) {
		return nil
	}
	return p
}

// isEndedReturnFlow reports whether the traces are those of a recorded failback, whose flow the file no longer enables. Its last
// offset syncs look recent for some minutes.
func (p unseenFlow) isEndedReturnFlow() bool {
	f := p.flow
	hasFailedBack := f.Moves != nil && len(f.Moves.Returned) > 0 && len(f.Moves.OnTarget) == 0
	return f.Mode == mm2.ModeDedicated && hasFailedBack && p.showsNoLoop()
}

// showsNoLoop reports whether the offset syncs of the opposite flow were read, and have no topic that loops now.
func (p unseenFlow) showsNoLoop() bool {
	return p.flow.OppositeSyncs.Known() && loops.UnknownReason(p.flow) == nil
}

// mayHideLoop reports whether the opposite direction has offset syncs that could not be read, and neither is seen to be idle.
func (p unseenFlow) mayHideLoop() bool {
	f := p.flow
	isUnread := f.OppositeSyncs.Reason().IsRequestFailure() && f.MisplacedSyncsTopic.OrZero().Records > 0
	isBusy := standing.DeadlinesOf(f).OffsetSync.Covers(f.LastSyncTime())
	return isUnread && isBusy && (p.syncs == nil || p.areBothBusy())
}

// unreadTrace returns why the opposite flow's offset syncs or checkpoints could not be read, if they may show what a change of
// direction has left. It returns nil otherwise.
func (p unseenFlow) unreadTrace() *snapshot.UnknownReason {
	f := p.flow
	hasCheckpointsTopic := f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil
	if !hasCheckpointsTopic || f.MisplacedSyncsTopic.OrZero().Records == 0 || f.Moves != nil {
		return nil
	}
	return snapshot.FirstRequestFailure(f.OppositeSyncs.Reason(), f.OppositeCheckpoints.Reason())
}

// writesPrefixedTopics reports whether the offset syncs are recent, and the source has a topic that they can belong to.
func (p unseenFlow) writesPrefixedTopics() bool {
	f := p.flow
	isRecent := p.syncs != nil && standing.DeadlinesOf(f).OffsetSync.Covers(p.syncs.LastRecordTime)
	isReplica := func(t snapshot.Topic) bool { return f.IsReplicatedFromTarget(t.Name) }
	return isRecent && slices.ContainsFunc(f.Src.Topics.OrZero(), isReplica)
}

// areBothBusy reports whether both directions replicate now, as they always do in a loop.
func (p unseenFlow) areBothBusy() bool {
	f := p.flow
	return p.syncs != nil && standing.DeadlinesOf(f).OffsetSync.Covers(min(p.syncs.LastRecordTime, f.LastSyncTime()))
}

func (p unseenFlow) Finding() *finding.Finding {
	f := p.flow
	opposite := loops.OppositeName(f)
	fd := &finding.Finding{
		Slug:        slugs.UnseenOppositeFlow,
		Severity:    finding.Info,
		Title:       "A loop with the opposite flow cannot be ruled out",
		Cause:       fmt.Sprintf("%s keeps topic names, and the clusters show a flow %s whose settings were not read", f.Name(), opposite),
		Consequence: "If both flows have the same topic, its records are replicated in an endless loop.",
		Notice:      "the clusters show a flow " + opposite + ", which was not checked for a loop",
	}
	if p.workers != "" {
		fd.AddEvidence("worker group on "+f.Source, p.workers)
	}
	if t := p.syncs; t != nil {
		fd.AddEvidence("newest record of "+t.Topic+" on "+t.Cluster, finding.FormatAge(max(0, f.Model.SnapshotEndMs-t.LastRecordTime))+" old")
	}
	// A flow with checkpoints is a lasting part of the deployment, and being busy is its normal state.
	isLasting := p.workers == "" && f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil
	switch {
	case !loops.KeepsNamesBothWays(f):
		fd.Title = "The input lacks the opposite flow"
		fd.Cause = "the clusters show a running flow " + opposite + " whose settings were not read"
		fd.Consequence = "Its records and groups are not checked."
		fd.Notice = "the clusters show a flow " + opposite + ", which was not checked"
	case p.showsNoLoop():
		fd.Cause += ". Its offset syncs show no topic that loops now"
		fd.Notice = "the clusters show a flow " + opposite + ", whose settings were not checked for a loop"
	case p.mayHideLoop():
		fd.Severity = finding.Warning
	case p.areBothBusy() && !isLasting:
		fd.Severity = finding.Warning
		fd.Cause += ". Both are writing offset syncs now"
	}
	if reason := f.OppositeSyncs.Reason(); reason.IsRequestFailure() {
		fd.Cause += ". The offset syncs of " + opposite + " would show a loop, but could not be read: " + reason.String()
	}
	if reason := p.unreadTrace(); reason != nil {
		fd.Notice = "not checked: whether " + opposite + " ran earlier and left records that the groups would skip (" + reason.String() + ")"
	}
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "the offset-syncs topic of "+opposite))
	return fd
}

func (p unseenFlow) Fixes(check.MergedFinding) []repair.Fix {
	text := "Give mm2doctor the configuration of both directions."
	switch r := p.flow.Resource; {
	case r != nil && r.Live != nil:
		text += " After a failback, the second resource is " + mm2.ReturnName(r.Name) + "; mm2doctor acls prints a Role that may read it."
	case r != nil:
		text += " Renew the export, with both resources. After a failback, the second is " + mm2.ReturnName(r.Name) + "."
	case p.flow.Mode == mm2.ModeConnect:
		text += " Add the Connect URL of the workers that run " + loops.OppositeName(p.flow) + "."
	}
	return repair.MM2Fix(text, 0)
}

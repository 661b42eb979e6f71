package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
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

// findUnseenOppositeFlow reports that a loop cannot be ruled out for a flow that keeps topic names.
func findUnseenOppositeFlow(f *flow.Flow) check.Problem {
	if !f.EffectiveReplicationPolicy().KeepsNames() || f.ReverseFlow() != nil {
		return nil
	}
	p := unseenFlow{flow: f}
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
	if f.Resource != nil && f.Src.GroupHasMembers(snapshot.ReturnName(f.Resource.Name)) {
		p.workers = snapshot.ReturnName(f.Resource.Name)
	}
	// An mm2.properties has both directions, so a quiet topic is the leftover of a flow that it disables.
	if p.workers == "" && (p.syncs == nil || f.Mode == mm2.ModeDedicated && !p.areBothBusy()) {
		return nil
	}
	return p
}

// areBothBusy reports whether both directions replicate now, as they always do in a loop.
func (p unseenFlow) areBothBusy() bool {
	f := p.flow
	return p.syncs != nil && f.Model.SnapshotStartMs-min(p.syncs.LastRecordTime, f.LastSyncTime()) < f.OffsetFlushDeadlineMs()
}

func (p unseenFlow) Finding() *finding.Finding {
	f := p.flow
	opposite := mm2.FlowID{Source: f.Target, Target: f.Source}.String()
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
	if p.areBothBusy() && !isLasting {
		fd.Severity = finding.Warning
		fd.Cause += ". Both are writing offset syncs now"
	}
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "the offset-syncs topic of "+opposite))
	return fd
}

func (p unseenFlow) Fixes(check.MergedFinding) []repair.Fix {
	text := "Give diagnose the configuration of both directions, without --flow."
	if r := p.flow.Resource; r != nil {
		text += " After a failback, the second resource is " + snapshot.ReturnName(r.Name) + "; mm2doctor acls prints a Role that may read it."
	}
	return repair.MM2Fix(text, 0)
}

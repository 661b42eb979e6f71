package connectivity

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var flowUnresolved = check.Check{
	Code:        codes.FlowNotFound,
	Granularity: finding.PerSnapshot,
}.OnSubject(findUnresolvedFlow)

// findUnresolvedFlow reports a flow that the user asked for, but that is neither in the configuration nor on the clusters.
func findUnresolvedFlow(model *flow.Model, s flow.CheckSubject) check.Problem {
	if len(model.Snap.UnresolvedFlows) == 0 || findOnlySourceConnector(model, s) != nil {
		return nil
	}
	stored := model.Snap.UnresolvedFlows[0]
	return unresolvedFlow{stored: stored, asksForSource: asksForSource(model), mayBeStarting: looksLikeFirstStart(stored) && !hasStoodStill(model.Snap)}
}

// looksLikeFirstStart is the rule of mayBeStarting for two addresses: the target has a worker's first topic, or no checkpoints topic of
// any flow. A process takes many seconds to create its first topic.
func looksLikeFirstStart(stored snapshot.UnresolvedFlow) bool {
	hasNoCheckpoints := slices.Contains(stored.Observed, snapshot.NameValue{Name: snapshot.CheckpointsOnTarget, Value: ""})
	return hasObserved(stored, snapshot.UnstartedWorker) || stored.Slug == slugs.FlowNotFound && hasNoCheckpoints
}

// hasStoodStill reports whether no topic has appeared for longer than a start takes. Flows are searched only before the first snapshot.
func hasStoodStill(snap *snapshot.Snapshot) bool {
	hasSameTopics := func(a, b snapshot.Cluster) bool { return len(a.Topics.OrZero()) == len(b.Topics.OrZero()) }
	previous := snap.Previous
	hasOutlastedStart := previous != nil && snap.StartedAt-previous.TakenAt >= activity.MaxTransientStateMs
	return hasOutlastedStart && slices.EqualFunc(snap.Clusters, previous.Clusters, hasSameTopics)
}

func hasObserved(stored snapshot.UnresolvedFlow, name string) bool {
	return slices.ContainsFunc(stored.Observed, func(v snapshot.NameValue) bool { return v.Name == name })
}

// asksForSource reports whether several flows fit the addresses. Older snapshots do not list them; every other search of two
// addresses that fails lists what it has looked for.
func asksForSource(model *flow.Model) bool {
	stored, inputs := model.Snap.UnresolvedFlows[0], model.Snap.Inputs
	if isOfAddresses := inputs != nil && !inputs.HasConfiguration && !model.IsFromPaste(); isOfAddresses && len(stored.Observed) == 0 {
		return stored.Slug == slugs.FlowNotFound
	}
	return hasObserved(stored, snapshot.PossibleSources)
}

// unresolvedFlow is a flow that the user asked for and that was not found. The texts of its cause and fix are stored in
// the snapshot, because only the code that searched for the flow knows them.
type unresolvedFlow struct {
	stored        snapshot.UnresolvedFlow
	asksForSource bool
	mayBeStarting bool
}

func (p unresolvedFlow) Finding() *finding.Finding {
	fd := &finding.Finding{
		Slug:        p.stored.Slug,
		Flow:        p.stored.Flow,
		Cause:       p.stored.Cause,
		Observed:    finding.NamedValues(p.stored.Observed),
		Consequence: "The flow was not diagnosed.",
	}
	if p.asksForSource {
		fd.Severity, fd.Kind, fd.Title = finding.Warning, finding.KindQuestion, "Several flows lead to the target"
	}
	if p.mayBeStarting {
		fd.Kind = finding.KindTransient
	}
	if hasObserved(p.stored, snapshot.UnstartedWorker) {
		fd.Title = finding.TitleOfUnstartedWorker
	} else if p.mayBeStarting {
		fd.Cause += ". Either MirrorMaker 2 has never run this flow, or it is still starting. Run again with --observe 1m to find out which"
	}
	return fd
}

func (p unresolvedFlow) Fixes(check.MergedFinding) []repair.Fix {
	stored := p.stored
	if stored.Fix == "" {
		return nil
	}
	fix := repair.Fix{Mode: cmp.Or(stored.Mode, mm2.ModeDedicated), Text: stored.Fix}
	if stored.Key == "" && stored.Slug == slugs.FlowNotEnabled && fix.Mode == mm2.ModeDedicated {
		fix.Text += ", and restart MirrorMaker 2"
	}
	if stored.Key != "" {
		line := finding.NamedValues{{Name: stored.Key, Value: stored.Value}}
		fix.Steps = []repair.Step{
			repair.ManualStep{Text: "enable the flow", File: stored.File, Properties: line},
			repair.ManualStep{Text: "restart MirrorMaker 2"},
		}
	}
	return []repair.Fix{fix}
}

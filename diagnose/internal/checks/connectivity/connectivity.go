package connectivity

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{unreachable, partlyDown, authenticationFailed, evidenceDenied, flowUnresolved, onlySourceConnector, flowNeverRan}

// CompatibilityChecks detect brokers that are too old for an API, and replicators other than MirrorMaker 2.
var CompatibilityChecks = []check.Check{apiUnsupported, notMM2}

// failedReads returns the distinct requests to a cluster that failed with the given code.
func failedReads(model *flow.Model, c *flow.Cluster, code snapshot.ReasonCode) []*snapshot.UnknownReason {
	var failures []*snapshot.UnknownReason
	seen := map[snapshot.UnknownReason]bool{}
	add := func(reason *snapshot.UnknownReason) {
		if reason.HasCode(code) && reason.Cluster == c.Alias && !seen[*reason] {
			failures, seen[*reason] = append(failures, reason), true
		}
	}
	for i := range model.Snap.FailedReads {
		add(&model.Snap.FailedReads[i])
	}
	add(c.Topics.Reason())
	add(c.Groups().Reason())
	if code == snapshot.ReasonUnsupported {
		add(c.GroupsComplete.Reason()) // denied requests are not added here: the loop below adds them per group
		add(c.Acls.Reason())
		add(c.Settings.Reason())
	}
	isChecked := checkedGroups(model)
	for _, g := range c.Groups().OrZero() {
		if isChecked[g.ID] {
			add(g.State.Reason())
			add(g.Offsets.Reason())
		}
	}
	for _, t := range c.Topics.OrZero() {
		add(t.UnknownReason)
		for _, p := range t.Partitions {
			add(p.End.Reason())
		}
	}
	for _, f := range model.Flows {
		add(f.Syncs.Reason())
		add(f.CheckpointSummary.Reason())
	}

	// ListGroups leaves out the groups that the principal may not describe, without an error.
	mayHideGroups := func(f *flow.Flow) bool { return f.Source == c.Alias && f.AllSourceGroupsMayBeHidden() }
	if code == snapshot.ReasonDenied && slices.ContainsFunc(model.Flows, mayHideGroups) {
		add(c.GroupsMayBeHiddenReason())
	}
	slices.SortFunc(failures, func(a, b *snapshot.UnknownReason) int { return cmp.Compare(a.API+a.Why, b.API+b.Why) })
	return failures
}

// checkedGroups returns the groups that the verdict is about. A shared cluster also lists the groups of other tenants,
// which neither MirrorMaker 2 nor mm2doctor may describe.
func checkedGroups(model *flow.Model) map[string]bool {
	groups := map[string]bool{}
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			groups[row.Group] = true
		}
	}
	return groups
}

func apiVersionsCommand(c *flow.Cluster, lookFor string) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: "kafka-broker-api-versions.sh --bootstrap-server " + repair.BootstrapArgs(c),
		LookFor: lookFor,
	}
}

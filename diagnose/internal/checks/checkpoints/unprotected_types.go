package checkpoints

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var unprotectedTypes = check.Check{
	Code:          codes.GroupTypeNotTranslated,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findUnprotectedTypes)

// findUnprotectedTypes asks whether the running share and streams groups should fail over. MirrorMaker 2 never gives them an offset.
func findUnprotectedTypes(f *flow.Flow) check.Problem {
	unprotected := unlistedGroups(f, func(g *snapshot.Group) bool { return needsProtection(f, g) })
	if len(unprotected) == 0 {
		return nil
	}
	return unprotectedGroups{f, unprotected}
}

// needsProtection reports whether neither an ignore entry nor a current state file answers for a group in scope.
func needsProtection(f *flow.Flow, g *snapshot.Group) bool {
	if !isTypeInScope(f, g) || f.Ignores(slugs.GroupTypeNotTranslated, g.ID, "") {
		return false
	}
	isUnsaved := func(row flow.GroupPartition) bool { return !offsetbounds.HasSavedOffset(row) }
	return !canSetOffsets(f) || hasUnreadOffsets(g) || slices.ContainsFunc(replicatedRowsOf(f, g), isUnsaved)
}

// HasAnsweredType reports whether the operator has protected or excused a running share or streams group of the flow.
func HasAnsweredType(f *flow.Flow) bool {
	isAnswered := func(g *snapshot.Group) bool { return isTypeInScope(f, g) && !needsProtection(f, g) }
	return len(unlistedGroups(f, isAnswered)) > 0
}

// isTypeInScope is false for a group that has stopped, that consumes no replicated topic, or that also runs on the target.
func isTypeInScope(f *flow.Flow, g *snapshot.Group) bool {
	if standing.ScopeOf(f.Model).IsForMove || standing.Of(f).Judged != standing.ByOffsets {
		return false
	}
	rows := replicatedRowsOf(f, g)
	mayBeRunning := f.Src.GroupHasMembers(g.ID) || g.State.Unknown() || slices.ContainsFunc(rows, outcome.StillCommits)
	return mayBeRunning && (len(rows) > 0 || hasUnreadOffsets(g)) && !runsOnTarget(f, g.ID)
}

// hasUnreadOffsets reports whether it is unknown which topics the group consumes.
func hasUnreadOffsets(g *snapshot.Group) bool {
	if isShareGroup(g) {
		return g.SharePositions.Unknown()
	}
	return g.Offsets.Unknown()
}

func isShareGroup(g *snapshot.Group) bool { return g.Type.OrZero() == kafka.TypeShare }

// replicatedRowsOf returns the selected partitions of replicated topics that the group consumes. A state file leaves out
// repartition topics, since Kafka Streams fills them again.
func replicatedRowsOf(f *flow.Flow, g *snapshot.Group) []flow.GroupPartition {
	rows := f.SourceRowsOf(g.ID)
	for _, position := range g.SharePositions.OrZero() {
		rows = append(rows, f.ResolveGroupPartition(g.ID, position.Topic, position.Partition))
	}
	_, topics, _ := flow.SelectedPatterns(f.Model)
	return slices.DeleteFunc(rows, func(row flow.GroupPartition) bool {
		isSelected := len(topics) == 0 || flow.AnyMatch(topics, row.Topic)
		return !isSelected || !f.IsReplicatedTopic(row.Topic) || kafka.IsRepartitionTopic(row.Topic, g.ID)
	})
}

// canSetOffsets is false for target brokers before 4.2, which refuse the offsets of a share group and of a new streams group.
func canSetOffsets(f *flow.Flow) bool {
	release := f.Dst.BrokerRelease()
	return release.IsZero() || !release.Before(4, 2, 0)
}

type unprotectedGroups struct {
	flow   *flow.Flow
	groups []*snapshot.Group
}

func (p unprotectedGroups) Finding() *finding.Finding {
	f, fd := p.flow, shareAndStreamsGroups{flow: p.flow, groups: p.groups}.Finding()
	fd.Severity, fd.Kind, fd.Title = finding.Warning, finding.KindQuestion, "{group} {gets|get} no offsets on {target}"
	fd.Consequence = "After a failover, their reset policy would decide where they start on " + f.Target + "."
	if f.StateWrittenAt > 0 && !offsetbounds.HasFreshState(f) {
		fd.Cause += ". The state file was last written " + finding.FormatAge(f.Model.Snap.TakenAt-f.StateWrittenAt) + " ago"
	}
	return fd
}

func (p unprotectedGroups) Fixes(check.MergedFinding) []repair.Fix {
	f, accept := p.flow, "put this in .mm2doctor.yaml: "+p.ignoreLine()+"."
	if !canSetOffsets(f) {
		return repair.KafkaFix("Should they fail over? Then upgrade "+f.Target+" to Kafka 4.2, since older brokers refuse their offsets. "+
			"If not, or until then, "+accept, 0)
	}
	return append([]repair.Fix{p.saveOffsetsFix()}, repair.KafkaFix("If not, "+accept, 0)...)
}

// saveOffsetsFix names a new state file in the settings, so that the same command verifies both answers.
func (p unprotectedGroups) saveOffsetsFix() repair.Fix {
	f := p.flow
	text := "Should they fail over? Then keep their offsets in a state file, and fail over with it."
	if f.Model.StateFile == "" {
		text += " Put this in .mm2doctor.yaml: `state: " + repair.DefaultStateFile + "`."
	}
	fix := repair.KeepStateFix(f, "watch", text, "run this as a service; it writes nothing to Kafka")
	if slices.ContainsFunc(p.groups, isShareGroup) {
		if f.Model.StateFile != "" {
			text += " Only translate saves a share group, so watch and follow must not write the same file."
		}
		fix = repair.SaveStateFix(f, text, "run this every minute; it writes nothing to Kafka")
	}
	fix.NewInput = ""
	return fix
}

func (p unprotectedGroups) ignoreLine() string {
	return finding.IgnoreLine(lists.Map(p.groups, func(g *snapshot.Group) finding.IgnoreEntry {
		return finding.IgnoreEntry{Rule: codes.GroupTypeNotTranslated.String(), Flow: p.flow.Name(), Group: g.ID, Reason: "no-failover"}
	})...)
}

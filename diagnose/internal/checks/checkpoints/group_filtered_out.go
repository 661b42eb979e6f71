package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var groupFilter = check.Check{
	Code:          codes.GroupFilteredOut,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findFilteredGroups)

// findFilteredGroups reports groups that the group filter leaves out, so that they get no checkpoints. An exclusion
// counts as intended, unless the user named the group, a pattern almost matches it, or it is due to the default of
// groups.exclude.
func findFilteredGroups(f *flow.Flow) check.Problem {
	if f.SelectedByFlag.Groups {
		return FindExcludedGroups(f, selectedGroups(f))
	}
	var byDefault, almostMatched []string
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		g := &groups[i]
		if g.State.Absent() || !g.UsesConsumerProtocol() || !consumesReplicatedTopic(f, g) {
			continue
		}
		switch d := f.GroupFilterDecision(g.ID); {
		case !d.IsExcluded(), isListedButExcluded(f, g.ID), isExcludedSink(f, g), ignoresExclusion(f, g.ID):
			continue
		case d.Excluded && d.Entry.Default:
			byDefault = append(byDefault, g.ID)
		case !d.Excluded && flow.AlmostMatchesFilter(d.Entry.Value, g.ID):
			almostMatched = append(almostMatched, g.ID)
		}
	}
	switch {
	case len(almostMatched) > 0:
		last := f.GroupFilterDecision(almostMatched[len(almostMatched)-1])
		slices.Sort(almostMatched)
		return almostMatchedGroups{flow: f, ids: almostMatched, decision: last}
	case len(byDefault) > 0:
		slices.Sort(byDefault)
		return groupsExcludedByDefault{f, byDefault}
	}
	return nil
}

// FindExcludedGroups takes groups that the user has asked for by name, and reports those that the flow's group filter
// excludes although they have not moved.
func FindExcludedGroups(f *flow.Flow, groups []string) check.Problem {
	excluded := slices.DeleteFunc(slices.Clone(groups), func(group string) bool {
		return !f.GroupFilterDecision(group).IsExcluded() || standing.GroupOf(f, group).Move.IsFinished() || ignoresExclusion(f, group)
	})
	if len(excluded) == 0 {
		return nil
	}
	mayBeRight := func(group string) bool { return mayLiveOnTarget(f, group) }
	if wrong := slices.DeleteFunc(slices.Clone(excluded), mayBeRight); len(wrong) > 0 {
		return excludedGroups{f, wrong}
	}
	return excludedWithoutHome{excludedGroups{f, excluded}}
}

func ignoresExclusion(f *flow.Flow, group string) bool {
	return f.Ignores(slugs.GroupFilteredOut, group, "")
}

// noFailoverEntry accepts that the group filter excludes the groups that match a pattern.
func noFailoverEntry(f *flow.Flow, pattern string) finding.IgnoreEntry {
	return finding.IgnoreEntry{Rule: codes.GroupFilteredOut.String(), Flow: f.Name(), Group: pattern, Reason: "no-failover"}
}

// mayLiveOnTarget reports whether the operator has left a group of unknown home to the opposite flow. That is right if
// it lives on the target, and including it again would sync it both ways (MM2D-310).
func mayLiveOnTarget(f *flow.Flow, group string) bool {
	opposite := f.ReverseFlow()
	if opposite == nil || !standing.PairOf(f).IsTwoWay || !f.IsExcludedByUser(group) || standing.GroupOf(f, group).Home != standing.HomeUnknown {
		return false
	}
	return slices.ContainsFunc(opposite.PartitionsOfGroup(group), flow.GroupPartition.KnownToPassCheckpointFilters)
}

// selectedGroups returns the IDs of the flow's groups, for use when the user has selected them with --group.
func selectedGroups(f *flow.Flow) []string {
	groups := lists.Map(f.GroupPartitions, func(row flow.GroupPartition) string { return row.Group })
	return append(slices.Compact(groups), namedGroupsWithoutOffsets(f)...)
}

func consumesReplicatedTopic(f *flow.Flow, g *snapshot.Group) bool {
	return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		return f.CheckpointTopicFilterDecision(o.Topic).IsIncluded() &&
			!f.IsKafkaOrMM2InternalTopic(o.Topic) && !f.IsReplicatedFromTarget(o.Topic)
	})
}

// excludedGroups are groups that the user has named and the group filter leaves out.
type excludedGroups struct {
	flow *flow.Flow
	ids  []string
}

func (p excludedGroups) Finding() *finding.Finding {
	f := p.flow
	d := f.GroupFilterDecision(p.ids[0])
	fd := &finding.Finding{
		Severity: finding.Error,
		Subject:  finding.Subject{Group: p.ids[0], File: d.Entry.File, Line: d.Entry.Line, Key: d.Entry.Key},
		Cause:    d.ExclusionReason("group ID"),
		Consequence: "The group gets no checkpoints and no offsets on " + f.Target +
			", so after a failover it would not resume where it stopped.",
	}
	if p.lacksTopics() {
		fd.Consequence = p.describeLackOfTopics()
	}
	if hasNoOffsets(f.Src, p.ids[0]) {
		fd.Cause += ". The group has not committed an offset either, so there is nothing to sync yet"
	}
	if len(p.ids) > 1 {
		fd.Subjects = check.SubjectsFromGroupIDs(p.ids)
	}
	fd.AddEvidence(d.Entry.Key, d.Entry.Value)
	fd.AddEvidence("set in", flow.ConfigOrigin(d.Entry))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (p excludedGroups) Fixes(check.MergedFinding) []repair.Fix {
	if p.needsWayBack() {
		return p.wayBackFix()
	}
	f := p.flow
	text := "Change the group filter so that the group is no longer excluded" +
		repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
	if len(p.ids) == 1 && kafka.IsConsoleConsumer(p.ids[0]) && hasNoOffsets(f.Src, p.ids[0]) {
		return []repair.Fix{{
			Mode: mm2.ModeKafka,
			Text: "Start the console consumer with --group NAME, and diagnose that group. Without a name, it gets " +
				"a new ID each time, and commits nothing.",
			Effects: repair.OnGroups(gate.Start, f.Source, "NAME"),
		}}
	}
	steps := repair.IncludeInFilterSteps(f, p.ids, f.GroupFilterDecision)
	fixes := repair.StepsFix(text, repair.RestartToFirstCommitMs(f), steps...)
	fixes[0].Text += remarkOnDisabledSync(f)
	return fixes
}

// excludedWithoutHome are named groups that only the opposite flow translates, and whose home is unknown.
type excludedWithoutHome struct{ excludedGroups }

func (p excludedWithoutHome) Finding() *finding.Finding {
	f, fd := p.flow, p.excludedGroups.Finding()
	fd.Severity = finding.Warning
	fd.Cause += ". " + f.ReverseFlow().Name() + " translates its offsets, and nothing shows where it runs"
	fd.Consequence = fmt.Sprintf("That is right if the group runs on %s. If it runs on %s, its offsets on %[1]s are not kept current.",
		f.Target, f.Source)
	return fd
}

func (p excludedWithoutHome) Fixes(check.MergedFinding) []repair.Fix {
	return []repair.Fix{repair.AskForHomeFix(p.flow, p.ids[0])}
}

// almostMatchedGroups are excluded groups for which a pattern in `groups` differs from the group ID only in case, or is
// a prefix of it.
type almostMatchedGroups struct {
	flow     *flow.Flow
	ids      []string
	decision flow.FilterDecision // for one of the groups
}

func (p almostMatchedGroups) Finding() *finding.Finding {
	setting := p.flow.Setting(flow.CheckpointConnectorClass, mm2.KeyGroups).OrZero()
	fd := &finding.Finding{
		Severity: finding.Warning,
		Subject:  finding.Subject{Group: p.ids[0], File: setting.File, Line: setting.Line, Key: mm2.KeyGroups},
		Cause:    p.decision.ExclusionReason("group ID") + ". MirrorMaker 2 matches whole names and is case-sensitive",
	}
	if len(p.ids) > 1 {
		fd.Subjects = check.SubjectsFromGroupIDs(p.ids)
	}
	fd.AddEvidence("left out", flow.JoinTruncated(p.ids, 5))
	fd.AddEvidence(mm2.KeyGroups, setting.Value)
	return fd
}

func (p almostMatchedGroups) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	text := "If these groups should be included, list them by name or use a pattern that matches their whole names."
	steps := repair.IncludeInFilterSteps(f, p.ids, f.GroupFilterDecision)
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), steps...)
}

// groupsExcludedByDefault are groups that match the default value of groups.exclude.
type groupsExcludedByDefault struct {
	flow *flow.Flow
	ids  []string
}

func (p groupsExcludedByDefault) Finding() *finding.Finding {
	setting := p.flow.Setting(flow.CheckpointConnectorClass, mm2.KeyGroupsExclude).OrZero()
	names := flow.JoinTruncated(p.ids, 5)
	fd := &finding.Finding{
		Severity: finding.Info,
		Subject:  finding.Subject{Group: p.ids[0]},
		Subjects: check.SubjectsFromGroupIDs(p.ids),
		Cause: fmt.Sprintf("the default of groups.exclude excludes %s: %s",
			finding.CountWithNoun(len(p.ids), "group"), names),
	}
	fd.AddEvidence("left out", names)
	fd.AddEvidence(mm2.KeyGroupsExclude, setting.Value+" ("+flow.ConfigOrigin(setting)+")")
	return fd
}

func (p groupsExcludedByDefault) Fixes(check.MergedFinding) []repair.Fix {
	text := "If any of these groups must fail over, set groups.exclude to only the groups that should be excluded. " +
		"Your value replaces the default."
	step := repair.SetConfigStep(p.flow, mm2.KeyGroupsExclude, p.narrowerExclusion())
	return repair.MM2Fix(text, p.flow.GroupDiscoveryDeadlineMs(), step)
}

// narrowerExclusion lets console consumers pass only if no other group is concerned.
func (p groupsExcludedByDefault) narrowerExclusion() string {
	if lists.Count(p.ids, kafka.IsConsoleConsumer) == len(p.ids) {
		return "connect-.*, __.*"
	}
	return "console-consumer-.*, __.*"
}

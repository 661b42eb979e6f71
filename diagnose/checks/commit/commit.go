package commit

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	syncDisabled, activeOnTarget, aheadOfCheckpoint, behindCheckpoint, movedAndRunning, movedAndStopped,
	typeConflict, otherTypeConflict, activeOnBoth, bothFlows, twoFlows, renamed, rewound, otherTopic, // conflicts with other users of the group
	expired, outOfRange, negativeOffset, metadataTooLarge, leaderEpoch, // offsets that the broker expires, rejects or cannot serve
}

const bothGroups = finding.TargetGroup | finding.SourceGroup

// idleWithOffset reports whether the group has a committed offset for the partition on the target, but no members there.
func idleWithOffset(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) && s.Row.TargetOffset().ValueOr(-1) >= 0 && !s.Row.ActiveOnTarget() && !s.Row.TargetPartition().Absent()
}

func stateText(c *flow.Cluster, group string) string {
	g := flow.LookupGroup(c, group)
	switch v, st := g.Get(); st {
	case snapshot.Absent:
		return "not there"
	case snapshot.Known:
		return string(v.State.ValueOr(""))
	}
	return "unknown"
}

func orNotAsked(unknown *snapshot.UnknownReason) *snapshot.UnknownReason {
	return cmp.Or(unknown, &snapshot.UnknownReason{Code: "not-asked", Why: "not requested"})
}

// stopConsumers returns a fix that stops the group's consumers on the target, so that MirrorMaker 2 can commit its offsets. The last two
// arguments go into the fix's text: a list of the consumers, and a closing sentence.
func stopConsumers(f *flow.Flow, group, who, then string) repair.Fix {
	return repair.Fix{Mode: mm2.ModeKafka, WaitMs: repair.NextCommitWaitMs(f),
		Text: fmt.Sprintf("If %s is the active cluster: stop the consumers of %s on %s (%s). %s", f.Source, group, f.Target, who, then),
		Steps: []repair.Step{
			repair.ManualStep{Text: "stop the consumers of the group on " + f.Target + ": " + who, Interrupts: []string{"consumers of " + group + " on " + f.Target}, Undo: "start them again"},
			repair.ManualStep{Text: "verify that the group is empty", Command: repair.ConsumerGroupsCommand(f.Dst, "--describe --group "+finding.ShellQuote(group)+" --state")}}}
}

func membersCommand(f *flow.Flow, group string) finding.SuggestedCommand {
	return finding.SuggestedCommand{Cluster: f.Target, Command: repair.ConsumerGroupsCommand(f.Dst, "--describe --group "+finding.ShellQuote(group)+" --members"), LookFor: "the group's members"}
}

func typesCommand(c *flow.Cluster, group string) finding.SuggestedCommand {
	return finding.SuggestedCommand{Cluster: c.Alias, Command: "kafka-groups.sh --bootstrap-server " + repair.BootstrapArgs(c) + " --list", LookFor: "the type of " + group}
}

func memberList(ms []snapshot.Member) string {
	var out []string
	for _, m := range ms {
		s := m.ClientID
		if m.Host != "" {
			s += " at " + strings.TrimPrefix(m.Host, "/")
		}
		out = append(out, s)
	}
	slices.Sort(out)
	if len(out) == 0 {
		return "see --members"
	}
	return flow.JoinTruncated(slices.Compact(out), 3)
}

// excludeGroups returns a fix that adds the groups to groups.exclude, keeping the current patterns or, if unknown, the default ones.
func excludeGroups(f *flow.Flow, rows []flow.GroupPartition, text string) repair.Fix {
	var excluded, groups []string
	if e, st := f.Setting(flow.CheckpointConnectorClass, flow.KeyGroupsExclude).Get(); st != snapshot.Known {
		excluded = append(excluded, mm2.DefaultGroupsExclude)
		text += " (keep the existing entries of groups.exclude)"
	} else if e.Value != "" {
		excluded = append(excluded, e.Value)
	}
	for _, row := range rows {
		groups = append(groups, row.Group)
	}
	slices.Sort(groups)
	for _, g := range slices.Compact(groups) {
		excluded = append(excluded, regexp.QuoteMeta(g))
	}
	return repair.Fix{Flow: f, Text: text + repair.DeploymentPhrasesFor(f).ApplyConfigHint + ".", WaitMs: repair.RestartToFirstCommitMs(f),
		Steps: []repair.Step{repair.SetConfigStep(f, flow.KeyGroupsExclude, strings.Join(excluded, ", "))}}
}

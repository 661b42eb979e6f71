package commit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var apparentMove = check.Check{
	Code: codes.GroupHomeUnknown,
}.OnFlow(findApparentMoves)

// findApparentMoves asks one question about all groups that only the clusters place on the target.
func findApparentMoves(f *flow.Flow) check.Problem {
	groups, skipped := outcome.ApparentMoves(f)
	if len(groups) == 0 {
		return nil
	}
	return apparentMoves{flow: f, groups: groups, skippedIfTests: skipped}
}

type apparentMoves struct {
	flow           *flow.Flow
	groups         []string
	skippedIfTests *finding.CountRange
}

func (p apparentMoves) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Kind:     finding.KindQuestion,
		Title:    "{group} {appears|appear} to have moved to {target}",
		Subject:  finding.Subject{Group: p.groups[0]},
		Subjects: check.SubjectsFromGroupIDs(p.groups),
		Cause: fmt.Sprintf("consumers of %s have continued on %s, and none runs on %s. A test beside a stopped application "+
			"leaves the same traces", flow.JoinTruncated(p.groups, 3), f.Target, f.Source),
		Consequence: "If it is a test, a failover skips what the test consumes.",
	}
	if most := p.skippedIfTests.Max; most != nil && *most > 0 { // the proved minimum is far too low, and would play the risk down
		fd.Consequence = "If it is a test, a failover skips " + finding.CountBetween(0, *most).WithNoun("record") + "."
	}
	if standing.Of(f).Departure.ExplainsStop() {
		fd.Consequence += " Besides, " + f.Name() + " is stopped, which is right only after a move."
	}
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, p.groups[0]), repair.DescribeGroupCommand(f.Src, p.groups[0]))
	return fd
}

// Fixes gives each answer its step. A move needs none on the clusters.
func (p apparentMoves) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	question := repair.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf("Is this a move? Then put %s in .mm2doctor.yaml.", p.homesLine())}
	otherHome := fmt.Sprintf("write %q there instead of %q", f.Source, f.Target)
	if end, canEnd := endTestFix(f, p.groups); canEnd && len(p.groups) <= maxNamedHomes {
		end.If, end.Text = gate.NotLivingOn(f.Target, p.groups[0]), "Then "+otherHome+", and take back what the test has consumed."
		return []repair.Fix{question, end}
	}
	question.Parts.Alternative = "If it is a test, " + otherHome + ", and diagnose again for the fix."
	question.Text += " " + question.Parts.Alternative
	return []repair.Fix{question}
}

// endTestFix stops the consumers that groups have on the target, and rewinds the groups there. The caller adds the text. It reports
// false if there is no offset to set, if the rewind would not last, or if production may have left the source.
func endTestFix(f *flow.Flow, groups []string) (repair.Fix, bool) {
	fix := repair.Fix{Mode: mm2.ModeKafka}
	var rows []flow.GroupPartition
	for _, group := range groups {
		if rows = append(rows, f.PartitionsOfGroup(group)...); f.Dst.GroupHasMembers(group) {
			fix.Steps = append(fix.Steps, stopConsumersStep(f, group, ": "+listMembersOnTarget(f, group)))
		}
	}
	rewind := repair.RewindAfterStopSteps(f, rows)
	fix.Steps = append(fix.Steps, rewind...)
	return fix, len(rewind) > 0 && !repair.MayRevertRewind(rows) && !standing.Of(f).Purpose.MayBeLeft() && !standing.PairOf(f).IsTwoWay
}

// maxNamedHomes is the number of groups above which a pattern for all of them is easier to read than their names.
const maxNamedHomes = 3

// homesLine is in YAML's flow style, which stays valid when the screen wraps it.
func (p apparentMoves) homesLine() string {
	home := ": " + finding.YAMLScalar(p.flow.Target)
	if len(p.groups) > maxNamedHomes && p.areAllGroups() {
		return "`homes: {\"*\"" + home + "}`"
	}
	entries := lists.Map(p.groups, func(group string) string { return finding.YAMLScalar(flow.QuotePattern(group)) + home })
	return "`homes: {" + strings.Join(entries, ", ") + "}`"
}

// areAllGroups reports whether a declaration for every group would place no other, in any flow.
func (p apparentMoves) areAllGroups() bool {
	if p.flow.SelectedByFlag.Groups || p.flow.SelectedByFlag.Topics || len(p.flow.Model.AllFlows) > 1 {
		return false
	}
	isOther := func(row flow.GroupPartition) bool { return !sorted.Contains(p.groups, row.Group) }
	return !slices.ContainsFunc(p.flow.GroupPartitions, isOther)
}

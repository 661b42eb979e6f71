package causes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// addFixes gives a finding the fixes of its winning explanation, or else those of its check. all has the findings of
// the report, each with its winner.
func (p *Problems) addFixes(r *reported, all []*reported) {
	r.Fixes = reviewedFileFixes(r.flow(), r.Fixes)
	winner, fixes := r.winner, r.winningFixes(all)
	var rendered []finding.Fix
	if len(fixes) > 0 {
		rendered = repair.RenderFixes(r.flow(), p.lintErrors, fixes)
		if joint, isJoint := p.jointFix(r, all); isJoint {
			rendered[0] = joint
		}
	}
	if winner.strength == wrongSetting {
		r.Fixes = withModeAndWaitOf(reviewedFileFixes(r.flow(), winner.fileFixes), rendered)
		if addsNothing := r.isOpen() || r.Code == codes.GroupOffsetSyncDisabled; addsNothing && len(r.Fixes) > 0 {
			return
		}
	}
	r.Fixes = append(r.Fixes, rendered...)
	mayHelp := !winner.namesCause() && r.Slug != slugs.SourceTargetExchanged
	if need, isUnprobed := r.needs.Unprobed(); isUnprobed && mayHelp && len(r.Fixes) > 0 {
		r.Fixes[0].Text += " With --probe, mm2doctor tests whether cluster " + need.Cluster.Alias + " would create " + need.Name + "."
	}
}

func (r *reported) winningFixes(all []*reported) []repair.Fix {
	switch winner, own := r.winner, r.ownFixes; {
	case winner.namesCause() && winner.fixes != nil:
		return winner.fixes
	case winner.namesCause() && winner.logged != nil:
		return r.fixOfLoggedCause(all)
	case winner.strength == harmfulGroup:
		return slices.Concat(winner.fixes, own)
	case !winner.namesCause() && len(own) > 0 && own[0].LogToSearch != "":
		return slices.Concat([]repair.Fix{r.fixWithoutCause(all)}, own[1:])
	}
	return r.ownFixes
}

// jointFix returns the fix that r shares with the other causes of a diagnosis whose fixes change the same file or connector.
// Another command prints only some of the findings.
func (p *Problems) jointFix(r *reported, all []*reported) (finding.Fix, bool) {
	if !p.isWhole || standing.ScopeOf(p.model).IsForMove || !r.mayShareFix() {
		return finding.Fix{}, false
	}
	leading := make([]repair.Fix, len(all))
	for i, other := range all {
		if fixes := other.winningFixes(all); len(fixes) > 0 && other.mayShareFix() {
			leading[i] = fixes[0]
			leading[i].Flow = cmp.Or(fixes[0].Flow, other.flow())
		}
	}
	return repair.RenderJointFix(leading, slices.Index(all, r), p.lintErrors)
}

// mayShareFix is false for a finding that leads with a fix of check, which has no typed steps.
func (r *reported) mayShareFix() bool {
	hasFileFix := r.winner.strength == wrongSetting || len(r.first().finding.Fixes) > 0
	return r.Severity > finding.Info && !r.IsBackground && !r.ComesFirst && !r.IsLikely && !hasFileFix
}

func (r *reported) fixOfLoggedCause(all []*reported) []repair.Fix {
	f, g := r.flow(), r.winner.logged
	if !g.NeedsRestart() {
		changesSource := len(g.Known.Settings) > 0 && r.stuckConnector() == flow.SourceConnectorClass
		return []repair.Fix{{Text: mm2log.AdviceFor(f, g.Known), WaitMs: repair.RestartToFirstCommitMs(f), RestartsSourceTasks: changesSource}}
	}
	return repair.FixAndRestart(f, mm2log.AdviceFor(f, g.Known), slices.Concat(r.connectorsWithSameWinner(all), mm2log.ConnectorsWithCause(f, g.Known)))
}

// fixWithoutCause returns the check's request to search the log, or what is left to do after that search.
func (r *reported) fixWithoutCause(all []*reported) repair.Fix {
	f, fix := r.flow(), r.ownFixes[0]
	restart := repair.RestartStep{fix.LogToSearch}
	isRestart := func(step repair.Step) bool { _, yes := step.(repair.RestartStep); return yes }
	fix.Steps = slices.Clone(fix.Steps)
	if stuck, at := repair.RestartOf(r.connectorsWithSameWinner(all)), slices.IndexFunc(fix.Steps, isRestart); at >= 0 && len(stuck) > 1 {
		restart, fix.Steps[at] = stuck, stuck
		fix.Text += " The source and the checkpoint connector are both stuck, so both need the restart."
		fix.WaitMs = max(fix.WaitMs, repair.RestartToFirstCommitMs(f))
	}
	if f.Log.Known() {
		fix.Steps = slices.DeleteFunc(fix.Steps, repair.IsDiagnoseWithLogStep)
		fix.Text = r.adviceAfterLogSearch(repair.RestartedText(f, restart))
	}
	if r.winner.logged == nil && r.winner.strength > possibleBug {
		fix.Text = "First rule out what diagnose shows as Suspect, since a restart may not remove it. " + fix.Text
	}
	return fix
}

func (r *reported) adviceAfterLogSearch(what string) string {
	switch {
	case r.Log != "":
		return "Correct what the quoted log message names; its first occurrence has the stack trace. Then restart " + what + "."
	case len(r.Recurring) > 0:
		first := r.Recurring[0]
		return fmt.Sprintf("Read the messages that the task repeats, such as at %s:%d. mm2doctor does not know them, and they may be "+
			"harmless. If they name no fault, restart %s.", first.File, first.Line, what)
	}
	return "The given log has no current error of " + r.flow().ConnectorName(r.stuckConnector()) + ". If another " +
		"worker runs the task, add that worker's log. Otherwise restart " + what + "."
}

// connectorsWithSameWinner returns the connectors of the flow's open symptoms that have the same logged cause as r, or
// that have no cause either.
func (r *reported) connectorsWithSameWinner(all []*reported) (classes []string) {
	for _, other := range all {
		haveNone := !r.winner.namesCause() && !other.winner.namesCause()
		if other == r || other.flow() == r.flow() && other.isOpen() && (haveNone || r.winner.hasSameLoggedCause(other.winner.logged)) {
			classes = append(classes, other.stuckConnector())
		}
	}
	return classes
}

func (x explanation) hasSameLoggedCause(other *mm2log.ErrorGroup) bool {
	return x.logged != nil && other != nil && x.logged.IsSameAs(other)
}

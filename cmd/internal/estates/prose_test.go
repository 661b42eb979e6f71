package estates

import (
	"regexp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// The sentences of a fix that ask for something, and have no step.
const (
	letsGroupsConsume  = `(^|shows each\): )(Before a failover, l|L)et the groups?\b[^.]*\b(consum\w+|catch up)\b`
	startsBrokers      = `Start the brokers of b that host`
	movesSubscriptions = `^Make the applications subscribe to`
	grantsRead         = `[Gg]rant mm2doctor Read on the replicated topics`
)

// followProse takes the groups that the screen gives for the fix. It reports whether it has changed the estate.
func (f *follower) followProse(text string, groups []string) (didAct bool) {
	f.site.With(func(e *flows.Estate) {
		switch {
		case e.IsDown() && shows(text, flows.StartsMirrorMaker):
			e.StartMirrorMaker()
			didAct = true
		case shows(text, letsGroupsConsume):
			for _, group := range groups {
				didAct = e.LetCatchUp(group) || didAct // for a group that runs, the operator only waits
			}
		case shows(text, movesSubscriptions):
			e.RetireEarlierFlow()
			didAct = true
		case shows(text, startsBrokers):
			didAct = e.RestoreReplicas()
		}
	})
	return didAct
}

// grantReadIfTold changes only what mm2doctor can see. It reports whether it did.
func (f *follower) grantReadIfTold(text string) (didAct bool) {
	f.site.With(func(e *flows.Estate) { didAct = shows(text, grantsRead) && e.GrantRead() })
	return didAct
}

var ignoreLine = regexp.MustCompile("`ignore: \\[([^`]+)\\]`")

// answerWithIgnore adds the printed line for groups that need no failover, or for a loss that no group has yet to consume. It reports
// whether the screen had such a line, and the settings did not.
func (f *follower) answerWithIgnore(s screen, remedy answer.Remedy, groups []string) (bool, error) {
	needsFailover := func(group string) (needs bool) {
		f.site.With(func(e *flows.Estate) { needs = !e.IsDispensable(group) })
		return needs
	}
	cause := remedy.Causes[0]
	fixes := []*finding.Fix{remedy.Fix}
	switch {
	case len(groups) == 0 && shows(remedy.Fix.Text, "accepted-loss"):
	case len(groups) > 0 && !slices.ContainsFunc(groups, needsFailover):
		fixes = answer.ApplicableFixes(s.report, cause)
	default:
		return false, nil
	}
	for _, fix := range fixes {
		line := ignoreLine.FindStringSubmatch(fix.Text)
		if line != nil && shows(s.text, regexp.QuoteMeta(line[0])) && !slices.Contains(f.ignored, line[1]) {
			f.ignored, f.excused = append(f.ignored, line[1]), append(f.excused, groups...)
			return true, f.saveSettings()
		}
	}
	return false, nil
}

package estates

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// A question that only the operator can answer is graded by the screen that follows the answer.

const oneOffReason = "reason: one-off"

// oneOffs returns the groups that ran once, and lack an offset although the estate has no cause.
func (t truth) oneOffs() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.fates)), func(group string) bool {
		return len(t.causes) > 0 || !t.fates[group].IsOneOff || t.fates[group].Harm != flows.LacksOffset
	})
}

// faultOfOneOffs returns an unscored mark if there is none.
func (t truth) faultOfOneOffs(s screen) mark {
	hasNextStep := shows(s.text, oneOffReason) || !t.seesWorker && s.asksForWorker()
	for _, group := range t.oneOffs() {
		switch state := s.rows[group].State; {
		case state == answer.Broken:
			return mark{grade: falseAlarm, why: "calls a one-off broken (" + group + ")", isHealthyLook: true}
		case state != answer.Pending && !hasNextStep:
			return markf(wrong, "has no line that ends the question about a one-off (%s)", group)
		case t.stranded[group] && s.saysToWait() && !hasNextStep:
			return markf(wrong, "says to wait for an offset that never comes (%s)", group)
		}
	}
	return mark{}
}

// oneOffQuestion returns the groups that the screen takes for one-offs, and the entries under ignore that it prints for them.
func (s screen) oneOffQuestion() (groups, entries []string) {
	if s.report == nil {
		return nil, nil
	}
	remedies, _ := answer.Of(s.report).Remedies(s.report)
	for _, remedy := range remedies {
		if remedy.Fix == nil {
			continue
		}
		for _, fix := range answer.ApplicableFixes(s.report, remedy.Causes[0]) {
			line := ignoreLine.FindStringSubmatch(fix.Text)
			if line != nil && strings.Contains(line[1], oneOffReason) && shows(s.text, regexp.QuoteMeta(line[0])) {
				groups, entries = append(groups, groupsOf(s, remedy)...), append(entries, line[1])
			}
		}
	}
	return groups, entries
}

// answerOneOffs returns the arguments that give the printed line, or none if the screen has none or the groups need a failover. A group
// gets its line only once, which must then last for all later looks.
func (o *observer) answerOneOffs(s screen) ([]string, error) {
	groups, entries := s.oneOffQuestion()
	var areDispensable bool
	o.site.With(func(e *flows.Estate) { areDispensable = areAll(groups, e.IsDispensable) })
	if len(groups) == 0 || !areDispensable {
		return nil, nil
	}
	if !areAll(groups, o.isExcused) {
		o.answers.excused, o.answers.ignored = append(o.answers.excused, groups...), append(o.answers.ignored, entries...)
		if err := os.MkdirAll(o.answers.dir, 0o700); err != nil {
			return nil, err
		}
		if err := o.answers.saveSettings(); err != nil {
			return nil, err
		}
	}
	return []string{"--settings", o.answers.settings}, nil
}

func (o *observer) isExcused(group string) bool { return slices.Contains(o.answers.excused, group) }

// gradeAnswered grades the screen that follows a line for some groups.
func (t truth) gradeAnswered(s screen, isExcused func(group string) bool) mark {
	for _, group := range slices.Sorted(maps.Keys(s.rows)) {
		switch row := s.rows[group]; {
		case row.Effect == answer.NotJudged && !isExcused(group):
			return markf(wrong, "the printed line takes another group out of the verdict (%s)", group)
		case row.State != answer.OK && row.State != answer.Neutral && isExcused(group):
			return mark{grade: falseAlarm, why: "the printed line does not end the question (" + group + ")", isHealthyLook: true}
		}
	}
	t.leaveOut(isExcused)
	return t.grade(s)
}

// answerAlias returns the arguments with the source's present alias, or none unless the screen asks for one and offers it.
func (o *observer) answerAlias(s screen, args []string) []string {
	var alias string
	o.site.With(func(e *flows.Estate) { alias = e.SourceAlias() })
	source := slices.Index(args, "--source")
	isAsked := s.exitCode == exit.Incomplete && s.hasCode(codes.FlowNotFound) && shows(s.text, `\b`+alias+`\b`)
	if !isAsked || source < 0 || alias == string(flows.Source) {
		return nil
	}
	args = slices.Clone(args)
	args[source+1] = alias + "=" + args[source+1]
	return args
}

package answer

import (
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// fixable returns an error about a group, with a fix of one step.
func fixable(code finding.Code, group, fix string, effects ...gate.Effect) finding.Finding {
	f := fault(code, finding.Error, ofGroup(group))
	f.ID, f.Fixes = f.CodeText, []finding.Fix{{Text: fix, Steps: []finding.FixStep{{Text: fix, Effects: effects}}}}
	return f
}

func TestWhichFixesAreGivenNow(t *testing.T) {
	type findings = []finding.Finding
	with := func(f finding.Finding, change func(*finding.Finding)) finding.Finding { change(&f); return f }
	sets := func(flow, key string) gate.Effect {
		return gate.Effect{Action: gate.Set, Object: gate.Connector(flow, "c"), Field: key}
	}
	rewinds := gate.Effect{Action: gate.Rewind, Object: gate.Group("b", "w")}
	excluded, onTarget := fixable(codes.GroupFilteredOut, "x", "edit"), fixable(codes.GroupActiveOnTarget, "y", "stop")
	paused := with(fixable(codes.CheckpointConnectorNotWorking, "", "resume"), func(f *finding.Finding) { f.Subject.Connector = "c" })
	skip := []finding.GroupOutcome{skipping("w", 18), group("v", finding.OutcomeResumes, paused.Code)}
	ahead := fixable(codes.TargetAheadOfCheckpoint, "w", "rewind", rewinds)
	startsFollow := func(f *finding.Finding) { f.Fixes[0].Steps[0].Command, f.Fixes[0].Steps[0].IsService = "follow", true }
	follows := func(code finding.Code, group, text string) finding.Finding {
		return with(fixable(code, group, text), startsFollow)
	}
	for name, c := range map[string]struct {
		report finding.Report
		want   string
	}{
		"a service once": {
			finding.Report{Findings: findings{follows(excluded.Code, "x", "one"), follows(onTarget.Code, "y", "two")}}, "one[203 302] later[]"},
		"but again after a fix that may not be carried out": {finding.Report{Findings: findings{
			with(follows(excluded.Code, "x", "one"), func(f *finding.Finding) { f.Fixes[0].OnlyIf = gate.Conditions{{Kind: gate.GroupLivesElsewhere}} }),
			follows(onTarget.Code, "y", "two"),
		}}, "one[203] two[302] later[]"},
		"three, the worst first": {
			finding.Report{Groups: skip, Findings: findings{excluded, onTarget, paused, ahead}}, "rewind[303] resume[208] edit[203] later[302]"},
		"both causes of one group": {
			finding.Report{Groups: skip[:1], Findings: findings{fixable(codes.GroupFilteredOut, "w", "edit"), ahead}}, "rewind[303] edit[203] later[]"},
		"a shared fix once": {
			finding.Report{Findings: findings{excluded, onTarget, fixable(codes.GroupTopicFilteredOut, "z", "edit")}}, "edit[203 204] stop[302] later[]"},
		"a repeat after other mistakes": {
			finding.Report{Findings: findings{excluded, fixable(excluded.Code, "z", "edit z"), onTarget}}, "edit[203] stop[302] edit z[203] later[]"},
		"no background warning": {finding.Report{Findings: findings{excluded, with(onTarget, func(f *finding.Finding) {
			f.Severity, f.IsBackground = finding.Warning, true
		})}}, "edit[203] later[]"},
		"nothing beside a loop": {finding.Report{Findings: findings{excluded, with(onTarget, func(f *finding.Finding) {
			f.ComesFirst = true
		})}}, "stop[302] later[203]"},
		"others beside the missing ACL of a group": {finding.Report{Findings: findings{excluded, with(onTarget, func(f *finding.Finding) {
			f.Code, f.ComesFirst = codes.ACLMissing, true
		})}}, "stop[602] edit[203] later[]"},
		"nothing after the question of production": {finding.Report{Findings: findings{with(fixable(paused.Code, "", "ask"), func(f *finding.Finding) {
			f.Fixes[0].OnlyIf = gate.Conditions{gate.ProductionStillOn("a")}
		}), excluded}}, "ask[208] later[203]"},
		"no second value of a setting": {finding.Report{Findings: findings{
			fixable(excluded.Code, "x", "include", sets(theFlow, "groups.exclude")), fixable(onTarget.Code, "y", "exclude", sets(theFlow, "groups.exclude")),
		}}, "include[203] later[302]"},
		"no two topic filters that were not tried together": {finding.Report{Findings: findings{
			fixable(excluded.Code, "x", "there", sets(theFlow, "topics")), fixable(onTarget.Code, "y", "back", sets("b->a", "topics")),
		}}, "there[203] later[302]"},
		"no second rewind of a group": {
			finding.Report{Findings: findings{ahead, fixable(codes.GroupActiveOnBoth, "w", "delete", rewinds)}}, "rewind[303] later[308]"},
		"a deletion of offsets after what renews them": {finding.Report{Groups: skip, Findings: findings{paused,
			with(fixable(ahead.Code, "w", "delete", rewinds), func(f *finding.Finding) { f.Fixes[0].Steps[0].Destructive = true }),
		}}, "resume[208] delete[303] later[]"},
	} {
		numbers := func(all []*finding.Finding) (numbers []int) {
			for _, f := range all {
				numbers = append(numbers, int(f.Code))
			}
			return numbers
		}
		got := ""
		now, later := Of(&c.report).Remedies(&c.report)
		for _, remedy := range now {
			got += fmt.Sprint(remedy.Fix.Text, numbers(remedy.Causes), " ")
		}
		if got += fmt.Sprint("later", numbers(later)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

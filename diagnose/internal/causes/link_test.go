package causes

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A finding derived from a log has no group partition, and any code may be derived from a log in future.
func TestCauseConditionsAcceptFindingWithoutRow(t *testing.T) {
	model := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{{Source: "a", Target: "b"}}})
	fromLog := &candidate{finding: &finding.Finding{}, subject: flow.CheckSubject{Flow: model.Flows[0]}, check: &check.Check{}}
	for _, ed := range causeRules {
		if ed.When != nil {
			ed.When(fromLog, fromLog)
		}
	}
	if whenPartition(func(flow.GroupPartition) bool { return true })(fromLog, fromLog) {
		t.Error("a condition on a row holds without one")
	}
}

// TestEdges checks that the cause rules use only known codes and contain no cycle.
func TestEdges(t *testing.T) {
	next := map[finding.Code][]finding.Code{}
	for _, e := range causeRules {
		for _, c := range []finding.Code{e.Cause, e.Effect} {
			if finding.LookupCode(c) == nil {
				t.Errorf("%v is no code", c)
			}
		}
		if slices.Contains(next[e.Cause], e.Effect) {
			t.Errorf("%v -> %v stands there twice", e.Cause, e.Effect)
		}
		next[e.Cause] = append(next[e.Cause], e.Effect)
	}
	const entered, left = 1, 2
	state := map[finding.Code]int{}
	var visit func(c finding.Code, path []finding.Code)
	visit = func(c finding.Code, path []finding.Code) {
		path = append(path, c)
		switch state[c] {
		case entered:
			t.Errorf("a circle of causes: %v", path)
			return
		case left:
			return
		}
		state[c] = entered
		for _, n := range next[c] {
			visit(n, path)
		}
		state[c] = left
	}
	for c := range next {
		visit(c, nil)
	}
}

func TestNegativeOffsetStopsOnlyTheCommitsOfItsOwnFlow(t *testing.T) {
	model := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{{Source: "a", Target: "b"}, {Source: "c", Target: "d"}}})
	e := &explainer{Problems: Problems{model: model}}
	add := func(code finding.Code, f *flow.Flow, group string, bugs ...string) *candidate {
		fd := &finding.Finding{Severity: finding.Error, Subject: finding.Subject{Group: group}, Bugs: bugs}
		return e.add(&check.Check{Code: code}, flow.CheckSubject{Flow: f}, check.Prebuilt(fd, nil))
	}
	negative := add(codes.TargetOffsetNegative, model.Flows[1], "broken", "KAFKA-15607")
	other, own := add(codes.TargetBehindCheckpoint, model.Flows[0], "billing"), add(codes.TargetBehindCheckpoint, model.Flows[1], "billing")
	if e.linkCauses(); other.cause != nil || own.cause != negative {
		t.Errorf("in the other flow: %+v; in its own: %+v", other.cause, own.cause)
	}
}

package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/fixtures/recorded/captures"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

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

// Three codes are produced outside the check lists: 217 from --group and --topic, 408 from group outcomes, and 613 from logs.
func TestEveryCodeHasACheck(t *testing.T) {
	have := map[finding.Code]bool{217: true, codes.NoKnownCause: true, codes.TroubleInLog: true}
	for _, c := range allChecks() {
		have[c.Code] = true
		if finding.LookupCode(c.Code) == nil {
			t.Errorf("a check of %v, which is no code", c.Code)
		}
	}
	for _, e := range finding.Codes {
		if !have[e.Code] && !e.Code.IsLintCode() && e.Code/100 != 7 {
			t.Errorf("no check finds %v", e.Code)
		}
	}
}

// TestTouched checks that no check reads a fact it does not declare, on any fixture or captured phase.
func TestTouched(t *testing.T) {
	snaps := flows.AllFixtures(t)
	for _, c := range pace.Sample(flows.Captured(t), 5) {
		for _, p := range c.Phases {
			s := flows.SnapshotAt(t, c, p.Phase, flows.WithVersionAndWorker)
			if i := slices.IndexFunc(c.Phases, func(x captures.Phase) bool { return x.Phase == p.Phase }); i > 0 {
				s.Previous = flows.SnapshotAt(t, c, c.Phases[i-1].Phase, flows.WithVersionAndWorker)
			}
			snaps = append(snaps, flows.Fixture{Name: c.Name + "/" + p.Phase, Snap: s})
		}
	}
	for _, f := range flows.FixturesOf(t, "bundle") { // facts from a Strimzi resource are read only in Strimzi mode
		m := flows.Modes[len(flows.Modes)-1]
		s := m.Of(f.Snap)
		for i := range s.Flows {
			rest := []snapshot.ConfigEntry{{Key: "state", Value: "stopped"}}
			flows.EditFact(&s.Flows[i].FileConfig, func(c *snapshot.ConnectorConfigs) {
				c.Source, c.Checkpoint = append(rest, c.Source...), append(rest, c.Checkpoint...)
			})
			s.Flows[i].Tasks = snapshot.UnknownFact[[]snapshot.TaskStatus](&snapshot.UnknownReason{Code: "denied"})
		}
		snaps = append(snaps, flows.Fixture{Name: f.Name + ", " + m.Name, Snap: s})
	}
	seen := map[string]bool{}
	for _, f := range snaps {
		model := flow.NewModel(f.Snap)
		groups, _ := flow.CompilePatterns(f.Snap.Scope.Groups)
		topics, _ := flow.CompilePatterns(f.Snap.Scope.Topics)
		for _, fl := range model.Flows {
			fl.SelectedByFlag.Groups, fl.SelectedByFlag.Topics, fl.GroupPatterns = len(groups) > 0, len(topics) > 0, groups
			fl.SelectGroupPartitions(groups, topics)
		}
		for _, cs := range [][]check.Check{allChecks()} {
			for i := range cs {
				c := &cs[i]
				for _, s := range model.CheckSubjects(c.Granularity) {
					read := model.TrackFactsRead(func() {
						if c.Applies != nil && !c.Applies(model, s) {
							return
						}
						if _, unknown := firstUnknownFact(&s, c.RequiredFacts); !unknown {
							if p := c.Detect(model, s); p != nil {
								(&candidate{problem: p, finding: p.Finding(), check: c}).describedFinding()
							}
						}
					})
					if extra := read &^ (c.RequiredFacts | c.OptionalFacts | check.ImplicitlyDeclaredFacts); extra != 0 {
						if msg := fmt.Sprintf("%v reads %s without saying so", c.Code, namesOfFacts(extra)); !seen[msg] {
							seen[msg] = true
							t.Errorf("%s (first on %s)", msg, f.Name)
						}
					}
				}
			}
		}
	}
}

var factNames = strings.Fields(`FileConfig RunningConfig EffectiveSettings TaskStates AssignedGroups SyncsTopic PartitionSyncs MisplacedSyncsTopic
	PartitionCheckpoint CheckpointsTopic SourceTopic SourceLogOffsets TargetTopic TargetLogOffsets SourceGroups SourceGroup SourceOffset TargetGroup
	TargetOffset PreviousSnapshot InitialConnection MM2VersionRange InternalTopics TopicConfigs BrokerSettings AclRules ConnectorOffsets
	TargetLeaderEpochs OtherSyncsTopics MisplacedCheckpointsTopic CheckpointTaskStartTimes LogMessages OtherFlows Heartbeats OtherTargetGroups`)

func namesOfFacts(k finding.FactKindSet) []string {
	var out []string
	for i, n := range factNames {
		if k&(1<<i) != 0 {
			out = append(out, n)
		}
	}
	return out
}

// The report depends only on the snapshot, and is the same after the snapshot is written and read back.
func TestReportIsDeterministic(t *testing.T) {
	for _, f := range flows.SampleFixtures(t, 10) {
		first := reportBytes(t, f.Snap)
		if second := reportBytes(t, f.Snap); !bytes.Equal(first, second) {
			t.Errorf("%s: two runs differ", f.Name)
		}
		var b bytes.Buffer
		if err := snapshotfile.WriteJSON(&b, f.Snap); err != nil {
			t.Fatal(err)
		}
		written := bytes.Clone(b.Bytes())
		s, err := snapshotfile.ReadJSON(f.Name, &b)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(first, reportBytes(t, s)) {
			t.Errorf("%s: the report of the bundle differs", f.Name)
		}
		var again bytes.Buffer
		if err := snapshotfile.WriteJSON(&again, s); err != nil || !bytes.Equal(written, again.Bytes()) {
			t.Errorf("%s: the bundle changes when it is read and written (%v)", f.Name, err)
		}
	}
}

func reportBytes(t testing.TB, s *snapshot.Snapshot) []byte {
	t.Helper()
	r, asks := Run(s, Options{Command: "diagnose"})
	b, err := json.Marshal(struct {
		R *finding.Report
		A []flow.RecheckRequest
		T []finding.Walk
	}{r, asks, r.Walks})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

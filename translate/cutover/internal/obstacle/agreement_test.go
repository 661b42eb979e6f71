package obstacle

import (
	"bytes"
	"regexp"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// alertOnLoss matches the series on which the alert MM2DoctorWouldSkip fires.
var alertOnLoss = regexp.MustCompile(`mm2doctor_groups\{.*outcome="(skips|records_missing|wrong_topic)"\} [1-9]`)

// alertOnDrill matches the series on which MM2DoctorDrill fires. For a day, it stands in for the skips that a declared drill causes.
var alertOnDrill = regexp.MustCompile(`mm2doctor_findings\{.*code="MM2D-320",severity="warning"\} [1-9]`)

func isLoss(row finding.PartitionResult) bool {
	return row.Outcome == finding.OutcomeSkipsRecords || row.Outcome == finding.OutcomeRecordsMissing ||
		row.Outcome == finding.OutcomeWrongTopic
}

// What diagnose calls a loss, neither watch nor translate nor cutover check passes in silence.
func TestNoCommandIsSilentAboutALoss(t *testing.T) {
	losses := 0
	check := func(name string, s *snapshot.Snapshot) {
		report, _ := engine.Run(s, engine.Options{MeasureLag: true})
		i := slices.IndexFunc(report.Partitions, isLoss)
		if i < 0 || s.PastedInputs.IsOffline() {
			return
		}
		losses++
		alert := alertOnLoss
		if name == "MM2D-320/bundle" {
			alert = alertOnDrill
		}
		var metrics bytes.Buffer
		if err := render.WriteMetrics(&metrics, report, nil); err != nil || !alert.Match(metrics.Bytes()) {
			t.Errorf("%s: no alert of watch fires (%v)", name, err)
		}
		lost := report.Partitions[i]
		draft, err := planner.NewDraft(s, planner.Selection{Flow: lost.Flow, CountUnreplicated: true, TranslatesReturnedTopics: true})
		if err != nil {
			return // both commands end with this error
		}
		p := planner.Build(draft, planner.TranslateOffline(s, draft.OffsetsToTranslate()), finding.ToolInfo{})
		if len(p.Findings)+len(p.Caveats) == 0 && !setsOffsetOf(p, lost) {
			t.Errorf("%s: translate is silent about %s of %s: %s", name, lost.Outcome, lost.Group, lost.Resume.Why)
		}
		diagnosed, _ := OfDiagnosis(report, true)
		planned, _ := ofPlanFindings(p)
		if len(diagnosed)+len(planned) == 0 && !setsOffsetOf(p, lost) {
			t.Errorf("%s: cutover check has no obstacle for %s of %s: %s", name, lost.Outcome, lost.Group, lost.Resume.Why)
		}
	}
	for _, f := range flows.SampleFixtures(t, 4) {
		check(f.Name, f.Snap)
	}
	for seed := range pace.Size[uint64](25, 100) {
		w := flows.NewWorld(seed)
		check(w.FaultNames(), w.Collect(func() {}))
	}
	if losses < pace.Size(7, 30) {
		t.Errorf("only %d snapshots had a loss", losses)
	}
	losses = 0
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-402/near.json")
	recreateSourceTopics(s)
	if check("recreated source topics", s); losses == 0 {
		t.Error("the recreated source topics caused no loss")
	}
}

// recreateSourceTopics makes the first record of each source partition newer than all offset syncs.
func recreateSourceTopics(s *snapshot.Snapshot) {
	f := &s.Flows[0]
	for _, p := range f.Syncs.OrZero().Partitions {
		times := snapshot.FirstRecordTimes{Topic: p.Topic, Partition: p.Partition, OnSource: s.TakenAt, OnTarget: 1}
		f.LateFirstRecords = append(f.LateFirstRecords, times)
	}
	onTarget := s.Clusters[1].Topics.OrZero()
	for i := range onTarget {
		onTarget[i].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "message.timestamp.type", Value: "CreateTime"}})
	}
}

// setsOffsetOf reports whether the plan replaces an offset that skips records, and so removes the loss.
func setsOffsetOf(p *plan.Plan, lost finding.PartitionResult) bool {
	for g, row := range p.Rows() {
		if g.Group == lost.Group && row.Topic == lost.Topic && row.Partition == lost.Partition {
			return lost.Outcome == finding.OutcomeSkipsRecords && row.Action == plan.ActionCommit
		}
	}
	return false
}

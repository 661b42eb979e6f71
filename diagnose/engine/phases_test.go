package engine

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/recorded/captures"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/fixtures/support/snapshots"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Every phase of every capture is diagnosed and compared with the per-record ground truth: no finding is false, and real problems are
// found. The golden file lists all findings.
func TestCapturedPhasesMatchGroundTruth(t *testing.T) {
	var table bytes.Buffer
	for _, c := range flows.Captured(t) {
		v, err := mm2.ParseVersion(c.Scenario.MM2)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range c.Phases {
			truth := flows.TruthOf(t, c, p.Phase)
			for _, o := range []snapshots.Options{flows.WithVersionAndWorker, flows.WithoutVersionOrWorker} {
				name := fmt.Sprintf("%s %s %s", c.Name, p.Phase, map[bool]string{true: "told", false: "untold"}[o.WithVersion])
				r, _ := Run(flows.SnapshotAt(t, c, p.Phase, o), Options{})
				s := flows.IndexSeverities(r)
				fmt.Fprintf(&table, "%s: %s%s\n", name, r.Summary.Verdict, s)
				if p.Phase == "p0" {
					if r.Findings[0].Code != 5 || r.Summary.Errors != 1 {
						t.Errorf("%s: MirrorMaker 2 never ran, found%s", name, s)
					}
					continue
				}
				if gens := strings.Join(r.Flows[0].MM2.Generations, " "); !strings.Contains(gens, v.TranslationGeneration().String()) {
					t.Errorf("%s: %s taken for %s", name, c.Scenario.MM2, gens)
				}
				checkAccuracyFindings(t, name, s, truth)
				checkErrorsAreExpected(t, name, v, s, truth)
				if o.WithVersion {
					checkSkipsAreReported(t, name, v, r, truth)
				}
				if s[203][flows.SubjectKey{Group: "connect-x", Topic: "", Part: -1}] != finding.Info || s[204][flows.SubjectKey{Group: "g-unmirrored", Topic: "internal-notes", Part: -1}] != finding.Info {
					t.Errorf("%s: the filters' effects: %v %v", name, s[203], s[204])
				}
			}
		}
	}
	golden.Check(t, "testdata/phases.txt", table.Bytes())
}

// checkAccuracyFindings checks that a target offset is reported as wrong only if it is, and that every target offset beyond the log end
// offset is reported.
func checkAccuracyFindings(t *testing.T, name string, s flows.SeverityIndex, truth map[flows.SubjectKey]captures.Accuracy) {
	for _, code := range []finding.Code{401, 403, 404, 405, 303} {
		for pl, sev := range s[code] {
			a, ok := truth[pl]
			if !ok || code == 303 && sev < finding.Warning {
				continue
			}
			if a.TargetOffset == nil || a.Skip == 0 && a.BeyondEnd == 0 || code == 401 && a.BeyondEnd == 0 {
				t.Errorf("%s: %v of %v, but %s", name, code, pl, describeAccuracy(a))
			}
		}
	}
	for pl := range s[402] { // deleted records would make the record count lower than the offset difference, but there are none here
		if a := truth[pl]; a.TargetOffset == nil || a.Skip > 0 || a.Duplicates <= 101 {
			t.Errorf("%s: 402 of %v, but %s", name, pl, describeAccuracy(a))
		}
	}
	for pl, a := range truth {
		if _, found := s[401][pl]; a.BeyondEnd > 0 && !found {
			t.Errorf("%s: %v lies %d beyond the end and was not found", name, pl, a.BeyondEnd)
		}
	}
}

// checkErrorsAreExpected allows only the scenario's known problems: lost offset syncs, the translation rules of old versions, two rewound
// groups (p5), and one active and one deleted group on the target (p6).
func checkErrorsAreExpected(t *testing.T, name string, v mm2.Version, s flows.SeverityIndex, truth map[flows.SubjectKey]captures.Accuracy) {
	old := v.Before(3, 4, 1)
	for code, places := range s {
		for pl, sev := range places {
			if sev < finding.Warning {
				continue
			}
			a := truth[pl]
			ok := false
			switch code {
			case 206: // untranslatable: the target offset is missing, predates the group's rewind, or comes from an old version's rule
				ok = a.TargetOffset == nil || pl.Group == "g-mid" || pl.Group == "g-back1" || old && a.Skip+a.BeyondEnd > 0
			case 204: // the scenario's topic filter excludes a topic that g-head consumes
				ok = pl.Group == "g-head" && pl.Topic == "internal-notes"
			case 103:
				ok = a.TargetOffset == nil || v.TranslationGeneration() == mm2.Gen24
			case 303:
				ok = old || pl.Group == "g-mid" || pl.Group == "g-back1"
			case 302:
				ok = pl.Group == "g-head" && strings.Contains(name, " p6 ")
			case 401, 403, 404, 405:
				ok = old
			case 601: // KAFKA-15693: the captures ran with scheduled.rebalance.max.delay.ms=0
				ok = v.Compare(mm2.V(3, 4, 1)) == 0 && sev == finding.Warning && pl == flows.SubjectKey{Part: -1}
			}
			if !ok {
				t.Errorf("%s: %v of %v has no cause in the scenario: %s", name, code, pl, describeAccuracy(a))
			}
		}
	}
}

// checkSkipsAreReported applies from 3.4.1, which never extrapolates, so a target offset can skip records only after a rewind. Such a
// partition is never ok, even if the offset syncs are inconclusive and the finding is only info. Nor is a partition without a target
// offset, unless its source offset is below the log start offset or it is empty.
func checkSkipsAreReported(t *testing.T, name string, v mm2.Version, r *finding.Report, truth map[flows.SubjectKey]captures.Accuracy) {
	if v.Before(3, 4, 1) {
		return // within the bounds of the offset syncs, only comparing records can detect a skip
	}
	for _, row := range r.Partitions {
		a := truth[flows.SubjectKey{Group: row.Group, Topic: row.Topic, Part: row.Partition}]
		if a.TargetOffset == nil && a.Phase != "" && row.Status.State == finding.PartitionOK && row.Disposition != finding.DispositionIntended &&
			!strings.Contains(row.Note, "log start") && !strings.Contains(row.Note, "is empty") {
			t.Errorf("%s: %s %s-%d has no offset and is ok (%s): %s", name, row.Group, row.Topic, row.Partition, row.Note, describeAccuracy(a))
		}
		if a.TargetOffset != nil && a.Skip > 0 && (row.Status.State == finding.PartitionOK || row.Status.State == finding.PartitionPending) {
			t.Errorf("%s: %s %s-%d is %s, but %s", name, row.Group, row.Topic, row.Partition, row.Status, describeAccuracy(a))
		}
	}
}

func describeAccuracy(a captures.Accuracy) string {
	if a.TargetOffset == nil {
		return fmt.Sprintf("U %d, no T, exact %d", a.SourceOffset, a.Exact)
	}
	return fmt.Sprintf("U %d, T %d, exact %d, re-read %d, skipped %d, beyond the end %d", a.SourceOffset, *a.TargetOffset, a.Exact, a.Duplicates, a.Skip, a.BeyondEnd)
}

// One snapshot gives only a warning. It becomes an error if the group's offset changes between two snapshots.
func TestRewindIsProvedByTwoSnapshots(t *testing.T) {
	for _, c := range flows.Captured(t) {
		if c.Name != "3.9.1" && c.Name != "4.1.1" && c.Name != "3.6.2" {
			continue
		}
		truth := flows.TruthOf(t, c, "p5")
		one := flows.SnapshotAt(t, c, "p5", flows.WithVersionAndWorker)
		r, _ := Run(one, Options{})
		first := flows.IndexSeverities(r)[303]
		one.Previous = flows.SnapshotAt(t, c, "p4", flows.WithVersionAndWorker)
		r, _ = Run(one, Options{})
		s := flows.IndexSeverities(r)
		proved := 0
		for pl, sev := range s[303] {
			if sev == finding.Info {
				continue
			}
			proved++
			if sev != finding.Error || first[pl] != finding.Warning || truth[pl].Skip == 0 {
				t.Errorf("%s: %v is %v after %v, %s", c.Name, pl, sev, first[pl], describeAccuracy(truth[pl]))
			}
		}
		if proved < 6 {
			t.Errorf("%s: %d proved:%s", c.Name, proved, s)
		}
	}
}

package engine

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// factRef is one fact in a snapshot, with its path.
type factRef struct {
	path  string
	value reflect.Value // addressable
}

// factsIn lists every fact of a snapshot that is known or known to be absent.
func factsIn(s *snapshot.Snapshot) []factRef {
	var out []factRef
	var walk func(v reflect.Value, path string)
	walk = func(v reflect.Value, path string) {
		switch v.Kind() {
		case reflect.Pointer:
			if !v.IsNil() {
				walk(v.Elem(), path)
			}
		case reflect.Slice:
			for i := range v.Len() {
				walk(v.Index(i), fmt.Sprintf("%s[%d]", path, i))
			}
		case reflect.Struct:
			if isFact(v.Type()) {
				if !v.MethodByName("Unknown").Call(nil)[0].Bool() {
					out = append(out, factRef{path, v})
				}
				inner := v.FieldByName("v")
				walk(reflect.NewAt(inner.Type(), unsafe.Pointer(inner.UnsafeAddr())).Elem(), path)
				return
			}
			for i := range v.NumField() {
				if f := v.Type().Field(i); f.IsExported() {
					walk(v.Field(i), path+"."+f.Name)
				}
			}
		}
	}
	walk(reflect.ValueOf(s), "")
	return out
}

func isFact(t reflect.Type) bool {
	return strings.HasPrefix(t.Name(), "Fact[") && strings.HasSuffix(t.PkgPath(), "/snapshot")
}

const noAnswer = "no answer within 60 s"

// makeUnknown makes the fact unknown and returns a function that restores it.
func (f factRef) makeUnknown() (undo func()) {
	old := reflect.New(f.value.Type()).Elem()
	old.Set(f.value)
	fact := f.value.Addr().Interface().(json.Unmarshaler)
	if err := fact.UnmarshalJSON([]byte(`{"$unknown":{"code":"timeout","why":"` + noAnswer + `"}}`)); err != nil {
		panic(err)
	}
	return func() { f.value.Set(old) }
}

// TestKnockOut makes each fact unknown in turn. That must never cause a new error, and never make a faulty flow healthy.
func TestKnockOut(t *testing.T) {
	// Flows that have just started are included: they must not be reported as broken when their start time is unknown.
	all := flows.SampleFixtures(t, 40)
	for _, f := range append(all, flows.Fixture{Name: "young", Snap: flows.JustStarted(t, 20_000)}, flows.Fixture{Name: "younger", Snap: withoutCheckpoints(flows.JustStarted(t, 20_000))}) {
		t.Run(f.Name, func(t *testing.T) {
			base, _ := Run(f.Snap, Options{})
			before := flows.IndexSeverities(base)
			for _, fact := range factsIn(f.Snap) {
				undo := fact.makeUnknown()
				r, _ := Run(f.Snap, Options{})
				undo()
				for code, places := range flows.IndexSeverities(r) {
					for pl, sev := range places {
						if sev == finding.Error && before[code][pl] < finding.Warning && !wasGapOfGroup(before, code, pl) {
							t.Errorf("without %s: a new error %v of %v", fact.path, code, pl)
						}
					}
				}
				faulty := base.Summary.Verdict == finding.VerdictBroken || base.Summary.Verdict == finding.VerdictDegraded
				if r.Summary.Verdict != finding.VerdictHealthy {
					continue
				}
				// Without the previous snapshot the status is "moving" (pending), which counts as known.
				if faulty && !strings.HasPrefix(fact.path, ".Previous") && !lacksOptionalFact(base, r) {
					t.Errorf("without %s: healthy, %d not checked", fact.path, len(r.NotChecked))
				}
				if lost := missingCodes(before, flows.IndexSeverities(r)); len(lost) > 0 && len(r.NotChecked) == 0 {
					t.Errorf("without %s: %v is gone and everything was checked", fact.path, lost)
				}
			}
		})
	}
}

// wasGapOfGroup reports whether a partition's gap was an error already, under the name of a group that has yet to consume it.
func wasGapOfGroup(before flows.SeverityIndex, code finding.Code, partition flows.SubjectKey) bool {
	for subject, severity := range before[codes.RecordsDropped] {
		if subject.Group = ""; code == codes.RecordsDropped && subject == partition && severity == finding.Error {
			return true
		}
	}
	return false
}

// lacksOptionalFact reports whether the only fault in base is one that needs ACLs or topic settings, and r says that
// these were not read and that it was not checked. A healthy verdict may stand without them.
func lacksOptionalFact(base, r *finding.Report) bool {
	code := base.Findings[0].Code
	isOnlyFault := base.Summary.Errors+base.Summary.Warnings == 1
	isListed := slices.ContainsFunc(r.NotChecked, func(n finding.NotChecked) bool { return n.Check == code.String() })
	return (code == 615 || code == 616) && isOnlyFault && isListed && len(r.Summary.NotRead) > 0
}

// withoutCheckpoints removes the checkpoints topic, which is created shortly after startup, and all evidence of the start time in
// MirrorMaker 2's own topics.
func withoutCheckpoints(s *snapshot.Snapshot) *snapshot.Snapshot {
	f := &s.Flows[0]
	f.CheckpointSummary = snapshot.AbsentFact[snapshot.CheckpointSummary]()
	reason := &snapshot.UnknownReason{Code: "denied", Why: "TOPIC_AUTHORIZATION_FAILED"}
	f.Tasks, f.RunningConfig = snapshot.UnknownFact[[]snapshot.TaskStatus](reason), snapshot.UnknownFact[snapshot.ConnectorConfigs](reason)
	sy, _ := f.Syncs.Get()
	sy.FirstRecordTime = sy.LastRecordTime
	f.Syncs = snapshot.KnownFact(sy)
	return s
}

// missingCodes returns the codes that are in before but not in after.
func missingCodes(before, after flows.SeverityIndex) []finding.Code {
	var out []finding.Code
	for c := range before {
		if len(after[c]) == 0 {
			out = append(out, c)
		}
	}
	return out
}

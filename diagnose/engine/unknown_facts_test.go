package engine

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// TestUnknownFacts makes each kind of fact unknown in turn, as a denied or failed request would: for example the log end
// offsets of one cluster. A new snapshot.Fact is included as soon as a stored snapshot has it.
func TestUnknownFacts(t *testing.T) {
	for _, f := range slices.Concat(flows.SampleFixtures(t, 40), flows.SampleRecorded(t, 40)) {
		t.Run(f.Name, func(t *testing.T) {
			t.Parallel()
			full, _ := Run(f.Snap, Options{})
			byKind := factsByKind(f.Snap)
			for _, kind := range slices.Sorted(maps.Keys(byKind)) {
				partial := reportWithout(f.Snap, byKind[kind])
				if added := unsupportedErrors(full, partial, trueFaultOf(f.Name)); len(added) > 0 {
					t.Errorf("without %s: the new errors %v", kind, added)
				}
				if lost := silentlyLostFaults(full, partial); len(lost) > 0 {
					t.Errorf("without %s: %s becomes %s, and nothing says why %v is gone", kind, full.Summary.Verdict, partial.Summary.Verdict, lost)
				}
			}
		})
	}
}

var index = regexp.MustCompile(`\[\d+\]`)

// factsByKind groups the facts of a snapshot and its previous one by cluster or flow, and by field.
func factsByKind(s *snapshot.Snapshot) map[string][]factRef {
	byKind := map[string][]factRef{}
	for _, fact := range factsIn(s) {
		path := strings.TrimPrefix(fact.path, ".Previous")
		if isFromFiles := path == ".LintFindings" || strings.HasSuffix(path, ".Log"); isFromFiles {
			continue // a file that cannot be read ends the run
		}
		ownerEnd := strings.Index(path, "]") + 1
		kind := path[:ownerEnd] + index.ReplaceAllString(path[ownerEnd:], "")
		byKind[kind] = append(byKind[kind], fact)
	}
	return byKind
}

func reportWithout(s *snapshot.Snapshot, facts []factRef) *finding.Report {
	for _, fact := range facts {
		restore := fact.makeUnknown()
		defer restore()
	}
	r, _ := Run(s, Options{})
	return r
}

// codesFrom returns the codes of the findings and consequences that are at least so severe.
func codesFrom(severity finding.Severity, r *finding.Report) (found []finding.Code) {
	for code, subjects := range flows.IndexSeverities(r) {
		if slices.ContainsFunc(slices.Collect(maps.Values(subjects)), func(s finding.Severity) bool { return s >= severity }) {
			found = append(found, code)
		}
	}
	slices.Sort(found)
	return found
}

func codesWithout(all, removed []finding.Code) []finding.Code {
	return slices.DeleteFunc(all, func(code finding.Code) bool { return slices.Contains(removed, code) })
}

// otherNames lists the codes under which the same failure is reported once the fact that singles it out is unknown.
var otherNames = map[finding.Code]finding.Code{
	codes.TargetLacksRecords:       codes.ReplicationStalled, // the target is empty, and nothing shows that it once had the records
	codes.ReplicationLagging:       codes.ReplicationStalled, // nothing is replicated, and the quota that explains it is not known
	codes.RecordsDiffer:            codes.RecordsRejected,    // records are missing, and the log says that they were too large
	codes.OffsetCopiedUntranslated: codes.KnownBug,           // an untranslated offset is the symptom of KAFKA-12635
}

// trueFaultOf returns the error for what was really done to a recorded flow, if its full report is more cautious.
func trueFaultOf(name string) finding.Code {
	switch {
	case strings.Contains(name, "process-frozen"): // the missing heartbeats suggest a restart
		return codes.ReplicationStalled
	case strings.Contains(name, "rejected-checkpoint-config"): // the worker still stores the previous configuration
		return codes.CheckpointConnectorNotWorking
	case strings.Contains(name, "formats/12/"): // a recreated topic: the compared records show the same loss as the timestamps
		return codes.WouldSkipRecords
	}
	return 0
}

// unsupportedErrors returns the errors that only the partial report has. Any failure may lose its cause, though.
func unsupportedErrors(full, partial *finding.Report, trueFault finding.Code) []finding.Code {
	supported := []finding.Code{trueFault}
	for _, code := range codesFrom(finding.Error, full) {
		supported = append(supported, code, otherNames[code], codes.NoKnownCause)
	}
	return codesWithout(codesFrom(finding.Error, partial), supported)
}

// silentlyLostFaults returns the faults that the partial report lacks without admitting what it does not know. DEGRADED
// outranks UNKNOWN, so there the admission is an unknown outcome or stage, or a check that could not run.
func silentlyLostFaults(full, partial *finding.Report) []finding.Code {
	summary := partial.Summary
	namesOptionalFact := len(summary.NotRead) > len(full.Summary.NotRead)
	if namesOptionalFact || summary.Verdict == finding.VerdictBroken || summary.Verdict == finding.VerdictUnknown {
		return nil
	}
	namesFailedRead := slices.ContainsFunc(partial.NotChecked, func(n finding.NotChecked) bool { return strings.Contains(n.Why, noAnswer) })
	hasUnknownPart := summary.Outcome == finding.OutcomeUnknown || countUnknownStages(partial) > countUnknownStages(full)
	if summary.Verdict == finding.VerdictDegraded && (hasUnknownPart || namesFailedRead) {
		return nil
	}
	return codesWithout(codesFrom(finding.Warning, full), codesFrom(finding.Warning, partial))
}

func countUnknownStages(r *finding.Report) (n int) {
	for _, stage := range r.Stages {
		if stage.Status == "unknown" {
			n++
		}
	}
	return n
}

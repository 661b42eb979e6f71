package causes

import (
	"sync"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Diagnosis has the independent causes, and the result of each group partition.
type Diagnosis struct {
	Model    *flow.Model
	Findings []finding.Finding // the gravest first
	Flows    []Flow            // in the order of Model.Flows
	// Results holds what the rows of all flows point to.
	Results    []finding.PartitionResult
	NotChecked []finding.NotChecked
	StallClues StallClues

	faults func() map[check.Key][]*finding.Finding
}

// Flow has the rows of one flow.
type Flow struct {
	*flow.Flow
	Rows         []Row // one for each of GroupPartitions
	ReturnedRows []Row // one for each of ReturnedPartitions
	StaleRows    []Row // for target offsets without a commit on the source
	Stop         Stop
	// UnreadableStages has those in which a check that the verdict needs could not run.
	UnreadableStages map[finding.Stage]bool
	// IgnoresOffsetSync is set if the flow syncs no group offsets, and the operator ignores that finding.
	IgnoresOffsetSync bool
}

// StallClues may explain the first group partition that shows no progress, and has no finding yet.
type StallClues struct {
	Suspect   string
	Recurring []finding.LogClue
}

// Diagnose assesses every group partition. A bad outcome makes its cause graver, so it may be called only once. withAllGroups
// returns the Explainer of the same snapshot without --group.
func (e *Explainer) Diagnose(withAllGroups func() *Explainer) *Diagnosis {
	e.countSkips()
	count := 0
	for _, f := range e.model.Flows {
		count += len(f.GroupPartitions) + len(f.ReturnedPartitions) + len(staleOffsets(f))
	}
	d := &Diagnosis{Model: e.model, Results: make([]finding.PartitionResult, count), faults: sync.OnceValue(e.faultsBySubject)}
	free := d.Results
	for _, f := range e.model.Flows {
		own := Flow{Flow: f, UnreadableStages: e.skips.UnreadableStages(f), IgnoresOffsetSync: e.ignoredOffsetSync(f) != nil}
		own.Rows, free = e.buildRows(f, free), free[len(f.GroupPartitions):]
		own.Stop = e.findStop(f, own.Rows, withAllGroups)
		own.ReturnedRows, free = e.buildReturnedRows(f, free), free[len(f.ReturnedPartitions):]
		if d.StallClues.Suspect == "" && d.StallClues.Recurring == nil {
			d.StallClues = e.explainStall(own.Rows)
		}
		own.StaleRows = e.buildStaleRows(f, free)
		free = free[len(own.StaleRows):]
		d.Flows = append(d.Flows, own)
	}
	e.skips = nil // if a cluster is unreachable, there are several for each group partition
	d.Findings = e.findings(d.Results)
	addFixedReleases(e.model, d.Findings)
	for _, f := range d.Flows {
		e.addComparedOffsets(f.ReturnedRows)
		e.addComparedOffsets(f.StaleRows)
		e.addComparedOffsets(f.Rows)
		e.addAssumedDuplicates(f.Rows)
	}
	d.NotChecked = e.notChecked.Entries
	return d
}

// StopOf takes the name of a flow.
func (d *Diagnosis) StopOf(name string) Stop {
	for i := range d.Flows {
		if d.Flows[i].Name() == name {
			return d.Flows[i].Stop
		}
	}
	return Stop{}
}

// countSkips lists the checks that could not run, except on subjects for which an error is reported.
func (e *Explainer) countSkips() {
	errors := map[check.Key][]*candidate{}
	for _, c := range e.candidates {
		if fd := c.finding; c.cause == nil && fd.Severity == finding.Error && fd.Stage != finding.StageNone {
			errors[check.KeyOf(fd.Flow, fd.Subject)] = []*candidate{c}
		}
	}
	e.skips.AddTo(&e.notChecked, func(k check.Key) bool { return len(check.Covering(errors, k)) > 0 })
}

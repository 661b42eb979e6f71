package causes

import (
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Diagnosis has the independent causes, and the result of each group partition. Its readers must not modify it.
type Diagnosis struct {
	Model    *flow.Model
	Findings []finding.Finding // the gravest first
	Flows    []Flow            // in the order of Model.Flows
	// Results holds what the rows of all flows point to, those that need attention first.
	Results    []finding.PartitionResult
	Rows       []*Row // one for each of Results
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

// Diagnose decides the row of each group partition, and then writes the findings. withAllGroups returns the problems of the same
// snapshot without --group.
func Diagnose(p *Problems, withAllGroups func() *Problems) *Diagnosis {
	flows, results, escalated := p.judgeFlows()
	rows := sortResults(flows)
	graded, further := p.amended(escalated.amendments), escalated.unexplained
	for i := range flows {
		f := &flows[i]
		if f.Stop = graded.stopOf(f.Flow, f.Rows, withAllGroups); f.Stop.isOfOtherGroups {
			further = append(further, f.Stop.cause)
		}
	}
	clues, ofStall := p.explainFirstStall(flows)
	final := p.amended(slices.Concat(escalated.amendments, ofStall), further...)
	findings := final.findings(results)
	addFixedReleases(p.model, findings)
	return &Diagnosis{
		Model:      p.model,
		Findings:   findings,
		Flows:      flows,
		Results:    results,
		Rows:       rows,
		NotChecked: p.notCheckedWith(flows),
		StallClues: clues,
		faults:     sync.OnceValue(final.faultsBySubject),
	}
}

// judgeFlows returns the flows with their rows, the results that those point to, and what their outcomes add to the problems.
func (p *Problems) judgeFlows() (flows []Flow, results []finding.PartitionResult, escalated escalations) {
	count := 0
	for _, f := range p.model.Flows {
		count += len(f.GroupPartitions) + len(f.ReturnedPartitions) + len(staleOffsets(f))
	}
	results = make([]finding.PartitionResult, count)
	free := results
	for _, f := range p.model.Flows {
		j := p.newRowJudge(f, free)
		own := Flow{Flow: f, UnreadableStages: p.unreadableStages[f], IgnoresOffsetSync: p.ignoredOffsetSync(f) != nil}
		own.Rows = j.replicatedRows()
		own.ReturnedRows = j.returnedRows()
		own.StaleRows = j.staleRows()
		flows, free = append(flows, own), j.free
		escalated.amendments = append(escalated.amendments, j.amendments()...)
		escalated.unexplained = append(escalated.unexplained, j.unexplained...)
	}
	return flows, results, escalated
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

package check

import (
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// A Problem holds what a check found as typed values, without any wording. Its methods turn those values into the text
// of a finding and its fixes.
type Problem interface {
	Finding() *finding.Finding
	// Fixes is called on the first of the problems that are merged into one finding.
	Fixes(MergedFinding) []repair.Fix
}

// A Describer is a Problem whose text, evidence and commands are built only when they are shown. When many findings are
// merged, the report shows those of the first only. Deferring the work saves time in a check that can report every
// group partition of a healthy flow.
type Describer interface {
	Describe(*finding.Finding)
}

// An EvidenceMerger is a Problem that chooses the evidence to show when several findings are merged into one. For other
// Problems, the report shows the evidence of the first finding.
type EvidenceMerger interface {
	MergedEvidence(MergedFinding) finding.NamedValues
}

// NoFixes is embedded in a Problem that needs no action.
type NoFixes struct{}

func (NoFixes) Fixes(MergedFinding) []repair.Fix { return nil }

// OnFlow returns the check with detect as its Detect function, to be run once per flow. detect returns nil if there is
// no problem.
func (c Check) OnFlow(detect func(*flow.Flow) Problem) Check {
	c.Granularity = finding.PerFlow
	return c.OnSubject(func(_ *flow.Model, s flow.CheckSubject) Problem { return detect(s.Flow) })
}

// OnGroup returns the check with detect as its Detect function, to be run once per consumer group.
func (c Check) OnGroup(detect func(f *flow.Flow, group string) Problem) Check {
	c.Granularity = finding.PerGroup
	return c.OnSubject(func(_ *flow.Model, s flow.CheckSubject) Problem { return detect(s.Flow, s.Group) })
}

// OnRow returns the check with detect as its Detect function, to be run once per topic, partition or group partition,
// as set by Granularity.
func (c Check) OnRow(detect func(flow.GroupPartition) Problem) Check {
	return c.OnSubject(func(_ *flow.Model, s flow.CheckSubject) Problem { return detect(s.Row) })
}

// OnSubject returns the check with detect as its Detect function. It leaves Granularity unchanged.
func (c Check) OnSubject(detect func(*flow.Model, flow.CheckSubject) Problem) Check {
	c.Detect = detect
	return c
}

// ProblemsOfType returns those of the merged problems that have the type P.
func ProblemsOfType[P Problem](m MergedFinding) (out []P) {
	for _, problem := range m.Problems {
		if p, ok := problem.(P); ok {
			out = append(out, p)
		}
	}
	return out
}

// Prebuilt returns a Problem whose finding and fixes are already written.
func Prebuilt(f *finding.Finding, fixes []repair.Fix) Problem { return prebuilt{f, fixes} }

type prebuilt struct {
	finding *finding.Finding
	fixes   []repair.Fix
}

func (p prebuilt) Finding() *finding.Finding { return p.finding }

func (p prebuilt) Fixes(MergedFinding) []repair.Fix { return p.fixes }

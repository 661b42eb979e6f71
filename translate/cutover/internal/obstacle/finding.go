package obstacle

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
)

// OfFinding converts a finding into an obstacle. It uses the finding's first fix that suits the deployment mode of
// MirrorMaker 2.
func OfFinding(f *finding.Finding, mode mm2.DeploymentMode) cutover.Obstacle {
	o := cutover.Obstacle{ID: f.Code.String(), Cause: f.Cause, Impact: f.Consequence, IsUnknown: f.IsInconclusive()}
	if info := finding.LookupCode(f.Code); info != nil {
		o.Title = info.Title
	}
	for _, s := range append(slices.Clone(f.Subjects), f.Subject) {
		o.Groups = append(o.Groups, s.Group)
		o.Topics = append(o.Topics, s.Topic)
	}
	isEmpty := func(name string) bool { return name == "" }
	o.Groups = sorted.Set(slices.DeleteFunc(o.Groups, isEmpty))
	o.Topics = sorted.Set(slices.DeleteFunc(o.Topics, isEmpty))
	o.Fix = advice.FixFor(f.Fixes, mode)
	return o
}

// ModeOf returns how MirrorMaker 2 is deployed for the report's first flow, or "" if the report has no flow.
func ModeOf(r *finding.Report) mm2.DeploymentMode {
	if len(r.Flows) == 0 {
		return ""
	}
	return r.Flows[0].Mode
}

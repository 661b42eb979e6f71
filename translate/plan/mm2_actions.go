package plan

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// MM2Action is an operator action needed before or after applying a plan, such as stopping MirrorMaker 2. The concrete commands depend on
// how MirrorMaker 2 is deployed, and are supplied by the caller.
type MM2Action string

// The operator actions. The GroupOffsetSync actions need to affect only the checkpoint connector, which commits offsets
// to the target; the AllConnectors actions affect the source connector too. The texts are the default wording, for
// dedicated mode: there the whole MirrorMaker 2 process stops, which is why they say "stop MirrorMaker 2". The caller
// of ExpandMM2Actions can supply steps for the actual deployment.
const (
	ApplyPlan        MM2Action = "apply the plan"
	ApplySavedPlan   MM2Action = "apply the plan that was saved with --plan-out before these steps (within 60 minutes): the data it was based on is now deleted"
	KeepMM2Stopped   MM2Action = "leave it stopped until the consumers are running on TARGET: it does not commit to a group that has members"
	UpgradeMM2OrWait MM2Action = "go on only once MirrorMaker 2 is upgraded to 3.4.1 or later, which does not extrapolate offsets, " +
		"or the consumers are running on TARGET"
	// OnlyIfMoving and StartConsumersThenMM2 are for a plan that may just repair a standby, where a stop would end replication.
	OnlyIfMoving          MM2Action = "go on only if the groups are moving now; otherwise leave MirrorMaker 2 running"
	StartConsumersThenMM2 MM2Action = "start the consumers on TARGET, and then MirrorMaker 2 again: it does not commit to a group that has members"

	CaptureSnapshot        MM2Action = "capture a snapshot for later analysis"
	StopGroupOffsetSync    MM2Action = "stop MirrorMaker 2"
	StartGroupOffsetSync   MM2Action = "start MirrorMaker 2"
	RestartGroupOffsetSync MM2Action = "restart MirrorMaker 2"
	StopAllConnectors      MM2Action = "stop MirrorMaker 2, including the source connector"
	StartAllConnectors     MM2Action = "start MirrorMaker 2 again"
	DeleteCheckpoints      MM2Action = "delete the checkpoints topic"
	DeleteOffsetSyncs      MM2Action = "delete the offset-syncs topic"
)

// ExpandMM2Actions turns each MM2Action of the plan into steps for the operator, using the function how. If how is nil
// or returns no steps, the action's own text is used.
func (p *Plan) ExpandMM2Actions(how func(MM2Action) []finding.FixStep) {
	for i := range p.Groups {
		h := &p.Groups[i].Persistence
		h.Steps = nil
		for _, x := range h.Actions {
			var steps []finding.FixStep
			if how != nil {
				steps = how(x)
			}
			if len(steps) == 0 {
				steps = []finding.FixStep{{Text: strings.ReplaceAll(string(x), "TARGET", p.To.Alias)}}
			}
			h.Steps = append(h.Steps, steps...)
		}
	}
	for i := range p.Findings {
		if f := &p.Findings[i]; f.Code == codes.WillBeOverwritten {
			p.fillFix(f)
		}
	}
}

// fillFix sets the fix of an MM2D-710 finding (offsets will be overwritten) to the operator's steps for the first affected group.
func (p *Plan) fillFix(f *finding.Finding) {
	at := slices.IndexFunc(p.Groups, func(g Group) bool { return g.Group == f.Subject.Group })
	if at < 0 || len(f.Fixes) == 0 {
		return
	}
	steps := p.Groups[at].Persistence.Steps
	texts := lists.Map(steps, func(s finding.FixStep) string { return s.Text })
	f.Fixes = []finding.Fix{{Mode: f.Fixes[0].Mode, Text: "In this order: " + strings.Join(texts, "; ") + ".", Steps: steps}}
	if slices.Contains(p.Groups[at].Persistence.Actions, ApplySavedPlan) {
		f.Fixes[0].Options = []option.Option{option.PlanOut}
	}
}

// MustBeSavedFirst reports whether the plan must be saved first, because its steps delete the checkpoints or syncs it is based on.
func (p *Plan) MustBeSavedFirst() bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool { return slices.Contains(g.Persistence.Actions, ApplySavedPlan) })
}

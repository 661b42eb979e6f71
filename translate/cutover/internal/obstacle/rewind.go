package obstacle

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// rewindFix returns the fix for a plan that would lower offsets which groups already have on the target. It replaces
// the planner's advice, since a move can also keep those offsets, or rewind within --max-duplicates.
func rewindFix(p *plan.Plan) finding.Fix {
	fix := advice.TextFix("If these groups really consumed up to their current offsets on %q, add --accept %s. "+
		"If a failover drill or MirrorMaker 2 committed the offsets, or you are unsure, add "+
		"--allow-rewind. A rewind skips no records.", p.To.Alias, cutover.AcceptKeepOffsets)
	if rewound := p.StandbyRewinds(); len(rewound.Groups) > 0 && rewound.IsAll {
		fix = advice.TextFix("Add --max-duplicates %d. These groups have had no members on %q, "+
			"and their offsets there cannot be verified without the source. "+
			"The lower ones only cause duplicates.", rewound.MaxDistance, p.To.Alias)
	}
	if passesOverNewerCheckpoint(p) {
		fix.Text = "MirrorMaker 2's checkpoints are newer than the state file. They are used if you add " +
			"--mm2-version with your version, and that is 3.4.1 or newer. " + fix.Text
	}
	return fix
}

// passesOverNewerCheckpoint reports whether a failover would rewind a group to the state file's offset, although its
// checkpoint is newer. The planner does so if a release up to 3.4.0, whose checkpoints can skip, may have written it.
func passesOverNewerCheckpoint(p *plan.Plan) bool {
	for _, r := range p.Rows() {
		if r.RefusalCode == codes.PlanWouldRewind && r.SourceOrigin == plan.FromCheckpoint && r.Basis == plan.ByState {
			return true
		}
	}
	return false
}

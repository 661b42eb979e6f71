package plan

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// LowerUncertifiedLevels corrects a plan without IsCertified. The release that wrote it called offsets proved or
// bounded without checking all records below them. The offsets are kept, but their evidence level becomes assumed. If
// that affects a plan that was made with --require-proof, it returns a refusal.
func (p *Plan) LowerUncertifiedLevels() *Refusal {
	if p.IsCertified {
		return nil
	}
	hasLowered := false
	var levels EvidenceCounts
	for _, r := range p.Rows() {
		if !r.HasAcceptedOffset() {
			continue
		}
		if *r.TargetOffset > r.TargetLogStart && r.WithDefaultLevel().Level != proof.Unverified {
			r.Grade, hasLowered = r.WithAssumptions(proof.AssumeStoredLevelRight), true
		}
		levels.Add(r.Level)
	}
	if !hasLowered {
		return nil
	}
	if p.Summary.EvidenceLevels = levels; !p.Options.RequireProof {
		return nil
	}
	return &Refusal{Code: codes.PlanWouldSkip, Fix: "create the plan again with this release",
		Reason: "the plan was made with --require-proof, but by a release that did not account for all records below its offsets"}
}

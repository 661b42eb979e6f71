package engine

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// causeRule declares that findings with the code Effect can be a consequence of findings with the code Cause.
type causeRule struct {
	Cause, Effect finding.Code
	When          func(cause, effect *candidate) bool // optional extra condition; the cause must always cover the effect's group, topic and partition
}

var causeRules = listCauseRules()

// listCauseRules turns causesOf into a list of rules. For each finding that belongs to a stage, such as replication or
// commit, it puts one more rule first: an error that source and target are the same cluster explains every such
// finding.
func listCauseRules() (out []causeRule) {
	for _, effect := range finding.Codes {
		if effect.Stage != finding.StageNone && effect.Code != codes.SameCluster {
			out = append(out, causeRule{codes.SameCluster, effect.Code, isCauseAnError})
		}
		for _, cause := range causesOf[effect.Code] {
			out = append(out, causeRule{cause.code, effect.Code, cause.when})
		}
	}
	return out
}

// linkCauses applies causeRules to find the cause of each finding. Indirect consequences are listed under the root cause.
func (e *engine) linkCauses() {
	index := e.indexCandidates()
	for _, ed := range causeRules {
		for _, effect := range index.byCode[ed.Effect] {
			isExplained := effect.isUnmetNeed || effect.finding.Leads && ed.Cause != codes.PodNotRunning
			if effect.cause != nil || isExplained {
				continue
			}
			for _, cause := range append(index.covering(ed.Cause, effect.finding), e.crossGroupCauses(ed, index)...) {
				if cause.finding.Severity < finding.Warning && effect.finding.Severity > finding.Info {
					continue // an info finding must not hide a warning or an error
				}
				if cause.rootCause() != effect && (ed.When == nil || ed.When(cause, effect)) {
					effect.cause = cause
					break
				}
			}
		}
	}
	for _, c := range e.candidates {
		if lead := c.fallbackCause; c.cause == nil && lead != nil && lead.rootCause() != c {
			c.cause, lead.finding.Log = lead, cmp.Or(lead.finding.Log, c.finding.Log)
		}
	}
	for _, c := range e.candidates {
		if c.cause != nil {
			t := c.rootCause()
			t.effects = append(t.effects, c)
			t.finding.Severity = max(t.finding.Severity, c.finding.Severity)
		}
	}
}

// crossGroupCauses returns findings on one group that can be the cause of findings on other groups: a single negative committed offset
// aborts group offset sync for all groups (KAFKA-15607).
func (e *engine) crossGroupCauses(ed causeRule, i candidateIndex) []*candidate {
	if ed.Cause != codes.TargetOffsetNegative || ed.Effect != codes.TargetBehindCheckpoint {
		return nil
	}
	var out []*candidate
	for _, c := range i.byCode[ed.Cause] {
		if len(c.finding.Bugs) > 0 {
			out = append(out, c)
		}
	}
	return out
}

// isBackgroundFinding reports whether a finding describes configuration, a past event or a version's known risk rather than a current impact.
func isBackgroundFinding(f *finding.Finding) bool {
	isRisk := f.Severity == finding.Warning && slices.Contains([]finding.Code{
		codes.OffsetSyncRewound, codes.KnownBug, codes.AbortedRecordsReplicated, codes.TargetKeepsLess,
		codes.ApplicationACLMissing, codes.RecordsArriveTwice,
	}, f.Code)
	isFromFile := f.Stage == finding.StageNone && finding.LookupCode(f.Code).Stage != finding.StageNone // only the linter leaves out a code's stage
	return isRisk || isFromFile || f.Code.IsLintCode() || f.Code == codes.ConfigNotInForce
}

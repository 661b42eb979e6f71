package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// misspeltSwitch is a finding about a misspelled key that was meant to enable a feature.
type misspeltSwitch struct {
	index  int          // into the report's findings
	effect finding.Slug // the slug of the finding which reports that the feature is off
}

// offByDefault maps settings that are off by default to the slug of the finding that reports them as unset.
var offByDefault = map[string]finding.Slug{
	mm2.KeySyncGroupOffsetsEnabled: slugs.GroupOffsetSyncDisabled,
	"enabled":                      slugs.FlowNotEnabled,
}

// mergeMisspeltSwitches merges each "feature is disabled" error into the finding about the misspelled key that causes it.
func (r *report) mergeMisspeltSwitches() {
	isMerged := map[int]bool{}
	for _, s := range r.misspeltSwitches {
		cause := &r.findings[s.index]
		for i, effect := range r.findings {
			isOfSameFlow := effect.Subject.File == cause.Subject.File && (cause.Flow == "" || cause.Flow == effect.Flow)
			isEffect := effect.Slug == s.effect && effect.Severity == finding.Error && isOfSameFlow
			if isEffect && !isMerged[i] {
				isMerged[i] = true
				r.mergeAsConsequence(cause, effect)
			}
		}
	}
	kept := r.findings[:0]
	for i, f := range r.findings {
		if !isMerged[i] {
			kept = append(kept, f)
		}
	}
	r.findings = kept
}

func (r *report) mergeAsConsequence(cause *finding.Finding, effect finding.Finding) {
	cause.Consequences = append(cause.Consequences, finding.RelatedFinding{
		Code:     effect.CodeText,
		Slug:     effect.Slug,
		Severity: effect.Severity,
		Subjects: []finding.Subject{effect.Subject},
		Count:    1,
		Cause:    effect.Cause,
	})
	if len(cause.Consequences) > 1 {
		return
	}
	cause.Severity = finding.Error
	cause.Cause += fmt.Sprintf(" %s (%s).", strings.TrimSuffix(effect.Consequence, "."), effect.CodeText)

	// Correcting a key that has no flow prefix would also enable the feature for the reverse flow.
	hasReverse := func(f *flow) bool { return f.reverseFlowForGroups() != nil }
	if cause.Flow == "" && len(effect.Fixes) > 0 && slices.ContainsFunc(r.files.flowsByName[effect.Flow], hasReverse) {
		cause.Fixes = effect.Fixes
		cause.Fixes[0].Text = "Remove the line. " + cause.Fixes[0].Text
		at := location{cause.Subject.File, cause.Subject.Line, cause.Subject.Column, cause.Subject.Key}
		cause.Fixes[0].Steps = append(cause.Fixes[0].Steps, removal(at).step())
	}
}

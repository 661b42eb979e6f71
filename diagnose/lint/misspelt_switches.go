package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// misspeltSwitch is a finding about a misspelled key that was meant to enable a feature.
type misspeltSwitch struct {
	finding int // index into the linter's findings
	setting string
}

// offByDefault maps settings that are off by default to the slug of the finding that reports them as unset.
var offByDefault = map[string]finding.Slug{keySyncGroupOffsets: slugs.GroupOffsetSyncDisabled, "enabled": slugs.FlowNotEnabled}

// mergeMisspeltSwitches merges each "feature is disabled" finding into the finding about the misspelled key that causes it.
func (l *linter) mergeMisspeltSwitches() {
	follows := map[int]bool{}
	for _, s := range l.misspeltSwitches {
		cause := &l.findings[s.finding]
		for i, effect := range l.findings {
			sameFlow := effect.Subject.File == cause.Subject.File && (cause.Flow == "" || cause.Flow == effect.Flow)
			if effect.Slug != offByDefault[s.setting] || !sameFlow || effect.Severity != finding.Error || follows[i] {
				continue
			}
			follows[i] = true
			if len(cause.Consequences) == 0 {
				l.absorbEffect(cause, effect)
			}
			cause.Consequences = append(cause.Consequences, finding.RelatedFinding{Code: effect.CodeText, Slug: effect.Slug,
				Severity: effect.Severity, Subjects: []finding.Subject{effect.Subject}, Count: 1, Cause: effect.Cause})
		}
	}
	kept := l.findings[:0]
	for i, f := range l.findings {
		if !follows[i] {
			kept = append(kept, f)
		}
	}
	l.findings = kept
}

// absorbEffect merges effect, a "feature is disabled" finding, into cause, the finding about the misspelled key. Correcting a key that
// has no flow prefix would also enable the feature for the reverse flow. In that case, the fixes of effect are used instead.
func (l *linter) absorbEffect(cause *finding.Finding, effect finding.Finding) {
	cause.Severity = finding.Error
	cause.Cause += fmt.Sprintf(" %s (%s).", strings.TrimSuffix(effect.Consequence, "."), effect.CodeText)
	hasWayBack := slices.ContainsFunc(l.flowsIndexedByName()[effect.Flow], func(f *flow) bool { return l.reverseFlowForGroups(f) != nil })
	if cause.Flow == "" && hasWayBack && len(effect.Fixes) > 0 {
		cause.Fixes = effect.Fixes
		cause.Fixes[0].Text = "Remove the line. " + cause.Fixes[0].Text
	}
}

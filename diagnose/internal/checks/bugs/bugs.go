package bugs

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

var Checks = sync.OnceValue(func() []check.Check {
	return append([]check.Check{versionMismatch, outdatedSync, singleSync}, knownBugChecks()...)
})

// isFromPaste reports whether the input is pasted output, such as that of Kafka's command-line tools.
func isFromPaste(model *flow.Model, _ flow.CheckSubject) bool { return model.IsFromPaste() }

// mayBeAffected reports whether any release that the flow may be running has the bug.
func mayBeAffected(f *flow.Flow, bug bugs.Bug) bool {
	possible := f.PossibleReleases()
	return slices.ContainsFunc(possible.Range.Releases(), func(v mm2.Version) bool {
		return possible.TranslationGenerations.Has(v.TranslationGeneration()) && bug.AffectsVersion(v)
	})
}

// newBugFinding returns a finding about one known bug, without any text yet. The finding's ID includes the bug's ID, so
// that the user can ignore one bug without ignoring the others.
func newBugFinding(bugID string, severity finding.Severity) *finding.Finding {
	return &finding.Finding{
		Code:     codes.KnownBug,
		ID:       codes.KnownBug.String() + "/" + bugID,
		Severity: severity,
		Bugs:     []string{bugID},
	}
}

// FixVersionsText returns text such as "fixed in 3.7.1 and later release lines" for a bug ID such as KAFKA-15905.
func FixVersionsText(id string) string {
	if bug, ok := bugs.Lookup(id); ok && len(bug.FixVersions()) > 0 {
		return "fixed in " + fixedReleasesText(bug)
	}
	return "has the details"
}

func fixedReleasesText(bug bugs.Bug) string {
	releases := lists.Map(bug.FixVersions(), mm2.Version.String)
	if releases == nil {
		return "no release"
	}
	text := strings.Join(releases, ", ") + " and later release lines"
	if unfixed := bug.UnfixedMinorVersions(); len(unfixed) > 0 {
		text += "; not fixed in " + strings.Join(unfixed, ", ")
	}
	return text
}

// workaroundAndUpgradeFix returns the fix for a bug: its workaround and, if a release fixes it, the upgrade.
func workaroundAndUpgradeFix(f *flow.Flow, bug bugs.Bug) []repair.Fix {
	wait, fixedIn := repair.RestartToFirstCommitMs(f), bug.FixVersions()
	if len(fixedIn) == 0 {
		return repair.MM2Fix(bug.Workaround, wait)
	}
	release := releaseWithFix(bug, f.PossibleReleases().Version)
	text := bug.Workaround + " The permanent fix is to upgrade to version " + release.String() + "."
	return repair.MM2Fix(text, wait, repair.UpgradeStep(release))
}

// offsetsText lists the known offsets of a group partition, from the source to the target.
func offsetsText(row flow.GroupPartition) string {
	var parts []string
	if offset, ok := row.SourceOffset().Value(); ok {
		parts = append(parts, fmt.Sprintf("source offset %d", offset))
	}
	if syncs, ok := row.SyncSummary().Value(); ok {
		parts = append(parts, fmt.Sprintf("newest offset sync %d -> %d", syncs.Newest.Upstream, syncs.Newest.Downstream))
	}
	if c, ok := row.Checkpoint().Value(); ok {
		parts = append(parts, fmt.Sprintf("checkpoint %d -> %d", c.Upstream, c.Downstream))
	}
	if offset, ok := row.TargetOffset().Value(); ok {
		parts = append(parts, fmt.Sprintf("target offset %d", offset))
	}
	return strings.Join(parts, ", ")
}

// releaseWithFix returns the oldest recommended release above the running one, which may be unknown, that lacks a bug.
// A fix reaches each release line separately, so the first fixed release may be older than the running one.
func releaseWithFix(bug bugs.Bug, running mm2.Version) (release mm2.Version) {
	for _, fixed := range bug.FixVersions() {
		release = fixed.AtLeastRecommended()
		if release.Compare(running) > 0 && !bug.AffectsVersion(release) {
			break
		}
	}
	return release
}

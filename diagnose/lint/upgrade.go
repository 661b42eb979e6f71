package lint

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// UpgradeReport describes what changes if the same configuration runs on another release of MirrorMaker 2.
type UpgradeReport struct {
	From        string            `json:"from"`
	To          string            `json:"to"`
	NewFindings []finding.Finding `json:"breaks"`
	// ChangedSettings describes, one per line, the settings whose effective value changes.
	ChangedSettings []string   `json:"inForce"`
	FixedBugs       []KnownBug `json:"bugsGone"`
	NewBugs         []KnownBug `json:"bugsNew"`
}

type KnownBug struct {
	ID    string `json:"id"`
	Title string `json:"title"`
}

// CheckUpgrade reports what would change if MirrorMaker 2 were upgraded without changing the files. from.Version is the current release;
// it defaults to the version in the first Strimzi resource.
func CheckUpgrade(files []loader.File, from Options, to mm2.Version) (UpgradeReport, error) {
	if from.Version.IsZero() {
		from.Version = declaredVersion(files)
	}
	if from.Version.IsZero() {
		return UpgradeReport{}, fmt.Errorf("the current version is unknown: no resource specifies one")
	}
	u := UpgradeReport{From: from.Version.String(), To: to.String(), NewFindings: []finding.Finding{}, FixedBugs: []KnownBug{},
		NewBugs: []KnownBug{}}
	after := from
	after.Version, after.VersionRange, after.upgradesFrom = to, mm2.VersionRange{}, from.Version
	now := Run(files, from)
	for _, f := range Run(files, after) {
		known := slices.ContainsFunc(now, func(n finding.Finding) bool {
			return n.Slug == f.Slug && n.Subject == f.Subject && n.Severity >= f.Severity
		})
		k, _ := conf.LookupMM2Key(unprefixedSetting(f.Subject.Key))
		lost := f.Slug == slugs.RemovedKey && k.IsSupportedIn(from.Version) && !k.IsSupportedIn(to)
		if (lost || !known) && f.Slug != slugs.VersionKnownBugs {
			u.NewFindings = append(u.NewFindings, f)
		}
	}
	u.ChangedSettings = describeChanges(EffectiveSettings(files, from), EffectiveSettings(files, after))
	for _, b := range bugs.All() {
		before, later := b.AffectsVersion(from.Version), b.AffectsVersion(to)
		switch {
		case !slices.Contains(b.RunsOn, bugs.OnMM2): // upgrading MirrorMaker 2 does not affect broker bugs
		case before && !later:
			u.FixedBugs = append(u.FixedBugs, KnownBug{b.ID, b.Title})
		case later && !before:
			u.NewBugs = append(u.NewBugs, KnownBug{b.ID, b.Title})
		}
	}
	return u, nil
}

func declaredVersion(files []loader.File) mm2.Version {
	all, _ := parseFiles(files, Options{}).load()
	for _, s := range all.setups {
		if !s.version.IsZero() {
			return s.version
		}
	}
	return mm2.Version{}
}

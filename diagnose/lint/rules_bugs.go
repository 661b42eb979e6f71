package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findTranslationBugs reports the known bugs of the MirrorMaker 2 release that cause missing or wrong offsets, and that
// a later release fixes.
func findTranslationBugs(s *setup) problems {
	at, isKnown := s.versionLocation()
	if !isKnown {
		return nil
	}
	if p := s.translationBugs(at); len(p.bugs) > 0 {
		return problems{p}
	}
	return nil
}

func (s *setup) translationBugs(at location) translationBugs {
	p := translationBugs{setup: s, at: at}
	for _, b := range bugs.All() {
		isSerious := b.Component == bugs.ComponentTranslation && b.Impact.Rank() >= bugs.MissingOffset.Rank()
		if isSerious && b.Status == bugs.Fixed && s.certainlyHasBug(b) {
			p.bugs = append(p.bugs, b)
		}
	}
	return p
}

// versionLocation returns the file position at which a finding about the MirrorMaker 2 release is reported. It returns
// false if the release is unknown or there is no such position.
func (s *setup) versionLocation() (location, bool) {
	isFromFlag := !s.files.opts.Version.IsZero()
	switch {
	case s.version.IsZero(), isFromFlag && len(s.flows) == 0:
		return location{}, false
	case isFromFlag:
		return cmp.Or(s.versionAt, s.flows[0].location().withKey("--mm2-version")), true
	}
	return s.versionAt, s.versionAt.file != ""
}

// certainlyHasBug reports whether the bug is in every Kafka release that a vendor's build may be based on.
func (s *setup) certainlyHasBug(b bugs.Bug) bool {
	possible := s.files.opts.VersionRange
	if build, err := mm2.ParseVendorBuild(s.DeclaredVersion); err == nil && s.files.opts.Version.IsZero() {
		possible = build.Range
	}
	possible = cmp.Or(possible, mm2.ExactVersionRange(s.version))
	isSpared := func(v mm2.Version) bool { return possible.Contains(v) && !b.AffectsVersion(v) }
	return b.AffectsVersion(s.version) && !slices.ContainsFunc(mm2.Releases(), isSpared)
}

type translationBugs struct {
	setup *setup
	at    location
	bugs  []bugs.Bug
}

func (p translationBugs) describe() draft {
	const maxTitles = 3
	var ids, titles []string
	for i, b := range p.bugs {
		ids = append(ids, b.ID)
		if i < maxTitles {
			titles = append(titles, b.Title+" ("+b.ID+")")
		}
	}
	return draft{
		slug:             slugs.VersionKnownBugs,
		severity:         finding.Warning,
		at:               p.at,
		bugs:             ids,
		harmsOnlyOffsets: true,
		cause: fmt.Sprintf("Version %s of MirrorMaker 2 has offset translation bugs that later releases fix. %s.",
			p.setup.version, strings.Join(titles, ". ")),
		consequence: "Offsets on the target can be missing or wrong even though the configuration is correct.",
		fixes:       p.setup.upgradeFix(),
	}
}

// findConfigProvidersBug reports KAFKA-17192: a worker in dedicated mode does not receive config.providers, so references
// stay unresolved. The setting works with a cluster prefix.
func findConfigProvidersBug(s *setup) problems {
	if s.mode != mm2.ModeDedicated || s.version.IsZero() {
		return nil
	}
	providers, isSet := s.props.Lookup("config.providers")
	hasReference := func(e confdoc.PropertyEntry) bool { return len(conf.ConfigProviderRefs(e.Value)) > 0 }
	isWorkaround := func(e confdoc.PropertyEntry) bool { return strings.HasSuffix(e.Key, ".config.providers") }
	if all := s.props.EffectiveEntries(); !isSet || !slices.ContainsFunc(all, hasReference) || slices.ContainsFunc(all, isWorkaround) {
		return nil
	}
	for _, b := range bugs.All() {
		if b.ID == "KAFKA-17192" && b.AffectsVersion(s.version) {
			return problems{configProvidersBug{s, s.entryLocation(providers), b}}
		}
	}
	return nil
}

type configProvidersBug struct {
	setup *setup
	at    location
	bug   bugs.Bug
}

func (p configProvidersBug) describe() draft {
	return draft{
		slug:     slugs.VersionKnownBugs,
		severity: finding.Warning,
		at:       p.at,
		bugs:     []string{p.bug.ID},
		cause: fmt.Sprintf("MirrorMaker 2 %s does not pass config.providers to its workers (%s), so the connectors' "+
			"clients receive the unresolved reference instead of the value.", p.setup.version, p.bug.ID),
		consequence: "Authentication fails, or addresses do not resolve.",
		fixes:       textFix(p.setup.mode, p.bug.Workaround),
	}
}

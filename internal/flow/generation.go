package flow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// PossibleReleases describes which MirrorMaker 2 releases may be running a flow, how they translate and emit offset syncs, and the evidence.
type PossibleReleases struct {
	TranslationGenerations mm2.TranslationGenerationSet
	SyncEmissionRules      mm2.SyncEmissionRuleSet
	Range                  mm2.VersionRange // the possible releases
	UserGivenVersion       string
	Version                mm2.Version // zero if only a range is known
	Basis                  string
	Evidence               []string // human-readable evidence from the internal topics
	BasisHasEvidence       bool     // the text in Basis already includes Evidence, so printing both would repeat it
	RecordEvidence         releaseEvidence
}

// inferPossibleReleases determines which MirrorMaker 2 releases may be running. It looks for a version in this order: the user, the Connect
// worker, the status topic (4.1+, KIP-891), the log. If several releases remain, records in the internal topics narrow them down.
func inferPossibleReleases(f *Flow) PossibleReleases {
	g := PossibleReleases{RecordEvidence: inferRelease(f)}
	f.PossibleReleases().RecordEvidence = g.RecordEvidence
	g.Evidence = append(g.RecordEvidence.evidence, f.conflictingVersions()...)
	if l, st := f.Log.Get(); st == snapshot.Known && l.Version != "" && f.logPredatesRestart(l) {
		g.Evidence = append(g.Evidence, fmt.Sprintf("MirrorMaker 2's log reports version %s, but was ignored: it ends at %s, before the running instance started", l.Version, FormatTimestamp(l.LastTime)))
	}
	build, basis, told := f.BestReportedVersion()
	if f.Model.Snap.MM2Version != "" && told {
		g.UserGivenVersion = f.Model.Snap.MM2Version
	}
	var candidates []mm2.Version
	switch v, exact := build.ExactApacheRelease(); {
	case told && exact:
		g.Version, g.Basis, g.Range = v, basis, build.Range
		g.TranslationGenerations, g.SyncEmissionRules = mm2.GenerationsOf(v.TranslationGeneration()), mm2.SyncEmissionRuleSetOf(v.SyncEmissionRule())
		return g
	case told:
		g.Basis = fmt.Sprintf("%s: %s, so %v", basis, build.Why, build.Range)
		candidates = build.Range.Releases()
	default:
		candidates = mm2.Releases()
	}
	possible := slices.DeleteFunc(slices.Clone(candidates), func(v mm2.Version) bool { return !g.RecordEvidence.allows(v) })
	switch {
	case len(possible) == 0: // the internal topics contradict the reported version; trust the version (a check reports the conflict)
		possible = candidates
	case len(possible) < len(candidates) && told:
		g.Basis += "; narrowed by the records: " + strings.Join(g.Evidence, "; ")
		g.BasisHasEvidence = true
	case len(possible) < len(candidates):
		g.Basis, g.BasisHasEvidence = strings.Join(g.Evidence, "; "), true
	case !told:
		g.Basis = "no evidence of the version; set it with --mm2-version"
	}
	for _, v := range possible {
		g.TranslationGenerations |= mm2.GenerationsOf(v.TranslationGeneration())
		g.SyncEmissionRules |= mm2.SyncEmissionRuleSetOf(v.SyncEmissionRule())
	}
	g.Range = mm2.VersionRange{From: possible[0], To: possible[len(possible)-1]}
	if all := mm2.Releases(); !told && g.Range.To == all[len(all)-1] {
		g.Range.To = mm2.Version{} // open-ended: includes future releases
	}
	if !told && g.Range.From == mm2.Releases()[0] {
		g.Range.From = mm2.Version{}
	}
	return g
}

// BestReportedVersion returns the most trusted reported MirrorMaker 2 version that can be parsed, and where it was reported.
func (f *Flow) BestReportedVersion() (b mm2.VendorBuild, basis string, ok bool) {
	for _, t := range f.ReportedVersions() {
		if b, err := mm2.ParseVendorBuild(t.Text); err == nil {
			return b, t.Origin, true
		}
	}
	return mm2.VendorBuild{}, "", false
}

// conflictingVersions describes the reported versions that contradict the most trusted one. A log, for example, may predate an upgrade.
func (f *Flow) conflictingVersions() []string {
	var out []string
	names := f.ReportedVersions()
	for i := 1; i < len(names); i++ {
		believed, err := mm2.ParseVendorBuild(names[0].Text)
		other, also := mm2.ParseVendorBuild(names[i].Text)
		if err == nil && also == nil && !slices.ContainsFunc(other.Range.Releases(), believed.Range.Contains) {
			out = append(out, fmt.Sprintf("%s, which contradicts %s (%s)", names[i].Origin, names[0].reporter, names[0].Text))
		}
	}
	return out
}

type reportedVersion struct {
	Text     string
	Origin   string // a full description, such as "the Connect worker at URL reports version 3.9.1"
	reporter string // who reported the version, such as "the Connect worker at URL"
}

// ReportedVersions returns every MirrorMaker 2 version that the user, a worker or the log has reported, most trusted
// first.
func (f *Flow) ReportedVersions() []reportedVersion {
	var out []reportedVersion
	if s := f.Model.Snap.MM2Version; s != "" {
		out = append(out, reportedVersion{s, f.VersionOrigin(), f.VersionOrigin()})
	}
	if s := f.WorkerVersion; s != "" {
		worker := "the Connect worker at " + f.ConnectURL
		out = append(out, reportedVersion{s, worker + " reports version " + s, worker})
	}
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.Version != "" {
			out = append(out, reportedVersion{t.Version, fmt.Sprintf("%s reports version %s in %s", t.Connector, t.Version, f.WorkerName(mm2.StatusStorageTopic)), t.Connector})
			break
		}
	}
	if l, st := f.Log.Get(); st == snapshot.Known && l.Version != "" && !f.logPredatesRestart(l) {
		who := "MirrorMaker 2's log reports version " + l.Version
		if l.LastTime > 0 {
			who += ", last line at " + FormatTimestamp(l.LastTime)
		}
		out = append(out, reportedVersion{l.Version, who, "MirrorMaker 2's log"})
	}
	return out
}

// logPredatesRestart reports whether the log file ends before MirrorMaker 2 last started, so that its version may be outdated.
// Without a start time, it looks for later records in the internal topics that the logged version cannot have written.
func (f *Flow) logPredatesRestart(l snapshot.LogSummary) bool {
	if l.LastTime == 0 {
		return false
	}
	a, ok := f.LastCheckpointTaskStartTime()
	b, also := f.LastSourceTaskStartTime()
	if ok || also {
		return l.LastTime < max(a, b)
	}
	r := &f.PossibleReleases().RecordEvidence
	build, err := mm2.ParseVendorBuild(l.Version)
	if err != nil || slices.ContainsFunc(append(build.Range.Releases(), build.Range.From), r.allows) {
		return false
	}
	writtenLater := func(p *VersionEvidence) bool { return p != nil && p.At > l.LastTime }
	return slices.ContainsFunc([]*VersionEvidence{r.Before341, r.Since341, r.Since370, r.Since371}, writtenLater)
}

// MatchesPlusOneRule reports whether checkpoint c follows from an offset sync in ps by the rule of MirrorMaker 2 3.4.1 and later: the
// translation is the sync's downstream offset, plus one if the committed offset is above the sync's upstream offset.
func MatchesPlusOneRule(ps *snapshot.PartitionSyncs, c *snapshot.Checkpoint) bool {
	explains := func(s snapshot.Sync) bool {
		d := c.Upstream - s.Upstream
		return d >= 0 && c.Downstream == s.Downstream+min(d, 1)
	}
	inSlot := func(r snapshot.SyncStoreSlotSpan) bool { return explains(r.Sync) }
	return slices.ContainsFunc(ps.TwoPointerSlots, inSlot) || slices.ContainsFunc(ps.GreedySlots, inSlot) || explains(ps.Newest) || explains(ps.Oldest)
}

// A checkpoint task that started FrequentRestartsPerDay times or more in one day is likely to restart again.
const (
	FrequentRestartsPerDay = 3
	DayMs                  = 24 * 3_600_000
)

func (f *Flow) IsReleaseBefore330() bool {
	g, one := f.PossibleReleases().TranslationGenerations.SingleMember()
	return one && g == mm2.Gen24
}

// KeepOnlyNewestSync reports whether every possible release translates from one offset sync alone (KAFKA-14666).
func (r *PossibleReleases) KeepOnlyNewestSync() bool {
	return r.TranslationGenerations&^mm2.KeepsOnlyNewestSync == 0
}

// LoseSyncsAtRestart reports whether every possible release loads only the newest offset sync when it starts (KAFKA-15905).
func (r *PossibleReleases) LoseSyncsAtRestart() bool {
	return r.TranslationGenerations&^mm2.LosesSyncsAtRestart == 0
}

// MayLoseSyncsAtRestart reports whether one of them does.
func (r *PossibleReleases) MayLoseSyncsAtRestart() bool {
	return r.TranslationGenerations&mm2.LosesSyncsAtRestart != 0
}

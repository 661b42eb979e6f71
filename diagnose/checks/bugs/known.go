package bugs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReportingRule says when a known Kafka bug is reported as finding MM2D-601. Three kinds of bug have no rule: those with their own finding
// code, those that do not affect offsets, and those that would be reported for nearly every user of an affected version.
type ReportingRule struct {
	ID           string
	PerPartition bool // evaluate per group partition instead of per flow
	// triggeredBySettings marks a bug that the configuration triggers, so it is reported before it causes damage.
	triggeredBySettings bool
	// infoOnly marks a limitation that only causes duplicates. Its finding always has info severity.
	infoOnly bool
	// SymptomCodes lists the findings that are symptoms of the bug. They get its ID and replace the generic known-bug finding (MM2D-601).
	SymptomCodes     []finding.Code
	ConsequenceCodes []finding.Code
}

var ReportingRules = []ReportingRule{
	{ID: "KAFKA-14545", ConsequenceCodes: []finding.Code{codes.CheckpointsEmpty, codes.GroupWithoutCheckpoint, codes.TargetBehindCheckpoint}},
	{ID: "KAFKA-15607", SymptomCodes: []finding.Code{codes.TargetOffsetNegative}, ConsequenceCodes: []finding.Code{codes.TargetBehindCheckpoint}},
	{ID: "KAFKA-14401", SymptomCodes: []finding.Code{codes.OffsetSyncsUnreadable}, ConsequenceCodes: []finding.Code{codes.TargetBehindCheckpoint}},
	{ID: "BEHAVIOUR-store-start-failure", SymptomCodes: []finding.Code{codes.OffsetSyncsUnreadable, codes.StoreLoadFailed}, ConsequenceCodes: []finding.Code{codes.CheckpointsEmpty, codes.GroupWithoutCheckpoint, codes.TargetBehindCheckpoint}},
	{ID: "KAFKA-14314"},
	{ID: "KAFKA-13856"},
	{ID: "KAFKA-17233"},
	{ID: "KAFKA-15086", ConsequenceCodes: []finding.Code{codes.GroupWithoutCheckpoint}},
	{ID: "KAFKA-15575"},
	{ID: "KAFKA-14079", triggeredBySettings: true},
	{ID: "KAFKA-15693", triggeredBySettings: true},
	{ID: "KAFKA-17529", triggeredBySettings: true},
	{ID: "KAFKA-17192", triggeredBySettings: true},
	{ID: "KAFKA-15053", triggeredBySettings: true},
	{ID: "KAFKA-15905", PerPartition: true, SymptomCodes: []finding.Code{codes.OffsetBeforeOldestSync, codes.GroupWithoutCheckpoint, codes.CheckpointTaskStorm}},
	{ID: "KAFKA-14666", PerPartition: true, SymptomCodes: []finding.Code{codes.OffsetBeforeOldestSync, codes.GroupWithoutCheckpoint, codes.CheckpointTaskStorm}},
	{ID: "KAFKA-12468", PerPartition: true, SymptomCodes: []finding.Code{codes.SyncTooOldToExtrapolate, codes.NegativeLag}},
	{ID: "KAFKA-12635", PerPartition: true, SymptomCodes: []finding.Code{codes.OffsetCopiedUntranslated, codes.NoSyncForPartition, codes.NegativeLag}},
	{ID: "KAFKA-19794", PerPartition: true, SymptomCodes: []finding.Code{codes.TargetRewoundEveryPass, codes.GroupActiveOnBoth}},
	{ID: "KAFKA-10048", PerPartition: true, SymptomCodes: []finding.Code{codes.GroupWithoutCheckpoint}},
	{ID: "KAFKA-15906", PerPartition: true, infoOnly: true},
	{ID: "KAFKA-15144", PerPartition: true, infoOnly: true},
	{ID: "KAFKA-15202", PerPartition: true, infoOnly: true},
}

func knownBugChecks() []check.Check {
	var out []check.Check
	for _, r := range ReportingRules {
		b, ok := bugs.Lookup(r.ID)
		if !ok {
			continue // cannot happen: a test checks that bugs.Lookup knows the ID of every rule
		}
		out = append(out, check.Check{Code: codes.KnownBug, Granularity: finding.PerFlow, OptionalFacts: finding.CheckpointTaskStartTimes | finding.LogMessages | finding.OtherTargetGroups | finding.TopicConfigs,
			Applies: func(_ *flow.Model, s flow.CheckSubject) bool { return mayBeAffected(s.Flow, b) },
			Run:     func(model *flow.Model, s flow.CheckSubject) *finding.Finding { return bugFinding(s.Flow, r, b) },
			Fixes:   upgrade(b)})
	}
	return out
}

func mayBeAffected(f *flow.Flow, b bugs.Bug) bool {
	g := f.PossibleReleases()
	return slices.ContainsFunc(g.Range.Releases(), func(v mm2.Version) bool {
		return g.TranslationGenerations.Has(v.TranslationGeneration()) && b.AffectsVersion(v)
	})
}

// bugImpact is the worst effect that a bug has on a flow, and the group partitions that suffer it.
type bugImpact struct {
	assessment bugs.Assessment
	rows       []flow.GroupPartition
}

func assessBug(f *flow.Flow, r ReportingRule, b bugs.Bug) bugImpact {
	if !r.PerPartition {
		return bugImpact{assessment: b.Assess(f.KnownBugInputs())}
	}
	return flow.CachePerFlow(f, "partition bugs", assessPartitionBugs)[b.ID]
}

// assessPartitionBugs returns, by ID, the impact of the per-partition bugs that the flow's release certainly has. It rates them all in one
// pass, because gathering a group partition's facts takes far longer than rating them.
func assessPartitionBugs(f *flow.Flow) map[string]bugImpact {
	type rating struct {
		bugImpact
		bug    bugs.Bug
		rankOf func(*bugs.FlowFacts) bugs.Applicability
	}
	var ratings []*rating
	facts := f.KnownBugInputs()
	for _, r := range ReportingRules {
		b, _ := bugs.Lookup(r.ID)
		if rankOf, isAffected := b.ApplicabilityFunc(facts); r.PerPartition && isAffected {
			ratings = append(ratings, &rating{bug: b, rankOf: rankOf})
		}
	}
	if ratings == nil {
		return nil
	}
	var ofRow bugs.FlowFacts
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || row.Topic == "" || beforeLogStart(row) {
			continue
		}
		ofRow = row.KnownBugInputs(facts)
		for _, r := range ratings {
			switch rank, worst := r.rankOf(&ofRow), r.assessment.Applicability; {
			case rank < bugs.AppliesWithoutSymptoms || rank < worst, rank == bugs.DamageOnRestart && !farBehind(row):
			case rank > worst:
				r.bugImpact = bugImpact{r.bug.Assess(ofRow), []flow.GroupPartition{row}}
			default:
				r.rows = append(r.rows, row)
			}
		}
	}
	out := map[string]bugImpact{}
	for _, r := range ratings {
		out[r.bug.ID] = r.bugImpact
	}
	return out
}

// beforeLogStart reports whether the group's source offset is below the log start offset, which no release can translate.
func beforeLogStart(row flow.GroupPartition) bool {
	u, st := row.SourceOffset().Get()
	p, pst := row.SourcePartition().Get()
	return st == snapshot.Known && pst == snapshot.Known && u < p.Start.ValueOr(0)
}

// bugFinding returns the finding for a known bug, or nil if the flow merely runs an affected version. Visible damage is normally an error.
// A bug that the settings or frequent restarts are likely to trigger is a warning.
func bugFinding(f *flow.Flow, r ReportingRule, b bugs.Bug) *finding.Finding {
	impact := assessBug(f, r, b)
	var sev finding.Severity
	switch {
	case impact.assessment.Applicability == bugs.DoesDamageNow && r.infoOnly:
		sev = finding.Info
	case r.infoOnly && slices.ContainsFunc(impact.rows, staysAtNewestSync):
		impact.rows = slices.DeleteFunc(slices.Clone(impact.rows), func(row flow.GroupPartition) bool { return !staysAtNewestSync(row) })
		sev = finding.Info
	case impact.assessment.Applicability == bugs.DoesDamageNow && seenWithoutLog(f, r, b):
		sev = finding.Error
	case impact.assessment.Applicability == bugs.DoesDamageNow, // seen only in MirrorMaker 2's log; wrong offsets get their own findings
		impact.assessment.Applicability == bugs.DamageOnRestart && r.PerPartition && startsWithinADay(f) >= flow.FrequentRestartsPerDay, impact.assessment.Applicability >= bugs.AppliesWithoutSymptoms && r.triggeredBySettings && !r.PerPartition:
		sev = finding.Warning
	default:
		return nil
	}
	fd := &finding.Finding{ID: "MM2D-601/" + b.ID, Severity: sev, Bugs: []string{b.ID},
		Observed:        finding.NamedValues{{Name: "bug", Value: b.ID + ": " + b.Title}, {Name: "MirrorMaker 2", Value: f.PossibleReleases().Range.String()}, {Name: "fixed in", Value: fixedReleasesText(b)}, {Name: "rank", Value: impact.assessment.Applicability.String()}},
		Cause:           impact.assessment.Reason,
		Consequence:     b.Effect,
		ConfirmCommands: []finding.SuggestedCommand{repair.CheckpointConnectorStatusCommand(f)},
	}
	for _, row := range impact.rows {
		fd.Subjects = append(fd.Subjects, row.FindingSubject())
	}
	if len(impact.rows) > 0 {
		row := impact.rows[0]
		fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "group-partitions", Value: len(impact.rows)}, snapshot.NameValue{Name: "first", Value: fmt.Sprintf("%s %s-%d: %s", row.Group, row.Topic, row.Part, offsetsText(row))})
		if later, known := row.KnownBugInputs(f.KnownBugInputs()).TwoPointerTranslation.Get(); known && b.ID == "KAFKA-15202" {
			fd.AddEvidence("later releases translate it to", later)
		}
		fd.ConfirmCommands = append(fd.ConfirmCommands, repair.DescribeGroupCommand(f.Src, row.Group), repair.ConsumeOffsetSyncsCommand(f))
	}
	if n := startsWithinADay(f); impact.assessment.Applicability == bugs.DamageOnRestart && n > 0 {
		fd.AddEvidence("starts of the checkpoint task within a day", n)
	}
	if signs := f.LogMessages(b.ID); len(signs) > 0 {
		shown := signs[0]
		fd.AddEvidence("log", fmt.Sprintf("%s (%d times, last %s)", shown.Text, shown.Count, flow.FormatTimestamp(shown.LastSeen)))
	}
	return fd
}

// seenWithoutLog reports whether offsets, records or task states show the bug's damage, even if MirrorMaker 2's log is ignored.
func seenWithoutLog(f *flow.Flow, r ReportingRule, b bugs.Bug) bool {
	if r.PerPartition {
		return true // per-partition bugs are never detected from the log
	}
	facts := f.KnownBugInputs()
	facts.Logs = nil
	return b.Assess(facts).Applicability == bugs.DoesDamageNow
}

// FixVersionsText returns text such as "fixed in 3.7.1 and later release lines" for a bug ID such as KAFKA-15905.
func FixVersionsText(id string) string {
	if b, ok := bugs.Lookup(id); ok && len(b.FixVersions()) > 0 {
		return "fixed in " + fixedReleasesText(b)
	}
	return "has the details"
}

// staysAtNewestSync reports whether pasted output shows a group that has consumed past the newest offset sync, while its target offset is
// stuck at that sync's downstream offset + 1.
func staysAtNewestSync(row flow.GroupPartition) bool {
	ps := row.SyncSummary().ValueOr(nil)
	return row.Flow.Model.Snap.PastedInputs.IsOffline() && ps != nil && row.TargetOffset().ValueOr(-1) == ps.Newest.Downstream+1 && row.SourceOffset().ValueOr(-1) > ps.Newest.Upstream+1
}

func fixedReleasesText(b bugs.Bug) string {
	var out []string
	for _, v := range b.FixVersions() {
		out = append(out, v.String())
	}
	if out == nil {
		return "no release"
	}
	words := strings.Join(out, ", ") + " and later release lines"
	if not := b.UnfixedMinorVersions(); len(not) > 0 {
		words += "; not fixed in " + strings.Join(not, ", ")
	}
	return words
}

func upgrade(b bugs.Bug) func(check.MergedFinding) []repair.Fix {
	return func(x check.MergedFinding) []repair.Fix {
		wait, fixes := repair.RestartToFirstCommitMs(x.Flow), b.FixVersions()
		if len(fixes) == 0 {
			return repair.MM2Fix(b.Workaround, wait)
		}
		return repair.MM2Fix(b.Workaround+" The permanent fix is to upgrade; the first fixed releases are "+fixedReleasesText(b)+".", wait, repair.UpgradeStep(atLeast371(fixes[0])))
	}
}

// atLeast371 returns v, or 3.7.1 if v is older. Kafka 3.7.1 is the first release with all offset translation fixes.
func atLeast371(v mm2.Version) mm2.Version {
	if v.Before(3, 7, 1) {
		return mm2.V(3, 7, 1)
	}
	return v
}

func offsetsText(row flow.GroupPartition) string {
	var out []string
	if u, st := row.SourceOffset().Get(); st == snapshot.Known {
		out = append(out, fmt.Sprintf("source offset %d", u))
	}
	if ps, st := row.SyncSummary().Get(); st == snapshot.Known {
		out = append(out, fmt.Sprintf("newest offset sync %d -> %d", ps.Newest.Upstream, ps.Newest.Downstream))
	}
	if c, st := row.Checkpoint().Get(); st == snapshot.Known {
		out = append(out, fmt.Sprintf("checkpoint %d -> %d", c.Upstream, c.Downstream))
	}
	if t, st := row.TargetOffset().Get(); st == snapshot.Known {
		out = append(out, fmt.Sprintf("target offset %d", t))
	}
	return strings.Join(out, ", ")
}

// minStartIntervalMs is the minimum gap for two task starts to count separately. Setting up a flow restarts its tasks several times.
const minStartIntervalMs = 10 * 60_000

func startsWithinADay(f *flow.Flow) int {
	n, last := 0, int64(0)
	for _, at := range f.CheckpointTaskStartTimes().ValueOr(nil) {
		if f.Model.SnapshotEndMs-at < flow.DayMs && at-last >= minStartIntervalMs {
			n++
			last = at
		}
	}
	return n
}

// farBehind reports whether the group's source offset is more than offset.lag.max below the newest offset sync. Only such a group suffers
// when a task restart discards the older syncs: a group with less lag soon passes the newest one.
func farBehind(row flow.GroupPartition) bool {
	u, st := row.SourceOffset().Get()
	ps, sst := row.SyncSummary().Get()
	lag, _ := row.Flow.OffsetLagMax()
	return st == snapshot.Known && sst == snapshot.Known && ps.Newest.Upstream-u > lag+1
}

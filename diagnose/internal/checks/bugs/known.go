package bugs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// knownBugChecks returns one check for each of the ReportingRules.
func knownBugChecks() []check.Check {
	var checks []check.Check
	for _, rule := range ReportingRules {
		bug, ok := bugs.Lookup(rule.ID)
		if !ok {
			continue // cannot happen: a test checks that bugs.Lookup knows the ID of every rule
		}
		c := check.Check{
			Code:    codes.KnownBug,
			Applies: func(_ *flow.Model, s flow.CheckSubject) bool { return mayBeAffected(s.Flow, bug) },
		}
		checks = append(checks, c.OnFlow(func(f *flow.Flow) check.Problem { return findKnownBug(f, rule, bug) }))
	}
	return checks
}

// findKnownBug reports a bug that does damage or is likely to. Merely running an affected version is not reported.
func findKnownBug(f *flow.Flow, rule ReportingRule, bug bugs.Bug) check.Problem {
	impact := assessBug(f, rule, bug)
	rank := impact.assessment.Applicability
	doesDamage := rank == bugs.DoesDamageNow
	isTriggeredBySettings := rank >= bugs.AppliesWithoutSymptoms && rule.triggeredBySettings && !rule.PerPartition
	isTriggeredByRestarts := rank == bugs.DamageOnRestart && rule.PerPartition &&
		countTaskStartsInLastDay(f) >= flow.FrequentRestartsPerDay

	var severity finding.Severity
	switch {
	case rule.infoOnly && doesDamage:
		severity = finding.Info
	case rule.infoOnly && slices.ContainsFunc(impact.rows, staysAtNewestSync):
		severity = finding.Info
		impact.rows = lists.Filter(impact.rows, staysAtNewestSync)
	case doesDamage && isSeenWithoutLog(f, rule, bug):
		severity = finding.Error
	case doesDamage: // only the log shows it; wrong offsets would get their own findings
		severity = finding.Warning
	case isTriggeredBySettings || isTriggeredByRestarts:
		severity = finding.Warning
	default:
		return nil
	}
	return knownBug{flow: f, bug: bug, severity: severity, bugImpact: impact}
}

// isSeenWithoutLog reports whether offsets, records or task states show the bug's damage.
func isSeenWithoutLog(f *flow.Flow, rule ReportingRule, bug bugs.Bug) bool {
	if rule.PerPartition {
		return true // per-partition bugs are never detected from the log
	}
	facts := clues.KnownBugInputs(f)
	facts.Logs = nil
	return bug.Assess(facts).Applicability == bugs.DoesDamageNow
}

// staysAtNewestSync reports whether pasted output shows a group that has consumed past the newest offset sync, while
// its target offset is stuck at that sync's downstream offset + 1.
func staysAtNewestSync(row flow.GroupPartition) bool {
	syncs := row.SyncSummary().OrZero()
	if syncs == nil || !row.Flow.Model.Snap.PastedInputs.IsOffline() {
		return false
	}
	return row.TargetOffset().ValueOr(-1) == syncs.Newest.Downstream+1 &&
		row.SourceOffset().ValueOr(-1) > syncs.Newest.Upstream+1
}

// minStartIntervalMs is how far apart two starts of the checkpoint task must be to count as two. Setting up a flow
// restarts its tasks several times, and that should count only once.
const minStartIntervalMs = 10 * 60_000

func countTaskStartsInLastDay(f *flow.Flow) int {
	n, last := 0, int64(0)
	for _, at := range f.CheckpointTaskStarts.OrZero() {
		if f.Model.SnapshotEndMs-at < flow.DayMs && at-last >= minStartIntervalMs {
			n++
			last = at
		}
	}
	return n
}

type knownBug struct {
	bugImpact
	flow     *flow.Flow
	bug      bugs.Bug
	severity finding.Severity
}

func (p knownBug) Finding() *finding.Finding {
	f, bug, rank := p.flow, p.bug, p.assessment.Applicability
	fd := newBugFinding(bug.ID, p.severity)
	fd.Cause, fd.Consequence = p.assessment.Reason, bug.Effect
	if trigger := describeTrigger(f, bug.ID); trigger != "" {
		fd.Cause = trigger + "; " + fd.Cause
	}
	if rank != bugs.DoesDamageNow && p.severity == finding.Warning {
		fd.Title = "The flow meets the conditions of a known MirrorMaker 2 bug"
	}
	fd.AddEvidence("bug", bug.ID+": "+bug.Title)
	fd.AddEvidence("MirrorMaker 2", f.PossibleReleases().Range.String())
	fd.AddEvidence("fixed in", fixedReleasesText(bug))
	fd.AddEvidence("rank", rank.String())
	fd.Confirm(repair.CheckpointConnectorStatusCommand(f))
	if len(p.rows) > 0 {
		p.describeRows(fd)
	}
	if n := countTaskStartsInLastDay(f); rank == bugs.DamageOnRestart && n > 0 {
		fd.AddEvidence("starts of the checkpoint task within a day", n)
	}
	if messages := f.LogMessages(bug.ID); len(messages) > 0 {
		m := messages[0]
		fd.AddEvidence("log", fmt.Sprintf("%s (%s times, last %s)", m.Text, finding.FormatCount(m.Count), flow.FormatTimestamp(m.LastSeen)))
	}
	return fd
}

func (p knownBug) describeRows(fd *finding.Finding) {
	f, first := p.flow, p.rows[0]
	fd.Subjects = check.SubjectsFromRows(p.rows)
	fd.AddEvidence("group-partitions", len(p.rows))
	fd.AddEvidence("first", fmt.Sprintf("%s %s-%d: %s", first.Group, first.Topic, first.Part, offsetsText(first)))
	later, known := clues.KnownBugInputsOf(first, clues.KnownBugInputs(f)).TwoPointerTranslation.Get()
	if known && p.bug.ID == "KAFKA-15202" {
		fd.AddEvidence("later releases translate it to", later)
	}
	fd.Confirm(repair.DescribeGroupCommand(f.Src, first.Group), repair.ConsumeOffsetSyncsCommand(f))
}

func (p knownBug) Fixes(check.MergedFinding) []repair.Fix {
	return workaroundAndUpgradeFix(p.flow, p.bug)
}

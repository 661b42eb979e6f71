package bugs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// translatesWhileLoading identifies a bug in versions up to 3.4.0: a starting task translates offsets before it has read all offset syncs.
const translatesWhileLoading = "KAFKA-13659"

// outdatedSync detects a checkpoint translated before all offset syncs were loaded (KAFKA-13659). It runs only on pasted CLI output: on a
// live cluster, the next checkpoint corrects the offset.
var outdatedSync = check.Check{Code: codes.KnownBug, Granularity: finding.PerFlow, OptionalFacts: finding.LogMessages, Run: findOutdatedSync, Fixes: check.FixesFromDetail,
	Applies: func(model *flow.Model, _ flow.CheckSubject) bool { return model.IsFromPaste() }}

func findOutdatedSync(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	b, _ := bugs.Lookup(translatesWhileLoading)
	version, sinceStart := f.PossibleReleases().Version, model.SnapshotEndMs-lastStart(f)
	if version.IsZero() || !b.AffectsVersion(version) || sinceStart > f.CheckpointDeadlineMs() {
		return nil
	}
	rows := slices.DeleteFunc(slices.Clone(f.GroupPartitions), func(row flow.GroupPartition) bool { return !usesOutdatedSync(row) })
	if len(rows) == 0 {
		return nil
	}
	c := rows[0].Checkpoint().ValueOr(snapshot.Checkpoint{})
	right, _, _ := rows[0].SimulateTranslation(c.Upstream)
	fd := &finding.Finding{ID: "MM2D-601/" + b.ID, Severity: finding.Warning, Bugs: []string{b.ID},
		Observed: finding.NamedValues{{Name: "bug", Value: b.ID + ": " + b.Title}, {Name: "fixed in", Value: fixedReleasesText(b)}, {Name: "first", Value: offsetsText(rows[0])}},
		Cause: fmt.Sprintf("checkpoint offset %d was translated from an outdated offset sync; the newest one gives %d. The task started %s before the pasted output, and %s translates "+
			"while it is still loading offset syncs (%s). An offset sync written after the checkpoint would look the same", c.Downstream, right.TargetOffset, finding.FormatAge(sinceStart), version, b.ID),
		Consequence:     fmt.Sprintf("Until the next checkpoint is committed, %d offsets would be consumed again after a failover.", right.TargetOffset-c.Downstream),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f)},
		Detail:          upgrade(b)(check.MergedFinding{Flow: f}),
	}
	for _, row := range rows {
		fd.Subjects = append(fd.Subjects, row.FindingSubject())
	}
	return fd
}

// lastStart returns the last start of the checkpoint task, from its status or the log, or 0 if unknown.
func lastStart(f *flow.Flow) int64 {
	at, _ := f.LastCheckpointTaskStartTime()
	for _, e := range f.Log().ValueOr(snapshot.LogSummary{}).Events {
		if e.Kind == mm2.LineGroupsFound {
			at = max(at, e.LastSeen)
		}
	}
	return at
}

// usesOutdatedSync reports whether the target offset comes from a checkpoint that is lower than the newest offset sync would give.
func usesOutdatedSync(row flow.GroupPartition) bool {
	if row.Part < 0 || !row.KnownToPassCheckpointFilters() {
		return false
	}
	_, c, isTooLow := row.PendingCheckpoint(row.Checkpoint().ValueOr(snapshot.Checkpoint{}).Upstream)
	if !isTooLow || row.TargetOffset().ValueOr(-1) != c.Downstream {
		return false
	}
	ofLaterRelease := flow.MatchesPlusOneRule(row.SyncSummary().ValueOr(nil), &c)
	return !ofLaterRelease
}

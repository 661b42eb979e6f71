package bugs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// outdatedSync is a check that runs only on pasted output of Kafka's command-line tools. On a live cluster, the next
// checkpoint corrects an offset that was translated from an outdated offset sync.
var outdatedSync = check.Check{
	Code:    codes.KnownBug,
	Applies: isFromPaste,
}.OnFlow(findEarlyTranslations)

// findEarlyTranslations reports checkpoints that are too low because, up to 3.4.0, a starting task translates offsets
// before it has read all offset syncs (KAFKA-13659).
func findEarlyTranslations(f *flow.Flow) check.Problem {
	bug, _ := bugs.Lookup("KAFKA-13659")
	version, sinceStartMs := f.PossibleReleases().Version, f.Model.SnapshotEndMs-lastCheckpointTaskStart(f)
	if version.IsZero() || !bug.AffectsVersion(version) || standing.DeadlinesOf(f).Checkpoint.IsExceededBy(sinceStartMs) {
		return nil
	}
	rows := lists.Filter(f.GroupPartitions, usesOutdatedSync)
	if len(rows) == 0 {
		return nil
	}
	return earlyTranslations{bug: bug, rows: rows, sinceStartMs: sinceStartMs}
}

// lastCheckpointTaskStart returns the last start of the checkpoint task, from its status or the log, or 0 if unknown.
func lastCheckpointTaskStart(f *flow.Flow) int64 {
	at, _ := f.LastCheckpointTaskStartTime()
	for _, e := range f.Log.OrZero().Events {
		if e.Kind == mm2.LineGroupsFound {
			at = max(at, e.LastSeen)
		}
	}
	return at
}

// usesOutdatedSync reports whether the target offset comes from a checkpoint that is lower than the newest offset sync
// would give.
func usesOutdatedSync(row flow.GroupPartition) bool {
	if row.Part < 0 || !row.KnownToPassCheckpointFilters() {
		return false
	}
	checkpoint := row.Checkpoint().OrZero()
	_, isTooLow := offsetbounds.PendingCheckpoint(row, checkpoint.Upstream)
	if !isTooLow || row.TargetOffset().ValueOr(-1) != checkpoint.Downstream {
		return false
	}
	isOfLaterRelease := flow.MatchesPlusOneRule(row.SyncSummary().OrZero(), &checkpoint)
	return !isOfLaterRelease
}

type earlyTranslations struct {
	bug          bugs.Bug
	rows         []flow.GroupPartition
	sinceStartMs int64
}

func (p earlyTranslations) Finding() *finding.Finding {
	first, f := p.rows[0], p.rows[0].Flow
	checkpoint := first.Checkpoint().OrZero()
	correct, _, _ := first.SimulateTranslation(checkpoint.Upstream)

	fd := newBugFinding(p.bug.ID, finding.Warning)
	fd.Subjects = check.SubjectsFromRows(p.rows)
	fd.Cause = fmt.Sprintf("checkpoint offset %d was translated from an outdated offset sync. The newest one gives "+
		"%d. The task started %s before the pasted output, and version %s translates while it is still loading "+
		"offset syncs (%s). An offset sync written after the checkpoint would look the same",
		checkpoint.Downstream, correct.TargetOffset, finding.FormatAge(p.sinceStartMs), f.PossibleReleases().Version,
		p.bug.ID)
	fd.Consequence = fmt.Sprintf("Until the next checkpoint is committed, %s offsets would be consumed again after "+
		"a failover.", finding.FormatCount(correct.TargetOffset-checkpoint.Downstream))
	fd.AddEvidence("bug", p.bug.ID+": "+p.bug.Title)
	fd.AddEvidence("fixed in", fixedReleasesText(p.bug))
	fd.AddEvidence("first", offsetsText(first))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (p earlyTranslations) Fixes(m check.MergedFinding) []repair.Fix {
	return workaroundAndUpgradeFix(m.Flow, p.bug)
}

package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// mostOpenQuestion returns the likely causes for the worst undecided partition, and the command that decides. It returns
// nil if there is a better next step: output to paste, records to compare, or MirrorMaker 2 to start.
func mostOpenQuestion(d *causes.Diagnosis) *finding.OpenQuestion {
	if d.Model.IsFromPaste() {
		return nil
	}
	var worst *causes.Row
	for _, f := range d.Flows {
		for i := range f.Rows {
			if row := &f.Rows[i]; isOpen(row) && (worst == nil || outcome.Rank(row.Result.Outcome) > outcome.Rank(worst.Result.Outcome)) {
				worst = row
			}
		}
	}
	if worst == nil {
		return nil
	}
	return questionOn(worst.Partition, guessesForGap(worst.Partition))
}

// isLeftOpenByFindings reports whether a question is about a group for which no finding answers. A sign of a stop has a
// question of its own. q may be nil.
func isLeftOpenByFindings(b *body, verdict finding.Verdict, q *finding.OpenQuestion) bool {
	mayBeStopped := b.SuspectedStop != nil || slices.ContainsFunc(b.Flows, func(f finding.FlowInfo) bool { return f.SignOfStop != "" })
	if q == nil || mayBeStopped || verdict != finding.VerdictDegraded && verdict != finding.VerdictUnknown {
		return false
	}
	isOnlyDoubt := !b.Answer().HasGroupAtRisk() // no row would say why the exit code is not 0
	return slices.ContainsFunc(b.Groups, func(g finding.GroupOutcome) bool {
		isUndecided := g.Outcome == finding.OutcomeUnknown || g.Stalled || isOnlyDoubt
		return g.Flow == q.Flow && g.Group == q.Subject.Group && isUndecided && g.Code == 0
	})
}

func questionOn(row flow.GroupPartition, guesses []guess) *finding.OpenQuestion {
	q := &finding.OpenQuestion{Flow: row.Flow.Name(), Subject: row.FindingSubject(), LikelyCauses: likelyCauses(guesses)}
	var flag string
	q.Advice, flag = decidingFlag(row)
	q.Command = repair.DiagnoseAgainCommand(row.Flow, flag)
	return q
}

func isOpen(j *causes.Row) bool {
	row := j.Partition
	isUnknown := j.Result.Disposition == finding.DispositionUnknown
	if !isUnknown && !j.Result.Resume.Stalled || row.Part < 0 || needsRecordComparison(*j) || activity.MM2DownReason(row.Flow) != nil {
		return false
	}
	return row.Flow.LacksConnectURL() || isUnknown && outcome.GapOf(row) != outcome.NoGap
}

// decidingFlag returns what to add to the command line, and why.
func decidingFlag(row flow.GroupPartition) (advice, flag string) {
	f := row.Flow
	translation, _, _ := row.SimulateTranslation(row.SourceOffset().OrZero())
	dependsOnRelease := outcome.GapOf(row) == outcome.NoCheckpoint && !translation.Known && f.PossibleReleases().Version.IsZero()
	waitMs := f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs()
	switch {
	case f.LacksConnectURL():
		return repair.ConnectURLFlag(f.Dst)
	case f.Settings().UnknownReason != nil:
		return "Add the file with MirrorMaker 2's configuration:", `"${MM2_CONFIG:?}"`
	case dependsOnRelease:
		return "Give MirrorMaker 2's version, which its log has at startup:", `--mm2-version "${MM2_VERSION:?}"`
	case f.MsSincePreviousSnapshot() >= waitMs:
		return "Add " + repair.DeploymentPhrasesFor(f).LogLocation + ":", "mm2.log"
	}
	return "Watch whether MirrorMaker 2 " + awaitedWork(row) + " in time:", "--observe " + (time.Duration(waitMs) * time.Millisecond).String()
}

// awaitedWork says what the partition waits for.
func awaitedWork(row flow.GroupPartition) string {
	if row.TargetPartition().Known() && outcome.IsReplicationStalled(row) {
		return "replicates the waiting records"
	}
	switch outcome.GapOf(row) {
	case outcome.NoTargetPartition:
		return "creates the target partition"
	case outcome.NoOffsetSync:
		return "writes an offset sync"
	case outcome.NoCheckpointsTopic, outcome.NoCheckpoint:
		return "writes a checkpoint"
	case outcome.UncommittedCheckpoint:
		return "commits the checkpoint"
	}
	return "makes progress"
}

// guess is an everyday cause of a gap, and whether the facts allow it.
type guess struct {
	isPossible bool
	text       string
}

const maxLikelyCauses = 3

func likelyCauses(guesses []guess) (likely []string) {
	for _, g := range guesses {
		if g.isPossible && len(likely) < maxLikelyCauses {
			likely = append(likely, g.text)
		}
	}
	return likely
}

func guessesForGap(row flow.GroupPartition) []guess {
	f := row.Flow
	if activity.StatusOf(f).SignOfStop() != "" || row.TargetPartition().Known() && outcome.IsReplicationStalled(row) {
		return []guess{{true, "MirrorMaker 2 is stopped"}, {true, "its source connector has failed or is paused"}}
	}
	switch outcome.GapOf(row) {
	case outcome.NoTargetPartition:
		return []guess{
			{!f.SourceTopicFilterDecision(row.Topic).Known && f.Dst.Topic(row.TargetTopicName) == nil, "`topics` does not match " + row.Topic},
			{true, "the topic or partition is new, and waits for " + mm2.KeyRefreshTopics},
			{true, "the source connector cannot create it"},
		}
	case outcome.NoOffsetSync:
		return []guess{
			{true, "no record of the partition has been replicated yet"},
			{true, "the source connector cannot write offset syncs"},
		}
	case outcome.NoCheckpointsTopic:
		return []guess{{true, "no MirrorCheckpointConnector was created, and only that connector translates offsets"}, {true, "it has failed to start"}}
	case outcome.NoCheckpoint:
		return guessesForMissingCheckpoint(row)
	case outcome.UncommittedCheckpoint:
		return guessesForUncommittedCheckpoint(row)
	}
	return []guess{
		{true, "traffic has just resumed"},
		{true, "a connector has failed or is paused"},
		{!row.GroupFilterDecision().Known && !row.Flow.Model.IsFromPaste(), "groups or groups.exclude now leaves the group out"},
	}
}

func guessesForMissingCheckpoint(row flow.GroupPartition) []guess {
	f := row.Flow
	isFilterUnknown := row.PassesCheckpointFilters().Unknown()
	pattern := mm2.DefaultGroupExclusion(row.Group)
	hasNoCheckpoints := f.CheckpointSummary.OrZero().Records == 0
	return []guess{
		{isFilterUnknown && pattern != "", "the default of groups.exclude excludes the group, with `" + pattern + "`"},
		{hasNoCheckpoints && f.RunningConfig.Unknown(), "the two connectors differ in offset-syncs.topic.location"},
		{isFilterUnknown, "`groups` or `topics` of the checkpoint connector does not match"},
		{standing.ChainOf(row).Checkpoint.BehindTask != tristate.No, "the group lags behind the offset syncs that its task holds (KAFKA-15905)"},
		{row.IsAssignedToCheckpointTask().Unknown(), "the group is new, and waits for " + mm2.KeyRefreshGroups},
		{row.IsAssignedToCheckpointTask().OrZero(), "its first commit is very recent, or its task has just started"},
		{true, "the checkpoint task has stopped"},
	}
}

func guessesForUncommittedCheckpoint(row flow.GroupPartition) []guess {
	f := row.Flow
	mayWork := !standing.ChainOf(row).Commit.IsOverdue() && f.HasSyncedAnyGroup()
	mayHaveStopped := standing.JobsOf(f).Commits.IsIdle
	mayBeOff := mayHaveStopped && f.IsGroupOffsetSyncOn() == tristate.Unknown
	isPassedOver := !mayWork && !mayHaveStopped
	harmful := bugs.HarmfulGroups(f, codes.TargetBehindCheckpoint)
	return []guess{
		{len(harmful) > 0, "the negative offset of group " + flow.JoinTruncated(harmful, 3) + " stops the commits"},
		{mayWork, "the checkpoint waits for the next group offset sync"},
		{mayBeOff && !mayWork, mm2.KeySyncGroupOffsetsEnabled + " is false, which is the default"},
		{!mayWork && standing.ChainOf(row).Commit.Forgotten != tristate.No, "a restart has lost the checkpoint of this lagging group, as before 3.7.1 (KAFKA-15905)"},
		{row.HasRunOnTarget(), "the group had members on " + f.Target + " until a moment ago"},
		{!mayWork && mayHaveStopped, f.Target + " rejects the commit, or the checkpoint task has stopped"},
		{isPassedOver && !row.GroupFilterDecision().Known, "groups or groups.exclude now leaves the group out"},
		{isPassedOver && f.Dst.MayDenyByACL(), "an ACL on " + f.Target + " denies MirrorMaker 2 Read on group " + row.Group + " or on " + row.TargetTopicName},
		{isPassedOver, f.Target + " rejects the commit for a reason that MirrorMaker 2 logs"},
		{mayWork && mayBeOff, "group offset sync has stopped, or was turned off, since its last commit"},
		{mayWork && mayHaveStopped && !mayBeOff, "group offset sync has stopped since its last commit"},
	}
}

// questionOnPassedOverCommit is for a late commit while group offset sync is seen to work. Waiting would not show the cause.
func questionOnPassedOverCommit(row flow.GroupPartition) *finding.OpenQuestion {
	f, q := row.Flow, questionOn(row, guessesForUncommittedCheckpoint(row))
	if f.LacksConnectURL() && !row.GroupFilterDecision().Known { // the worker has the group filter, and the release
		return q
	}
	if f.Dst.MayDenyByACL() && standing.ChainOf(row).Commit.Forgotten != tristate.Yes {
		q.Advice = "List the ACLs on " + f.Target + ". MirrorMaker 2 needs Read on the group and on its topics:"
		q.Command = fmt.Sprintf("kafka-acls.sh --bootstrap-server %s --list --resource-pattern-type match --group %s --topic %s",
			repair.BootstrapArgs(f.Dst), finding.ShellQuote(row.Group), finding.ShellQuote(row.TargetTopicName))
		return q
	}
	q.Advice = "Add " + repair.DeploymentPhrasesFor(f).LogLocation + ", which has its version and any rejected commit:"
	q.Command = repair.DiagnoseAgainCommand(f, "mm2.log")
	return q
}

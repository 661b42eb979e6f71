package outcome

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Leftover is a kind of committed offset from which no consumer would resume, on the source either. That it is missing or
// coarse on the target does no harm.
type Leftover int

const (
	NoLeftover Leftover = iota
	// Unsubscribed is an offset in a topic that the members of a running group no longer read.
	Unsubscribed
	// Abandoned is the offset of a group without members, below the source's log start offset.
	Abandoned
)

var leftoverCache flow.Cache[Leftover]

// LeftoverOf returns NoLeftover if the offset on the target may skip records, or the target is known to lack some.
func LeftoverOf(row flow.GroupPartition) Leftover {
	return leftoverCache.PerGroupPartition(row, findLeftover)
}

func findLeftover(row flow.GroupPartition) Leftover {
	f := row.Flow
	if row.Part < 0 || standing.ScopeOf(f.Model).IsForMove || f.Model.IsFromPaste() {
		return NoLeftover
	}
	kind := NoLeftover
	if isUnsubscribed(row) {
		kind = Unsubscribed
	} else if isAbandoned(row) {
		kind = Abandoned
	}
	if kind == NoLeftover || !isHarmlessOnTarget(row) {
		return NoLeftover
	}
	return kind
}

func isUnsubscribed(row flow.GroupPartition) bool {
	f := row.Flow
	group := f.Src.Group(row.Group)
	if group == nil || len(group.Subscriptions) == 0 || slices.Contains(group.Subscriptions, row.Topic) {
		return false
	}
	isAskedFor := f.SelectedByFlag.Topics || flow.AnyMatch(f.Model.ExpectedTopics, row.Topic)
	isSubscribed := func(o snapshot.CommittedOffset) bool { return slices.Contains(group.Subscriptions, o.Topic) }
	isStable := group.State.OrZero() == kafka.StateStable
	isInUse := isSeenToCommit(row) || isCommittedRecently(row)
	return isStable && !isAskedFor && !isInUse && slices.ContainsFunc(group.Offsets.OrZero(), isSubscribed)
}

// StillCommits reports whether the group is seen to commit in the partition, or is known to have done so as lately as a nightly job would.
func StillCommits(row flow.GroupPartition) bool {
	return isSeenToCommit(row) || sourceCommitTime(row) > 0 && isCommittedRecently(row)
}

// recentCommitMs covers a nightly job, with a margin.
const recentCommitMs = 26 * 60 * 60 * 1000

// isCommittedRecently allows for services that share a group ID and read different topics. While one is down, the group does
// not subscribe to its topic, but it will resume from the offset.
//
// Checkpoints and offset syncs do not date a commit, since a new or restarted MirrorMaker 2 writes them for old ones too.
func isCommittedRecently(row flow.GroupPartition) bool {
	earliest, log := sourceCommitTime(row), row.SourcePartition().OrZero()
	if hasPassedFirstRecord := row.SourceOffset().OrZero() > log.Start.ValueOr(flow.UnboundedOffset); earliest == 0 && hasPassedFirstRecord {
		earliest = row.Flow.Model.WriteTime(log.FirstRecordTime.OrZero())
	}
	return earliest > 0 && row.Flow.Model.SnapshotStartMs-earliest < recentCommitMs
}

// sourceCommitTime returns 0 if the time (ms) is unknown. A source that is also a target has its times in the earlier of its
// two lists of groups.
func sourceCommitTime(row flow.GroupPartition) int64 {
	source := row.Flow.Src
	commit, earlier := source.CommittedOffset(row.Group, row.Topic, row.Part).OrZero(), source.GroupsBeforeCheckpoints.OrZero()
	i, isFound := slices.BinarySearchFunc(earlier, row.Group, func(g snapshot.Group, id string) int { return cmp.Compare(g.ID, id) })
	if commit.Time > 0 || !isFound {
		return commit.Time
	}
	if same := flow.FindCommit(&earlier[i], row.Topic, row.Part); same != nil {
		return same.Time
	}
	return 0
}

// IsUndatedWithoutOffset reports whether an unsubscribed offset is missing on the target, and only presumed to be out of use.
func IsUndatedWithoutOffset(row flow.GroupPartition) bool {
	hasBacklog := row.SourceOffset().OrZero() < row.SourcePartition().OrZero().End.OrZero()
	return LeftoverOf(row) == Unsubscribed && sourceCommitTime(row) == 0 && row.TargetOffset().Absent() && hasBacklog
}

// isSeenToCommit allows for members that commit in a topic to which they do not subscribe, which Kafka permits.
func isSeenToCommit(row flow.GroupPartition) bool {
	if _, hasChanged := row.PreviousSourceOffset(); hasChanged {
		return true
	}
	checkpoint, exists := row.Checkpoint().Value()
	if !exists || row.SourceOffset().OrZero() <= checkpoint.Upstream {
		return false
	}
	passed, _ := syncsAround(row, row.SourceOffset().OrZero())
	return passed != nil && passed.Time > checkpoint.Time
}

func isAbandoned(row flow.GroupPartition) bool {
	commit := row.SourceOffset().ValueOr(-1)
	if commit < 0 || commit >= row.SourcePartition().OrZero().Start.OrZero() || row.IsRunningOnSource() {
		return false
	}
	targetStart, isKnown := row.TargetPartition().OrZero().Start.Value()
	return isKnown && (row.TargetOffset().Absent() || row.TargetOffset().ValueOr(flow.UnboundedOffset) <= targetStart)
}

func isHarmlessOnTarget(row flow.GroupPartition) bool {
	p := Predict(row)
	_, _, isBeyondEnd := IsBeyondLogEnd(row)
	isInvalid := isBeyondEnd || row.TargetOffset().ValueOr(0) < 0
	isMissingOrSafe := p.Outcome == finding.OutcomeNoOffset || p.Outcome == finding.OutcomeResumes
	isUsedOnTarget := p.Moved || row.ActiveOnTarget()
	isOverGivenLimit := row.Flow.Model.HasGivenDuplicatesLimit() && ExceedsDuplicatesLimit(row)
	// The leftover may be the only offset in a topic whose replication has stopped.
	isHeldUp := areRecordsHeldUp(row) || activity.Progress(row).CatchUp.Length != lag.NotLong
	hidesStop := isHeldUp && !standing.JobsOf(row.Flow).Process.IsIdle && !hasRunningReader(row)
	// Two clusters never delete their segments at the same record. Decide keeps that doubt, which no offset would remove.
	absent := offsetbounds.AbsentRecords(row)
	mayHaveDeletedFirst := isAbandoned(row) && absent.Dropped.Max == 0 && absent.Deleted.Min == 0
	getsRecords := (p.Missing == nil || mayHaveDeletedFirst) && row.TargetPartition().Known() && !hidesStop
	return isMissingOrSafe && getsRecords && !isInvalid && !isUsedOnTarget && !isOverGivenLimit
}

// hasRunningReader reports whether the row of another group shows what happens to the partition's records.
func hasRunningReader(row flow.GroupPartition) bool {
	return slices.ContainsFunc(row.Flow.GroupsOnPartition(row.Topic, row.Part), func(other flow.GroupPartition) bool {
		return other.IsRunningOnSource() && !isUnsubscribed(other) && other.KnownToPassCheckpointFilters() && !other.ActiveOnTarget()
	})
}

func decideLeftover(row flow.GroupPartition, kind Leftover) Decision {
	if kind == Unsubscribed {
		why := "the group's members do not subscribe to the topic"
		d := Decision{Assessment: excludedOnPurpose(why), row: row}
		return d.with(finding.OutcomeExcluded, &finding.ResumePoint{Why: why})
	}
	why := fmt.Sprintf("committed offset %d is below the log start offset %d on %s: nothing to translate",
		row.SourceOffset().OrZero(), row.SourcePartition().OrZero().Start.OrZero(), row.Flow.Source)
	resume := Predict(row).ResumePoint
	resume.Why, resume.IsBelowLogStart = why, true
	resume.Skipped, resume.Duplicates = finding.CountBetween(0, 0), cmp.Or(resume.Duplicates, resume.DuplicatesIfEarliest)
	d := Decision{Assessment: okAt(finding.StageCheckpoints, why), row: row}
	return d.with(finding.OutcomeResumes, &resume)
}

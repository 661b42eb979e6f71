package chain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// describe writes the notes of the links, and the texts of the difference.
func describe(c *finding.Chain, row flow.GroupPartition, faults Faults) {
	c.SourceCommit.Note = commitNote(c.SourceCommit)
	c.OffsetSync.Note = joinNotes(ageNote(c.OffsetSync), syncNote(row, faults))
	c.Checkpoint.Note = joinNotes(ageNote(c.Checkpoint), checkpointNote(row))
	c.TargetCommit.Note = joinNotes(commitNote(c.TargetCommit), authorNote(row, c.TargetCommit))
	for i, part := range c.Difference {
		c.Difference[i].Text = describePart(c, row, part, faults)
	}
}

func describeReturned(c *finding.Chain, row flow.GroupPartition) {
	c.SourceCommit.Note, c.TargetCommit.Note = commitNote(c.SourceCommit), commitNote(c.TargetCommit)
	c.OffsetSync.Note = "the topic came from " + row.Flow.Target
	c.Checkpoint.Note = "MirrorMaker 2 does not translate back"
}

func joinNotes(notes ...string) string {
	return strings.Join(slices.DeleteFunc(notes, func(note string) bool { return note == "" }), ", ")
}

func commitNote(link finding.Link) string {
	members, lag := "members unknown", ""
	if link.Members != nil {
		members = finding.CountWithNoun(*link.Members, "member")
	}
	switch {
	case link.Lag == nil:
	case *link.Lag < 0:
		lag = finding.FormatCount(-*link.Lag) + " past the log end"
	default:
		lag = "lag " + finding.FormatCount(*link.Lag)
	}
	return joinNotes(members, lag)
}

func ageNote(link finding.Link) string {
	if link.AgeSeconds == nil {
		return ""
	}
	return finding.FormatAge(*link.AgeSeconds*1000) + " ago"
}

func syncNote(row flow.GroupPartition, faults Faults) string {
	source := row.SourcePartition().OrZero()
	isEmpty := source.IsEmpty()
	sync, isBehindCheckpoint := outcome.SyncBehindCheckpoint(row)
	switch {
	case row.TargetPartition().Absent():
		return "the partition is not on " + row.Flow.Target
	case faults.stateOf(finding.StageReplication) != "":
		return describeReplicationFault(row)
	case row.SyncSummary().Absent() && isEmpty:
		return "none yet: the partition is empty"
	case row.SourceOffset().Absent():
	case outcome.SyncOfChain(row).OrZero().Upstream > row.SourceOffset().OrZero():
		return "past the source commit"
	case isBehindCheckpoint && sync.Time == 0 && !row.Flow.Model.IsFromPaste():
		return "computed from the checkpoint"
	}
	return ""
}

func describeReplicationFault(row flow.GroupPartition) string {
	if progress := activity.Progress(row); progress.Waiting != nil && progress.Waiting.Min > 0 {
		return progress.Waiting.WithNoun("record") + " not replicated"
	}
	return "replication has a fault"
}

func checkpointNote(row flow.GroupPartition) string {
	f := row.Flow
	switch {
	case row.GroupFilterDecision().IsExcluded():
		return "the group is excluded"
	case row.TopicFilterDecision().IsExcluded():
		return "the topic is excluded"
	case f.CheckpointSummary.Absent():
		return "no checkpoints topic"
	case standing.DiscoveryOf(f, row.Group) != standing.NotAwaited:
		return "the group is not discovered yet"
	case row.Checkpoint().Absent() && row.SyncSummary().Absent():
		return "it needs an offset sync"
	case standing.ChainOf(row).Checkpoint.BehindTask == tristate.Yes:
		return "probably stuck (KAFKA-15905)"
	case row.Checkpoint().Known() && f.Settings().UnknownReason == nil:
		return fmt.Sprintf("every %d s if it changes", f.CheckpointRound().Ms()/1000)
	}
	return ""
}

func authorNote(row flow.GroupPartition, link finding.Link) string {
	switch {
	case link.Lag != nil && *link.Lag < 0:
		return ""
	case standing.RowOf(row).WasConsumedOnTarget():
		return "by a consumer"
	case row.Checkpoint().Known() && row.TargetOffset().OrZero() > row.Checkpoint().OrZero().Downstream:
		return "above checkpoint"
	case row.Flow.IsGroupOffsetSyncOn() == tristate.No:
		return "sync is off"
	}
	return ageNote(link)
}

func describePart(c *finding.Chain, row flow.GroupPartition, part finding.DifferencePart, faults Faults) string {
	switch part.Reason {
	case finding.ReasonNumbering:
		if row.Recreation().HasSyncsOfOldSource() {
			return "the source topic was recreated or truncated"
		}
		return "the logs' numbering differs"
	case finding.ReasonRounding:
		return describeRounding(row, part.Offsets)
	case finding.ReasonTranslation:
		if part.Offsets < 0 {
			return "extra offsets, or too high a checkpoint"
		}
		return "rounding and offset gaps"
	case finding.ReasonSinceCheckpoint:
		if part.Offsets < 0 {
			return "rewound on " + row.Flow.Source + " since the checkpoint"
		}
		return "consumed since the checkpoint"
	case finding.ReasonUnreplicated:
		return "consumed, but not replicated to " + row.Flow.Target
	case finding.ReasonUncommitted:
		return whyUncommitted(row, c.TargetCommit.State, faults)
	case finding.ReasonOtherCommit:
		return describeOtherCommit(row, part.Offsets)
	}
	if _, _, isBeyondEnd := outcome.IsBeyondLogEnd(row); isBeyondEnd {
		return "beyond the log end on " + row.Flow.Target
	}
	return unsplitText
}

const unsplitText = "unclear whether both mean the same record"

func describeRounding(row flow.GroupPartition, rounding int64) string {
	f, newest := row.Flow, row.SyncSummary().OrZero().Newest
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	rules := f.PossibleReleases().SyncEmissionRules.All()
	usesNewestSync := row.Checkpoint().OrZero().Downstream >= newest.Downstream
	// From 3.7.0 on, an offset sync for the last records would have come with an offset flush.
	hasMissedFlush := !standing.DeadlinesOf(f).OffsetSync.Covers(newest.Time)
	switch {
	case rounding > lagMax && !usesNewestSync:
		return "rounding to a distant offset sync"
	case rounding > lagMax:
		return "rounding to the newest offset sync"
	case usesNewestSync && hasMissedFlush && slices.Contains(rules, mm2.Emission341):
		return "rounding to an offset sync (KAFKA-15906)"
	}
	return "rounding to an offset sync (" + mm2.KeyOffsetLagMax + ")"
}

func whyUncommitted(row flow.GroupPartition, state finding.LinkState, faults Faults) string {
	f := row.Flow
	hasOnlyDuplicates := state == finding.LinkDegraded && faults.stateOf(finding.StageCheckpoints, finding.StageCommit) == "" &&
		standing.ChainOf(row).Commit.State == standing.Waiting
	switch {
	case row.ActiveOnTarget():
		return "not committed: members on " + f.Target
	case f.IsGroupOffsetSyncOn() == tristate.No:
		return "not committed: group offset sync is off"
	case state == finding.LinkOK, hasOnlyDuplicates:
		return "waiting for the next group offset sync"
	}
	return "checkpoint not committed on " + f.Target
}

func describeOtherCommit(row flow.GroupPartition, behind int64) string {
	f := row.Flow
	switch isOfConsumer := standing.RowOf(row).WasConsumedOnTarget(); {
	case isOfConsumer && behind < 0 && outcome.Predict(row).Moved && outcome.Predict(row).Skipped.IsUnknown():
		return "consumed on " + f.Target + "; unclear from which offset"
	case isOfConsumer && behind < 0:
		return "its consumers read further on " + f.Target
	case isOfConsumer:
		return "its consumers read further on " + f.Source
	case behind < 0:
		return "past the group's next record"
	}
	return "before the group's next record"
}

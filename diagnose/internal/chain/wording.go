package chain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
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
	if link.Lag != nil {
		lag = fmt.Sprintf("lag %s", finding.FormatCount(*link.Lag))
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
		return "replication has a fault"
	case row.SyncSummary().Absent() && isEmpty:
		return "the partition is empty; its next record brings one"
	case row.SourceOffset().Absent():
	case outcome.SyncOfChain(row).OrZero().Upstream > row.SourceOffset().OrZero():
		return "above the commit"
	case row.SyncSummary().Known() && row.Checkpoint().Known() && !isBehindCheckpoint:
		return "one near the commit"
	case isBehindCheckpoint && sync.Time == 0 && !row.Flow.Model.IsFromPaste():
		return "as the checkpoint implies"
	}
	return ""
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
	case outcome.AwaitsDiscovery(f, row.Group):
		return "the group is not discovered yet"
	case row.Checkpoint().Absent() && row.SyncSummary().Absent():
		return "it needs an offset sync"
	case offsetbounds.IsBehindItsTask(row):
		return "probably none until it catches up (KAFKA-15905)"
	case row.Checkpoint().Known() && f.Settings().UnknownReason == nil:
		return fmt.Sprintf("every %d s if it changes", f.CheckpointRound().Ms()/1000)
	}
	return ""
}

func authorNote(row flow.GroupPartition, link finding.Link) string {
	switch author := residence.TargetAuthor(row); {
	case author.Is(committer.Consumer):
		return "by a consumer"
	case author != 0 && !author.MayBe(committer.MirrorMaker):
		return "not from the checkpoint"
	case row.Flow.IsGroupOffsetSyncOn() == tristate.No:
		return "sync is off"
	}
	return ageNote(link)
}

func describePart(c *finding.Chain, row flow.GroupPartition, part finding.DifferencePart, faults Faults) string {
	switch part.Reason {
	case finding.ReasonNumbering:
		return "the two logs number the same record differently, which is no lag"
	case finding.ReasonRounding:
		text := "rounded down to an offset sync" + whyNoNearerSync(row, part.Offsets)
		if row.Flow.Src.HasTransactions() == tristate.Yes {
			text += "; any transaction markers count too"
		}
		return text
	case finding.ReasonTranslation:
		if part.Offsets < 0 {
			return "extra offsets on " + row.Flow.Target + ", or a checkpoint that is too high"
		}
		return "rounding and offset gaps, which the offset syncs do not tell apart"
	case finding.ReasonSinceCheckpoint:
		if part.Offsets < 0 {
			return "rewound on " + row.Flow.Source + " since the checkpoint"
		}
		return "consumed since the checkpoint"
	case finding.ReasonUncommitted:
		return whyUncommitted(row, c.TargetCommit.State, faults)
	case finding.ReasonOtherCommit:
		return describeOtherCommit(row, part.Offsets)
	}
	if _, _, isBeyondEnd := outcome.IsBeyondLogEnd(row); isBeyondEnd {
		return "the offset on " + row.Flow.Target + " is beyond the end of its log"
	}
	return unsplitText
}

const unsplitText = "offset gaps and the distance between the two commits, which only the records tell apart"

func whyNoNearerSync(row flow.GroupPartition, rounding int64) string {
	f, newest := row.Flow, row.SyncSummary().OrZero().Newest
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	setting := mm2.KeyOffsetLagMax
	if f.Settings().UnknownReason == nil {
		setting += fmt.Sprintf(" = %d", lagMax)
	}
	rules := f.PossibleReleases().SyncEmissionRules.All()
	usesNewestSync := row.Checkpoint().OrZero().Downstream >= newest.Downstream
	// From 3.7.0 on, an offset sync for the last records would have come with an offset flush.
	hasMissedFlush := f.Model.SnapshotStartMs-newest.Time > f.OffsetFlushDeadlineMs()
	switch {
	case rounding > lagMax && !usesNewestSync:
		return "; MirrorMaker 2 has fewer of them for old records and for bursts"
	case rounding > lagMax:
		return "; no newer one was written"
	case usesNewestSync && hasMissedFlush && slices.Contains(rules, mm2.Emission341):
		return " (" + setting + "); before 3.7.0, the last records get none (KAFKA-15906)"
	}
	return ", by design (" + setting + ")"
}

func whyUncommitted(row flow.GroupPartition, state finding.LinkState, faults Faults) string {
	f := row.Flow
	hasOnlyDuplicates := state == finding.LinkDegraded && faults.stateOf(finding.StageCheckpoints, finding.StageCommit) == "" &&
		offsetbounds.IsGroupOffsetSyncProgressing(row)
	switch {
	case row.ActiveOnTarget():
		return "not committed, because the group has members on " + f.Target
	case f.IsGroupOffsetSyncOn() == tristate.No:
		return "not committed, because " + mm2.KeySyncGroupOffsetsEnabled + " is false"
	case state == finding.LinkOK, hasOnlyDuplicates:
		return "waiting for the next group offset sync"
	}
	return "in the checkpoint, but not committed on " + f.Target
}

func describeOtherCommit(row flow.GroupPartition, behind int64) string {
	f := row.Flow
	switch isOfConsumer := residence.WasConsumedOnTarget(row); {
	case isOfConsumer && behind < 0 && outcome.Predict(row).Moved && outcome.Predict(row).Skipped.IsUnknown():
		return fmt.Sprintf("its consumers are further on %s than on %s; where they began there is not known", f.Target, f.Source)
	case isOfConsumer && behind < 0:
		return fmt.Sprintf("its consumers have read further on %s than on %s", f.Target, f.Source)
	case isOfConsumer:
		return fmt.Sprintf("its consumers have read further on %s than on %s", f.Source, f.Target)
	case behind < 0:
		return fmt.Sprintf("the offset on %s is past the group's next record on %s", f.Target, f.Source)
	}
	return fmt.Sprintf("the offset on %s is before the group's next record on %s", f.Target, f.Source)
}

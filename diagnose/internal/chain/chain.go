// Package chain follows one committed offset through its offset sync and checkpoint to the target, and explains why the
// two ends differ. It needs no user records, and decides no verdict.
package chain

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Faults has the highest severity of the findings that concern the partition, for each stage.
type Faults map[finding.Stage]finding.Severity

// Of returns the chain of a group partition.
func Of(row flow.GroupPartition, faults Faults) finding.Chain {
	c := commitsOf(row)
	sync := outcome.SyncOfChain(row)
	c.OffsetSync = pairLink(row.Flow, sync.State(), sync.OrZero())
	checkpoint := row.Checkpoint().OrZero()
	c.Checkpoint = pairLink(row.Flow, row.Checkpoint().State(),
		syncstore.Sync{Upstream: checkpoint.Upstream, Downstream: checkpoint.Downstream, Time: checkpoint.Time})
	setStates(&c, row, faults)
	c.Difference = splitOffUnreplicated(outcome.SplitDifference(row), countConsumedUnreplicated(row, faults))
	describe(&c, row, faults)
	return c
}

// countConsumedUnreplicated counts the offsets that the group has passed and replication has not. It is 0 while replication
// works, since such records are only under way.
func countConsumedUnreplicated(row flow.GroupPartition, faults Faults) int64 {
	if faults.stateOf(finding.StageReplication) == "" && !outcome.IsReplicationStalled(row) {
		return 0
	}
	progress := activity.Progress(row)
	if progress.NextUnknown != nil {
		return 0
	}
	return max(0, min(row.SourceOffset().OrZero(), progress.End)-progress.Next)
}

// splitOffUnreplicated gives unreplicated offsets a part of their own. They are the last that the group consumed, so they
// come out of its progress since the checkpoint first.
func splitOffUnreplicated(parts []finding.DifferencePart, offsets int64) []finding.DifferencePart {
	unreplicated := finding.DifferencePart{Reason: finding.ReasonUnreplicated}
	for i, part := range slices.Backward(parts) {
		if part.Offsets > 0 && part.Reason != finding.ReasonNumbering && part.Reason != finding.ReasonUncommitted {
			taken := min(part.Offsets, offsets-unreplicated.Offsets)
			parts[i].Offsets -= taken
			unreplicated.Offsets += taken
		}
	}
	if unreplicated.Offsets == 0 {
		return parts
	}
	return slices.DeleteFunc(slices.Insert(parts, 0, unreplicated), func(p finding.DifferencePart) bool { return p.Offsets == 0 })
}

// OfReturned returns the chain in a topic that came from the target, which has only its two ends.
func OfReturned(r flow.ReturnedPartition, faults Faults) finding.Chain {
	c := commitsOf(r.Row)
	unused := finding.Link{State: finding.LinkIdle, Source: snapshot.AbsentFact[int64](), Target: snapshot.AbsentFact[int64]()}
	c.OffsetSync, c.Checkpoint = unused, unused
	c.TargetCommit.State = cmp.Or(faults.stateOf(finding.StageCheckpoints, finding.StageCommit, finding.StageAccuracy), finding.LinkIdle)
	if source, target := r.Row.SourceOffset().OrZero(), r.Row.TargetOffset().ValueOr(-1); target >= 0 && source != target {
		c.Difference = []finding.DifferencePart{{Reason: finding.ReasonUnsplit, Offsets: source - target, Text: unsplitText}}
	}
	describeReturned(&c, r.Row)
	return c
}

func commitsOf(row flow.GroupPartition) finding.Chain {
	f := row.Flow
	c := finding.Chain{Flow: f.Name(), Group: row.Group, Topic: row.Topic, TargetTopic: row.TargetTopicName, Partition: row.Part}
	c.SourceCommit = commitLink(f, row.SourceCommit(), flow.LookupGroup(f.Src, row.Group), row.SourcePartition())
	c.TargetCommit = commitLink(f, row.TargetCommit(), row.TargetGroup(), row.TargetPartition())
	c.SourceCommit.Source = snapshot.FactInState(row.SourceOffset().Get())
	c.TargetCommit.Target = snapshot.FactInState(row.TargetOffset().Get())
	return c
}

func commitLink(
	f *flow.Flow, commit snapshot.Fact[snapshot.CommittedOffset], group snapshot.Fact[snapshot.Group], log snapshot.Fact[snapshot.Partition],
) finding.Link {
	link := finding.Link{State: stateOfFact[commit.State()], AgeSeconds: ageOf(f, commit.OrZero().Time)}
	if members := group.OrZero().Members.OrZero(); len(members) > 0 || group.Absent() || group.OrZero().State.OrZero() == kafka.StateEmpty {
		link.Members = new(len(members))
	}
	if end, isKnown := log.OrZero().End.Value(); isKnown && commit.Known() && commit.OrZero().Offset >= 0 {
		link.Lag = new(end - commit.OrZero().Offset)
	}
	if isOutOfRange := commit.OrZero().Offset < 0 || link.Lag != nil && *link.Lag < 0; isOutOfRange {
		link.State = finding.LinkDegraded
	}
	return link
}

func pairLink(f *flow.Flow, state snapshot.FactState, pair syncstore.Sync) finding.Link {
	return finding.Link{
		State:      stateOfFact[state],
		Source:     snapshot.FactInState(pair.Upstream, state),
		Target:     snapshot.FactInState(pair.Downstream, state),
		AgeSeconds: ageOf(f, pair.Time),
	}
}

func ageOf(f *flow.Flow, timeMs int64) *int64 {
	if f.Model.WriteTime(timeMs) <= 0 || f.Model.IsFromPaste() {
		return nil
	}
	return new(max(0, f.Model.SnapshotEndMs-timeMs) / 1000)
}

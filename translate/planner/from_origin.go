package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// A group that has moved from old to new has consumed old's records up to its departure. If new is lost, what old->dr has saved
// or checkpointed for that offset is therefore a lower bound in dr's own replica of those records.

// fromOrigin returns the best such bound for a row in a parallel replica that has no translation, or else the log start.
func (d *Draft) fromOrigin(x *rowDraft, t *TranslationResult) *choice {
	row, c := x.row, d.fromLogStart(x)
	stream := d.lineage.StreamOf(d.to.Alias, row.TargetTopic)
	raise := func(offset int64, earlier proof.Stored, basis plan.TranslationMethod, evidence string) {
		if offset <= c.offset.Value() || offset > row.TargetLogEnd {
			return
		}
		if safe, isSafe := t.accountOr(row.TargetLog()).Check(0, offset, earlier); isSafe {
			c.offset, c.proposed, c.basis = safe.AsLowerBound(), offset, basis
			c.bound, c.maxDuplicates = &[2]int64{offset, row.TargetLogEnd}, row.TargetLogEnd-offset
			c.evidence = evidence + ", from before the group left " + stream.Cluster
		}
	}

	c.evidence = fmt.Sprintf("nothing shows how far the group has consumed these records on %s or %s", d.from.Alias, stream.Cluster)
	if state := d.stateOfOrigin(stream); state != nil {
		if entry := d.savedDeparture(x, stream, state); entry != nil {
			earlier := entry.Proof(doubtsAboutTarget(x, state, entry))
			earlier.Commit = 0 // its offset is one of the origin, and not of the source
			raise(entry.Target, earlier, plan.ByState, "the state file's translation for "+state.Flow)
		}
	}
	if f := d.flowInto(row.TargetTopic); f != nil {
		last := f.CheckpointFor(x.groupID(), row.TargetTopic, row.Partition)
		if last != nil && d.sel.Move.Parts.HaveConsumedUpTo(last, f, d.from.Alias, row) {
			earlier := proof.LogStart(row.TargetLog()).Stored().AssumingUpTo(last.Downstream, proof.AssumeCheckpointRight)
			raise(last.Downstream, earlier, plan.ByCheckpoint, "the checkpoint of "+f.Name())
		}
	}
	return c
}

// HaveConsumedUpTo reports whether a group has consumed all records below its checkpoint in a parallel replica. f is the flow
// that has written the checkpoint, and row belongs to a move that leads away from host.
func (ps Parts) HaveConsumedUpTo(c *snapshot.Checkpoint, f *flow.Flow, host string, row *plan.Row) bool {
	topic, _ := f.SourceTopicOf(c.Topic)
	left, hasLeft := ps.departureFrom(c.Group, topology.Place{Cluster: f.Source, Topic: topic}, host, row)
	trust := f.CheckpointEvidence(topic, c.Partition).Trust(c.Downstream, c.Time)
	return hasLeft && c.Upstream <= left.Offset && trust != checkpoint.MaySkip
}

// stateOfOrigin returns what the state file has for the flow from a stream's cluster to the target, or nil. The input may lack
// that flow, as when its worker is lost too.
func (d *Draft) stateOfOrigin(stream topology.Place) *statefile.State {
	state := d.sel.OtherStates.Find(mm2.FlowID{Source: stream.Cluster, Target: d.to.Alias}.String())
	if state == nil || IDsDiffer(state.TargetID, d.to.ID.OrZero()) {
		return nil
	}
	return state
}

// savedDeparture returns the group's entry in the state of its origin, if that skips no record after the group's departure.
func (d *Draft) savedDeparture(x *rowDraft, stream topology.Place, state *statefile.State) *statefile.Entry {
	row := x.row
	left, hasLeft := d.sel.Move.Parts.departureFrom(x.groupID(), stream, d.from.Alias, row)
	entry := state.Entry(x.groupID(), stream.Topic, row.Partition)
	if !hasLeft || entry == nil || entry.Offset > left.Offset || !isReliable(entry) && !isCheckedLowerBound(entry) {
		return nil
	}
	wasRecreated := IDsDiffer(entry.TopicID, left.TopicID) || IDsDiffer(entry.TargetTopicID, row.TargetTopicID)
	hasShrunk := row.TargetLogEnd < state.EndsOf(entry).Target
	if wasRecreated || hasShrunk || entry.TargetTopic != row.TargetTopic {
		return nil
	}
	return entry
}

// doubtsAboutTarget is empty if the target partition has had no leader election, and so no truncation, since an entry was saved.
func doubtsAboutTarget(x *rowDraft, state *statefile.State, entry *statefile.Entry) proof.Assumptions {
	saved := state.EndsOf(entry).TargetEpoch
	if entry.TargetTopicID != "" && saved != nil && x.leaderEpoch != nil && *saved == *x.leaderEpoch {
		return 0
	}
	return proof.AssumeTargetNotTruncated
}

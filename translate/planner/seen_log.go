package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// SeenLog identifies a partition's log at an earlier time, by its topic id, leader epoch and log end offset. A
// translation that was proved then stays valid as long as that part of the log is unchanged.
type SeenLog struct {
	kafka.TopicPartition
	statefile.LogMark
}

// IntactLogs maps each log that was seen earlier to the offset below which no record has been replaced since. A log has
// no entry if that offset is unknown.
type IntactLogs map[SeenLog]int64

// Holds reports whether the log is known to be unchanged up to both offset and seen.End. The records above offset
// matter too, since a proof may rely on a record having been replicated there a second time.
func (logs IntactLogs) Holds(seen SeenLog, offset int64) bool {
	below, isKnown := logs[seen]
	return isKnown && below >= max(seen.End, offset)
}

// LogVersionIn returns the topic id and the leader epoch that a snapshot has for a partition.
func LogVersionIn(c *flow.Cluster, tp kafka.TopicPartition) statefile.LogVersion {
	partition := c.Partition(tp.Topic, tp.Partition).OrZero()
	return statefile.LogVersion{TopicID: c.TopicID(tp.Topic), Epoch: partition.LeaderEpoch.ValueOr(kafka.NoLeaderEpoch)}
}

// StoredTargetLogs returns the target logs as the state file or the saved snapshot has them, each with its present
// version. Pass the result of checking them to SetIntactLogs.
func (d *Draft) StoredTargetLogs(requests []TranslationRequest) map[SeenLog]statefile.LogVersion {
	logs := map[SeenLog]statefile.LogVersion{}
	for i := range requests {
		if seen, isStored := d.storedTargetLog(requests[i].From, requests[i].To); isStored {
			logs[seen] = LogVersionIn(d.to, seen.TopicPartition)
		}
	}
	return logs
}

// SetIntactLogs records how much of each log from StoredTargetLogs is unchanged. Saved translations then keep their
// evidence level after a leader election that has truncated nothing.
func (d *Draft) SetIntactLogs(logs IntactLogs) { d.intactLogs = logs }

// storedTargetLog returns the target partition's leader epoch and log end offset from the state file, or else from the
// saved snapshot. isStored is false if neither has the epoch, or if the source is not lost. The topic id in the result
// is the current one, because each saved offset is checked for a recreated topic separately.
func (d *Draft) storedTargetLog(from, to ClusterPartition) (seen SeenLog, isStored bool) {
	if !d.sel.SourceLost {
		return seen, false
	}

	seen.TopicPartition, seen.TopicID = to.TopicPartition, d.to.TopicID(to.Topic)
	if s := d.sel.State; s != nil {
		if ends := s.Index().Ends[from.TopicPartition]; ends.TargetEpoch != nil {
			seen.Epoch, seen.End = *ends.TargetEpoch, ends.Target
			return seen, true
		}
	}

	if d.sel.SavedSnapshot == nil {
		return seen, false
	}
	captured := d.capturedTarget().Partition(to.Topic, to.Partition).OrZero()
	seen.End = captured.End.ValueOr(kafka.NoOffset)
	seen.Epoch, isStored = captured.LeaderEpoch.Value()
	return seen, isStored
}

// mayBeTruncatedSinceStored reports whether the source is lost, the target partition has had a leader election since
// the state file or snapshot was saved, and its leader does not confirm that a target offset has outlasted that.
func (d *Draft) mayBeTruncatedSinceStored(x *rowDraft, offset int64) bool {
	seen, isStored := d.storedTargetLog(x.From, x.To)
	hadElection := isStored && x.leaderEpoch != nil && seen.Epoch != *x.leaderEpoch
	return hadElection && !d.intactLogs.Holds(seen, offset)
}

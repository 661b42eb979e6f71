package operations

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedLoss is what a state file knows of absent records, with what identifies the logs for which it holds.
type storedLoss struct {
	snapshot.StoredLoss
	flow           string
	source, target planner.SeenLog
}

func lossesOfState(s *statefile.State) (out []storedLoss) {
	add := func(key statefile.LedgerKey, source, target statefile.LogMark, known snapshot.StoredLoss) {
		known.Topic, known.Partition = key.Topic, key.Partition
		out = append(out, storedLoss{
			StoredLoss: known,
			flow:       s.Flow,
			source:     planner.SeenLog{TopicPartition: kafka.TopicPartition{Topic: key.Topic, Partition: key.Partition}, LogMark: source},
			target:     planner.SeenLog{TopicPartition: kafka.TopicPartition{Topic: key.TargetTopic, Partition: key.Partition}, LogMark: target},
		})
	}
	for _, l := range s.Ledgers {
		if len(l.Holes) > 0 {
			add(l.LedgerKey, l.Source, l.Target, snapshot.StoredLoss{Holes: l.Holes})
		}
	}
	for _, e := range s.Positions {
		if absent := e.Harm.Absent(); absent.Total().Min > 0 {
			ends := s.Index().Ends[kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}]
			source := statefile.LogMark{LogVersion: statefile.LogVersion{TopicID: e.TopicID}}
			target := statefile.LogMark{LogVersion: statefile.LogVersion{TopicID: e.TargetTopicID}, End: ends.Target}
			from := max(e.Offset, e.Harm.CountedFrom)
			add(e.LedgerKey(), source, target, snapshot.StoredLoss{Group: e.Group, SourceOffset: from, Absent: absent})
		}
	}
	return out
}

// validLosses returns the file's losses for a flow. Unlike a proof, a loss stays unless something is known to have ended it.
func (p *ProofFile) validLosses(f *flow.Flow) (valid []snapshot.StoredLoss) {
	for _, l := range p.losses {
		if l.flow != f.Name() {
			continue
		}
		row := f.ResolveGroupPartition(l.Group, l.Topic, l.Partition)
		hasSameTopics := row.TargetTopicName == l.target.Topic && !isRecreated(f.Src, l.source) && !isRecreated(f.Dst, l.target)
		if hasSameTopics && !l.mayBeReplicatedSince(row) {
			valid = append(valid, l.StoredLoss)
		}
	}
	return valid
}

func isRecreated(c *flow.Cluster, seen planner.SeenLog) bool {
	id := c.TopicID(seen.Topic)
	return id != "" && seen.TopicID != "" && id != seen.TopicID
}

// mayBeReplicatedSince concerns a group's count, which does not say where its records lie. Package loss decides it for holes.
func (l storedLoss) mayBeReplicatedSince(row flow.GroupPartition) bool {
	syncs := row.SyncSummary().OrZero()
	return l.Group != "" && syncs != nil && syncs.LastRewind != nil && syncs.LastRewind.After.Downstream >= l.target.End
}

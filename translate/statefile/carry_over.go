package statefile

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Retention is how long an offset stays in the file without being read again. It equals Kafka's default offset retention.
const Retention = 7 * 24 * time.Hour

// CarryOver adds to s, which was made from one plan, what the earlier state of the same flow knows and a plan cannot see:
// what follow and watch have observed over time, and all that lies outside the plan. isSelected says whether the plan
// has looked at a group's offsets in a source topic.
func (s *State) CarryOver(earlier *State, isSelected func(group, topic string) bool) {
	s.Facts, s.Syncs = earlier.Facts, earlier.Syncs
	s.UsedOnTarget, s.FailedOver = earlier.UsedOnTarget, earlier.FailedOver
	s.Subscriptions, s.FirstPartitions = earlier.Subscriptions, earlier.FirstPartitions

	hasOffsets := lists.SetOf(s.Positions, func(e Entry) string { return e.Group })
	s.Vanished = maps.Clone(earlier.Vanished)
	maps.DeleteFunc(s.Vanished, func(group string, _ int64) bool { return hasOffsets[group] })

	s.carryOverEntries(earlier, func(e *Entry) bool {
		_, hasVanished := s.Vanished[e.Group]
		// A plan leaves out a group that lives on the target. follow tells its return by a change of the saved offsets.
		isAway := !hasOffsets[e.Group] && slices.Contains(earlier.UsedOnTarget, e.Group)
		return hasVanished || isAway || !isSelected(e.Group, e.Topic)
	})
	s.carryOverLedgers(earlier)
}

// carryOverEntries copies the recent entries for which isKept is true, with the log end offsets that they refer to.
func (s *State) carryOverEntries(earlier *State, isKept func(*Entry) bool) {
	type groupPartition struct {
		group string
		kafka.TopicPartition
	}
	isSaved, ends := map[groupPartition]bool{}, map[kafka.TopicPartition]LogEnds{}
	for _, e := range s.Positions {
		isSaved[groupPartition{e.Group, kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}}] = true
	}
	for _, e := range s.LogEnds {
		ends[kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}] = e
	}

	for _, e := range earlier.Positions {
		tp := kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}
		if s.WrittenAt-e.Time >= Retention.Milliseconds() || isSaved[groupPartition{e.Group, tp}] || !isKept(&e) {
			continue
		}
		before, hadEnds := earlier.Index().Ends[tp]
		if now, hasEnds := ends[tp]; !hasEnds && hadEnds {
			s.LogEnds, ends[tp] = append(s.LogEnds, before), before
		} else if hasEnds && mayBeTruncatedBetween(before, now) {
			e.Grade = e.WithAssumptions(proof.AssumeTargetNotTruncated)
		}
		if !e.IsTranslated() && slices.Contains(earlier.ExcludedGroups, e.Group) {
			s.ExcludedGroups = append(s.ExcludedGroups, e.Group)
		}
		s.Positions = append(s.Positions, e)
	}
	s.ExcludedGroups = sorted.Set(s.ExcludedGroups)
}

// mayBeTruncatedBetween is needed because the file has one leader epoch and log end offset for each target partition, and
// a reader takes them for those of all its entries.
func mayBeTruncatedBetween(before, now LogEnds) bool {
	isSameEpoch := before.TargetEpoch != nil && now.TargetEpoch != nil && *before.TargetEpoch == *now.TargetEpoch
	return !isSameEpoch || now.Target < before.Target
}

// carryOverLedgers keeps the ledgers of other partitions. Each names the logs for which it holds, so none can mislead.
func (s *State) carryOverLedgers(earlier *State) {
	isSaved := lists.SetOf(s.Ledgers, func(l Ledger) LedgerKey { return l.LedgerKey })
	for _, l := range earlier.Ledgers {
		if !isSaved[l.LedgerKey] {
			s.Ledgers = append(s.Ledgers, l)
		}
	}
	slices.SortStableFunc(s.Ledgers, func(a, b Ledger) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
}

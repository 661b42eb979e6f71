package operations

import (
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// offsetMemory has what earlier diagnoses have found about the offsets in doubt. So a doubt is read once, and a harm stays known
// when its group advances, the budget is spent, or compaction has removed the offset syncs that pointed to it.
type offsetMemory map[offsetKey]settledOffset

type offsetKey struct {
	flow string
	comparisonKey
}

// offsetState is what a result depends on.
type offsetState struct {
	commit, targetOffset, checkpoint int64
	repeats                          int64 // how often the offset syncs show a rewind or a surplus
	source, target                   logState
}

type settledOffset struct {
	result   *snapshot.RecordComparison // nil for a sample that has found nothing before its budget ended
	state    offsetState
	readAtMs int64
	seenAtMs int64 // when the result last held
}

func rowOf(f *flow.Flow, key comparisonKey) flow.GroupPartition {
	return f.ResolveGroupPartition(key.group, key.Topic, key.Partition)
}

func offsetStateOf(row flow.GroupPartition) offsetState {
	state := offsetState{
		commit:       row.SourceOffset().ValueOr(kafka.NoOffset),
		targetOffset: row.TargetOffset().ValueOr(kafka.NoOffset),
		checkpoint:   row.Checkpoint().OrZero().Downstream,
		source:       logStateOf(row.Flow.Src, kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}),
		target:       logStateOf(row.Flow.Dst, kafka.TopicPartition{Topic: row.TargetTopicName, Partition: row.Part}),
	}
	if syncs := row.SyncSummary().OrZero(); syncs != nil {
		state.repeats = syncs.Rewinds + syncs.DuplicateEvents
	}
	return state
}

// follows reports whether the logs are the same, and the group has only advanced in them.
func (now offsetState) follows(before offsetState) bool {
	isSameLog := func(now, before logState) bool {
		return now.isRead() && now.TopicID == before.TopicID && now.end >= before.end
	}
	return isSameLog(now.source, before.source) && isSameLog(now.target, before.target) && now.commit >= before.commit
}

// isSameQuestion reports whether a result holds as it is.
func (now offsetState) isSameQuestion(before offsetState) bool {
	hasSameOffsets := now.commit == before.commit && now.targetOffset == before.targetOffset && now.checkpoint == before.checkpoint
	hasLostRecords := now.source.start > max(before.source.start, now.commit) || now.target.start > max(before.target.start, now.targetOffset)
	return now.follows(before) && hasSameOffsets && now.repeats <= before.repeats && !hasLostRecords
}

func (m *offsetMemory) keep(f *flow.Flow, d finding.RecordDoubt, result *snapshot.RecordComparison) {
	if *m == nil {
		*m = offsetMemory{}
	}
	key := offsetKey{f.Name(), keyOfDoubt(d)}
	if earlier := (*m)[key].result; result == nil && earlier != nil && showsHarm(*earlier) {
		return
	}
	(*m)[key] = settledOffset{result, offsetStateOf(rowOf(f, key.comparisonKey)), f.Model.Snap.TakenAt, f.Model.Snap.TakenAt}
}

// hasSettled reports whether an earlier comparison answers a doubt. A group that advances would raise the same doubt with each
// commit, so a sample stands for it until the offset syncs show a new surplus, or the group passes the last one.
func (m offsetMemory) hasSettled(f *flow.Flow, d finding.RecordDoubt) bool {
	earlier, exists := m[offsetKey{f.Name(), keyOfDoubt(d)}]
	if !exists || f.Model.Snap.TakenAt-earlier.readAtMs >= maxComparisonAge.Milliseconds() {
		return false
	}
	row := rowOf(f, keyOfDoubt(d))
	now, before := offsetStateOf(row), earlier.state
	if d.Kind == finding.DecisiveDoubt {
		return earlier.result != nil && now.isSameQuestion(before)
	}
	return now.follows(before) && now.repeats <= before.repeats && !passesLastSurplus(row, before.targetOffset, now.targetOffset)
}

// lossesToRecount returns the groups that lacked records, and have advanced since. Only a new translation shows whether they
// have passed those records.
func (m offsetMemory) lossesToRecount(f *flow.Flow) (doubts []finding.RecordDoubt) {
	for key, earlier := range m {
		if key.flow != f.Name() || earlier.result == nil || earlier.result.Absent.Total().Min == 0 {
			continue
		}
		if now := offsetStateOf(rowOf(f, key.comparisonKey)); now.follows(earlier.state) && !now.isSameQuestion(earlier.state) {
			doubt := finding.RecordDoubt{Flow: key.flow, Group: key.group, Topic: key.Topic, Partition: key.Partition, Kind: finding.DecisiveDoubt}
			doubts = append(doubts, doubt)
		}
	}
	return doubts
}

// passesLastSurplus reports whether a group that advances between two target offsets passes a part of the newest surplus.
func passesLastSurplus(row flow.GroupPartition, from, to int64) bool {
	syncs := row.SyncSummary().OrZero()
	if syncs == nil || syncs.LastDuplicateEvent == nil {
		return false
	}
	surplus := proof.Range{Start: syncs.LastDuplicateEvent.Before.Downstream, End: syncs.LastDuplicateEvent.After.Downstream}
	return surplus.Intersect(proof.Range{Start: from, End: to}).Len() > 0
}

// recall returns the results of a flow that hold as they are, and what remains of the harms that others have shown.
func (m offsetMemory) recall(f *flow.Flow) map[comparisonKey]snapshot.RecordComparison {
	results := map[comparisonKey]snapshot.RecordComparison{}
	for key, earlier := range m {
		if key.flow != f.Name() || earlier.result == nil {
			continue
		}
		switch now := offsetStateOf(rowOf(f, key.comparisonKey)); {
		case now.isSameQuestion(earlier.state):
			results[key.comparisonKey] = *earlier.result
		case now.follows(earlier.state):
			if harm := harmAt(now, *earlier.result); harm.TargetOnly != nil || showsHarm(*earlier.result) && harm.Absent.Total().Max > 0 {
				results[key.comparisonKey] = harm
			}
		}
		if _, holds := results[key.comparisonKey]; holds {
			earlier.seenAtMs = f.Model.Snap.TakenAt
			m[key] = earlier
		}
	}
	return results
}

// harmAt returns what a result says about a later commit. Records that only the target has stay below the group until the target
// deletes them, so the offset before them stays the safe one. Missing records no longer count once the group has passed them.
func harmAt(now offsetState, c snapshot.RecordComparison) snapshot.RecordComparison {
	harm := snapshot.RecordComparison{Group: c.Group, Topic: c.Topic, Partition: c.Partition, SourceOffset: now.commit, Holes: c.Holes}
	harm.Absent, harm.InexactReason = c.Absent.After(now.commit-c.SourceOffset), "the records were compared for an earlier commit"
	if c.TargetOnly != nil && now.target.start <= c.TargetOnly.Highest {
		harm.TargetOffset, harm.TargetOnly = c.TargetOffset, c.TargetOnly
		harm.EvidenceLevel, harm.Assumptions, harm.AssumptionsText = c.EvidenceLevel, c.Assumptions, c.AssumptionsText
	}
	return harm
}

func (m offsetMemory) forgetUnseen(nowMs int64) {
	maps.DeleteFunc(m, func(_ offsetKey, s settledOffset) bool { return nowMs-s.seenAtMs > maxUnseen.Milliseconds() })
}

package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// estimateReplicationLag returns how many more offsets the source log has grown than the target log since the latest
// offset sync.
func estimateReplicationLag(s *snapshot.Snapshot, ref OffsetSyncsRef, fromEnd, toEnd int64) (offsets int64, isKnown bool) {
	syncs, _ := syncsIn(s, ref)
	if syncs == nil || fromEnd < 0 || toEnd < 0 {
		return 0, false
	}
	anchor := lag.AnchorOf(syncs.Newest)
	if ref.IsFailback {
		anchor.Source, anchor.Target = anchor.Target, anchor.Source
	}
	return anchor.OffsetsBehind(fromEnd, toEnd), true
}

// discountReturnLag clears the count of missing records in answers where they are only waiting for the return flow.
//
// That happens to groups that return while their producers keep running. A commit among the records that came from the
// target is translated against the original flow, for which all that the target lacks counts as missing.
func (d *Draft) discountReturnLag(answers []TranslationResult) {
	if d.sel.Move == nil || !d.sel.Move.IsConsumersOnly {
		return
	}
	for x := range d.rows {
		t := x.answerIn(answers)
		if t.RecordMatch == nil || t.Source == nil {
			continue
		}
		isCommitOfOriginalFlow := d.positions[x.lookupIndex].Syncs.IsFailback
		isLogEndOfReturnFlow := !x.Syncs.IsFailback
		if isCommitOfOriginalFlow && isLogEndOfReturnFlow {
			targetEnd := x.target.OrZero().End.ValueOr(kafka.NoOffset)
			behind, _ := estimateReplicationLag(d.snap, x.Syncs, t.Source.End, targetEnd) // 0 if unknown
			t.RecordMatch = withoutPending(*t.RecordMatch, t.Source.End, behind)
		}
	}
}

// withoutPending drops the count of missing records if all of them lie within the lag at the end of the source log.
func withoutPending(found search.Translation, sourceEnd, behind int64) *search.Translation {
	if found.FirstMissing >= sourceEnd-behind {
		found.Missing = 0
	}
	return &found
}

// logEnds returns the number of unreplicated records in each partition: counted if records were compared, otherwise
// estimated from the offset syncs.
func (d *Draft) logEnds(answers []TranslationResult) []plan.LogEnd {
	ends := make([]plan.LogEnd, len(d.partitionEnds))
	for i, partition := range d.partitionEnds {
		ends[i] = d.logEndOf(partition, partition.conclusiveMatchIn(answers))
	}
	return ends
}

// conclusiveMatchIn returns the translation of the source's log end offset, or nil unless records have settled it.
func (p partitionEnd) conclusiveMatchIn(answers []TranslationResult) *search.Translation {
	if p.lookupIndex < 0 || p.lookupIndex >= len(answers) {
		return nil
	}
	if t := &answers[p.lookupIndex]; t.hasRecordMatch() && t.RecordMatch.Verdict != search.Ambiguous {
		return t.RecordMatch
	}
	return nil
}

func (d *Draft) logEndOf(partition partitionEnd, match *search.Translation) plan.LogEnd {
	end := plan.LogEnd{From: partition.From.TopicPartition, To: partition.To.TopicPartition, TargetEnd: partition.targetEnd()}
	start := d.from.Partition(end.From.Topic, end.From.Partition).OrZero().Start.ValueOr(0)
	end.IsEmpty = partition.sourceEnd == start
	behind, hasSyncs := estimateReplicationLag(d.snap, partition.Syncs, partition.sourceEnd, partition.targetEnd())

	switch {
	case match != nil:
		end.Unreplicated, end.IsKnown = match.Unreplicated, true
	case hasSyncs && behind > 0:
		end.Unreplicated = behind
		end.IsKnown = true
		end.IsEstimate = true
	default: // a target that has grown more than the source also holds other records, which may hide a lag
		end.IsKnown = end.IsEmpty || hasSyncs && behind == 0
	}
	return end
}

// reportUnreplicated adds a caveat that counts the records which only the source has so far.
func (d *Draft) reportUnreplicated(ends []plan.LogEnd) {
	var subjects []plan.CaveatSubject
	for _, end := range ends {
		if end.Unreplicated > 0 {
			subjects = append(subjects, plan.CaveatSubject{
				Topic:      end.From.Topic,
				Partitions: []int32{end.From.Partition},
				Records:    &end.Unreplicated,
				Estimated:  end.IsEstimate,
			})
		}
	}
	if len(subjects) > 0 {
		d.addCaveat(d.unreplicatedCaveat(subjects))
	}
}

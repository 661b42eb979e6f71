package follow

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// keepEarlierTranslation replaces the new translation in a with the group's previous one, if the source may have lost records through
// truncation or DeleteRecords. After a truncation, the new translation could skip records.
func (f *Follower) keepEarlierTranslation(x *planner.TranslationRequest, a *planner.TranslationResult) {
	found, isFound := a.BestTranslation(x.Offset)
	if !isFound || a.Target == nil {
		return
	}
	a.IsTruncationKnown = a.ResumeAt != nil && !a.MayHaveStaleEpoch(x.Offset)
	g := f.groups[x.Group]
	earlier := g.translationFor(x.From.Topic, x.From.Partition)
	if earlier != nil && (earlier.Target < 0 || !f.hasSameTopics(earlier, x.To.Topic)) {
		earlier = nil
	}
	if earlier != nil && earlier.isAtOffsetSyncFor(x.Offset) && f.staysAtOffsetSync(earlier, a, found) {
		keepAtOffsetSync(earlier, a, found)
		return
	}
	isSameCommit := earlier != nil && earlier.isExactFor(x.Offset)
	if isSameCommit && f.isStillValid(earlier) && isEarlierTranslationBetter(earlier, x.Offset, a, found) {
		kept := earlier.asSearchTranslation()
		if more := max(found.High, found.Offset+found.MaxDuplicates) - kept.Offset; more > kept.MaxDuplicates {
			kept.Verdict, kept.MaxDuplicates = search.ExactMayRepeat, more
		}
		a.RecordMatch, a.SyncBounds, a.Impacts = kept, nil, nil
		return
	}
	// Records truncated from the source remain on the target, so a new translation may skip records that the group never consumed.
	// mm2doctor cannot detect the truncation if the commit has no leader epoch or lies at the very end of the truncated log. So any new
	// source leader counts as a possible truncation.
	hasNewLeader := isSameCommit && earlier.sourceEpoch != f.source.leaders[x.From.TopicPartition].epoch
	if a.ResumeAt == nil && !a.EpochUnchecked && !hasNewLeader {
		return
	}
	ceiling := found.Offset
	if earlier != nil {
		ceiling = earlier.Target
	} else if i, isCommitted := findCommitted(g.target, x.To.Topic, x.To.Partition); isCommitted {
		ceiling = g.target[i].Offset
	}
	if ceiling = a.Target.Clamp(ceiling); ceiling >= found.Offset {
		return
	}
	lowered := &search.Translation{
		Offset:        ceiling,
		Low:           ceiling,
		High:          found.High,
		Verdict:       search.Ambiguous,
		Safe:          found.Safe.AtMost(ceiling),
		Obstacle:      found.Obstacle,
		MaxDuplicates: found.MaxDuplicates + found.Offset - ceiling,
		Reason:        "not advanced, because the source log may have been truncated",
	}
	if a.ResumeAt != nil {
		lowered.Reason = "not advanced, because the source log was truncated below the committed offset"
	}
	if isSameCommit {
		lowered.Verdict = search.ExactMayRepeat
	}
	a.RecordMatch, a.SyncBounds = lowered, nil
	if a.ResumeAt != nil {
		a.Impacts = nil // these counts were for the new translation, which has just been lowered
		return
	}
	// Most leader elections truncate nothing. To avoid an alert or a rewind, treat target offsets up to found.Offset as skipping no record.
	for _, offset := range g.targetOffsets(x.To.TopicPartition) {
		if offset <= found.Offset {
			a.Impacts = append(a.Impacts, plan.OffsetImpact{Offset: offset, Duplicates: lowered.MaxDuplicates})
		}
	}
}

// isStillValid reports whether this process made the translation and the target partition has had no leader change since.
func (f *Follower) isStillValid(t *translation) bool {
	return t.isCurrent && t.targetEpoch == f.target.leaders[t.to()].epoch && t.Assumptions&proof.AssumeSourceNotTruncated == 0
}

// isEarlierTranslationBetter reports whether to keep the earlier translation instead of found, because the source has since lost the
// consumed records. Kafka Streams, for example, purges its repartition topics after committing.
func isEarlierTranslationBetter(earlier *translation, commit int64, a *planner.TranslationResult, found search.Translation) bool {
	if found.Offset > earlier.Target {
		return false
	}
	isPurged := a.Source != nil && commit <= a.Source.Start
	isRefuted := found.Obstacle != nil && found.Obstacle.Kind == proof.Unaccounted && earlier.ConsumedOnTarget() == 0
	return a.ResumeAt != nil || isPurged && !isRefuted && earlier.Target <= found.High
}

// consumedOnTarget returns the target offset below which the group is known, from its earlier translation, to have
// consumed all records. It returns 0 if there is no such translation. If the source log has since been truncated, those
// records would otherwise look like target-only records.
func (f *Follower) consumedOnTarget(x *planner.TranslationRequest) int64 {
	earlier := f.groups[x.Group].translationFor(x.From.Topic, x.From.Partition)
	if earlier == nil || !f.hasSameTopics(earlier, x.To.Topic) || x.Offset < earlier.Offset {
		return 0
	}
	return earlier.ConsumedOnTarget()
}

// keepConsumptionOfDeletedTopics must be called before the group's translations are replaced or dropped.
func (f *Follower) keepConsumptionOfDeletedTopics(g *group) {
	for i := range g.translations {
		if t := &g.translations[i]; t.TopicID != f.source.logVersion(t.from()).TopicID {
			f.ledgers.KeepConsumption(&t.Entry)
		}
	}
}

// hasStaleEpoch reports whether the group has advanced under a leader epoch that an earlier round saw ended. Its client
// then does not update the epoch, which therefore shows no truncation.
func (f *Follower) hasStaleEpoch(x *planner.TranslationRequest) bool {
	earlier := f.groups[x.Group].translationFor(x.From.Topic, x.From.Partition)
	if earlier == nil || earlier.endedEpoch == nil || x.LeaderEpoch == nil || !f.hasSameTopics(earlier, x.To.Topic) {
		return false
	}
	return *x.LeaderEpoch == *earlier.endedEpoch && (earlier.hasStaleEpoch || x.Offset > earlier.commit())
}

// endedEpochStatus words the status of a partition so that it holds after a truncation and for a stale leader epoch.
func endedEpochStatus(s GroupStatus, r *plan.Row) GroupStatus {
	readings := fmt.Sprintf("in %s-%d, %s", r.Topic, r.Partition, planner.DescribeEndedEpoch(r.SourceCommit.Offset, *r.ResumeAt))
	if s.State.skips() {
		s.Reason, s.Fix = readings+". If it was truncated: "+s.Reason, planner.EndedEpochAdvice+"; "+s.Fix
	} else if s.State.rank() <= StateInexact.rank() {
		s = GroupStatus{State: StateInexact, Reason: readings, Fix: planner.EndedEpochAdvice}
	}
	return s
}

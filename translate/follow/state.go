package follow

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storeIdleEvery is how often the state is saved while nothing changes, to keep its timestamps fresh.
const storeIdleEvery = 10 * time.Second

// stateRetention is how long an offset stays in the state file without being read again. It equals Kafka's default offset retention.
const stateRetention = 7 * 24 * time.Hour

// restore loads the state file saved by an earlier process. It refuses a file written for other clusters: that may be the only record of
// their offsets, and would be overwritten.
func (f *Follower) restore(s *statefile.State) error {
	from, to := f.Clusters()
	if s.Flow != f.config.Selection.Flow || s.SourceID != from.ID || s.TargetID != to.ID {
		return &plan.Refusal{
			Code:   codes.WrongCluster,
			Fix:    "check the addresses, or use a different file with --state-out",
			Reason: fmt.Sprintf("the state file is for flow %s from cluster %s to %s, but this is %s from %s to %s", s.Flow, s.SourceID, s.TargetID, f.config.Selection.Flow, from.ID, to.ID),
		}
	}
	for _, e := range s.LogEnds {
		f.ends[kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}] = e
	}
	for _, p := range s.Positions {
		t := translation{Entry: p, distance: unknownDistance, targetEpoch: kafka.NoLeaderEpoch}
		if epoch := f.ends[t.from()].TargetEpoch; epoch != nil {
			t.targetEpoch, t.targetEnd = *epoch, f.ends[t.from()].Target
		}
		if g := f.group(p.Group); g != nil && f.isTopicNamed(p.Topic) {
			g.translations = append(g.translations, t)
		} else if f.config.Now().Sub(time.UnixMilli(p.Time)) < stateRetention {
			f.unselectedTranslations = append(f.unselectedTranslations, t)
		}
	}
	for _, id := range s.UsedOnTarget {
		if g := f.group(id); g != nil {
			g.usedOnTarget, g.memory.MayLiveOnTarget = true, f.isTwoWay && g.targetID == g.id
		} else {
			f.unselected.UsedOnTarget = append(f.unselected.UsedOnTarget, id)
		}
	}
	for _, id := range s.FailedOver {
		if g := f.group(id); g != nil {
			g.hasFailedOver = true
		} else {
			f.unselected.FailedOver = append(f.unselected.FailedOver, id)
		}
	}
	for _, id := range s.ExcludedGroups {
		if g := f.groups[id]; g != nil {
			g.isExcluded = true
		}
	}
	for id, since := range s.Vanished {
		if g := f.groups[id]; g != nil {
			g.seenDeletedAt = time.UnixMilli(since)
		}
	}
	for id, topics := range s.Subscriptions {
		if g := f.groups[id]; g != nil {
			g.onSource.subscriptions = topics
		}
	}
	maps.Copy(f.firstPartitions, s.FirstPartitions)
	if s.Syncs == nil {
		return nil
	}
	if err := f.syncs.RestoreState(s.Syncs); err != nil {
		return fmt.Errorf("the state file is damaged: %w; rename it, and follow writes a new one. Keep the old one, which "+
			"lists the groups that have run on the target", err)
	}
	return nil
}

func (f *Follower) saveState(ctx context.Context, now time.Time, changed bool) error {
	for _, g := range f.groups {
		changed = changed || g.seenDeletedAt.Equal(now)
	}
	if f.config.SaveState == nil || !changed && now.Sub(f.storedAt) < storeIdleEvery {
		return nil
	}
	f.carryOverElections(ctx)
	from, to := f.Clusters()
	s := &statefile.State{
		Tool:         f.config.Tool.Name + " " + f.config.Tool.Version,
		Flow:         f.config.Selection.Flow,
		SourceID:     from.ID,
		TargetID:     to.ID,
		WrittenAt:    now.UnixMilli(),
		Syncs:        f.syncs.ExportState(),
		Ledgers:      f.ledgers.Export(),
		Vanished:     map[string]int64{},
		PackedGroups: make([]statefile.PackedGroupOffsets, 0, len(f.groups)),

		Subscriptions:   map[string][]string{},
		FirstPartitions: maps.Clone(f.firstPartitions),
	}
	for _, g := range f.sortedGroups() {
		if g.usedOnTarget || g.memory.MayLiveOnTarget {
			s.UsedOnTarget = append(s.UsedOnTarget, g.id)
		}
		if !g.seenDeletedAt.IsZero() {
			s.Vanished[g.id] = g.seenDeletedAt.UnixMilli()
		}
		if topics := g.onSource.subscriptions; len(topics) > 0 {
			s.Subscriptions[g.id] = topics
		}
		if g.hasFailedOver {
			s.FailedOver = append(s.FailedOver, g.id)
		}
		if g.isExcluded {
			s.ExcludedGroups = append(s.ExcludedGroups, g.id)
		}
		f.appendTranslations(s, g.translations)
	}
	f.appendTranslations(s, f.unselectedTranslations)
	maps.DeleteFunc(f.ends, func(tp kafka.TopicPartition, _ statefile.LogEnds) bool { return !f.source.has(tp.Topic) })
	for _, tp := range slices.SortedFunc(maps.Keys(f.ends), kafka.TopicPartition.Compare) {
		s.LogEnds = append(s.LogEnds, f.ends[tp])
	}
	s.UsedOnTarget, s.FailedOver = append(s.UsedOnTarget, f.unselected.UsedOnTarget...), append(s.FailedOver, f.unselected.FailedOver...)
	if err := f.config.SaveState(s); err != nil {
		f.storedAt = time.Time{}
		return fmt.Errorf("the state file cannot be written and is becoming stale: %w", err)
	}
	f.storedAt, f.stateAge = now, time.Duration(s.WrittenAt-s.SavedGroups().ConfirmedAt)*time.Millisecond
	return nil
}

// appendTranslations adds entries to a state file. The file stores one leader epoch for each target partition, and a
// reader assumes that all entries of that partition were translated in this epoch. An entry that could not be carried
// over an election is therefore saved with the assumption that the target log was not truncated, until it is translated
// again.
func (f *Follower) appendTranslations(s *statefile.State, translations []translation) {
	for i := range translations {
		t := &translations[i]
		entry := t.Entry
		if f.predatesElection(t) {
			entry.Grade = entry.WithAssumptions(proof.AssumeTargetNotTruncated)
		}
		s.AppendPacked(&entry)
	}
}

func (f *Follower) predatesElection(t *translation) bool {
	epoch := f.ends[t.from()].TargetEpoch
	return epoch != nil && *epoch != t.targetEpoch
}

// carryOverElections moves translations to the target's new leader epoch, if the election has truncated nothing.
func (f *Follower) carryOverElections(ctx context.Context) {
	earlier, logs := map[*translation]planner.SeenLog{}, map[planner.SeenLog]statefile.LogVersion{}
	collect := func(translations []translation) {
		for i := range translations {
			if t := &translations[i]; f.predatesElection(t) {
				seen := planner.SeenLog{TopicPartition: t.to()}
				seen.TopicID, seen.Epoch, seen.End = t.TargetTopicID, t.targetEpoch, t.targetEnd
				earlier[t], logs[seen] = seen, f.target.logVersion(t.to())
			}
		}
	}
	collect(f.unselectedTranslations)
	for _, g := range f.groups {
		collect(g.translations)
	}
	intact := fetch.CheckLogs(ctx, f.target.client, logs)
	for t, seen := range earlier {
		if ends := f.ends[t.from()]; intact.Holds(seen, t.Target) {
			t.targetEpoch, t.targetEnd = *ends.TargetEpoch, ends.Target
		} else if _, isTruncated := intact[seen]; isTruncated {
			t.targetEpoch = kafka.NoLeaderEpoch // asking again would not help
		}
	}
}

package operations

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// CountGaps adds to a snapshot what the source has where the target has fewer offsets. It neither shows nor keeps any content.
func (r *DoubtReader) CountGaps(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) {
	r.budget.renewHourly(snap.TakenAt)
	model := flow.NewModel(snap)
	standing.SelectGroups(model) // the diagnosis reports a pattern that is not valid
	rows := replicatedPartitions(model)
	byFlow := make([][]*gappedPartition, len(model.Flows))
	for i, f := range model.Flows {
		snap.Flows[i].FirstUnexpired = findFirstUnexpired(ctx, s, rows[f])
		byFlow[i] = r.partitionsWithHoles(rows[f])
	}
	if !r.IsForbidden {
		r.settleGaps(ctx, s, slices.Concat(byFlow...))
	}
	for i := range model.Flows {
		snap.Flows[i].GapReads = r.keepCounts(byFlow[i], snap.TakenAt)
	}
	r.gaps.forgetUnseen(snap.TakenAt)
}

// replicatedPartitions returns the partitions that the diagnosis is about, sorted by topic and partition.
func replicatedPartitions(model *flow.Model) map[*flow.Flow][]flow.GroupPartition {
	byFlow := map[*flow.Flow][]flow.GroupPartition{}
	for _, s := range model.CheckSubjects(finding.PerPartition) {
		if flow.MayBeReplicatedPartition(model, s) && !s.Flow.MayHaveSyncsOfOldTopic(s.Topic) {
			byFlow[s.Flow] = append(byFlow[s.Flow], s.Row)
		}
	}
	for _, rows := range byFlow {
		slices.SortFunc(rows, func(a, b flow.GroupPartition) int {
			return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Part, b.Part))
		})
	}
	return byFlow
}

func (r *DoubtReader) partitionsWithHoles(rows []flow.GroupPartition) (partitions []*gappedPartition) {
	for _, row := range rows {
		if row.SyncSummary().OrZero() == nil || row.TargetEnd().OrZero() == 0 || row.HasRecordsOfOldSource() {
			continue
		}
		earlier := r.gaps.recall(row)
		if p := newGappedPartition(row, earlier); p.hasDoubt() || len(earlier.Holes) > 0 {
			partitions = append(partitions, p)
		}
	}
	return partitions
}

// settleGaps reads the most unusual holes first. What fits markers or compaction is only sampled, unless a sample finds a loss.
func (r *DoubtReader) settleGaps(ctx context.Context, s *session.Session, partitions []*gappedPartition) {
	count := func(pass doubtPass, depth func(*gappedPartition) loss.Depth, isWanted func(*gappedPartition) bool) {
		r.count(ctx, s, pass, mostUnusualFirst(lists.Filter(partitions, isWanted)), depth)
	}
	at := func(depth loss.Depth) func(*gappedPartition) loss.Depth {
		return func(*gappedPartition) loss.Depth { return depth }
	}
	isUrgent := func(p *gappedPartition) bool { return p.suspicion.IsUrgent }
	count(doubtPass{}, at(loss.OnlyUrgent), isUrgent)

	// One long hole must not keep all other partitions from being looked at, so the first sample gets half.
	sample := doubtPass{samples: &r.budget.gapSamples, maxBytes: sampleBytes / 2}
	count(sample, at(loss.Suspects), func(p *gappedPartition) bool { return p.suspicion.Doubt > loss.AmongMarkers })
	sample.maxBytes = 0
	isFirstOfRun := !r.Comparer.IsRepeated && !r.hasBrowsed
	count(sample, func(p *gappedPartition) loss.Depth { return depthOfSample(p, isFirstOfRun) }, (*gappedPartition).hasDoubt)
	r.hasBrowsed = true

	lossy := lists.Filter(partitions, func(p *gappedPartition) bool { return p.last.Holes.HasCountedLoss() })
	hasLoss := lists.SetOf(lossy, (*gappedPartition).topic)
	count(doubtPass{}, at(loss.Suspects), func(p *gappedPartition) bool { return hasLoss[p.topic()] && p.suspicion.Doubt > loss.AmongMarkers })
	count(doubtPass{}, at(loss.OnlyUrgent), isUrgent) // those that a sample has made urgent, or that need more than their share

	// With errors.tolerance=all, any hole may be a rejected record. Once a loss is found, more reading changes no verdict.
	if isFirstOfRun && len(hasLoss) == 0 {
		mayBeRejected := func(p *gappedPartition) bool { return p.hasDoubt() && p.row.SourceConnector().ToleratesErrors() }
		count(doubtPass{maxBytes: doubtBytesPerHour / 2, maxTime: doubtTime / 3}, at(loss.Thorough), mayBeRejected)
	}
}

// depthOfSample lets a service browse only where records may be dropped, since it would follow all transactional traffic.
func depthOfSample(p *gappedPartition, isFirstOfRun bool) loss.Depth {
	if isFirstOfRun || p.row.SourceConnector().ToleratesErrors() {
		return loss.Thorough
	}
	return loss.Suspects
}

// mostUnusualFirst takes the partitions of a topic in turns with those of other topics, because they usually look alike.
func mostUnusualFirst(partitions []*gappedPartition) []*gappedPartition {
	slices.SortStableFunc(partitions, func(a, b *gappedPartition) int { return b.suspicion.Compare(a.suspicion) })
	turn, seen := map[*gappedPartition]int{}, map[flowTopic]int{}
	for _, p := range partitions {
		turn[p] = seen[p.topic()]
		seen[p.topic()]++
	}
	slices.SortStableFunc(partitions, func(a, b *gappedPartition) int { return cmp.Compare(turn[a], turn[b]) })
	return partitions
}

func (r *DoubtReader) count(
	ctx context.Context, s *session.Session, pass doubtPass, partitions []*gappedPartition, depth func(*gappedPartition) loss.Depth,
) {
	partitions = slices.DeleteFunc(partitions, func(p *gappedPartition) bool { return p.last.Failure != nil })
	if len(partitions) == 0 {
		return
	}
	queries := lists.Map(partitions, func(p *gappedPartition) fetch.HoleQuery { return p.query(depth(p)) })
	r.read(ctx, s, pass, func(ctx context.Context, o fetch.Options) fetch.Stats {
		counts, stats := fetch.CountHoles(ctx, ClustersForFetch(s), queries, o)
		for i, count := range counts {
			partitions[i].take(count)
		}
		return stats
	})
}

func (r *DoubtReader) keepCounts(partitions []*gappedPartition, nowMs int64) (reads []snapshot.GapRead) {
	for _, p := range partitions {
		read := p.result(r.Comparer.IsRepeated)
		if r.IsForbidden && p.hasDoubt() {
			read.Stop = snapshot.GapReadForbidden
		}
		r.gaps.keep(p.row, read, nowMs)
		if len(read.Holes) > 0 || read.Stop != "" {
			reads = append(reads, read)
		}
	}
	return reads
}

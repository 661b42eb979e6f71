package follow

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// lookupResults pairs translation requests with their results, sorted by group, topic and partition.
type lookupResults struct {
	positions []planner.TranslationRequest
	answers   []planner.TranslationResult
}

func (l lookupResults) forGroup(group string) lookupResults {
	from := sort.Search(len(l.positions), func(i int) bool { return l.positions[i].Group >= group })
	to := sort.Search(len(l.positions), func(i int) bool { return l.positions[i].Group > group })
	return lookupResults{l.positions[from:to], l.answers[from:to]}
}

// resultFor returns the translation result for r's partition, or an empty result if none was requested. l must contain only one group.
func (l lookupResults) resultFor(r *plan.Row) *planner.TranslationResult {
	i, found := searchPartitions(len(l.positions), func(i int) (string, int32) { return l.positions[i].From.Topic, l.positions[i].From.Partition }, r.Topic, r.Partition)
	if !found {
		return &planner.TranslationResult{}
	}
	return &l.answers[i]
}

// translateOffsets translates source offsets, and reuses the cached translation of an unchanged offset. If the group's target offset or checkpoint is
// slightly above the translated offset, it also counts the records between the two.
func (f *Follower) translateOffsets(
	ctx context.Context, positions []planner.TranslationRequest, o fetch.RoundOptions, now time.Time,
) ([]planner.TranslationResult, error) {
	clusters := []fetch.Cluster{f.source.reader(), f.target.reader()}
	offsets, known := make([]int64, len(positions)), make([]*search.Translation, len(positions))
	for i := range positions {
		p := &positions[i]
		if p.Syncs.Replication.IsRepartitioned { // such topics cannot be followed, so skip their costly translation
			p.PartitionPair = new(*p.PartitionPair)
			p.AllPartitionOffsets, p.Syncs.Replication.IsRepartitioned = nil, false
		}
		p.ConsumedOnTarget = f.consumedOnTarget(p)
		p.Tolerance = f.toleranceFor(p)
		p.HasStaleEpoch = p.HasStaleEpoch || f.hasStaleEpoch(p)
		if isTimeReached(f.groups[p.Group].recheckAt, now) {
			f.syncs.ForgetVerified(p.From.TopicPartition)
		}
		if offsets[i], known[i], p.CompareOffsets = p.Offset, f.cachedTranslation(p, now), nil; known[i] != nil {
			p.Offset, p.TranslatedBefore = kafka.NoOffset, &offsets[i] // request only the log offsets and the holes
		}
	}
	answers, err := f.syncs.TranslateOffsets(ctx, clusters, positions, o)
	if err != nil {
		return nil, err
	}
	var again []int
	var asked []planner.TranslationRequest
	for i := range positions {
		p, a := &positions[i], &answers[i]
		p.Offset = offsets[i]
		if known[i] != nil {
			a.RecordMatch, a.Reason = known[i], ""
		}
		if a.RecordMatch == nil || a.Target == nil {
			continue
		}
		g := f.groups[p.Group]
		g.addImpactsOfConsumed(p.To.TopicPartition, a)
		isConsumed := func(offset int64) bool { _, is := fetch.ImpactIfConsumed(a, offset); return is }
		p.CompareOffsets = slices.DeleteFunc(g.offsetsJustAbove(p.To.TopicPartition, a.RecordMatch.Offset), isConsumed)
		if leftTheLog := a.Target.Clamp(a.RecordMatch.Offset) != a.RecordMatch.Offset; leftTheLog || len(p.CompareOffsets) > 0 {
			asked, again = append(asked, *p), append(again, i)
		}
	}
	if len(asked) == 0 {
		return answers, nil
	}
	counted, err := f.syncs.TranslateOffsets(ctx, clusters, asked, asSecondReading(o))
	for i, a := range counted {
		f.groups[asked[i].Group].addImpactsOfConsumed(asked[i].To.TopicPartition, &a)
		answers[again[i]] = a
	}
	return answers, err
}

// addImpactsOfConsumed notes that the group's target offset or checkpoint passes only records that it has read on the target.
func (g *group) addImpactsOfConsumed(tp kafka.TopicPartition, a *planner.TranslationResult) {
	for _, offset := range g.targetOffsets(tp) {
		if impact, isConsumed := fetch.ImpactIfConsumed(a, offset); isConsumed {
			a.Impacts = append(a.Impacts, impact)
		}
	}
}

func asSecondReading(o fetch.RoundOptions) fetch.RoundOptions {
	o.KeepsProgress = false                                 // that has had its share of this round
	o.Budget.HeldBack = min(o.Budget.HeldBack, MaxHeldBack) // even in the first round
	return o
}

func (f *Follower) logVersion(at planner.ClusterPartition) statefile.LogVersion {
	if at.Cluster == f.source.base.Alias {
		return f.source.logVersion(at.TopicPartition)
	}
	return f.target.logVersion(at.TopicPartition)
}

// cachedTranslation returns the exact translation of an unchanged offset in unchanged topics, or nil. Translations restored from the state file
// are not reused: the target log may have been truncated and have grown again.
func (f *Follower) cachedTranslation(x *planner.TranslationRequest, now time.Time) *search.Translation {
	g := f.groups[x.Group]
	t := g.translationFor(x.From.Topic, x.From.Partition)
	isExactAnswer := t != nil && f.isStillValid(t) && !t.isOutdated && t.Offset == x.Offset && t.isExact() && !isTimeReached(g.recheckAt, now)
	if !isExactAnswer || !f.hasSameTopics(t, x.To.Topic) || t.TopicID == "" || t.TargetTopicID == "" {
		return nil
	}
	return t.asSearchTranslation()
}

func (f *Follower) hasSameTopics(t *translation, targetTopic string) bool {
	return t.TargetTopic == targetTopic && t.TopicID == f.source.topicID(t.Topic) && t.TargetTopicID == f.target.topicID(targetTopic)
}

// maxMarkerGap is the longest gap, in offsets, that follow reads to check whether it holds only transaction markers.
const maxMarkerGap = 4096

// offsetsJustAbove returns the group's target offset and its checkpoint, each only if it is 1 to maxMarkerGap above the translated offset.
// Such an offset skips no records if only transaction markers lie in between, which the caller checks.
func (g *group) offsetsJustAbove(tp kafka.TopicPartition, translated int64) (out []int64) {
	for _, at := range g.targetOffsets(tp) {
		if at > translated && at-translated <= maxMarkerGap && !g.targetInfo.State.Active() {
			out = append(out, at)
		}
	}
	return out
}

// targetOffsets returns the group's committed offset on the target and its checkpoint; a missing one is 0.
func (g *group) targetOffsets(tp kafka.TopicPartition) [2]int64 {
	var held int64
	if i, found := findCommitted(g.target, tp.Topic, tp.Partition); found {
		held = g.target[i].Offset
	}
	return [...]int64{held, g.checkpoints[tp]}
}

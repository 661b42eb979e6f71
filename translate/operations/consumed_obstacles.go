package operations

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// ConsumedOnTarget asks the history of cutover what the groups have read on the target of a flow.
type ConsumedOnTarget func(mm2.FlowID) planner.ConsumedRanges

// along returns the question for one flow, as planner.Selection takes it. c may be nil.
func (c ConsumedOnTarget) along(id mm2.FlowID) func() planner.ConsumedRanges {
	if c == nil {
		return nil
	}
	return func() planner.ConsumedRanges { return c(id) }
}

// MarkConsumedObstacles notes, in the obstacles that AddStoredProofs has taken from the files, which groups have read
// the record on the target. The writer of a state file may not have had the history.
func MarkConsumedObstacles(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, files []*ProofFile, history ConsumedOnTarget) {
	for i, f := range flow.NewModel(snap).Flows {
		isFromFile := slices.ContainsFunc(files, func(file *ProofFile) bool { return file.hasStateOf(f) })
		if !isFromFile || f.Moves == nil || len(f.StoredObstacles) == 0 {
			continue
		}
		consumed := consumedBySourcePartition(ctx, s, f, history(mm2.FlowID{Source: f.Source, Target: f.Target}))
		obstacles := slices.Concat(f.StoredObstacles, obstaclesAfter(consumed, f, files))
		for n := range obstacles {
			o := &obstacles[n]
			for _, by := range consumed[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}] {
				if by.ranges.Contains(o.Offset) && !slices.Contains(o.ConsumedBy, by.group) {
					o.ConsumedBy = append(slices.Clip(o.ConsumedBy), by.group)
				}
			}
		}
		snap.Flows[i].StoredObstacles = obstacles
	}
}

// groupConsumption is the target offsets that a group has read in one partition.
type groupConsumption struct {
	group  string
	ranges ledger.Ranges
}

func consumedBySourcePartition(
	ctx context.Context, s *session.Session, f *flow.Flow, all planner.ConsumedRanges,
) map[kafka.TopicPartition][]groupConsumption {
	type claim struct {
		group   string
		source  kafka.TopicPartition
		earlier *planner.EarlierConsumption
	}
	var claims []claim
	logs := map[planner.SeenLog]statefile.LogVersion{}
	for _, g := range f.Src.Groups().OrZero() {
		for _, commit := range g.Offsets.OrZero() {
			source := kafka.TopicPartition{Topic: commit.Topic, Partition: commit.Partition}
			target := source
			target.Topic = f.ResolveGroupPartition(g.ID, commit.Topic, commit.Partition).TargetTopicName
			at := planner.GroupInPartition{Group: g.ID, TopicPartition: target}
			if earlier := all.For(at, commit.Topic, commit.Offset); earlier != nil {
				earlier.AddLogs(logs, planner.LogVersionIn(f.Dst, target))
				claims = append(claims, claim{g.ID, source, earlier})
			}
		}
	}
	intact := checkLogs(ctx, s, f.Target, logs)
	consumed := map[kafka.TopicPartition][]groupConsumption{}
	for _, c := range claims {
		consumed[c.source] = append(consumed[c.source], groupConsumption{c.group, c.earlier.Within(intact)})
	}
	return consumed
}

// obstaclesAfter returns the offsets at which a group has stopped reading in the middle of an unexplained range. The
// obstacles have only the ends of that range, and the group would otherwise pass its rest.
func obstaclesAfter(consumed map[kafka.TopicPartition][]groupConsumption, f *flow.Flow, files []*ProofFile) (found []snapshot.StoredObstacle) {
	for _, file := range files {
		for _, l := range file.obstacles {
			if l.flow != f.Name() || l.target.TopicID != f.Dst.TopicID(l.target.Topic) {
				continue
			}
			var ends []int64
			for _, by := range consumed[l.source.TopicPartition] {
				for _, r := range by.ranges {
					ends = append(ends, r.End)
				}
			}
			slices.Sort(ends)
			for _, end := range slices.Compact(ends) {
				if l.unexplained.Contains(end) {
					found = append(found, l.obstacleAt(end))
				}
			}
		}
	}
	return found
}

// addStoredConsumption tells each request how far the state files say that its group has read on the target. Their writer may have
// had a history that this run lacks. An entry no longer holds for a group that was rewound on the source.
func addStoredConsumption(ctx context.Context, s *session.Session, files []*ProofFile, f *flow.Flow, requests []planner.TranslationRequest) {
	hasReadOnTarget := func(t storedTranslation) bool {
		return t.entry != nil && t.grade.Assumptions&proof.AssumeConsumedEarlier != 0 && t.isOfSource(f)
	}
	stored := lists.FlatMap(files, func(file *ProofFile) []storedTranslation { return lists.Filter(file.translations, hasReadOnTarget) })
	if len(stored) == 0 {
		return
	}
	byKey := map[comparisonKey]*planner.TranslationRequest{}
	for i := range requests {
		byKey[keyOf(&requests[i])] = &requests[i]
	}
	for _, t := range withIntactTarget(ctx, s, f, stored) {
		x := byKey[comparisonKey{t.Group, kafka.TopicPartition{Topic: t.Topic, Partition: t.Partition}}]
		if x != nil && t.SourceOffset <= x.Offset {
			x.ConsumedOnTarget = max(x.ConsumedOnTarget, t.entry.ConsumedOnTarget())
		}
	}
}

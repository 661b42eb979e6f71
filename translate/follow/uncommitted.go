package follow

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func (f *Follower) coversUncommitted() bool {
	if f.isTwoWay {
		return f.config.IsOneOfSeveral
	}
	isByContent := f.config.Selection.TargetCandidates != nil // another replicator may partition the records differently
	return !f.config.IsStateOnly && !isByContent
}

// planLogStarts plans the target's log start offset wherever a group reads a partition and has no commit in it. With
// auto.offset.reset=latest, it would otherwise skip all that arrives there before a failover.
func (f *Follower) planLogStarts(ctx context.Context, due []*group, now time.Time) (*plan.Plan, error) {
	var lacking []*group
	for _, g := range due {
		if !f.coversUncommitted() || g.residence.Target != standing.Standby || g.kind == kafka.TypeShare {
			continue
		}
		if neverCommits := len(g.source) == 0; neverCommits && !f.isTwoWay {
			continue // its consumers rely on auto.offset.reset on the source too
		}
		standIn := *g
		if standIn.source = f.uncommittedPartitions(g); len(standIn.source) > 0 {
			lacking = append(lacking, &standIn)
		}
	}
	if len(lacking) == 0 {
		return &plan.Plan{}, nil
	}
	draft, err := f.newPlanDraft(f.config.Selection, lacking, now)
	if err != nil {
		return nil, err
	}
	requests, partitions := draft.OffsetsToTranslate(), map[kafka.TopicPartition]bool{}
	for _, x := range requests {
		partitions[x.To.TopicPartition] = true
	}
	logs, answers := f.target.logsOf(ctx, partitions), make([]planner.TranslationResult, len(requests))
	for i, x := range requests {
		if log, isRead := logs[x.To.TopicPartition]; isRead {
			safe := proof.LogStart(proof.Range{Start: log.Start, End: log.End})
			log.LastStable = log.End // an open transaction does not matter at the log start
			answers[i].Target = &log
			answers[i].RecordMatch = &search.Translation{Offset: log.Start, Low: log.Start, High: log.Start, Verdict: search.Exact, Safe: safe}
		}
	}
	return planner.Build(draft, answers, f.config.Tool), nil
}

// uncommittedPartitions returns offset 0 for each partition of the group's topics in which it has no commit.
func (f *Follower) uncommittedPartitions(g *group) (out []wire.CommittedOffset) {
	topics := slices.Clone(g.onSource.subscriptions)
	for _, o := range g.source {
		topics = append(topics, o.Topic)
	}
	slices.Sort(topics)
	for _, topic := range slices.Compact(topics) {
		count := len(f.source.topics[topic].Partitions)
		if origin, isReturned := f.pair.EffectiveReplicationPolicy().OriginOn(f.pair.Target, topic); isReturned {
			count = len(f.target.topics[origin].Partitions) // MirrorMaker 2 adds partitions to the replica only later
		}
		for partition := range int32(count) {
			if _, isCommitted := findCommitted(g.source, topic, partition); !isCommitted {
				out = append(out, wire.CommittedOffset{Topic: topic, Partition: partition, Epoch: kafka.NoLeaderEpoch})
			}
		}
	}
	return out
}

// evaluateLogStarts takes a group of planLogStarts, and keeps only the rows to commit. It never rewinds.
func (f *Follower) evaluateLogStarts(g *group, planned *plan.Group, now time.Time) {
	rows, topics := planned.Rows, g.readTopics()
	isBlocked := g.hasFailedOver || g.isStopped || f.blockingStatus(g, planned, now).State != ""
	isCovered := func(r plan.Row) bool { return f.isTwoWay || f.isSeenToRead(g, r.Topic, r.Partition) }
	planned.Rows, g.logStarts = nil, map[kafka.TopicPartition]int64{}
	for _, r := range rows {
		f.watchTargetTopic(&r)
		start := r.TranslatedOffset()
		if start == nil {
			continue
		}
		g.logStarts[r.TargetPartition()] = *start
		if r.CurrentCommit != nil && r.CurrentCommit.Offset == *start {
			delete(g.foreign, r.TargetPartition())
		}
		if isBlocked {
			continue
		}
		if r.CurrentCommit != nil && r.CurrentCommit.Offset == *start && slices.Contains(topics, r.Topic) {
			g.status.worsen(logStartStatus(&r))
		}
		if !isCovered(r) {
			g.leavesPartition = g.leavesPartition || r.CurrentCommit == nil
			continue
		}
		withheld := f.withheldStatus(g, &r)
		g.status.worsen(GroupStatus{State: StateExact})
		g.status.worsen(withheld)
		isNeeded := r.CurrentCommit == nil || r.CurrentCommit.Offset < *start && (f.isTwoWay || !g.usedOnTarget)
		if isNeeded && withheld.State == "" && r.Action == plan.ActionCommit {
			planned.Rows = append(planned.Rows, r)
			g.status.worsen(logStartStatus(&r))
		}
	}
	g.planned += len(planned.Rows)
	if slices.ContainsFunc(rows, isCovered) {
		g.retryAt = now.Add(readEndsEvery) // retention moves the log start
	}
}

func logStartStatus(r *plan.Row) GroupStatus {
	return replayStatus(uncommitted.Partition{Target: r.TargetLog(), Offset: r.TargetLogStart}.Start())
}

// logStartNotes says what the log start offsets in a plan cost. Each is noted when it is first set, not when retention moves it.
func (f *Follower) logStartNotes(p *plan.Plan) (notes []GroupStatus) {
	var ids, partitions []string
	var records int64
	for planned, r := range p.Rows() {
		tp := r.TargetPartition()
		if _, isLogStart := f.groups[planned.Group].logStarts[tp]; isLogStart && r.CurrentCommit == nil {
			ids, partitions = append(ids, planned.Group), append(partitions, tp.String())
			records += r.TargetLogEnd - r.TargetLogStart
		}
	}
	slices.Sort(partitions)
	partitions = slices.Compact(partitions)
	key := noteKey{caveat: plan.CaveatUncommittedPartitions, topics: strings.Join(slices.Concat(ids, partitions), ",")}
	if len(ids) == 0 || !f.isNewNote(key, f.config.Now()) {
		return nil
	}
	return []GroupStatus{{Reason: fmt.Sprintf("the offset of %s in %s is the log start, since the source has no commit there; "+
		"a failover now would replay up to %s, counted for each group", flow.JoinTruncated(slices.Compact(ids), 3), flow.JoinTruncated(partitions, 3),
		finding.CountWithNoun(int(records), "record"))}}
}

func addRows(to *plan.Plan, groups []plan.Group) {
	var added []plan.Group
	for _, g := range groups {
		switch own := groupIn(to, g.Group); {
		case len(g.Rows) == 0:
		case own == nil:
			added = append(added, g)
		default:
			own.Rows, own.Action = slices.Concat(own.Rows, g.Rows), plan.ActionCommit
		}
	}
	to.Groups = append(to.Groups, added...)
}

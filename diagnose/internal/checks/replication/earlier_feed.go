package replication

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var earlierFeed = check.Check{Code: codes.RecordsArriveTwice}.OnFlow(findUnsavedBehindEarlierFeed)

// earlierFeedRecords is a flow that began behind more records on the target than its source accounts for. The flow from a third
// cluster has left them, and without the source nothing tells them from records that only the target has.
type earlierFeedRecords struct {
	flow           *flow.Flow
	earlierSource  string // alias
	records        int64
	topics, groups []string // groups lists those that have no saved offsets
}

func findUnsavedBehindEarlierFeed(f *flow.Flow) check.Problem {
	p := earlierFeedRecords{flow: f, earlierSource: otherFeederOf(f)}
	if p.earlierSource == "" || !f.EffectiveReplicationPolicy().KeepsNames() || standing.Of(f).Role != standing.ToStandby {
		return nil
	}
	isCounted := map[kafka.TopicPartition]bool{}
	for _, row := range f.GroupPartitions {
		records := countBeforeFirstRecord(row)
		if records == 0 || f.SavedGroups.Has(row.Group) || !standing.GroupOf(f, row.Group).MayLiveOnSource {
			continue
		}
		p.topics, p.groups = append(p.topics, row.Topic), append(p.groups, row.Group)
		if at := (kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}); !isCounted[at] {
			isCounted[at], p.records = true, p.records+records
		}
	}
	if p.records == 0 {
		return nil
	}
	p.topics, p.groups = sorted.Set(p.topics), sorted.Set(p.groups)
	return p
}

// otherFeederOf returns a third cluster whose checkpoints have reached both the source and the target, or "".
func otherFeederOf(f *flow.Flow) string {
	for _, alias := range standing.FeedersOfTarget(f) {
		hasFedSource := f.Src.Topic(mm2.CheckpointsTopic(alias, f.Policy.InternalSeparator)) != nil
		if hasFedSource && alias != f.Source && alias != f.Target {
			return alias
		}
	}
	return ""
}

// countBeforeFirstRecord returns how many more offsets the target has below the oldest offset sync than the source has ever had.
func countBeforeFirstRecord(row flow.GroupPartition) int64 {
	syncs, hasSyncs := row.SyncSummary().Value()
	start, hasStart := row.TargetPartition().OrZero().Start.Value()
	if !hasSyncs || !hasStart {
		return 0
	}
	return max(0, syncs.Oldest.Downstream-start-syncs.Oldest.Upstream)
}

// continuesEarlierFeed reports whether a flow for records only has a source topic, such as prod.orders, that its target has
// under that very name. cutover check then starts the flow where that topic ends.
func continuesEarlierFeed(f *flow.Flow, topic string) bool {
	_, isReplica, _ := f.EffectiveReplicationPolicy().TopicSource(topic)
	return isReplica && f.EffectiveReplicationPolicy().PrefixesNames() && f.Dst.Topic(topic) != nil && standing.Of(f).Role == standing.ForRecords
}

// beginsAfterShorterName reports whether a detour has fewer offsets than its source topic, because it only continues the topic
// that the target had from a flow which is gone.
func beginsAfterShorterName(f *flow.Flow, d detour) bool {
	if d.shortest != d.onSource || !continuesEarlierFeed(f, d.onSource) || len(f.Model.RoutesInto(f.Target, d.shortest)) > 0 {
		return false
	}
	sumOfEnds := func(t *snapshot.Topic) (sum int64) {
		for _, p := range cmp.Or(t, &snapshot.Topic{}).Partitions {
			sum += p.End.OrZero()
		}
		return sum
	}
	return sumOfEnds(f.Dst.Topic(d.onTarget)) < sumOfEnds(f.Src.Topic(d.onSource))
}

func (p earlierFeedRecords) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug:    slugs.EarlierFeed,
		Title:   "A failover needs a state file for {topic}",
		Subject: finding.Subject{Topic: p.topics[0]},
		Cause: fmt.Sprintf("%s on %s begins with %s that %s has not replicated, probably earlier replicas from %s",
			flow.JoinTruncated(p.topics, 3), f.Target, finding.CountWithNoun(int(p.records), "record"), f.Name(), p.earlierSource),
		Consequence: fmt.Sprintf("Only a comparison with %s can show that. Without saved offsets, a failover of %s is refused (%s).",
			f.Source, flow.JoinTruncated(p.groups, 3), codes.PlanWouldSkip),
	}
	fd.AddEvidence("offsets before the first replica", p.records)
	fd.Confirm(repair.CompareTopicCommand(f, p.topics[0], "the duplicates"))
	return fd
}

func (p earlierFeedRecords) Fixes(check.MergedFinding) []repair.Fix {
	return []repair.Fix{repair.KeepStateFix(p.flow, "watch", "Keep a state file, whose offsets are proved by the records.", "run watch as a service")}
}

package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// policyChange is a rewind at which the flow went on in a target topic of another name. The source connector keeps its stored
// offsets, so each of the two topics lacks the records of the other.
type policyChange struct {
	syncRewind
	earlier string // the target topic's name before
}

// KindPolicyChanged marks a change that has stopped the topics which groups may still read.
const KindPolicyChanged = "policy changed"

// IsSplitByPolicy reports whether a changed policy explains why the partition's offset syncs do not fit the target topic.
func IsSplitByPolicy(row flow.GroupPartition) bool {
	_, isSplit := policyChangeOf(row)
	return isSplit
}

func policyChangeOf(row flow.GroupPartition) (policyChange, bool) {
	syncs := row.SyncSummary().OrZero()
	if syncs == nil || !policyChangeCache.PerFlow(row.Flow, hasChangedPolicy) {
		return policyChange{}, false
	}
	earlier, lastCheckpoint := earlierTargetTopic(row.Flow, row.Topic)
	if r, hasRewound := LastSyncRewind(row); hasRewound && r.DownstreamDecreased {
		return policyChange{r, earlier}, !r.UpstreamDecreased && earlier != "" && lastCheckpoint < r.After.Time
	}
	// An idle partition has no offset sync under the new name yet, and so no rewind.
	end, isEndKnown := row.TargetLogEndOffset()
	next := snapshot.Sync{Upstream: syncs.Newest.Upstream + 1}
	return policyChange{syncRewind{row: row, before: syncs.Newest, After: next}, earlier}, earlier != "" && isEndKnown && end == 0
}

var (
	policyChangeCache    flow.Cache[bool]
	lastCheckpointsCache flow.Cache[map[string]int64]
)

// hasChangedPolicy reports whether the flow wrote its last checkpoint under the other name of some topic just before that topic's
// offset syncs went backwards. One such topic is enough, since a topic whose groups are idle gets no checkpoints.
func hasChangedPolicy(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Syncs.OrZero().Partitions, func(p snapshot.PartitionSyncs) bool {
		if p.LastRewind == nil || p.LastRewind.After.Downstream >= p.LastRewind.Before.Downstream {
			return false
		}
		earlier, last := earlierTargetTopic(f, p.Topic)
		wasCurrent := !standing.DeadlinesOf(f).Checkpoint.IsExceededBy(p.LastRewind.Before.Time - last)
		return earlier != "" && wasCurrent && last < p.LastRewind.After.Time
	})
}

// earlierTargetTopic returns the name that the target topic has under the other built-in replication policy, and when the flow last
// wrote a checkpoint for that. The name is empty if it never did, or if there is no such topic.
func earlierTargetTopic(f *flow.Flow, topic string) (name string, lastCheckpoint int64) {
	if name = topic; f.TargetTopicName(topic) == topic {
		name = f.Source + mm2.DefaultSeparator + topic
	}
	if lastCheckpoint = lastCheckpointsCache.PerFlow(f, lastCheckpointByTopic)[name]; lastCheckpoint == 0 || f.Dst.Topic(name) == nil {
		return "", 0
	}
	return name, lastCheckpoint
}

func lastCheckpointByTopic(f *flow.Flow) map[string]int64 {
	times := map[string]int64{}
	for _, c := range f.CheckpointSummary.OrZero().Newest {
		times[c.Topic] = max(times[c.Topic], c.Time)
	}
	return times
}

// mayStillReadEarlierTopic reports whether nothing shows that the group's consumers would subscribe to the new name.
func (p policyChange) mayStillReadEarlierTopic(row flow.GroupPartition) bool {
	hasOldOffset := row.Flow.Dst.CommittedOffset(row.Group, p.earlier, row.Part).Known()
	return hasOldOffset && !row.ActiveOnTarget() && !row.GroupFilterDecision().IsExcluded()
}

func (p policyChange) Finding() *finding.Finding {
	row, f, fd := p.row, p.row.Flow, p.syncRewind.Finding()
	fd.Slug, fd.Title = slugs.TargetRecreated, "The replication policy has changed the topic names on {target}"
	fd.Cause = fmt.Sprintf("from source offset %d on, %s goes to %s, and no longer to %s", p.After.Upstream, p.partition(), row.TargetTopicName, p.earlier)
	fd.Consequence = fmt.Sprintf("After a failover, consumers of %s find no new records, and those of %s no old ones.", p.earlier, row.TargetTopicName)
	if fd.Severity == finding.Info && slices.ContainsFunc(f.GroupsOnPartition(row.Topic, row.Part), p.mayStillReadEarlierTopic) {
		fd.Severity = finding.Warning
	}
	if fd.Severity != finding.Info {
		fd.Kind = KindPolicyChanged
	}
	return fd
}

// Fixes begins with a question, because a planned change leaves the same traces as a lost line, and either repair deletes data.
// Restoring the policy alone would leave a gap in the earlier topics, and the offset syncs would translate past it.
func (p policyChange) Fixes(m check.MergedFinding) []repair.Fix {
	f, class := m.Flow, mm2.DefaultPolicyClass
	if p.earlier == p.row.Topic {
		class = mm2.IdentityPolicyClass
	}
	var all, split []string // a topic that is younger than the change is whole, but only under the new name
	for _, syncs := range f.Syncs.OrZero().Partitions {
		if !f.IsKafkaOrMM2InternalTopic(syncs.Topic) {
			all = append(all, syncs.Topic)
		}
		if earlier, _ := earlierTargetTopic(f, syncs.Topic); earlier != "" || syncs.DownstreamRewinds > 0 {
			split = append(split, syncs.Topic)
		}
	}
	policy := finding.NamedValues{{Name: mm2.KeyPolicyClass, Value: class}}
	setPolicy := repair.ConfigStep{Connectors: f.ConnectorsUsingKey(mm2.KeyPolicyClass), Values: policy}
	restore := repair.ReplicateFromStartFix(f, repair.SourcePartitionsWhere(f, all, repair.WasReplicated), setPolicy)
	keep := repair.ReplicateFromStartFix(f, repair.SourcePartitionsWhere(f, split, repair.WasReplicated))
	restore.Text = "For the earlier names, restore the policy. " + restore.Text
	keep.Text = "For the new names, if groups need the old records: " + keep.Text
	question := repair.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf("Decide which names the consumers on %s use. For the earlier ones, "+
		"restore %s and replicate the topics again, as -v shows; restoring it alone leaves a gap. For the new ones, list this finding "+
		"under `ignore` in .mm2doctor.yaml once no group needs the old records.", f.Target, mm2.ShortClass(class))}
	return []repair.Fix{question, restore, keep}
}

package accuracy

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// recreationEvidence is the evidence that a topic was recreated or truncated after offset syncs or checkpoints were written.
// A field is nil if its evidence was not found.
type recreationEvidence struct {
	sourceID, targetID                *changedTopicID
	beyondSourceEnd, beyondTargetEnd  *syncBeyondLogEnd
	downstreamRewind                  *syncRewind
	checkpointBeforeFirstTargetRecord *snapshot.Checkpoint
}

type changedTopicID struct{ before, now string }

type syncBeyondLogEnd struct {
	sync snapshot.Sync
	end  int64
}

type syncRewind struct{ before, after snapshot.Sync }

func (r recreationEvidence) showsSourceRecreated() bool {
	return r.sourceID != nil || r.beyondSourceEnd != nil
}

func (r recreationEvidence) showsTargetRecreated() bool {
	return r.targetID != nil || r.beyondTargetEnd != nil || r.downstreamRewind != nil ||
		r.checkpointBeforeFirstTargetRecord != nil
}

// detectRecreation collects evidence that a topic was recreated. mm2doctor reads the log end offsets after the offset
// syncs, so a sync at or beyond the log end offset must refer to a deleted topic. A committed offset beyond the log end
// offset proves nothing, because a client can commit any value.
func detectRecreation(row flow.GroupPartition) (r recreationEvidence) {
	if before, ok := row.InPreviousSnapshot(); ok {
		r.sourceID = compareTopicIDs(before.SourceTopic(), row.SourceTopic())
		r.targetID = compareTopicIDs(before.TargetTopic(), row.TargetTopic())
	}
	syncs := row.SyncSummary().OrZero()
	highestUpstream, highestDownstream := highestSyncs(syncs)
	if end, ok := row.SourcePartition().OrZero().End.Value(); ok && highestUpstream.Upstream >= end {
		r.beyondSourceEnd = &syncBeyondLogEnd{highestUpstream, end}
	}
	if end, ok := row.TargetLogEndOffset(); ok && highestDownstream.Downstream >= end {
		r.beyondTargetEnd = &syncBeyondLogEnd{highestDownstream, end}
	}
	if r.showsTargetRecreated() {
		return r
	}
	if wasTargetRewoundOnce(syncs) {
		r.downstreamRewind = &syncRewind{syncs.LastRewind.Before, syncs.LastRewind.After}
	} else if c, ok := row.Checkpoint().Value(); ok && predatesTargetTopic(c, syncs) {
		r.checkpointBeforeFirstTargetRecord = new(c)
	}
	return r
}

func compareTopicIDs(before, now snapshot.Fact[*snapshot.Topic]) *changedTopicID {
	a, b := topicID(before), topicID(now)
	if a == "" || b == "" || a == b {
		return nil
	}
	return &changedTopicID{before: a, now: b}
}

// topicID returns "" if the topic or its ID is unknown. Topics have IDs since Kafka 2.8 (KIP-516).
func topicID(topic snapshot.Fact[*snapshot.Topic]) string {
	if t, ok := topic.Value(); ok {
		return t.ID
	}
	return ""
}

func highestSyncs(syncs *snapshot.PartitionSyncs) (byUpstream, byDownstream snapshot.Sync) {
	byUpstream, byDownstream = syncs.Newest, syncs.Newest
	visit := func(s snapshot.Sync) {
		if s.Upstream > byUpstream.Upstream {
			byUpstream = s
		}
		if s.Downstream > byDownstream.Downstream {
			byDownstream = s
		}
	}
	forEachSync(syncs, visit)
	if syncs.LastRewind != nil {
		visit(syncs.LastRewind.Before)
		visit(syncs.LastRewind.After)
	}
	return byUpstream, byDownstream
}

// wasTargetRewoundOnce reports whether the offset syncs went backwards exactly once, and only in the downstream offset.
// That indicates a recreated target topic; if it happens repeatedly, two target clusters share an alias instead
// (MM2D-117). Two consecutive syncs with downstream offset 0 also count as going backwards: up to 3.4.0, a deleted
// target topic and its replacement may each have only that one sync.
func wasTargetRewoundOnce(syncs *snapshot.PartitionSyncs) bool {
	r := syncs.LastRewind
	isOnce := syncs.Rewinds == 1 || syncs.DownstreamRewinds == 1
	return r != nil && isOnce && r.After.Upstream > r.Before.Upstream && r.After.Downstream <= r.Before.Downstream
}

// predatesTargetTopic reports whether a checkpoint predates the first record of the current target partition.
func predatesTargetTopic(c snapshot.Checkpoint, syncs *snapshot.PartitionSyncs) bool {
	if c.Downstream <= 0 || c.Downstream == c.Upstream {
		return false // up to 3.2.3, equal offsets are written even if nothing was replicated (KAFKA-12635)
	}
	first := syncs.Oldest
	isOlder := 0 < c.Time && c.Time < first.Time
	return first.Downstream == 0 && c.Upstream <= first.Upstream && isOlder
}

// describe sets the finding's cause and evidence.
func (r recreationEvidence) describe(fd *finding.Finding, row flow.GroupPartition) {
	f := row.Flow
	var causes []string
	if r.sourceID != nil {
		causes = append(causes, r.sourceID.describe(fd, row.Topic, f.Source))
	}
	if r.targetID != nil {
		causes = append(causes, r.targetID.describe(fd, row.TargetTopicName, f.Target))
	}
	const beyondEnd = "the %s topic was recreated or truncated. An offset sync refers to offset %d of %s-%d, but " +
		"that partition ends at %d on %s"
	if b := r.beyondSourceEnd; b != nil {
		causes = append(causes,
			fmt.Sprintf(beyondEnd, "source", b.sync.Upstream, row.Topic, row.Part, b.end, f.Source))
		fd.AddEvidence("sync", formatSyncWithOffset(b.sync))
		fd.AddEvidence("end on "+f.Source, b.end)
	}
	if b := r.beyondTargetEnd; b != nil {
		causes = append(causes, fmt.Sprintf(beyondEnd,
			"target", b.sync.Downstream, row.TargetTopicName, row.Part, b.end, f.Target))
		fd.AddEvidence("sync", formatSyncWithOffset(b.sync))
		fd.AddEvidence("end of the copy", b.end)
	}
	if w := r.downstreamRewind; w != nil {
		causes = append(causes, fmt.Sprintf("the target topic was recreated or truncated. Between two offset syncs, "+
			"the source offset rose from %d to %d, but the target offset dropped from %d to %d",
			w.before.Upstream, w.after.Upstream, w.before.Downstream, w.after.Downstream))
		fd.AddEvidence("syncs", formatSync(w.before)+", then "+formatSync(w.after))
	}
	if c := r.checkpointBeforeFirstTargetRecord; c != nil {
		causes = append(causes, fmt.Sprintf("the target topic was recreated. The checkpoint %d -> %d is older than "+
			"the first record of %s-%d (offset sync %d -> 0)",
			c.Upstream, c.Downstream, row.TargetTopicName, row.Part, row.SyncSummary().OrZero().Oldest.Upstream))
	}
	fd.Cause = strings.Join(causes, "; ")
}

// describe adds the old and the new topic ID to the finding's evidence, and returns the text for its cause.
func (c changedTopicID) describe(fd *finding.Finding, topic, cluster string) string {
	fd.AddEvidence("topic id on "+cluster, c.before+", now "+c.now)
	return fmt.Sprintf("the ID of topic %s on %s has changed since the previous snapshot: it was deleted and recreated",
		topic, cluster)
}

package accuracy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var recreatedTopicCheck = check.Check{Code: codes.OffsetFromEarlierTopic, Granularity: finding.PerGroupPartition, RequiredFacts: finding.SourceOffset | finding.PartitionSyncs | finding.SourceLogOffsets | finding.TargetLogOffsets, OptionalFacts: finding.OtherFlows | finding.TopicConfigs,
	Applies: flow.MayPassCheckpointFilters, Run: findRecreatedTopic, SplitBy: finding.PerTopic, Fixes: fixRecreatedTopic}

// recreationEvidence is evidence that a topic was recreated or truncated after offset syncs or checkpoints were written.
type recreationEvidence struct {
	onSource, onTarget bool
	byID               bool // proven by a changed topic ID, not only by offset syncs
	because            []string
	observed           finding.NamedValues
}

// DetailTopicIDChanged is the Finding.Detail of a recreated-topic finding (MM2D-406) that is proven by a changed topic ID.
const DetailTopicIDChanged = "by the topic's id"

// hasOtherID reports whether the topic ID changed since the previous snapshot, and records that as evidence.
func (r *recreationEvidence) hasOtherID(before, now snapshot.Fact[*snapshot.Topic], name, on string) bool {
	was, is := topicID(before), topicID(now)
	if was == "" || is == "" || was == is {
		return false
	}
	r.byID = true
	r.because = append(r.because, fmt.Sprintf("the ID of topic %s on %s has changed since the previous snapshot: it was deleted and recreated", name, on))
	r.observed = append(r.observed, snapshot.NameValue{Name: "topic id on " + on, Value: was + ", now " + is})
	return true
}

// detectRecreation collects evidence that a topic was recreated. mm2doctor reads log end offsets after the offset syncs, so a sync at or
// beyond the log end must refer to a deleted topic. A committed offset beyond it proves nothing: a client can commit any value.
func detectRecreation(row flow.GroupPartition, ps *snapshot.PartitionSyncs) (evidence recreationEvidence) {
	f := row.Flow
	if e, ok := row.InPreviousSnapshot(); ok {
		evidence.onSource = evidence.hasOtherID(e.SourceTopic(), row.SourceTopic(), row.Topic, f.Source)
		evidence.onTarget = evidence.hasOtherID(e.TargetTopic(), row.TargetTopic(), row.TargetTopicName, f.Target)
	}
	up, down := highestSyncs(ps)
	if src, st := row.SourcePartition().Get(); st == snapshot.Known {
		if end, known := src.End.Get(); known == snapshot.Known && up.Upstream >= end {
			evidence.onSource = true
			evidence.because = append(evidence.because, fmt.Sprintf("an offset sync refers to record %d of %s-%d (offset %d), but the log end offset on %s is %d: the source topic was recreated or truncated", up.Upstream, row.Topic, row.Part, up.Offset, f.Source, end))
			evidence.observed = append(evidence.observed, snapshot.NameValue{Name: "sync", Value: fmt.Sprintf("%d -> %d (offset %d)", up.Upstream, up.Downstream, up.Offset)}, snapshot.NameValue{Name: "end on " + f.Source, Value: end})
		}
	}
	if end, ok := row.TargetLogEndOffset(); ok && down.Downstream >= end {
		evidence.onTarget = true
		evidence.because = append(evidence.because, fmt.Sprintf("an offset sync refers to record %d of %s-%d (offset %d), but the log end offset on %s is %d: the target topic was recreated or truncated", down.Downstream, row.TargetTopicName, row.Part, down.Offset, f.Target, end))
		evidence.observed = append(evidence.observed, snapshot.NameValue{Name: "sync", Value: fmt.Sprintf("%d -> %d (offset %d)", down.Upstream, down.Downstream, down.Offset)}, snapshot.NameValue{Name: "end of the copy", Value: end})
	}
	// Recreating a topic makes the offset syncs go backwards once. If that happens repeatedly, two targets share an alias (MM2D-117).
	if r := ps.LastRewind; !evidence.onTarget && targetRewoundOnce(ps) {
		evidence.onTarget = true
		evidence.because = append(evidence.because, fmt.Sprintf("the upstream offset of the offset syncs advanced from %d to %d while the downstream offset dropped from %d to %d: the target topic was recreated or truncated in between", r.Before.Upstream, r.After.Upstream, r.Before.Downstream, r.After.Downstream))
		evidence.observed = append(evidence.observed, snapshot.NameValue{Name: "syncs", Value: fmt.Sprintf("%d -> %d, then %d -> %d", r.Before.Upstream, r.Before.Downstream, r.After.Upstream, r.After.Downstream)})
	}
	if c, st := row.Checkpoint().Get(); st == snapshot.Known && !evidence.onTarget && predatesTargetTopic(c, ps) {
		evidence.onTarget = true
		evidence.because = append(evidence.because, fmt.Sprintf("the checkpoint %d -> %d was written before the first record of %s-%d (offset sync %d -> 0): the target topic has been recreated since",
			c.Upstream, c.Downstream, row.TargetTopicName, row.Part, ps.Oldest.Upstream))
	}
	return evidence
}

// targetRewoundOnce reports whether the offset syncs went backwards exactly once, and only in the downstream offset. Two syncs with
// downstream offset 0 also count: up to 3.4.0, a deleted target topic and its replacement may each have only that one sync.
func targetRewoundOnce(ps *snapshot.PartitionSyncs) bool {
	r := ps.LastRewind
	once := ps.Rewinds == 1 || ps.DownstreamRewinds == 1
	return r != nil && once && r.After.Upstream > r.Before.Upstream && r.After.Downstream <= r.Before.Downstream
}

// predatesTargetTopic reports whether a checkpoint predates the first record of the current target partition. It is false if the upstream
// and downstream offsets are equal: versions up to 3.2.3 write such checkpoints even if nothing was replicated (KAFKA-12635).
func predatesTargetTopic(c snapshot.Checkpoint, ps *snapshot.PartitionSyncs) bool {
	first := ps.Oldest
	translated := c.Downstream > 0 && c.Downstream != c.Upstream
	return translated && first.Downstream == 0 && c.Upstream <= first.Upstream && 0 < c.Time && c.Time < first.Time
}

func topicID(t snapshot.Fact[*snapshot.Topic]) string {
	if top, st := t.Get(); st == snapshot.Known {
		return top.ID
	}
	return ""
}

func highestSyncs(ps *snapshot.PartitionSyncs) (up, down snapshot.Sync) {
	up, down = ps.Newest, ps.Newest
	add := func(s snapshot.Sync) {
		if s.Upstream > up.Upstream {
			up = s
		}
		if s.Downstream > down.Downstream {
			down = s
		}
	}
	add(ps.Oldest)
	for _, spans := range [][]snapshot.SyncStoreSlotSpan{ps.TwoPointerSlots, ps.GreedySlots} {
		for _, span := range spans {
			add(span.Sync)
		}
	}
	if ps.LastRewind != nil {
		add(ps.LastRewind.Before)
		add(ps.LastRewind.After)
	}
	return up, down
}

// findRecreatedTopic reports a recreated topic: an error if one of the group's offsets refers to the old topic, otherwise a warning.
func findRecreatedTopic(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	ps, st := row.SyncSummary().Get()
	if st != snapshot.Known || hasSourceAliasMismatch(f) {
		return nil
	}
	evidence := flow.CachePerPartition(row, "remade", func(row flow.GroupPartition) recreationEvidence { return detectRecreation(row, ps) })
	if !evidence.onSource && !evidence.onTarget {
		return nil
	}
	stale := staleOffsets(row, evidence)
	fd := &finding.Finding{
		Severity:        finding.Warning,
		Observed:        slices.Clone(evidence.observed),
		Cause:           strings.Join(evidence.because, "; "),
		Consequence:     "The group's offsets for this partition already refer to the new topic. Offset syncs and checkpoints of the old topic still exist, and may be used to translate a group that arrives later.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.GetOffsetsCommand(f.Src, row.Topic, "", "the log end offset of each partition"), repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offset of each partition"), repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	if evidence.byID {
		fd.Detail = DetailTopicIDChanged
	}
	fd.AddEvidence("U", row.SourceOffset().ValueOr(-1))
	t, tst := row.TargetOffset().Get()
	fd.Observed = append(fd.Observed, flow.TargetOffsetEvidence(t, tst == snapshot.Known))
	if c, st := row.Checkpoint().Get(); st == snapshot.Known {
		fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	}
	if outcome := row.PredictFailover().Outcome; outcome != finding.OutcomeResumes {
		fd.Kind = kindNotTranslated
		fd.Consequence = "The group's offset on " + f.Target + " is not known to refer to the new topic, so a failover may skip records or repeat them."
	}
	if len(stale) > 0 {
		fd.Severity, fd.Kind = finding.Error, kindOldSource
		fd.Cause += "; " + strings.Join(stale, ", ")
		fd.Consequence = "These offsets refer to records that no longer exist: a consumer that starts there is out of range, or skips the records written until the log has grown past its offset."
		if evidence.onTarget {
			fd.Kind = kindOldTarget
		}
	}
	return fd
}

// Kinds of the recreated-topic finding (MM2D-406): an offset refers to the deleted source topic or to the deleted target topic.
const (
	kindOldSource = "of the old source"
	kindOldTarget = "of the old copy"
	// kindNotTranslated means that no offset provably belongs to the deleted topic, but the group is not known to resume correctly either.
	kindNotTranslated = "not translated for the new topic"
)

// hasSourceAliasMismatch reports whether the source connector has a different source.cluster.alias than the checkpoint connector. Its offset
// syncs then describe other target topics.
func hasSourceAliasMismatch(f *flow.Flow) bool {
	o, lacks := f.FindFlowWithMismatchedAliases()
	return o != nil && lacks == flow.SourceConnectorClass && o.Source != f.Source
}

// staleOffsets describes each of the group's offsets that must belong to the deleted topic.
func staleOffsets(row flow.GroupPartition, r recreationEvidence) (out []string) {
	f := row.Flow
	sourceOffset, ust := row.SourceOffset().Get()
	src, _ := row.SourcePartition().Get()
	if end, st := src.End.Get(); r.onSource && ust == snapshot.Known && st == snapshot.Known && sourceOffset > end {
		out = append(out, fmt.Sprintf("committed offset %d on %s belongs to the old source topic (the log end offset is %d)", sourceOffset, f.Source, end))
	}
	end, ok := row.TargetLogEndOffset()
	if !r.onTarget || !ok {
		return out
	}
	targetOffset, tst := row.TargetOffset().Get()
	if tst == snapshot.Known && targetOffset > end {
		out = append(out, fmt.Sprintf("offset %d on %s belongs to the old target topic (the log end offset is %d)", targetOffset, f.Target, end))
	} else if tst == snapshot.Known && ust == snapshot.Known {
		if proof, skips := syncProvingSkip(row, targetOffset, sourceOffset); skips {
			out = append(out, fmt.Sprintf("offset %d on %s belongs to the old target topic: offset sync %d -> %d maps %d to at most %d", targetOffset, f.Target, proof.Upstream, proof.Downstream, sourceOffset, proof.Downstream))
		}
	}
	if c, st := row.Checkpoint().Get(); st == snapshot.Known && c.Downstream > end {
		out = append(out, fmt.Sprintf("checkpoint offset %d is beyond the log end offset of the target topic", c.Downstream))
	} else if tr, st, _ := row.SimulateTranslation(sourceOffset); ust == snapshot.Known && st == snapshot.Known && tr.Known && !tr.Untranslatable && tr.TargetOffset > end {
		out = append(out, fmt.Sprintf("MirrorMaker 2 translates source offset %d to %d, beyond the log end offset of the target topic", sourceOffset, tr.TargetOffset))
	}
	return out
}

func fixRecreatedTopic(x check.MergedFinding) []repair.Fix {
	f, row := x.Flow, x.FirstGroupPartition()
	switch x.Finding.Kind {
	case kindOldSource:
		return resetOnSource(f, x.GroupPartitions())
	case kindNotTranslated:
		return repair.KafkaFix(fmt.Sprintf("Do not fail over yet. Once the records of the new topic are on %s, set the group's offset by comparing the records on both clusters, while it is empty there.", f.Target),
			0, repair.SetExactOffsetsSteps(f, x.GroupPartitions(), "--allow-rewind")...)
	case kindOldTarget:
		return []repair.Fix{repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, x.GroupPartitions()))}
	}
	return repair.MM2Fix(fmt.Sprintf("Do not change this group. The finding clears once %s-%d has grown past the old offset syncs. Until then, make sure that any group that arrives later has its offset in the new topic on %s before it fails over.", row.Topic, row.Part, f.Source), 0)
}

func resetOnSource(f *flow.Flow, rows []flow.GroupPartition) []repair.Fix {
	var steps []repair.Step
	for _, row := range rows {
		steps = append(steps, repair.ManualStep{Text: "reset the group to the start of the new topic on " + f.Source + "; the group must be empty there", Command: repair.ResetSourceOffsetCommand(row, "--to-earliest"), Destructive: true,
			Undo: repair.ResetSourceOffsetCommand(row, repair.ToOffsetFlag(row.SourceOffset().ValueOr(0)))})
	}
	return repair.KafkaFix(fmt.Sprintf("Give the groups that are not consuming the new topic on %s an offset in it, and delete their old offsets on %s; MirrorMaker 2 then commits the translation of the new offsets.", f.Source, f.Target),
		repair.NextCommitWaitMs(f), append(steps, repair.DeleteTargetOffsetsSteps(f, rows)...)...)
}

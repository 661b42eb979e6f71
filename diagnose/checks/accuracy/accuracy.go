package accuracy

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	{Code: codes.NegativeLag, Granularity: finding.PerGroupPartition, RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets, Applies: flow.MayPassCheckpointFilters, SkipReason: replicationPending, Run: findNegativeLag, Fixes: rewrite},
	untranslated, extrapolated, tooManyDuplicates, wouldSkipRecordsCheck, retention, recreatedTopicCheck, replicationLoopCheck,
}

// isReplicatedUpTo reports whether all source records below the given offset had been replicated when mm2doctor read the target's log end.
// This matters only for MirrorMaker 2 3.4.0 and older, where a correctly extrapolated offset is beyond the log end until replication
// catches up. For newer versions it returns true.
func isReplicatedUpTo(row flow.GroupPartition, up int64) bool {
	f := row.Flow
	if g := f.PossibleReleases().TranslationGenerations; !g.Has(mm2.Gen24) && !g.Has(mm2.Gen33) {
		return true
	}
	if p, st := f.LastReplicatedOffset(row.Topic, row.Part).Get(); st == snapshot.Known && up <= p.Offset+1 {
		return true
	}
	e, ok := row.InPreviousSnapshot()
	if !ok {
		return true // assume replication has caught up; an error is rechecked with a second snapshot before it is reported
	}
	return logEnds(e) == logEnds(row)
}

// logEnds returns the log end offsets of the source and target partitions, or -1 for an unknown one.
func logEnds(row flow.GroupPartition) [2]int64 {
	out := [2]int64{-1, -1}
	for i, p := range []snapshot.Fact[snapshot.Partition]{row.SourcePartition(), row.TargetPartition()} {
		if v, st := p.Get(); st == snapshot.Known {
			out[i] = v.End.ValueOr(-1)
		}
	}
	return out
}

func replicationPending(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	return TargetOffsetAwaitsReplicationReason(s.Row)
}

// TargetOffsetAwaitsReplicationReason returns why the target offset cannot be judged yet: it is beyond the log end offset, but replication may still
// catch up with it. Otherwise it returns nil.
func TargetOffsetAwaitsReplicationReason(row flow.GroupPartition) *snapshot.UnknownReason {
	t, tst := row.TargetOffset().Get()
	end, ok := row.TargetLogEndOffset()
	if tst != snapshot.Known || !ok || t <= end || isReplicatedUpTo(row, row.SourceOffset().ValueOr(flow.UnboundedOffset)) {
		return nil
	}
	return &snapshot.UnknownReason{Code: "moving", Cluster: row.Flow.Target, Why: fmt.Sprintf("the offset on %s (%d) is beyond the log end offset of the target topic (%d), which is still growing: MirrorMaker 2 up to 3.4.0 extrapolates offsets before their records arrive; check again when the group or the producers are idle, or upgrade", row.Flow.Target, t, end)}
}

// findNegativeLag reports a target offset beyond the log end. This is not a race: the log end is read after the offset and only grows.
func findNegativeLag(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	targetOffset, tst := row.TargetOffset().Get()
	end, ok := row.TargetLogEndOffset()
	if tst != snapshot.Known || !ok || targetOffset <= end {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "T", Value: targetOffset}, {Name: "end of the copy", Value: end}, {Name: "lag", Value: end - targetOffset}},
		Cause:           fmt.Sprintf("the offset on %s (%d) is %d beyond the log end offset of %s-%d (%d)", f.Target, targetOffset, targetOffset-end, row.TargetTopicName, row.Part, end),
		Consequence:     "A consumer that starts there is out of range and falls back to auto.offset.reset: latest skips records, earliest causes duplicates. Once the target topic grows past the offset, records are skipped silently.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	if sourceOffset, st := row.SourceOffset().Get(); st == snapshot.Known {
		fd.AddEvidence("U", sourceOffset)
	}
	return fd
}

func rewrite(x check.MergedFinding) []repair.Fix {
	return []repair.Fix{repair.RebuildCheckpointsFix(x.Flow, x.GroupPartitions(), false)}
}

// upgradeAndRewrite is the fix for a wrong offset that versions before 3.4.1 would compute again.
func upgradeAndRewrite(x check.MergedFinding) []repair.Fix {
	return []repair.Fix{repair.RebuildCheckpointsFix(x.Flow, x.GroupPartitions(), true)}
}

// provenTooHigh reports whether target offset x is too high for the given source offset: x is beyond the log end offset or skips a record.
// The string describes the evidence.
func provenTooHigh(row flow.GroupPartition, x, up int64) (string, bool) {
	if end, ok := row.TargetLogEndOffset(); ok && x > end && isReplicatedUpTo(row, up) {
		return fmt.Sprintf("the log end offset of the target topic is %d", end), true
	}
	ps, st := row.SyncSummary().Get()
	if st != snapshot.Known {
		return "", false
	}
	for _, r := range append([]snapshot.SyncStoreSlotSpan{{Sync: ps.Newest}, {Sync: ps.Oldest}}, ps.TwoPointerSlots...) {
		if r.Sync.Upstream >= up && r.Sync.Downstream < x {
			return fmt.Sprintf("offset sync %d -> %d maps source offset %d to at most %d", r.Sync.Upstream, r.Sync.Downstream, up, r.Sync.Downstream), true
		}
	}
	return "", false
}

// isCheckpointSuperseded reports whether a wrong checkpoint no longer matters: the group has since committed another source offset, and its
// target offset is not too high. Versions up to 3.4.0 commit only newly emitted checkpoints, so the old one will not be committed again.
func isCheckpointSuperseded(row flow.GroupPartition) bool {
	sourceOffset, ust := row.SourceOffset().Get()
	if ust != snapshot.Known || sourceOffset == row.Checkpoint().ValueOr(snapshot.Checkpoint{}).Upstream {
		return false
	}
	t, tst := row.TargetOffset().Get()
	if tst != snapshot.Known {
		return tst == snapshot.Absent
	}
	_, wrong := provenTooHigh(row, t, sourceOffset)
	return !wrong
}

// kindCommitOnly marks a wrong target offset that did not come from the checkpoint, so MirrorMaker 2 will not undo a manual correction.
const kindCommitOnly = "in the group"

func observeTarget(fd *finding.Finding, row flow.GroupPartition) {
	if t, st := row.TargetOffset().Get(); st == snapshot.Known {
		fd.AddEvidence("T", t)
	}
	if end, ok := row.TargetLogEndOffset(); ok {
		fd.AddEvidence("end of the copy", end)
	}
}

// syncsSinceRewind returns the partition's offset syncs, unordered. If their offsets ever went backwards, it omits the syncs before that
// point, which describe other records. It returns nil if that point is unknown.
func syncsSinceRewind(row flow.GroupPartition) []snapshot.Sync {
	return flow.CachePerPartition(row, "epoch", findSyncsSinceRewind)
}

func findSyncsSinceRewind(row flow.GroupPartition) (out []snapshot.Sync) {
	ps := row.SyncSummary().ValueOr(nil)
	from := int64(-1)
	if ps.Rewinds > 0 {
		if ps.LastRewind == nil {
			return nil
		}
		from = ps.LastRewind.After.Offset
	}
	out = make([]snapshot.Sync, 0, len(ps.TwoPointerSlots)+1)
	add := func(s snapshot.Sync) {
		if s.Offset >= from && !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	add(ps.Newest)
	add(ps.Oldest)
	for _, r := range ps.TwoPointerSlots {
		add(r.Sync)
	}
	for _, r := range ps.GreedySlots {
		add(r.Sync)
	}
	return out
}

// targetOffsetBounds returns the lowest and highest target offset that the offset syncs allow for the given source offset. Without a sync
// at or above that offset, high is UnboundedOffset. Without one at or below it, ok is false.
func targetOffsetBounds(row flow.GroupPartition, ps *snapshot.PartitionSyncs, up int64) (low, high int64, ok bool) {
	syncs := syncsSinceRewind(row)
	low, high = -1, flow.UnboundedOffset
	for _, s := range syncs {
		switch {
		case s.Upstream == up:
			low, high = max(low, s.Downstream), min(high, s.Downstream)
		case s.Upstream < up:
			low = max(low, s.Downstream+1)
		default:
			high = min(high, s.Downstream)
		}
	}
	if low < 0 {
		return 0, high, false
	}
	// If the target holds only replicated records, two records are never more offsets apart on the target than on the source.
	if flow.CachePerPartition(row, "only copies", hasOnlyReplicatedRecords) {
		for _, s := range syncs {
			if s.Upstream > up {
				low = max(low, s.Downstream-(s.Upstream-up))
			}
		}
		if src, st := row.SourcePartition().Get(); st == snapshot.Known && ps.Rewinds == 0 {
			if srcEnd, known := src.End.Get(); known == snapshot.Known {
				if end, ok := row.TargetLogEndOffset(); ok {
					low = max(low, end-max(srcEnd-up, 0))
				}
			}
		}
	}
	if end, ok := row.TargetLogEndOffset(); ok {
		low = min(low, end)
	}
	return min(low, high), high, true
}

// hasOnlyReplicatedRecords reports whether the target topic can be assumed to hold only replicated records. An identity policy lets other
// producers share the topic, and exactly-once replication (3.5.0+) adds transaction markers.
func hasOnlyReplicatedRecords(row flow.GroupPartition) bool {
	f := row.Flow
	if f.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault {
		return false
	}
	e, st := f.Setting(flow.WorkerComponent, flow.KeyExactlyOnce).Get()
	return st != snapshot.Known || !strings.EqualFold(strings.TrimSpace(e.Value), "enabled")
}

func nearestBelow(row flow.GroupPartition, up int64) (best snapshot.Sync, ok bool) {
	for _, s := range syncsSinceRewind(row) {
		if s.Upstream <= up && (!ok || s.Upstream > best.Upstream) {
			best, ok = s, true
		}
	}
	return best, ok
}

// syncProvingSkip returns the earliest offset sync proving that target offset x skips a record at or above the given source offset.
func syncProvingSkip(row flow.GroupPartition, x, up int64) (best snapshot.Sync, ok bool) {
	for _, s := range syncsSinceRewind(row) {
		if s.Upstream >= up && s.Downstream < x && (!ok || s.Downstream < best.Downstream) {
			best, ok = s, true
		}
	}
	return best, ok
}

// alterOffsetsHint describes how to alter a stopped source connector's offsets in the flow's deployment mode (KIP-875, 3.6.0).
func alterOffsetsHint(f *flow.Flow) string {
	switch repair.DeploymentMode(f) {
	case mm2.ModeStrimzi:
		return " (alterOffsets of the sourceConnector, Strimzi 0.44 or newer with Kafka 3.6 or newer)"
	case mm2.ModeMSKConnect:
		return " (not possible on MSK Connect; it requires a self-managed Connect cluster)"
	case mm2.ModeConnect:
		return fmt.Sprintf(" (PATCH /connectors/%s/offsets, Connect 3.6 or newer)",
			url.PathEscape(f.ConnectorName(flow.SourceConnectorClass)))
	}
	return fmt.Sprintf(" (by writing records to %s with the existing keys: dedicated mode has no REST API)", repair.WorkerStorageTopic(f, "offset"))
}

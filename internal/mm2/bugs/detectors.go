package bugs

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func upstreamOf(p OffsetPair) int64   { return p.Upstream }
func downstreamOf(p OffsetPair) int64 { return p.Downstream }

func (f *FlowFacts) noSync() tristate.Value {
	return allHold(f.Committed.HasValue(), f.NewestSync.Absent())
}
func (f *FlowFacts) noCheckpoint() tristate.Value {
	return allHold(f.PassesFilters, f.Checkpoint.Absent())
}

// hasNoPendingUpdate checks that no offset has changed for longer than the flush, emit and sync intervals combined, so no update is pending.
func (f *FlowFacts) hasNoPendingUpdate() tristate.Value {
	known := allHold(f.FlushInterval.HasValue(), f.EmitInterval.HasValue(), f.SyncInterval.HasValue(), f.UnchangedFor.HasValue())
	if known != tristate.Yes {
		return tristate.Unknown
	}
	return tristate.Of(f.UnchangedFor.value > f.FlushInterval.value+f.EmitInterval.value+f.SyncInterval.value)
}

// checkpointUntranslated detects a checkpoint that just repeats the source offset (KAFKA-12635). It ignores 0, which may be correct.
func (f *FlowFacts) checkpointUntranslated() tristate.Value {
	return allHold(f.noSync(), test(f.Checkpoint, func(c OffsetPair) bool { return c.Upstream == c.Downstream && c.Downstream > 0 }))
}

// aheadOfNewestSync checks that the group's committed source offset is above the newest offset sync's upstream offset.
func (f *FlowFacts) aheadOfNewestSync() tristate.Value {
	return less(mapValue(f.NewestSync, upstreamOf), f.Committed)
}

// behindNewestSync checks that the group's committed source offset is below the newest offset sync's upstream offset.
func (f *FlowFacts) behindNewestSync() tristate.Value {
	return less(f.Committed, mapValue(f.NewestSync, upstreamOf))
}

// targetHasFewerOffsets checks whether the target partition gets fewer offsets than the source partition has. It is Yes
// for a compacted topic, and otherwise Unknown, because transactions and dropped records cannot be ruled out.
func (f *FlowFacts) targetHasFewerOffsets() tristate.Value {
	return anyHolds(f.Compacted, tristate.Unknown)
}

// extrapolatedTooFar detects KAFKA-12468: a checkpoint extrapolated beyond the target's end offset. It ignores
// checkpoints up to one offset past the newest offset sync, because affected and fixed releases agree on those.
func (f *FlowFacts) extrapolatedTooFar() tristate.Value {
	linear := testBoth(f.Checkpoint, f.NewestSync, func(c, s OffsetPair) bool {
		return c.Upstream > s.Upstream+1 && c.Downstream-s.Downstream == c.Upstream-s.Upstream
	})
	return allHold(linear, less(f.TargetEnd, mapValue(f.Checkpoint, downstreamOf)))
}

// translatesToZero checks that the group is at offset 0, or at an offset sync whose downstream offset is 0.
func (f *FlowFacts) translatesToZero() tristate.Value {
	return anyHolds(is(f.Committed, 0), testBoth(f.Committed, f.NewestSync, func(u int64, s OffsetPair) bool { return s == OffsetPair{Upstream: u} }))
}

func (f *FlowFacts) checkpointMissingOrStuck() tristate.Value {
	stopped := allHold(f.PassesFilters, less(mapValue(f.Checkpoint, upstreamOf), f.Committed), f.hasNoPendingUpdate())
	return anyHolds(f.runsWithoutCheckpoint(), stopped)
}

// greedyStoreLosesSync checks whether the OffsetSyncStore of 3.4.1 - 3.5.1 translates the committed offset to a lower
// offset than that of later releases, because it has evicted an offset sync that they keep (KAFKA-15202).
func (f *FlowFacts) greedyStoreLosesSync() tristate.Value {
	return less(f.GreedyTranslation, f.TwoPointerTranslation)
}

// checkpointMatchesGreedyStore checks that the checkpoint is the too low translation that the OffsetSyncStore of 3.4.1
// - 3.5.1 gives after evicting an offset sync that later releases keep (KAFKA-15202).
func (f *FlowFacts) checkpointMatchesGreedyStore() tristate.Value {
	same := testBoth(f.Checkpoint, f.Committed, func(c OffsetPair, u int64) bool { return c.Upstream == u })
	return allHold(f.greedyStoreLosesSync(), same, testBoth(f.Checkpoint, f.GreedyTranslation, func(c OffsetPair, d int64) bool { return c.Downstream == d }))
}

// fewRecordsSinceSync checks that the target's log end offset is 1 to offset.lag.max+1 offsets past the newest offset
// sync.
func (f *FlowFacts) fewRecordsSinceSync() tristate.Value {
	gap := testBoth(f.NewestSync, f.TargetEnd, func(s OffsetPair, end int64) bool { return s.Downstream < end })
	if gap != tristate.Yes {
		return gap
	}
	return test(f.OffsetLagMax, func(m int64) bool { return f.TargetEnd.value-f.NewestSync.value.Downstream <= m+1 })
}

// stuckBeforeEnd detects a caught-up group whose target offset stays below the log end offset (KAFKA-15906). With exactly-once the last
// offset is a transaction marker, so a lag of one is normal.
func (f *FlowFacts) stuckBeforeEnd() tristate.Value {
	caughtUp := testBoth(f.Committed, f.SourceEnd, func(u, end int64) bool { return u == end })
	atSync := testBoth(f.TargetCommitted, f.NewestSync, func(t int64, s OffsetPair) bool { return t == s.Downstream+1 })
	missing := testBoth(f.TargetCommitted, f.TargetEnd, func(t, end int64) bool { return end-t > 1 })
	if f.ExactlyOnce == tristate.No {
		missing = less(f.TargetCommitted, f.TargetEnd)
	}
	return allHold(caughtUp, atSync, missing, f.hasNoPendingUpdate())
}

// onlyFirstSync checks that the partition has a single offset sync, which maps source offset 0 to target offset 0.
func (f *FlowFacts) onlyFirstSync() tristate.Value {
	return allHold(is(f.SyncCount, 1), is(f.NewestSync, OffsetPair{}))
}

func (f *FlowFacts) checkpointStuckAtOne() tristate.Value {
	return allHold(is(mapValue(f.Checkpoint, downstreamOf), 1), test(f.Committed, func(u int64) bool { return u > 1 }), f.hasNoPendingUpdate())
}

func (f *FlowFacts) failedWith(what string) tristate.Value {
	in := func(state, trace Fact[string]) tristate.Value {
		return allHold(is(state, "FAILED"), test(trace, func(t string) bool { return strings.Contains(t, what) }))
	}
	return anyHolds(in(f.SourceTask, f.SourceTrace), in(f.CheckpointTask, f.CheckpointTrace))
}

func (f *FlowFacts) unassigned() tristate.Value {
	return anyHolds(is(f.SourceTask, "UNASSIGNED"), is(f.CheckpointTask, "UNASSIGNED"))
}

func (f *FlowFacts) runsWithoutCheckpoint() tristate.Value {
	return allHold(f.noCheckpoint(), is(f.CheckpointTask, "RUNNING"))
}

// checkpointNotCommitted checks that the group's offset on the target is missing or behind the checkpoint, and has had time to catch up.
func (f *FlowFacts) checkpointNotCommitted() tristate.Value {
	behind := anyHolds(less(f.TargetCommitted, mapValue(f.Checkpoint, downstreamOf)), allHold(f.Checkpoint.HasValue(), f.TargetCommitted.Absent()))
	return allHold(behind, f.hasNoPendingUpdate())
}

func (f *FlowFacts) rewoundToCheckpoint() tristate.Value {
	return allHold(f.TargetRewound, testBoth(f.TargetCommitted, f.Checkpoint, func(t int64, c OffsetPair) bool { return t == c.Downstream }))
}

func (f *FlowFacts) hasKey(ask func(string) bool) tristate.Value {
	return test(f.ConfigKeys, func(keys []string) bool { return slices.ContainsFunc(keys, ask) })
}

func hasKeyEndingIn(ends ...string) func(*FlowFacts) tristate.Value {
	return func(f *FlowFacts) tristate.Value {
		return f.hasKey(func(k string) bool {
			return slices.ContainsFunc(ends, func(e string) bool { return k == e || strings.HasSuffix(k, "."+e) })
		})
	}
}

// policyReturnsNullUpstream checks whether the replication policy returns a null upstream topic, which crashes the source connector's cycle
// detection (KAFKA-14314). It is Unknown for custom policies.
func (f *FlowFacts) policyReturnsNullUpstream() tristate.Value {
	class, ok := f.PolicyClass.Get()
	switch {
	case !ok && f.PolicyClass.present == tristate.Unknown:
		return tristate.Unknown
	case !ok || class == "" || class == mm2.DefaultPolicyClass:
		return tristate.No
	case class == mm2.IdentityPolicyClass:
		return test(f.Topic, func(t string) bool { return strings.HasSuffix(t, "heartbeats") })
	}
	return tristate.Unknown
}

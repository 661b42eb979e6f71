package bugs

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func up(p OffsetPair) int64   { return p.Upstream }
func down(p OffsetPair) int64 { return p.Downstream }

func (f *FlowFacts) noSync() tristate.Value {
	return all(f.Committed.HasValue(), f.NewestSync.Absent())
}
func (f *FlowFacts) noCheckpoint() tristate.Value { return all(f.PassesFilters, f.Checkpoint.Absent()) }

// isSettled checks that no offset has changed for longer than the flush, emit and sync intervals combined, so no update is pending.
func (f *FlowFacts) isSettled() tristate.Value {
	known := all(f.FlushInterval.HasValue(), f.EmitInterval.HasValue(), f.SyncInterval.HasValue(), f.UnchangedFor.HasValue())
	if known != tristate.Yes {
		return tristate.Unknown
	}
	return tristate.Of(f.UnchangedFor.value > f.FlushInterval.value+f.EmitInterval.value+f.SyncInterval.value)
}

// checkpointUntranslated detects a checkpoint that just repeats the source offset (KAFKA-12635). It ignores 0, which may be correct.
func (f *FlowFacts) checkpointUntranslated() tristate.Value {
	return all(f.noSync(), test(f.Checkpoint, func(c OffsetPair) bool { return c.Upstream == c.Downstream && c.Downstream > 0 }))
}

func (f *FlowFacts) aheadOfNewestSync() tristate.Value {
	return less(mapValue(f.NewestSync, up), f.Committed)
}
func (f *FlowFacts) behindNewestSync() tristate.Value {
	return less(f.Committed, mapValue(f.NewestSync, up))
}

// fewerDownstream is never No, because neither transactions nor dropped records can be ruled out.
func (f *FlowFacts) fewerDownstream() tristate.Value {
	return either(f.Compacted, tristate.Unknown)
}

// extrapolatedTooFar detects KAFKA-12468: a checkpoint extrapolated beyond the target's end offset. It ignores
// checkpoints up to one offset past the newest offset sync, because affected and fixed releases agree on those.
func (f *FlowFacts) extrapolatedTooFar() tristate.Value {
	linear := test2(f.Checkpoint, f.NewestSync, func(c, s OffsetPair) bool {
		return c.Upstream > s.Upstream+1 && c.Downstream-s.Downstream == c.Upstream-s.Upstream
	})
	return all(linear, less(f.TargetEnd, mapValue(f.Checkpoint, down)))
}

// translatesToZero checks that the group is at offset 0, or at an offset sync whose downstream offset is 0.
func (f *FlowFacts) translatesToZero() tristate.Value {
	return either(is(f.Committed, 0), test2(f.Committed, f.NewestSync, func(u int64, s OffsetPair) bool { return s == OffsetPair{Upstream: u} }))
}

func (f *FlowFacts) checkpointMissingOrStuck() tristate.Value {
	stopped := all(f.PassesFilters, less(mapValue(f.Checkpoint, up), f.Committed), f.isSettled())
	return either(f.silentTask(), stopped)
}

func (f *FlowFacts) greedyStoreLosesSync() tristate.Value {
	return less(f.GreedyTranslation, f.TwoPointerTranslation)
}

func (f *FlowFacts) greedyCheckpoint() tristate.Value {
	same := test2(f.Checkpoint, f.Committed, func(c OffsetPair, u int64) bool { return c.Upstream == u })
	return all(f.greedyStoreLosesSync(), same, test2(f.Checkpoint, f.GreedyTranslation, func(c OffsetPair, d int64) bool { return c.Downstream == d }))
}

func (f *FlowFacts) fewRecordsSinceSync() tristate.Value {
	gap := test2(f.NewestSync, f.TargetEnd, func(s OffsetPair, end int64) bool { return s.Downstream < end })
	if gap != tristate.Yes {
		return gap
	}
	return test(f.OffsetLagMax, func(m int64) bool { return f.TargetEnd.value-f.NewestSync.value.Downstream <= m+1 })
}

// stuckBeforeEnd detects a caught-up group whose target offset stays below the log end offset (KAFKA-15906). With exactly-once the last
// offset is a transaction marker, so a lag of one is normal.
func (f *FlowFacts) stuckBeforeEnd() tristate.Value {
	caughtUp := test2(f.Committed, f.SourceEnd, func(u, end int64) bool { return u == end })
	atSync := test2(f.TargetCommitted, f.NewestSync, func(t int64, s OffsetPair) bool { return t == s.Downstream+1 })
	missing := test2(f.TargetCommitted, f.TargetEnd, func(t, end int64) bool { return end-t > 1 })
	if f.ExactlyOnce == tristate.No {
		missing = less(f.TargetCommitted, f.TargetEnd)
	}
	return all(caughtUp, atSync, missing, f.isSettled())
}

func (f *FlowFacts) onlyFirstSync() tristate.Value {
	return all(is(f.SyncCount, 1), is(f.NewestSync, OffsetPair{}))
}

func (f *FlowFacts) stuckAtOne() tristate.Value {
	return all(is(mapValue(f.Checkpoint, down), 1), test(f.Committed, func(u int64) bool { return u > 1 }), f.isSettled())
}

func (f *FlowFacts) failedWith(what string) tristate.Value {
	in := func(state, trace Fact[string]) tristate.Value {
		return all(is(state, "FAILED"), test(trace, func(t string) bool { return strings.Contains(t, what) }))
	}
	return either(in(f.SourceTask, f.SourceTrace), in(f.CheckpointTask, f.CheckpointTrace))
}

func (f *FlowFacts) unassigned() tristate.Value {
	return either(is(f.SourceTask, "UNASSIGNED"), is(f.CheckpointTask, "UNASSIGNED"))
}

func (f *FlowFacts) silentTask() tristate.Value {
	return all(f.noCheckpoint(), is(f.CheckpointTask, "RUNNING"))
}

// checkpointNotCommitted checks that the group's offset on the target is missing or behind the checkpoint, and has had time to catch up.
func (f *FlowFacts) checkpointNotCommitted() tristate.Value {
	behind := either(less(f.TargetCommitted, mapValue(f.Checkpoint, down)), all(f.Checkpoint.HasValue(), f.TargetCommitted.Absent()))
	return all(behind, f.isSettled())
}

func (f *FlowFacts) rewoundToCheckpoint() tristate.Value {
	return all(f.TargetRewound, test2(f.TargetCommitted, f.Checkpoint, func(t int64, c OffsetPair) bool { return t == c.Downstream }))
}

func (f *FlowFacts) hasKey(ask func(string) bool) tristate.Value {
	return test(f.ConfigKeys, func(keys []string) bool { return slices.ContainsFunc(keys, ask) })
}

func keyEnds(ends ...string) func(*FlowFacts) tristate.Value {
	return func(f *FlowFacts) tristate.Value {
		return f.hasKey(func(k string) bool {
			return slices.ContainsFunc(ends, func(e string) bool { return k == e || strings.HasSuffix(k, "."+e) })
		})
	}
}

// nullUpstream checks whether the replication policy returns a null upstream topic, which crashes the source connector's cycle
// detection (KAFKA-14314). It is Unknown for custom policies.
func (f *FlowFacts) nullUpstream() tristate.Value {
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

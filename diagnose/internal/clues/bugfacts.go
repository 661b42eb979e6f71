package clues

import (
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var bugFactsCache flow.Cache[bugs.FlowFacts]

// KnownBugInputs returns the flow's version, settings, task states and log messages, which decide whether a known Kafka bug applies.
func KnownBugInputs(f *flow.Flow) bugs.FlowFacts {
	return bugFactsCache.PerFlow(f, findBugFacts)
}

func findBugFacts(f *flow.Flow) bugs.FlowFacts {
	x := bugs.FlowFacts{MM2: f.PossibleReleases().Range}
	switch f.Mode {
	case mm2.ModeDedicated:
		x.Dedicated = tristate.Yes
	case mm2.ModeConnect:
		x.Dedicated = tristate.No
	}
	x.SyncGroupOffsets = boolSetting(f, flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	x.ToleratesErrors = f.SettingEquals(flow.SourceConnectorClass, "errors.tolerance", "all")
	x.ExactlyOnce = f.SettingEquals(flow.WorkerComponent, "exactly.once.source.support", "enabled")
	x.NoRebalanceDelay = f.SettingEquals(flow.WorkerComponent, flow.KeyRebalanceDelay, "0")
	x.PolicyClass = stringSetting(f, flow.SourceConnectorClass, "replication.policy.class")
	x.OffsetLagMax = intSetting(f, flow.SourceConnectorClass, "offset.lag.max")
	if !f.Settings().IsUnknown() {
		x.FlushInterval = bugs.Known(time.Duration(f.OffsetFlushDeadlineMs()) * time.Millisecond)
		x.EmitInterval = bugs.Known(time.Duration(f.CheckpointDeadlineMs()) * time.Millisecond)
		x.SyncInterval = bugs.Known(time.Duration(f.GroupSyncDeadlineMs()) * time.Millisecond)
	}
	addConfigKeyFacts(f, &x)
	x.SourceTask, x.SourceTrace = worstTask(f, flow.SourceConnectorClass)
	x.CheckpointTask, x.CheckpointTrace = worstTask(f, flow.CheckpointConnectorClass)
	if sy, st := f.Syncs.Get(); st == snapshot.Known {
		x.BadSyncRecord = tristate.Of(sy.BadCount > 0)
	}
	x.SourceNullOffset = hasNegativeCommit(f, f.Src)
	x.TargetNullOffset = hasNegativeCommit(f, f.Dst)
	for _, s := range f.Log.ValueOr(snapshot.LogSummary{}).Problems {
		// Ignore a problem last logged over a day ago, as it may have been fixed. The 14 hours allow for the log's unknown time zone.
		if logMatch, ok := bugs.LogMatchFromBugID(s.Kind); ok && (s.LastSeen == 0 || f.Model.SnapshotEndMs-s.LastSeen < flow.DayMs+14*3_600_000) {
			x.Logs = append(x.Logs, logMatch)
		}
	}
	return x
}

func boolSetting(f *flow.Flow, connector, key string) tristate.Value {
	on, _, ok := f.BoolSetting(connector, key)
	if !ok {
		return tristate.Unknown
	}
	return tristate.Of(on)
}

func stringSetting(f *flow.Flow, connector, key string) bugs.Fact[string] {
	return mapFact(f.Setting(connector, key), func(e snapshot.ConfigEntry) string { return strings.TrimSpace(e.Value) })
}

func intSetting(f *flow.Flow, connector, key string) bugs.Fact[int64] {
	w, ok := stringSetting(f, connector, key).Get()
	n, err := strconv.ParseInt(w, 10, 64)
	if !ok || err != nil {
		return bugs.Fact[int64]{}
	}
	return bugs.Known(n)
}

// addConfigKeyFacts adds the explicitly set config keys to x, and notes a lower-case security.protocol and any config providers.
func addConfigKeyFacts(f *flow.Flow, x *bugs.FlowFacts) {
	var keys []string
	known := false
	for _, c := range []*snapshot.ConnectorConfigs{f.Settings().Configured, f.Settings().Running} {
		if c == nil {
			continue
		}
		known = true
		for _, es := range [][]snapshot.ConfigEntry{c.Source, c.Checkpoint, c.Heartbeat, c.Worker} {
			for _, e := range es {
				if e.Default {
					continue
				}
				keys = append(keys, e.Key)
				if kafka.IsSecurityProtocol(e.Key, e.Value) && e.Value != strings.ToUpper(e.Value) {
					x.LowerCaseProtocol = tristate.Yes
				}
				if e.Key == collected.KeyTopLevelProviders && strings.TrimSpace(e.Value) != "" {
					x.ConfigProviders = tristate.Yes
				}
			}
		}
	}
	if known {
		x.ConfigKeys = bugs.Known(keys)
	}
}

// worstTask returns the state and stack trace of the connector's least healthy task.
func worstTask(f *flow.Flow, connector string) (state, trace bugs.Fact[string]) {
	ts, st := f.Tasks.Get()
	if st != snapshot.Known {
		return
	}
	for _, t := range ts {
		if t.Connector != connector || t.Task < 0 {
			continue
		}
		if s, ok := state.Get(); !ok || s == "RUNNING" || t.State == snapshot.Failed {
			state, trace = bugs.Known(string(t.State)), bugs.Known(t.Trace)
		}
	}
	return state, trace
}

// KnownBugInputsOf returns the flow-level facts x, extended with this group partition's offsets, checkpoint and offset syncs.
func KnownBugInputsOf(row flow.GroupPartition, x bugs.FlowFacts) bugs.FlowFacts {
	x.Topic = bugs.Known(row.Topic)
	x.Compacted = row.IsSourceCompacted()
	x.PassesFilters = factToTristate(row.PassesCheckpointFilters())
	x.Committed, x.TargetCommitted = asBugFact(row.SourceOffset()), asBugFact(row.TargetOffset())
	c := row.Checkpoint()
	x.Checkpoint = mapFact(c, func(c snapshot.Checkpoint) bugs.OffsetPair {
		return bugs.OffsetPair{Upstream: c.Upstream, Downstream: c.Downstream}
	})
	if ps := row.SyncSummary(); ps.Known() {
		p, _ := ps.Get()
		x.NewestSync = bugs.Known(bugs.OffsetPair{Upstream: p.Newest.Upstream, Downstream: p.Newest.Downstream})
		x.SyncCount, x.SyncsRewound = bugs.Known(p.Count), tristate.Of(p.Rewinds > 0)
		if u, st := row.SourceOffset().Get(); st == snapshot.Known {
			x.GreedyTranslation = translationAsBugFact(flow.NewTranslator(mm2.Gen341, p.GreedySlots).Translate(u))
			x.TwoPointerTranslation = translationAsBugFact(flow.NewTranslator(mm2.Gen371, p.TwoPointerSlots).Translate(u))
		}
	} else if ps.Absent() {
		x.NewestSync, x.SyncCount = bugs.Absent[bugs.OffsetPair](), bugs.Known(int64(0))
	}
	x.SourceEnd, x.TargetEnd = asBugFact(flow.LogEnd(row.SourcePartition())), asBugFact(flow.LogEnd(row.TargetPartition()))
	if g, st := row.TargetGroup().Get(); st == snapshot.Known && g.State.ValueOr("").Active() {
		x.RanOnTarget = tristate.Yes
	}
	addChangeFacts(row, &x)
	return x
}

// addChangeFacts uses the previous snapshot to add how long the offsets have been unchanged, and whether the target offset was rewound.
func addChangeFacts(row flow.GroupPartition, x *bugs.FlowFacts) {
	earlier := row.Flow.InPreviousSnapshot()
	if earlier == nil {
		return
	}
	same := func(a, b snapshot.Fact[int64]) bool {
		v, st := a.Get()
		w, also := b.Get()
		return st == also && st != snapshot.Unknown && v == w
	}
	hasTargetChanged := !same(row.TargetEnd(), earlier.TargetEndOf(row.Topic, row.Part))
	if hasTargetChanged && !earlier.Dst.GroupHasMembers(row.Group) {
		return // the usual case with traffic, for which the previous offsets need not be looked up
	}
	previous, _ := row.InPreviousSnapshot()
	c, d := row.Checkpoint(), previous.Checkpoint()
	cv, _ := c.Get()
	dv, _ := d.Get()
	sameCheckpoint := c.State() == d.State() && !c.Unknown() && cv.Offset == dv.Offset
	if sameCheckpoint && !hasTargetChanged &&
		same(row.SourceOffset(), previous.SourceOffset()) &&
		same(row.TargetOffset(), previous.TargetOffset()) &&
		same(flow.LogEnd(row.SourcePartition()), flow.LogEnd(previous.SourcePartition())) {
		x.UnchangedFor = bugs.Known(time.Duration(row.Flow.Model.SnapshotEndMs-row.Flow.InPreviousSnapshot().Model.SnapshotEndMs) * time.Millisecond)
	}
	if g, st := previous.TargetGroup().Get(); st == snapshot.Known && g.State.ValueOr("").Active() {
		x.RanOnTarget = tristate.Yes
		// Consumers only commit forward. So if the target offset dropped to exactly the checkpoint's offset, MirrorMaker 2 rewound it.
		t, now := row.TargetOffset().Get()
		before, then := previous.TargetOffset().Get()
		if now == snapshot.Known && then == snapshot.Known && c.Known() {
			x.TargetRewound = tristate.Of(t < before && t == cv.Downstream)
		}
	}
}

func translationAsBugFact(a flow.SimulatedTranslation) bugs.Fact[int64] {
	switch {
	case !a.Known:
		return bugs.Fact[int64]{}
	case a.Untranslatable:
		return bugs.Absent[int64]()
	}
	return bugs.Known(a.TargetOffset)
}

func asBugFact[T any](f snapshot.Fact[T]) bugs.Fact[T] {
	return mapFact(f, func(v T) T { return v })
}

func mapFact[T, U any](f snapshot.Fact[T], to func(T) U) bugs.Fact[U] {
	v, st := f.Get()
	switch st {
	case snapshot.Known:
		return bugs.Known(to(v))
	case snapshot.Absent:
		return bugs.Absent[U]()
	}
	return bugs.Fact[U]{}
}

func factToTristate(f snapshot.Fact[bool]) tristate.Value {
	v, st := f.Get()
	if st != snapshot.Known {
		return tristate.Unknown
	}
	return tristate.Of(v)
}

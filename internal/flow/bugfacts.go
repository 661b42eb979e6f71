package flow

import (
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var bugFactsCache Cache[bugs.FlowFacts]

// KnownBugInputs returns the flow's version, settings, task states and log messages, which decide whether a known Kafka bug applies.
func (f *Flow) KnownBugInputs() bugs.FlowFacts {
	return bugFactsCache.PerFlow(f, findBugFacts)
}

func findBugFacts(f *Flow) bugs.FlowFacts {
	x := bugs.FlowFacts{MM2: f.PossibleReleases().Range}
	switch f.Mode {
	case mm2.ModeDedicated:
		x.Dedicated = tristate.Yes
	case mm2.ModeConnect:
		x.Dedicated = tristate.No
	}
	x.SyncGroupOffsets = f.boolSetting(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	x.ToleratesErrors = f.settingEquals(SourceConnectorClass, "errors.tolerance", "all")
	x.ExactlyOnce = f.settingEquals(WorkerComponent, "exactly.once.source.support", "enabled")
	x.NoRebalanceDelay = f.settingEquals(WorkerComponent, "scheduled.rebalance.max.delay.ms", "0")
	x.PolicyClass = f.stringSetting(SourceConnectorClass, "replication.policy.class")
	x.OffsetLagMax = f.intSetting(SourceConnectorClass, "offset.lag.max")
	if !f.Settings().isUnknown() {
		x.FlushInterval = bugs.Known(time.Duration(f.OffsetFlushDeadlineMs()) * time.Millisecond)
		x.EmitInterval = bugs.Known(time.Duration(f.CheckpointDeadlineMs()) * time.Millisecond)
		x.SyncInterval = bugs.Known(time.Duration(f.GroupSyncDeadlineMs()) * time.Millisecond)
	}
	f.addConfigKeyFacts(&x)
	x.SourceTask, x.SourceTrace = f.worstTask(SourceConnectorClass)
	x.CheckpointTask, x.CheckpointTrace = f.worstTask(CheckpointConnectorClass)
	if sy, st := f.Syncs.Get(); st == snapshot.Known {
		x.BadSyncRecord = tristate.Of(sy.BadCount > 0)
	}
	x.SourceNullOffset = f.hasNegativeCommit(f.Src)
	x.TargetNullOffset = f.hasNegativeCommit(f.Dst)
	for _, s := range f.Log.ValueOr(snapshot.LogSummary{}).Problems {
		// Ignore a problem last logged over a day ago, as it may have been fixed. The 14 hours allow for the log's unknown time zone.
		if logMatch, ok := bugs.LogMatchFromBugID(s.Kind); ok && (s.LastSeen == 0 || f.Model.SnapshotEndMs-s.LastSeen < DayMs+14*3_600_000) {
			x.Logs = append(x.Logs, logMatch)
		}
	}
	return x
}

func (s Settings) isUnknown() bool { return s.UnknownReason != nil }

func (f *Flow) boolSetting(connector, key string) tristate.Value {
	on, _, ok := f.BoolSetting(connector, key)
	if !ok {
		return tristate.Unknown
	}
	return tristate.Of(on)
}

// settingEquals reports whether a setting has the given value, ignoring case. It returns No for an unset setting.
func (f *Flow) settingEquals(connector, key, value string) tristate.Value {
	if connector == WorkerComponent && len(ConnectorConfig(f.Settings().Running, WorkerComponent))+len(ConnectorConfig(f.Settings().Configured, WorkerComponent)) == 0 {
		return tristate.Unknown // the Connect REST API does not expose worker settings
	}
	e, st := f.Setting(connector, key).Get()
	switch st {
	case snapshot.Known:
		return tristate.Of(strings.EqualFold(strings.TrimSpace(e.Value), value))
	case snapshot.Absent:
		return tristate.No
	}
	return tristate.Unknown
}

func (f *Flow) stringSetting(connector, key string) bugs.Fact[string] {
	return mapFact(f.Setting(connector, key), func(e snapshot.ConfigEntry) string { return strings.TrimSpace(e.Value) })
}

func (f *Flow) intSetting(connector, key string) bugs.Fact[int64] {
	w, ok := f.stringSetting(connector, key).Get()
	n, err := strconv.ParseInt(w, 10, 64)
	if !ok || err != nil {
		return bugs.Fact[int64]{}
	}
	return bugs.Known(n)
}

// addConfigKeyFacts adds the explicitly set config keys to x, and notes a lower-case security.protocol and any config providers.
func (f *Flow) addConfigKeyFacts(x *bugs.FlowFacts) {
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
				if strings.HasSuffix(e.Key, "security.protocol") && e.Value != strings.ToUpper(e.Value) && !strings.Contains(e.Value, "$") {
					x.LowerCaseProtocol = tristate.Yes
				}
				if e.Key == "config.providers" && strings.TrimSpace(e.Value) != "" {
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
func (f *Flow) worstTask(connector string) (state, trace bugs.Fact[string]) {
	ts, st := f.Tasks.Get()
	if st != snapshot.Known {
		return
	}
	for _, t := range ts {
		if t.Connector != connector || t.Task < 0 {
			continue
		}
		if s, ok := state.Get(); !ok || s == "RUNNING" || t.State == "FAILED" {
			state, trace = bugs.Known(t.State), bugs.Known(t.Trace)
		}
	}
	return state, trace
}

// hasNegativeCommit reports whether any group assigned to the checkpoint tasks has a negative committed offset on the cluster.
func (f *Flow) hasNegativeCommit(c *Cluster) tristate.Value {
	gs, st := c.Groups().Get()
	if st != snapshot.Known {
		return tristate.Unknown
	}
	out := tristate.No
	if f.Model.IsFromPaste() {
		out = tristate.Unknown // kafka-consumer-groups prints a negative offset like a missing one
	}
	for i := range gs {
		if f.AssignedGroups.Known() && !f.CheckpointTaskHasGroup(gs[i].ID) {
			continue
		}
		os, st := gs[i].Offsets.Get()
		if st == snapshot.Unknown {
			out = tristate.Unknown
		}
		for _, o := range os {
			if o.Offset < 0 {
				if f.AssignedGroups.Known() {
					return tristate.Yes
				}
				out = tristate.Unknown // the negative offset matters only if a checkpoint task handles this group, which is unknown
			}
		}
	}
	return out
}

// KnownBugInputs returns the flow-level facts x, extended with this group partition's offsets, checkpoint and offset syncs.
func (row GroupPartition) KnownBugInputs(x bugs.FlowFacts) bugs.FlowFacts {
	x.Topic = bugs.Known(row.Topic)
	if policy, st := row.Flow.TopicSetting(row.Flow.Src, row.Topic, "cleanup.policy").Get(); st == snapshot.Known {
		x.Compacted = tristate.Of(strings.Contains(policy.Value, "compact"))
	}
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
			x.GreedyTranslation = translationAsBugFact(newTranslator(mm2.Gen341, p.GreedySlots).translate(u))
			x.TwoPointerTranslation = translationAsBugFact(newTranslator(mm2.Gen371, p.TwoPointerSlots).translate(u))
		}
	} else if ps.Absent() {
		x.NewestSync, x.SyncCount = bugs.Absent[bugs.OffsetPair](), bugs.Known(int64(0))
	}
	x.SourceEnd, x.TargetEnd = asBugFact(logEnd(row.SourcePartition())), asBugFact(logEnd(row.TargetPartition()))
	if g, st := row.TargetGroup().Get(); st == snapshot.Known && g.State.ValueOr("").Active() {
		x.RanOnTarget = tristate.Yes
	}
	row.addChangeFacts(&x)
	return x
}

// addChangeFacts uses the previous snapshot to add how long the offsets have been unchanged, and whether the target offset was rewound.
func (row GroupPartition) addChangeFacts(x *bugs.FlowFacts) {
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
		same(logEnd(row.SourcePartition()), logEnd(previous.SourcePartition())) {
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

func translationAsBugFact(a SimulatedTranslation) bugs.Fact[int64] {
	switch {
	case !a.Known:
		return bugs.Fact[int64]{}
	case a.Untranslatable:
		return bugs.Absent[int64]()
	}
	return bugs.Known(a.TargetOffset)
}

func logEnd(p snapshot.Fact[snapshot.Partition]) snapshot.Fact[int64] {
	return p.ValueOr(snapshot.Partition{}).End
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

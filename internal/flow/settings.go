package flow

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

const (
	KeyHeartbeatInterval             = "emit.heartbeats.interval.seconds"
	SourceConnectorClass             = "MirrorSourceConnector"
	CheckpointConnectorClass         = "MirrorCheckpointConnector"
	HeartbeatConnectorClass          = "MirrorHeartbeatConnector"
	WorkerComponent                  = "worker"
	DefaultCheckpointIntervalSeconds = 60
)

// Settings is a flow's effective configuration: the running one if it is readable, otherwise the user's file. The snapshot already includes
// default values, marked as such.
type Settings struct {
	Running, Configured *snapshot.ConnectorConfigs
	UnknownReason       *snapshot.UnknownReason
	coverage            collected.Coverage
}

func resolveSettings(f *snapshot.Flow, coverage collected.Coverage) Settings {
	s := Settings{coverage: coverage}
	if c, st := f.RunningConfig.Get(); st == snapshot.Known {
		s.Running = &c
	}
	if c, st := f.FileConfig.Get(); st == snapshot.Known {
		s.Configured = &c
	}
	if s.Running == nil && s.Configured == nil {
		s.UnknownReason = f.RunningConfig.Reason()
		if s.UnknownReason == nil || !s.UnknownReason.IsRequestFailure() && f.FileConfig.Reason().IsRequestFailure() {
			s.UnknownReason = f.FileConfig.Reason()
		}
		if s.UnknownReason == nil {
			s.UnknownReason = &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "no configuration file was given, and MirrorMaker 2's internal topic " + f.WorkerName(mm2.ConfigStorageTopic) + " was not found on " + f.Target}
		}
	}
	return s
}

func ConnectorConfig(c *snapshot.ConnectorConfigs, connector string) []snapshot.ConfigEntry {
	if c == nil {
		return nil
	}
	switch connector {
	case SourceConnectorClass:
		return c.Source
	case CheckpointConnectorClass:
		return c.Checkpoint
	case HeartbeatConnectorClass:
		return c.Heartbeat
	}
	return c.Worker
}

func FindConfigEntry(es []snapshot.ConfigEntry, key string) *snapshot.ConfigEntry {
	for i := range es {
		if es[i].Key == key {
			return &es[i]
		}
	}
	return nil
}

// Setting returns the effective value of a key, with its file and line if the user's file has the same value.
func (f *Flow) Setting(connector, key string) snapshot.Fact[snapshot.ConfigEntry] {
	return f.Settings().Get(connector, key)
}

// Get returns a setting of a class of connectors. It is unknown if the flow has several of them, and they differ in it,
// or if the snapshot did not collect the key.
func (s Settings) Get(connector, key string) snapshot.Fact[snapshot.ConfigEntry] {
	if len(s.effective().SeveralOf(connector)) > 0 {
		return s.agreed(connector, key, func(own Settings) snapshot.Fact[snapshot.ConfigEntry] { return own.Get(connector, key) })
	}
	run, file := FindConfigEntry(ConnectorConfig(s.Running, connector), key), FindConfigEntry(ConnectorConfig(s.Configured, connector), key)
	switch {
	case run != nil && file != nil && run.Value == file.Value:
		return snapshot.KnownFact(*file)
	case run != nil:
		return snapshot.KnownFact(*run)
	case file != nil:
		return snapshot.KnownFact(*file)
	case s.UnknownReason != nil:
		return snapshot.UnknownFact[snapshot.ConfigEntry](s.UnknownReason)
	case connector == WorkerComponent:
		return s.coverage.Missing(collected.Worker, key)
	}
	return s.coverage.Missing(collected.Connector, key)
}

// BoolSetting returns a boolean setting. ok is false if it is unknown or not a boolean.
func (f *Flow) BoolSetting(connector, key string) (value bool, e snapshot.ConfigEntry, ok bool) {
	e, st := f.Setting(connector, key).Get()
	if st != snapshot.Known {
		return false, e, false
	}
	b, err := strconv.ParseBool(strings.ToLower(strings.TrimSpace(e.Value)))
	return b, e, err == nil
}

// SecondsSetting returns an interval setting, or def if it is unknown or invalid.
func (f *Flow) SecondsSetting(connector, key string, def int64) int64 {
	return f.nonNegativeSetting(connector, key, def)
}

// nonNegativeSetting returns an integer setting, or def if it is unknown, invalid or negative. Of several connectors it
// takes the highest, because a deadline or a bound must hold for all.
func (f *Flow) nonNegativeSetting(connector, key string, def int64) int64 {
	highest := int64(math.MinInt64)
	for _, own := range f.Settings().ofEach(connector) {
		n, err := strconv.ParseInt(strings.TrimSpace(own.Get(connector, key).OrZero().Value), 10, 64)
		if err != nil || n < 0 {
			n = def
		}
		highest = max(highest, n)
	}
	return highest
}

// DeadlineMarginMs is the time in ms added to each deadline below, to allow for scheduling delays and for taking the snapshot.
const DeadlineMarginMs = 5_000

// CheckpointDeadlineMs returns the time in ms within which a healthy task emits a checkpoint: two rounds plus a margin.
func (f *Flow) CheckpointDeadlineMs() int64 {
	return *f.emitBudget.get(func() int64 {
		return 2*f.CheckpointRound().Ms() + DeadlineMarginMs
	})
}

// StoppedCheckpointTaskLifetimeMs returns how long a checkpoint task may go on committing group offsets after Connect
// has replaced it. Its poll sleeps for one emit interval, and only then is the task stopped (KAFKA-15090, since the
// change of KAFKA-10792 in 2.8.0). The new task starts earlier, after task.shutdown.graceful.timeout.ms.
func (f *Flow) StoppedCheckpointTaskLifetimeMs() int64 { return f.CheckpointDeadlineMs() }

// GroupSyncDeadlineMs returns the time in ms within which a checkpoint is committed on the target: one interval to refresh the idle groups, one to
// sync their offsets, plus a margin.
func (f *Flow) GroupSyncDeadlineMs() int64 {
	return *f.commitBudget.get(func() int64 {
		return 2*1000*f.SecondsSetting(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsInterval, 60) + DeadlineMarginMs
	})
}

// GroupDiscoveryDeadlineMs returns the time in ms within which a new group is discovered and gets its first checkpoint.
func (f *Flow) GroupDiscoveryDeadlineMs() int64 {
	return 1000*f.SecondsSetting(CheckpointConnectorClass, mm2.KeyRefreshGroups, 600) + f.CheckpointDeadlineMs()
}

// TopicDiscoveryDeadlineMs returns the time in ms within which a new topic or partition is discovered.
func (f *Flow) TopicDiscoveryDeadlineMs() int64 {
	return 1000*f.SecondsSetting(SourceConnectorClass, mm2.KeyRefreshTopics, 600) + 2*DeadlineMarginMs
}

// OffsetFlushDeadlineMs returns the time in ms within which a source task commits its offsets, and so sends any queued offset syncs.
func (f *Flow) OffsetFlushDeadlineMs() int64 {
	return 2*f.OffsetFlushIntervalMs() + DeadlineMarginMs
}

func (f *Flow) OffsetFlushIntervalMs() int64 {
	return cmp.Or(f.nonNegativeSetting(WorkerComponent, mm2.KeyFlushInterval, 0), 60_000)
}

// KeyRebalanceDelay is how long Connect keeps the work of a worker that has left, in case it returns (KIP-415, 2.3.0). A worker that
// joins in its place idles meanwhile.
const KeyRebalanceDelay = "scheduled.rebalance.max.delay.ms"

func (f *Flow) RebalanceDelayMs() int64 {
	return f.nonNegativeSetting(WorkerComponent, KeyRebalanceDelay, 5*60_000)
}

// ConfigOrigin describes where a setting comes from, such as "file:line" or "default".
func ConfigOrigin(e snapshot.ConfigEntry) string {
	switch {
	case e.File != "" && e.Line > 0:
		return fmt.Sprintf("%s:%d", e.File, e.Line)
	case e.Default:
		return "default"
	case e.Rule != "" && e.Rule != snapshot.RuleStored:
		return e.Rule
	}
	return "running configuration"
}

// Values of offset.lag.max.

const (
	DefaultOffsetLagMax = syncstore.DefaultLagMax
	// HugeOffsetLagMax is an offset.lag.max so large that a partition gets hardly any offset sync after its first one.
	HugeOffsetLagMax = 1_000_000
)

func (f *Flow) OffsetLagMax() (n int64, e snapshot.ConfigEntry) {
	return f.nonNegativeSetting(SourceConnectorClass, mm2.KeyOffsetLagMax, DefaultOffsetLagMax), f.Setting(SourceConnectorClass, mm2.KeyOffsetLagMax).ValueOr(e)
}

// LegacyKeyNames maps a config key to its name before 2.7, which is accepted up to 3.9.
var LegacyKeyNames = map[string]string{mm2.KeyTopicsExclude: "topics.blacklist", mm2.KeyGroupsExclude: "groups.blacklist"}

// ConnectorName returns the connector's name on Kafka Connect, or its class in dedicated mode.
func (f *Flow) ConnectorName(class string) string {
	switch {
	case class == SourceConnectorClass && f.SourceConnector != "":
		return f.SourceConnector
	case class == CheckpointConnectorClass && f.CheckpointConnector != "":
		return f.CheckpointConnector
	}
	return class
}

// TaskStartupMs returns the time in ms that MirrorMaker 2 needs from startup until its tasks run.
func (f *Flow) TaskStartupMs() int64 { return 30_000 }

func (f *Flow) RunsOnConnect() bool {
	return f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeStrimzi || f.Mode == mm2.ModeMSKConnect
}

var SourceAndCheckpointConnectors = []string{SourceConnectorClass, CheckpointConnectorClass}

// ConnectorsUsingKey returns the flow's connectors that use a config key, or "worker" for a worker setting.
func (f *Flow) ConnectorsUsingKey(key string) []string {
	k, ok := conf.LookupMM2Key(key)
	if ok && k.ReadBy&(conf.SourceConnector|conf.CheckpointConnector|conf.HeartbeatConnector) == 0 {
		return []string{WorkerComponent}
	}
	var out []string
	for _, c := range []struct {
		r    conf.Component
		name string
	}{{conf.SourceConnector, SourceConnectorClass}, {conf.CheckpointConnector, CheckpointConnectorClass}, {conf.HeartbeatConnector, HeartbeatConnectorClass}} {
		if ok && k.ReadBy&c.r != 0 && (c.r != conf.HeartbeatConnector || len(ConnectorConfig(f.Settings().Configured, HeartbeatConnectorClass)) > 0 && f.Mode == mm2.ModeStrimzi) {
			out = append(out, c.name)
		}
	}
	if len(out) == 0 && strings.HasPrefix(key, "source.consumer.") {
		return []string{SourceConnectorClass}
	}
	if len(out) == 0 {
		return []string{CheckpointConnectorClass}
	}
	return out
}

// StrimziResource returns the flow's KafkaMirrorMaker2 resource, or a placeholder named "NAME". Suggested fixes must edit this resource:
// within two minutes, the Strimzi operator reverts changes made any other way, such as through Connect's REST API.
func (f *Flow) StrimziResource() snapshot.StrimziResource {
	if f.Resource == nil {
		return snapshot.StrimziResource{APIVersion: "kafka.strimzi.io/v1beta2", Name: "NAME"}
	}
	return *f.Resource
}

func StrimziConnectorField(connector string) string {
	switch connector {
	case SourceConnectorClass:
		return "sourceConnector"
	case HeartbeatConnectorClass:
		return "heartbeatConnector"
	}
	return "checkpointConnector"
}

// VersionOrigin returns where the snapshot's MirrorMaker 2 version came from, by default the --mm2-version flag.
func (f *Flow) VersionOrigin() string { return cmp.Or(f.Model.Snap.MM2VersionFrom, "--mm2-version") }

func (s Settings) IsUnknown() bool { return s.UnknownReason != nil }

// SettingEquals reports whether a setting has the given value, ignoring case. It returns No for an unset setting.
func (f *Flow) SettingEquals(connector, key, value string) tristate.Value {
	if connector == WorkerComponent && len(ConnectorConfig(f.Settings().Running, WorkerComponent))+len(ConnectorConfig(f.Settings().Configured, WorkerComponent)) == 0 {
		return tristate.Unknown // the Connect REST API does not expose worker settings
	}
	e, st := f.Setting(connector, key).Get()
	switch {
	case st == snapshot.Known && !e.Hidden:
		return tristate.Of(strings.EqualFold(strings.TrimSpace(e.Value), value))
	case st == snapshot.Absent:
		return tristate.No
	}
	return tristate.Unknown
}

// PolicyOf returns the replication policy in the settings of one connector.
func (f *Flow) PolicyOf(connector string) (mm2.Policy, bool) {
	class, known := f.Setting(connector, mm2.KeyPolicyClass).Value()
	if !known {
		return mm2.Policy{}, false
	}
	separator, hasSeparator := f.Setting(connector, mm2.KeySeparator).Value()
	inInternalNames, _, hasFlag := f.BoolSetting(connector, mm2.KeyInternalSeparator)
	config := mm2.PolicyConfig{
		Class:                    class.Value,
		Separator:                separator.Value,
		SeparatorSet:             hasSeparator && !separator.Default,
		InternalSeparatorEnabled: !hasFlag || inInternalNames,
		SourceAlias:              f.Source,
	}
	return mm2.NewPolicy(config, f.PossibleReleases().Version), true
}

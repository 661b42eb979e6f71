package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// factorKey names a topic's replication factor setting and the connector or worker that creates that topic.
type factorKey struct {
	component conf.Component
	name      string
	internal  bool // the topic is the offset-syncs or checkpoints topic, which offset translation needs
}

var factorKeys = []factorKey{
	{conf.SourceConnector, "offset-syncs.topic.replication.factor", true},
	{conf.CheckpointConnector, "checkpoints.topic.replication.factor", true},
	{conf.HeartbeatConnector, "heartbeats.topic.replication.factor", false},
	{conf.SourceConnector, "replication.factor", false},
	{conf.Worker, "offset.storage.replication.factor", false},
	{conf.Worker, "config.storage.replication.factor", false},
	{conf.Worker, "status.storage.replication.factor", false},
}

// replicationFactor is an effective replication factor, with what the files reveal about the size of the topic's cluster.
type replicationFactor struct {
	factorKey
	n                  int64
	setting            conf.EffectiveSetting
	clusterAlias       string // alias of the cluster that hosts the topic
	bootstrapAddresses int64  // number of bootstrap addresses of that cluster; 0 if unknown
	highestOnCluster   int64  // highest value among the keys <clusterAlias>.*replication.factor in mm2.properties; 0 if none
	highestInFlow      int64  // highest factor set explicitly for the flow
}

// topicNotCreated describes the impact of a replication factor above the number of brokers. MirrorMaker 2 creates its topics in a startup
// job, and keeps running if that job fails.
const topicNotCreated = "With fewer brokers than that, the topic cannot be created: one ERROR is logged, " +
	"and the topic is then either missing or auto-created with the broker's defaults."

// checkReplicationFactors reports replication factors that look too high or too low. The files do not prove the broker count, so a factor
// counts as too high only if other factors or the number of bootstrap addresses suggest a smaller cluster.
func (l *linter) checkReplicationFactors(f *flow) {
	if !f.runs() {
		return
	}
	highest := l.highestFactor(f)
	for _, k := range factorKeys {
		r, known := l.factorOf(f, k)
		r.highestInFlow = highest
		switch {
		case !known:
		case r.setting.IsDefault():
			if r.exceedsExplicitFactors() && f.isComplete(r.component) && l.hintsAtClusterSize(f, r) {
				l.reportDefaultFactor(f, r)
			}
		case r.losesTopicWithOneBroker():
			l.reportLowFactor(f, r)
		case r.exceedsBrokers():
			l.reportHighFactor(f, r)
		case r.internal && r.n > 1 && r.clusterAlias == f.Target && l.targetIsOneBroker(f):
			r.highestOnCluster = 1
			l.reportHighFactor(f, r)
		}
	}
}

// targetIsOneBroker guesses whether the target is a single broker. It returns true if the target has one bootstrap address, the source has
// several, and both replication.factor and offset.storage.replication.factor are 1.
func (l *linter) targetIsOneBroker(f *flow) bool {
	copies, _, _ := l.intValue(f, conf.SourceConnector, "replication.factor")
	offsets, _, _ := l.intValue(f, conf.Worker, "offset.storage.replication.factor")
	listed := func(alias string) int { return countBootstrapAddresses(f.setup.cluster(alias).Bootstrap.Value) }
	return copies == 1 && offsets == 1 && listed(f.Target) == 1 && listed(f.Source) > 1
}

// highestFactor returns the highest replication factor set explicitly for the flow, ignoring -1 (the broker default).
func (l *linter) highestFactor(f *flow) int64 {
	highest := int64(0)
	for _, k := range factorKeys {
		if n, e, ok := l.intValue(f, k.component, k.name); f.HasComponent(k.component) && ok && !e.IsDefault() {
			highest = max(highest, n)
		}
	}
	return highest
}

// hintsAtClusterSize reports whether the flow's explicit factors say anything about the cluster of r's topic. The offset-syncs topic is the only
// one on the source, and its factor says nothing about the target, where the replicated data is.
func (l *linter) hintsAtClusterSize(f *flow, r replicationFactor) bool {
	return r.clusterAlias != f.Target || slices.ContainsFunc(factorKeys, func(k factorKey) bool {
		other, known := l.factorOf(f, k)
		return known && !other.setting.IsDefault() && other.clusterAlias == f.Target
	})
}

// factorOf returns an effective replication factor, and false if it is unknown or the topic is unused.
func (l *linter) factorOf(f *flow, k factorKey) (replicationFactor, bool) {
	n, e, ok := l.intValue(f, k.component, k.name)
	emits, _, known := l.boolValue(f, conf.CheckpointConnector, keyEmitCheckpoints)
	unused := k.component == conf.CheckpointConnector && known && !emits
	if !f.HasComponent(k.component) || !ok || n < 1 || unused {
		return replicationFactor{}, false
	}
	on := f.Target
	if k.name == "offset-syncs.topic.replication.factor" && !f.syncsOnTarget() {
		on = f.Source
	}
	return replicationFactor{factorKey: k, n: n, setting: e, clusterAlias: on,
		bootstrapAddresses: int64(countBootstrapAddresses(f.setup.cluster(on).Bootstrap.Value)), highestOnCluster: f.setup.highestFactorOn(on)}, true
}

func (f *flow) syncsOnTarget() bool {
	v, _ := f.StringSetting(conf.SourceConnector, "offset-syncs.topic.location")
	return v == string(mm2.OnTarget)
}

func (s *setup) highestFactorOn(alias string) int64 {
	if s.props == nil {
		return 0
	}
	highest := int64(0)
	for _, e := range s.props.EntriesWithPrefix(alias + ".") {
		n, err := strconv.ParseInt(strings.TrimSpace(e.Value), 10, 16)
		if err == nil && strings.HasSuffix(e.Key, "replication.factor") {
			highest = max(highest, n)
		}
	}
	return highest
}

// exceedsExplicitFactors reports whether the factor exceeds both the number of bootstrap addresses and every explicitly set factor.
func (r replicationFactor) exceedsExplicitFactors() bool {
	matters := r.internal || r.name == "replication.factor"
	return matters && r.highestInFlow > 0 && r.highestInFlow < r.n && r.bootstrapAddresses < r.n
}

func (r replicationFactor) isWorkerTopic() bool { return r.component == conf.Worker }

// losesTopicWithOneBroker reports whether an important topic has one replica although the cluster appears to have several brokers.
func (r replicationFactor) losesTopicWithOneBroker() bool {
	matters := r.internal || r.name == "offset.storage.replication.factor" || r.name == "replication.factor"
	othersAreHigher := r.highestInFlow > 1 && r.highestOnCluster != 1 && (r.internal || r.isWorkerTopic())
	return r.n == 1 && matters && (r.bootstrapAddresses > 1 || othersAreHigher)
}

func (r replicationFactor) exceedsBrokers() bool {
	return !r.isWorkerTopic() && r.bootstrapAddresses > 0 && r.n > r.bootstrapAddresses && (r.bootstrapAddresses >= 3 || r.exceedsOthers())
}

func (r replicationFactor) exceedsOthers() bool {
	return r.highestOnCluster > 0 && r.highestOnCluster < r.n
}

func (r replicationFactor) describeBrokerCount() string {
	return fmt.Sprintf("the bootstrap servers of %s list %s", r.clusterAlias, finding.CountWithNoun(int(r.bootstrapAddresses), "broker"))
}

func (l *linter) reportDefaultFactor(f *flow, r replicationFactor) {
	fixes := f.addSettingFix(r.component, r.name, fmt.Sprint(max(r.highestInFlow, r.bootstrapAddresses)))
	fixes[0].Text += fmt.Sprintf(" Do this only if %s has fewer than %d brokers, which the files do not show.", r.clusterAlias, r.n)
	l.add(draft{slug: slugs.ReplicationFactorDefault, severity: finding.Warning, at: f.locate(r.component, r.setting, r.name),
		flow: f.Name(),
		cause: fmt.Sprintf("%s is not set and defaults to %d, while every other replication factor is at most %d.",
			r.name, r.n, r.highestInFlow),
		consequence: topicNotCreated, fixes: fixes})
}

func (l *linter) reportLowFactor(f *flow, r replicationFactor) {
	sev, why := finding.Info, r.describeBrokerCount()
	if r.internal {
		sev = finding.Warning
	}
	if r.bootstrapAddresses <= 1 {
		why = fmt.Sprintf("other topics have a replication factor of %d", r.highestInFlow)
	}
	at := f.locate(r.component, r.setting, r.name)
	l.add(draft{slug: slugs.ReplicationFactorLow, severity: sev, at: at, flow: f.Name(),
		cause:       fmt.Sprintf("%s is 1, although %s: losing one broker loses the topic.", r.name, why),
		consequence: "Without offset syncs and checkpoints no offsets are translated, and the lost records cannot be recovered.",
		fixes:       f.setup.changeValueFix(at, fmt.Sprint(max(min(r.bootstrapAddresses, 3), r.highestInFlow, 2)))})
}

func (l *linter) reportHighFactor(f *flow, r replicationFactor) {
	sev, why := finding.Warning, r.describeBrokerCount()
	if r.exceedsOthers() {
		why += fmt.Sprintf(", and the other topics there have a replication factor of %d", r.highestOnCluster)
		if r.internal {
			sev = finding.Error
		}
	}
	at := f.locate(r.component, r.setting, r.name)
	l.add(draft{slug: slugs.ReplicationFactorTooHigh, severity: sev, at: at, flow: f.Name(),
		cause:       fmt.Sprintf("%s is %d, but the topic is on %s, and %s.", r.name, r.n, r.clusterAlias, why),
		consequence: topicNotCreated,
		fixes:       f.setup.changeValueFix(at, fmt.Sprint(r.bootstrapAddresses))})
}

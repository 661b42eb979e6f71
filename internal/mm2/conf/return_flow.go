package conf

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var (
	// InheritedByReturnFlow are the settings that a new return flow takes from the opposite one, unless it has its own.
	InheritedByReturnFlow = []string{mm2.KeyPolicyClass, mm2.KeySeparator, mm2.KeyInternalSeparator, mm2.KeyOffsetSyncsLocation,
		"replication.factor", "offset-syncs.topic.replication.factor", "checkpoints.topic.replication.factor"}
	// OffInReturnFlow are false in a new return flow, so that it leaves the topic settings, ACLs and groups of its target alone.
	OffInReturnFlow = []string{mm2.KeySyncTopicConfigs, "sync.topic.acls.enabled", mm2.KeySyncGroupOffsetsEnabled}
)

// ReturnFlow returns the flow against f as it is after a failback of all that f includes, as far as names and ACLs go.
func (d *Deployment) ReturnFlow(f *Flow) *Flow {
	back := newReturnConnector(f)
	if listed, isListed := d.Flow(back.Name()); isListed && listed.HasComponent(SourceConnector) {
		back = new(*listed)
	}
	own, _ := back.settingsOf(SourceConnector)
	own = maps.Clone(own)
	own.put(mm2.KeyTopics, f.TopicFilterSettings(SourceConnector).Include)
	if !back.Enabled {
		for _, key := range InheritedByReturnFlow {
			if e, isSet := f.ExplicitSetting(SourceConnector, key); isSet {
				own.putIfAbsent(key, e)
			}
		}
		for _, key := range OffInReturnFlow {
			own.put(key, EffectiveSetting{Value: "false"})
		}
	}
	back.Enabled, back.base, back.perConnector = true, own, maps.Clone(back.perConnector)
	if back.perConnector != nil {
		back.perConnector[SourceConnector] = own
	}
	return back
}

// newReturnConnector returns a source connector on the workers of f or, on Strimzi, in a resource of its own.
func newReturnConnector(f *Flow) *Flow {
	own := settings{}
	own.put(mm2.KeySourceAlias, EffectiveSetting{Value: f.Target})
	own.put(mm2.KeyTargetAlias, EffectiveSetting{Value: f.Source})
	back := &Flow{Source: f.Target, Target: f.Source, worker: f.worker, version: f.version}
	back.perConnector = map[Component]settings{SourceConnector: own}
	if mirror := f.StrimziMirror; mirror != nil {
		name := mm2.ReturnName(mirror.Name)
		back.StrimziMirror = &StrimziMirror{APIVersion: mirror.APIVersion, Namespace: mirror.Namespace, Name: name, ConnectClusterAlias: back.Target}
		back.worker = maps.Clone(f.worker)
		for _, key := range mm2.WorkerNames {
			back.worker.put(key.Key(), EffectiveSetting{Value: key.InGroup(name)})
		}
	}
	return back
}

// WorkerCluster returns the alias of the cluster that holds the worker's group and storage topics. That is the target,
// unless the settings show otherwise.
func (d *Deployment) WorkerCluster(f *Flow) string {
	if f.StrimziMirror != nil && f.StrimziMirror.ConnectClusterAlias != "" {
		return f.StrimziMirror.ConnectClusterAlias
	}
	servers, _ := f.StringSetting(Worker, "bootstrap.servers")
	isOfWorker := func(server string) bool { return slices.Contains(mm2.SplitList(servers), server) }
	for _, c := range d.Clusters {
		if c.Alias == f.Source && slices.ContainsFunc(mm2.SplitList(c.Bootstrap.Value), isOfWorker) {
			return f.Source
		}
	}
	return f.Target
}

package conf

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ReturnFlow returns the flow that a failback would set up against f, as far as names and ACLs go. It may get any topic
// that f includes, and leaves the group offsets, topic settings and ACLs of its target alone.
//
// A dedicated MirrorMaker 2 has a worker for each direction. On Connect, the flow is a source connector on the workers of
// f. On Strimzi, it is a resource of its own.
func (d *Deployment) ReturnFlow(f *Flow) *Flow {
	original, _ := f.settingsOf(SourceConnector)
	own := settings{}
	maps.Copy(own, original)
	for key, value := range map[string]string{
		mm2.KeySourceAlias:             f.Target,
		mm2.KeyTargetAlias:             f.Source,
		mm2.KeySyncTopicConfigs:        "false",
		"sync.topic.acls.enabled":      "false",
		mm2.KeySyncGroupOffsetsEnabled: "false",
	} {
		own.put(key, EffectiveSetting{Value: value})
	}
	back := &Flow{Source: f.Target, Target: f.Source, Enabled: true, base: own, worker: f.worker, version: f.version}
	if disabled, isListed := d.Flow(back.Name()); isListed && f.perConnector == nil {
		back.HasHerder, back.worker = true, disabled.worker
		return back
	}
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

package collect

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Workers returns the worker of a configured flow and, in dedicated mode, that of the opposite direction.
func Workers(d *conf.Deployment, f *conf.Flow) []snapshot.Worker {
	workerOf := func(of *conf.Flow) snapshot.Worker {
		var all []snapshot.ConfigEntry
		for _, e := range of.ExplicitSettings(conf.Worker) {
			all = append(all, snapshot.ConfigEntry{Key: e.Key, Value: e.Value, File: e.File, Line: e.Line, Rule: string(e.Rule)})
		}
		return snapshot.Worker{Cluster: of.Target, IsOpposite: of != f, Settings: settingsOfStart(all)}
	}
	workers := []snapshot.Worker{workerOf(f)}
	if f.StrimziMirror != nil {
		workers[0].Cluster = cmp.Or(f.StrimziMirror.ConnectClusterAlias, f.Target)
		return workers
	}
	for _, other := range d.Flows {
		if other.Source == f.Target && other.Target == f.Source && other.HasHerder {
			workers = append(workers, workerOf(other))
		}
	}
	return workers
}

// WorkerFromFile returns the Connect worker of a flow. Its Cluster is empty unless it shares a bootstrap server with the
// connectors' target or source.
func WorkerFromFile(file string, text []byte, f *snapshot.Flow, connectors []MirrorConnector) snapshot.Worker {
	parsed, _ := conf.ParseSettings(file, text)
	var all []snapshot.ConfigEntry
	values := map[string]string{}
	for _, e := range parsed.EffectiveEntries() {
		all, values[e.Key] = append(all, snapshot.ConfigEntry{Key: e.Key, Value: e.Value, File: file, Line: e.Line}), e.Value
	}
	w := snapshot.Worker{Settings: settingsOfStart(all), Principal: security.PrincipalOf(propertiesUnder("", values))}
	isOfWorker := func(server string) bool { return slices.Contains(mm2.SplitList(values["bootstrap.servers"]), server) }
	var producers []string
	for _, m := range connectorsOfFlow(f.Source, f.Target, connectors) {
		producer := append(propertiesUnder("producer.", values), propertiesUnder("producer.override.", m.Properties)...)
		producers = append(producers, security.PrincipalOf(producer))
		switch {
		case slices.ContainsFunc(mm2.SplitList(m.Properties["target.cluster.bootstrap.servers"]), isOfWorker):
			w.Cluster = f.Target
		case slices.ContainsFunc(mm2.SplitList(m.Properties["source.cluster.bootstrap.servers"]), isOfWorker):
			w.Cluster = f.Source
		}
	}
	if areAllSame := len(slices.Compact(producers)) == 1; areAllSame {
		w.ProducerPrincipal = producers[0]
	}
	return w
}

// settingsOfStart keeps the settings that the needs of a worker's steps ask for, and adds their defaults.
func settingsOfStart(all []snapshot.ConfigEntry) []snapshot.ConfigEntry {
	kept := map[string]snapshot.ConfigEntry{}
	for key, value := range steps.WorkerDefaults {
		kept[key] = snapshot.ConfigEntry{Key: key, Value: value, Default: true}
	}
	for _, e := range all {
		isOfTopic := slices.ContainsFunc(steps.StorageTopics, func(r steps.Resource) bool {
			return strings.HasPrefix(e.Key, steps.Creations[r].Prefix)
		})
		isNeeded := isOfTopic || steps.WorkerDefaults[e.Key] != "" || e.Key == "group.id" || e.Key == mm2.KeyExactlyOnce
		if isNeeded && !strings.Contains(mm2.RedactMessage(e.Key+"="+e.Value), secret.Mask) {
			kept[e.Key] = e
		}
	}
	return slices.SortedFunc(maps.Values(kept), func(a, b snapshot.ConfigEntry) int { return cmp.Compare(a.Key, b.Key) })
}

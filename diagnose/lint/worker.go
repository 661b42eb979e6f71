package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

type workerFile struct {
	file  string
	props *confdoc.Properties
}

func (w workerFile) at(key string) location {
	e, ok := w.props.Lookup(key)
	if !ok {
		return location{file: w.file, line: 1, col: 1, key: key}
	}
	return location{w.file, e.Line, e.Column, e.Key}
}

var storageTopics = []string{"offset.storage.topic", "config.storage.topic", "status.storage.topic"}

// checkWorkerFiles checks Connect worker properties files, alone and against each other. If there is just one, s is assumed to use it.
func (l *linter) checkWorkerFiles(s *setup) {
	for i, w := range l.workerFiles {
		for j, key := range storageTopics {
			for _, other := range storageTopics[:j] {
				if v := strings.TrimSpace(w.props.Value(key)); v != "" && v == strings.TrimSpace(w.props.Value(other)) {
					l.add(draft{slug: slugs.WorkerGroupCollision, severity: finding.Error, at: w.at(key),
						cause:       fmt.Sprintf("%s and %s are the same topic, %s, so the worker treats its own records as invalid.", other, key, v),
						consequence: "The worker does not start, or loses connectors and offsets.",
						fixes:       s.textOnlyFix("Use a separate topic for each of the three."), otherLocations: []location{w.at(other)}})
				}
			}
		}
		for _, o := range l.workerFiles[:i] {
			if !sameCluster(conf.Cluster{Bootstrap: conf.EffectiveSetting{Value: w.props.Value("bootstrap.servers")}},
				conf.Cluster{Bootstrap: conf.EffectiveSetting{Value: o.props.Value("bootstrap.servers")}}) {
				continue
			}
			if v := strings.TrimSpace(w.props.Value("group.id")); v == strings.TrimSpace(o.props.Value("group.id")) {
				continue // workers with the same group.id are meant to share storage topics
			}
			for _, key := range storageTopics {
				if v := strings.TrimSpace(w.props.Value(key)); v != "" && v == strings.TrimSpace(o.props.Value(key)) {
					l.add(draft{slug: slugs.WorkerGroupCollision, severity: finding.Error, at: w.at(key),
						cause:       fmt.Sprintf("Workers of two different groups on one cluster share %s = %s.", key, v),
						consequence: "They overwrite each other's connectors and offsets.",
						fixes:       s.textOnlyFix("Give each Connect cluster its own topics."), otherLocations: []location{o.at(key)}})
				}
			}
		}
	}
	if len(l.workerFiles) != 1 {
		return
	}
	w := l.workerFiles[0]
	s.worker = &w
	s.SetWorkerConfig(w.file, w.props)
	if bootstrap := w.props.Value("bootstrap.servers"); !isUnresolved(bootstrap) {
		for _, f := range s.flows {
			l.checkWorkerCluster(f, conf.SourceConnector, bootstrap, w.at("bootstrap.servers"))
		}
	}
}

// checkManagedWorker checks the cluster to which MSK Connect attaches a connector's worker. Two equal Terraform references are the same cluster.
func (l *linter) checkManagedWorker(f *flow, c conf.Connector) {
	if at := c.WorkerBootstrap; at != nil && c.Component != conf.HeartbeatConnector && at.Value.ScalarText() != confdoc.TerraformExpression {
		l.checkWorkerCluster(f, c.Component, at.Value.ScalarText(), location{c.File, at.Line, at.Column, at.Key})
	}
}

// checkWorkerCluster reports a worker whose bootstrap servers are those of the flow's source.
func (l *linter) checkWorkerCluster(f *flow, component conf.Component, bootstrap string, at location) {
	s, worker := f.setup, conf.Cluster{Bootstrap: conf.EffectiveSetting{Value: bootstrap}}
	_, elsewhere := f.ExplicitSetting(component, "producer.override.bootstrap.servers")
	if elsewhere || !sameCluster(worker, s.cluster(f.Source)) || sameCluster(worker, s.cluster(f.Target)) {
		return
	}
	l.add(draft{slug: slugs.ConnectClusterNotTarget, severity: finding.Error, at: at,
		flow: f.Name(), cause: fmt.Sprintf("The worker is connected to %s, the source of %s, "+
			"and a worker writes its connectors' records to its own cluster.", f.Source, f.Name()),
		consequence: "Data and checkpoints go to the wrong cluster.",
		fixes:       s.textOnlyFix("Run the connectors on a worker that is connected to %s.", f.Target)})
}

// checkWorkerConverter checks the worker's converter, for a connector that sets none of its own.
func (l *linter) checkWorkerConverter(f *flow, component conf.Component, key string) {
	e, ok := f.setup.worker.props.Lookup(key)
	class := strings.TrimSpace(e.Value)
	switch {
	case !ok || isUnresolved(class) || strings.HasSuffix(class, byteArray) || class == "ByteArray":
		return // a worker without a converter fails at startup with a clear error
	}
	at := f.at[component]
	at.key = key
	l.add(draft{slug: slugs.ConverterMissing, severity: finding.Error, at: at, flow: f.Name(),
		cause: fmt.Sprintf("The %s has no %s, and the worker's is %s (%s). MirrorMaker 2 handles records as raw bytes, "+
			"and this converter re-encodes them.", component, key, shortName(class), f.setup.worker.at(key)),
		consequence: "Data and checkpoints become unreadable.",
		fixes:       f.addSettingFix(component, key, "org.apache.kafka.connect.converters."+byteArray), otherLocations: []location{f.setup.worker.at(key)}})
}

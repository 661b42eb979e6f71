package input

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// addConfiguration loads a file that was recognized as a configuration.
func (l *LoadedFiles) addConfiguration(file loader.File) error {
	name, kind := file.Name, loader.KindOf(file.Bytes)
	l.Configs = append(l.Configs, file)
	hasMainFile := l.Deployment != nil || l.Snapshot != nil
	if kind == loader.DedicatedFile && (hasMainFile || len(l.Strimzi) > 0) {
		return problem.Usagef("%s: only one configuration or snapshot can be diagnosed at a time, and %s was already "+
			"given; mm2doctor check takes several. If this is a log, its lines need a timestamp and a level, as log4j "+
			"writes them", name, l.MainFileName)
	}

	c, err := loader.LoadExact(file, l.Version)
	_, isUnparsable := errors.AsType[*confdoc.SyntaxError](err)
	if hasMainFile && !isUnparsable && (kind == loader.StrimziFile || len(c.Strimzi) > 0) {
		return problem.Usagef("%s: only one configuration or snapshot can be diagnosed at a time", name)
	}
	if err != nil {
		return problem.Wrap(problem.Usage, err)
	}

	switch kind {
	case loader.WorkerFile: // it defines no flow; the connectors' JSON does
		l.Workers, l.worker = append(l.Workers, file), c.Worker
		return nil
	case loader.DedicatedFile:
		l.Deployment = c.Dedicated
	case loader.TerraformFile:
		l.Connectors = append(l.Connectors, collect.ConnectorsFromConfigs(c.Connectors)...)
	case loader.ConnectorFile:
		found := collect.ParseConnectors(c.Documents)
		if len(found) == 0 {
			return problem.Usagef("%s: this JSON is neither a snapshot nor a MirrorMaker 2 connector configuration "+
				"(connector.class); specify an mm2.properties, connector JSON, or --source and --target", name)
		}
		l.Connectors = append(l.Connectors, found...)
	}
	l.Strimzi = append(l.Strimzi, c.Strimzi...)
	l.connectorConfigs = append(l.connectorConfigs, c.Connectors...)
	l.MainFileName = name
	return nil
}

// UseRunningConnectors replaces the connectors from files with those that a Connect cluster runs.
func (l *LoadedFiles) UseRunningConnectors(worker collect.ConnectWorker, connectors []collect.MirrorConnector) error {
	l.Connectors, l.connectorConfigs, l.Configs = nil, nil, slices.Clone(l.Workers)
	if l.Version.IsZero() {
		l.Version = mm2.LowestApacheReleaseOf(worker.Version)
	}
	for _, c := range connectors {
		document, err := json.Marshal(map[string]any{"name": c.Name, "config": c.Properties})
		if err != nil {
			return err
		}
		if err := l.addConfiguration(loader.File{Name: "connector " + c.Name, Bytes: document}); err != nil {
			return err
		}
	}
	l.MainFileName = "the Connect cluster at " + worker.URL
	return nil
}

// ConnectDeployment resolves the connectors together with their worker's properties. It returns nil if there are none.
func (l *LoadedFiles) ConnectDeployment() *conf.Deployment {
	if len(l.connectorConfigs) == 0 {
		return nil
	}
	d := conf.ResolveConnectors(l.connectorConfigs, l.Version)
	if len(l.Workers) == 1 { // with several workers, it is unknown which one runs a flow
		d.SetWorkerConfig(l.worker.File, l.worker.Properties)
	}
	return d
}

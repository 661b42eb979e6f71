package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/drift"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ConfigFiles holds all settings of the user's files, with their secrets. The collector compares them with the running
// settings, because a snapshot keeps the values of only a few.
type ConfigFiles struct {
	Deployment *conf.Deployment // mm2.properties or Strimzi resources; may be nil
	Connectors []MirrorConnector
}

// differencesFrom compares the connectors that run a flow with their files.
func (files ConfigFiles) differencesFrom(f *snapshot.Flow, running []MirrorConnector, v mm2.Version) (all []snapshot.DifferingSetting) {
	for _, m := range running {
		name := ""
		if m.isOneOfSeveral(running) {
			name = m.Name
		}
		for _, key := range files.differingKeys(f, m, running, v) {
			all = append(all, snapshot.DifferingSetting{Connector: m.Class, Name: name, Key: key})
		}
	}
	return all
}

func (files ConfigFiles) differingKeys(f *snapshot.Flow, m MirrorConnector, running []MirrorConnector, v mm2.Version) []string {
	component := componentByClass[m.Class]
	if files.Deployment != nil {
		if configured, isInFile := files.Deployment.Flow(f.Name()); isInFile {
			return drift.OfFlow(configured, component, m.settingsInEffect(), v)
		}
	}
	inFiles := connectorsOfFlow(f.Source, f.Target, files.Connectors)
	for _, file := range inFiles {
		isOnlyPair := !m.isOneOfSeveral(running) && !file.isOneOfSeveral(inFiles)
		if file.Class == m.Class && (file.Name == m.Name || isOnlyPair) {
			return drift.OfConnector(component, file.Properties, m.settingsInEffect(), v)
		}
	}
	return nil
}

// storedConnectors returns the connectors in a worker's config topic.
func storedConnectors(recs map[string]configRecord) (connectors []MirrorConnector) {
	for _, class := range connectorClasses {
		if stored := recs["connector-"+class].value; stored != nil {
			m := MirrorConnector{Class: class, Properties: stored.Properties, task: storedTask(recs, class)}
			connectors = append(connectors, m)
		}
	}
	return connectors
}

package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func newConnectSetup(all *fileSet, c loader.Connect) *setup {
	s := &setup{
		Deployment: c.Deployment,
		files:      all,
		mode:       mm2.ModeConnect,
		file:       c.Connectors[0].File,
		version:    all.opts.Version,
		partial:    map[string]bool{},
	}
	if c.Connectors[0].Managed {
		s.mode = mm2.ModeMSKConnect
	}
	if len(all.workerFiles) == 1 { // with several, it is unknown which one runs these connectors
		s.worker = &all.workerFiles[0]
		s.SetWorkerConfig(s.worker.file, s.worker.props)
	}

	index := newConnectorIndex(c.Connectors)
	for _, resolved := range s.Flows {
		f := newFlow(s, resolved)
		f.connectors = index.connectorsOf(resolved)
		for _, connector := range f.connectors {
			template := all.templateOf(connector.File)
			f.at[connector.Component] = location{connector.File, connector.Line, connector.Column, "connector.class"}
			s.partial[connector.File] = template.MayAddSettings()
			if connector.ProviderKeys != nil || template.MayExtendConnector(connector) {
				f.templated |= connector.Component
			}
		}
		s.flows = append(s.flows, f)
	}
	return s
}

// workerFile is the properties file of a Connect worker.
type workerFile struct {
	file  string
	props *confdoc.Properties
}

func (w workerFile) value(key string) string { return strings.TrimSpace(w.props.Value(key)) }

func (w workerFile) locationOf(key string) location {
	if e, ok := w.props.Lookup(key); ok {
		return location{w.file, e.Line, e.Column, e.Key}
	}
	return location{file: w.file, line: 1, col: 1, key: key}
}

// connectorIndex finds the connectors from which a flow was resolved.
type connectorIndex struct {
	byClassLine map[classLine][]conf.Connector
	// classless holds, by flow, connectors without connector.class in their config, such as KafkaConnector resources.
	classless map[string][]conf.Connector
}

// classLine is a line that sets connector.class.
type classLine struct {
	file string
	line int
	flow string // tells apart the connectors of a file without line breaks; empty for all on the line
}

func newConnectorIndex(connectors []conf.Connector) connectorIndex {
	x := connectorIndex{map[classLine][]conf.Connector{}, map[string][]conf.Connector{}}
	for _, c := range connectors {
		flow := conf.FlowNameOfConnector(c)
		if c.Config.AtPath("connector.class") == nil {
			x.classless[flow] = append(x.classless[flow], c)
			continue
		}
		for _, at := range []classLine{{c.File, c.Line, flow}, {c.File, c.Line, ""}} {
			x.byClassLine[at] = append(x.byClassLine[at], c)
		}
	}
	return x
}

func (x connectorIndex) connectorsOf(f *conf.Flow) []conf.Connector {
	var out []conf.Connector
	var seen conf.Component
	for _, c := range x.classless[f.Name()] {
		if seen&c.Component == 0 {
			out, seen = append(out, c), seen|c.Component
		}
	}
	for _, component := range allConnectors {
		class, ok := f.SettingOrDefault(component, "connector.class")
		if !ok {
			continue
		}
		isWanted := func(c conf.Connector) bool { return c.Component == component }
		onLine := x.byClassLine[classLine{class.File, class.Line, f.Name()}]
		if !slices.ContainsFunc(onLine, isWanted) {
			onLine = x.byClassLine[classLine{class.File, class.Line, ""}]
		}
		for _, c := range onLine {
			if isWanted(c) {
				out = append(out, c)
			}
		}
	}
	return out
}

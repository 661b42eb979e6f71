package collect

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type FilePosition struct {
	File         string
	Line, Column int
}

// ParseConnectors extracts MirrorMaker 2 connector configurations from JSON. It accepts {"name", "config"}, a flat object with
// connector.class, a list of either, and the output of GET /connectors?expand=info&expand=status, GET /connectors/NAME or MSK Connect's
// describe-connector.
func ParseConnectors(docs []confdoc.Doc) []MirrorConnector {
	var out []MirrorConnector
	for _, d := range docs {
		for _, n := range confdoc.TopLevelObjects([]confdoc.Doc{d}) {
			out = append(out, connectorsIn(d.File, n)...)
		}
	}
	return out
}

func connectorsIn(file string, n *confdoc.Node) []MirrorConnector {
	config := n
	for _, name := range []string{"config", "connectorConfiguration"} {
		if c := n.AtPath(name); c.IsKind(confdoc.MapNode) {
			config = c
		}
	}
	if m, ok := mirrorConnector(file, config); ok {
		m.Name = cmp.Or(n.AtPath("name").ScalarText(), n.AtPath("connectorName").ScalarText(), m.Name)
		m.IsMSKConnect = n.AtPath("connectorConfiguration").IsKind(confdoc.MapNode)
		m.ARN = n.AtPath("connectorArn").ScalarText()
		return []MirrorConnector{m}
	}
	var out []MirrorConnector
	for _, f := range n.EffectiveFields() { // the response to GET /connectors?expand=info, keyed by connector name
		info := f.Value.AtPath("info")
		m, ok := mirrorConnector(file, info.AtPath("config"))
		if !ok {
			continue
		}
		m.Name = cmp.Or(info.AtPath("name").ScalarText(), f.Key)
		out = append(out, m)
	}
	return out
}

func mirrorConnector(file string, config *confdoc.Node) (MirrorConnector, bool) {
	reader, ours := conf.ComponentForClass(config.AtPath("connector.class").ScalarText())
	if !ours {
		return MirrorConnector{}, false
	}
	return newMirrorConnector(file, reader, config), true
}

// ConnectorsFromConfigs converts connectors that were found in a configuration file.
func ConnectorsFromConfigs(configs []conf.Connector) []MirrorConnector {
	var out []MirrorConnector
	for _, c := range configs {
		m := newMirrorConnector(c.File, c.Component, c.Config)
		m.Name, m.IsMSKConnect = cmp.Or(c.Name, m.Class), c.Managed
		out = append(out, m)
	}
	return out
}

func newMirrorConnector(file string, reader conf.Component, config *confdoc.Node) MirrorConnector {
	m := MirrorConnector{Class: reader.String(), Properties: map[string]string{}, PropertyPositions: map[string]FilePosition{}}
	for _, f := range config.EffectiveFields() {
		if f.Value.IsScalar() {
			m.Properties[f.Key] = f.Value.ScalarText()
			m.PropertyPositions[f.Key] = FilePosition{file, f.Line, f.Column}
		}
	}
	m.Name = m.Properties["name"]
	return m
}

func (m MirrorConnector) withPositions(es []snapshot.ConfigEntry) []snapshot.ConfigEntry {
	for i := range es {
		if p, ok := m.PropertyPositions[es[i].Key]; ok && !es[i].Default {
			es[i].File, es[i].Line, es[i].Column, es[i].Rule = p.File, p.Line, p.Column, "config of the connector"
		}
	}
	return es
}

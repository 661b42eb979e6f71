package lint

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// RunOnSnapshot lints the connector settings in a snapshot when no configuration file is available, preferring the running settings to the
// configured ones. Only rules about effective values apply, since the original text is unknown.
func RunOnSnapshot(flows []snapshot.Flow, v mm2.Version) []finding.Finding {
	l := loadFiles(nil, Options{Version: v})
	var cs []conf.Connector
	mode := mm2.ModeConnect
	for _, f := range flows {
		run, st := f.RunningConfig.Get()
		if st != snapshot.Known {
			if run, st = f.FileConfig.Get(); st != snapshot.Known || !run.Enabled {
				continue
			}
		}
		switch f.Mode {
		case mm2.ModeDedicated, mm2.ModeDiscovered:
			mode = mm2.ModeDedicated
		case mm2.ModeMSKConnect:
			mode = mm2.ModeMSKConnect
		}
		for _, x := range []struct {
			class string
			of    []snapshot.ConfigEntry
		}{{"MirrorSourceConnector", run.Source}, {"MirrorCheckpointConnector", run.Checkpoint}} {
			if len(x.of) > 0 {
				cs = append(cs, storedConnector(f, x.class, x.of))
			}
		}
	}
	if len(cs) == 0 {
		return nil
	}
	s := &setup{Deployment: conf.ResolveConnectors(cs, v), mode: mode, version: v, partial: map[string]bool{}}
	for _, f := range s.Flows {
		s.flows = append(s.flows, &flow{Flow: f, setup: s, at: map[conf.Component]location{}})
	}
	l.setups = append(l.setups, s)
	for _, f := range s.flows {
		l.checkRefreshEnabled(f)
		l.checkLostDefaultExcludes(f)
	}
	l.runCrossFlowRules()
	for i := range l.findings {
		f := &l.findings[i]
		if at := &f.Subject; at.Line == 0 {
			*at = finding.Subject{Connector: at.File, Key: at.Key}
		}
		f.Subjects, f.SubjectCount = nil, 1
		for j := range f.Fixes {
			f.Fixes[j].Steps = nil
		}
	}
	return l.sortedFindings()
}

// storedConnector builds a connector from a snapshot's settings. The connector's name serves as the file name if none is recorded.
func storedConnector(f snapshot.Flow, class string, entries []snapshot.ConfigEntry) conf.Connector {
	name := map[string]string{"MirrorSourceConnector": f.SourceConnector,
		"MirrorCheckpointConnector": f.CheckpointConnector}[class]
	name = cmp.Or(name, class)
	n := &confdoc.Node{Kind: confdoc.MapNode}
	file := name
	put := func(key, value string, e snapshot.ConfigEntry) {
		if e.File != "" {
			file = e.File
		}
		n.Fields = append(n.Fields,
			confdoc.Field{Key: key, Line: e.Line, Column: e.Column,
				Value: &confdoc.Node{Kind: confdoc.StringNode, Value: value}})
	}
	put("connector.class", "org.apache.kafka.connect.mirror."+class, snapshot.ConfigEntry{})
	put("source.cluster.alias", f.Source, snapshot.ConfigEntry{})
	put("target.cluster.alias", f.Target, snapshot.ConfigEntry{})
	for _, e := range entries {
		if !e.Default && !e.Hidden && !strings.HasPrefix(e.Key, "source.cluster.alias") &&
			!strings.HasPrefix(e.Key, "target.cluster.alias") {
			put(e.Key, e.Value, e)
		}
	}
	component := conf.SourceConnector
	if class == "MirrorCheckpointConnector" {
		component = conf.CheckpointConnector
	}
	return conf.Connector{Component: component, Name: name, File: file, Config: n}
}

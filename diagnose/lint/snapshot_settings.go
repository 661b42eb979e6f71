package lint

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// RunOnSnapshot lints the connector settings in a snapshot when no configuration file is available. Only rules about
// effective values apply, since the original text is unknown.
func RunOnSnapshot(flows []snapshot.Flow, v mm2.Version) []finding.Finding {
	connectors, mode := storedConnectors(flows)
	if len(connectors) == 0 {
		return nil
	}
	all := newFileSet(Options{Version: v})
	s := &setup{Deployment: conf.ResolveConnectors(connectors, v), files: all, mode: mode, version: v}
	for _, resolved := range s.Flows {
		s.flows = append(s.flows, newFlow(s, resolved))
	}
	all.addSetup(s)

	r := newReport(all)
	for _, f := range s.flows {
		r.add(whenRunning(findDisabledRefresh)(f)...)
		r.add(whenRunning(findLostDefaultExcludes)(f)...)
	}
	for _, rule := range fileSetRules {
		r.add(rule(all)...)
	}
	found := r.sortedFindings()
	for i := range found {
		detachFromFiles(&found[i])
	}
	return found
}

// detachFromFiles removes the locations and fix steps that refer to files, which the user may not have when linting a
// snapshot. A finding without a line number names the connector instead.
func detachFromFiles(f *finding.Finding) {
	if at := f.Subject; at.Line == 0 {
		f.Subject = finding.Subject{Connector: at.File, Key: at.Key}
	}
	f.Subjects, f.SubjectCount = nil, 1
	for i := range f.Fixes {
		f.Fixes[i].Steps = nil
	}
}

// storedConnectors builds the connectors of a snapshot's flows. It uses the settings of the running connectors if the
// snapshot has them, and otherwise those from the configuration file.
func storedConnectors(flows []snapshot.Flow) (connectors []conf.Connector, mode mm2.DeploymentMode) {
	mode = mm2.ModeConnect
	for _, f := range flows {
		config, state := f.RunningConfig.Get()
		if state != snapshot.Known {
			if config, state = f.FileConfig.Get(); state != snapshot.Known || !config.Enabled {
				continue
			}
		}
		switch f.Mode {
		case mm2.ModeDedicated, mm2.ModeDiscovered:
			mode = mm2.ModeDedicated
		case mm2.ModeMSKConnect:
			mode = mm2.ModeMSKConnect
		}
		if len(config.Source) > 0 {
			connectors = append(connectors, storedConnector(f, conf.SourceConnector, f.SourceConnector, config.Source))
		}
		if len(config.Checkpoint) > 0 {
			connectors = append(connectors, storedConnector(f, conf.CheckpointConnector, f.CheckpointConnector, config.Checkpoint))
		}
	}
	return connectors, mode
}

// storedConnector builds a connector from a snapshot's settings. Its name serves as the file name if none is recorded.
func storedConnector(f snapshot.Flow, component conf.Component, name string, entries []snapshot.ConfigEntry) conf.Connector {
	name = cmp.Or(name, component.String())
	c := conf.Connector{Component: component, Name: name, File: name, Config: &confdoc.Node{Kind: confdoc.MapNode}}
	add := func(e snapshot.ConfigEntry) {
		c.File = cmp.Or(e.File, c.File)
		value := &confdoc.Node{Kind: confdoc.StringNode, Value: e.Value}
		c.Config.Fields = append(c.Config.Fields, confdoc.Field{Key: e.Key, Line: e.Line, Column: e.Column, Value: value})
	}
	add(snapshot.ConfigEntry{Key: "connector.class", Value: mirrorPackage + component.String()})
	add(snapshot.ConfigEntry{Key: mm2.KeySourceAlias, Value: f.Source})
	add(snapshot.ConfigEntry{Key: mm2.KeyTargetAlias, Value: f.Target})
	for _, e := range entries {
		if !e.Default && !e.Hidden && !hasAnyPrefix(e.Key, mm2.KeySourceAlias, mm2.KeyTargetAlias) {
			add(e)
		}
	}
	return c
}

package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// addDedicated adds an mm2.properties to the set, and checks its lines.
func addDedicated(all *fileSet, d loader.Dedicated) (found problems) {
	s := &setup{
		item:    d,
		files:   all,
		mode:    mm2.ModeDedicated,
		file:    d.File,
		version: all.opts.Version,
		props:   d.Properties,
		partial: map[string]bool{d.File: d.IsPartial},
	}
	for _, e := range d.Properties.EffectiveEntries() {
		s.plugins = max(s.plugins, pluginScopeOf(e.Key, e.Value))
	}
	if list := inferClusters(s.props); list != "" {
		s.props, s.clustersInferred = s.props.WithEntry("clusters", list), true
		d.Deployment, _ = conf.ResolveDistinctFlows(s.props, s.version)
	}
	tooMany := conf.CheckClusterCount(s.props)

	hiddenClusters, isHidden := clustersBehindByteOrderMark(s)
	for _, diagnostic := range d.Diagnostics {
		isAboutHiddenClusters := isHidden && !diagnostic.Fatal && diagnostic.Line == hiddenClusters.Line
		if !isAboutHiddenClusters { // the finding about the missing "clusters" key explains it better
			found = append(found, propertiesError{diagnostic, d.File})
		}
	}
	if tooMany != nil {
		return append(found, tooManyClusters{d.File, tooMany})
	}

	if d.Deployment != nil && !hasMalformedClusters(s.props) {
		s.Deployment = d.Deployment
		for _, resolved := range s.Flows {
			s.flows = append(s.flows, newDedicatedFlow(s, resolved))
		}
		// A finding about a shared line names the first flow, which must not depend on the order of "clusters".
		slices.SortStableFunc(s.flows, compareRunningFirst)
	}
	all.addSetup(s)
	if wasRejected := len(s.props.Entries) == 0 && len(found) > 0; wasRejected {
		return found
	}
	if e, _ := s.props.Lookup("clusters"); isUnresolved(e.Value) || all.templateOf(s.file).AliasPlaceholders[strings.TrimSpace(e.Value)] != "" {
		found = append(found, unread{Reason: loader.VariableClusters, At: loader.Position{File: s.file, Line: e.Line, Column: e.Column}})
	}
	found = append(found, checkEntries(s)...)
	markIntendedFlows(s)
	return found
}

func newDedicatedFlow(s *setup, resolved *conf.Flow) *flow {
	f := newFlow(s, resolved)
	for _, component := range allConnectors {
		f.at[component] = s.flowLocation(resolved)
	}
	return f
}

// hasMalformedClusters reports whether the value of "clusters" yields no usable aliases. No flow is checked then, so it
// may only be true where a finding gives the reason.
func hasMalformedClusters(p *confdoc.Properties) bool {
	value := p.Value("clusters")
	return isUnresolved(value) || strings.HasPrefix(value, "=") || correctedAliases(p, value) != ""
}

// markIntendedFlows finds the flows that are disabled only by mistake, so that their other settings are checked too.
func markIntendedFlows(s *setup) {
	isNoneEnabled := !slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Enabled })
	for _, f := range s.flows {
		enabled := f.enabledSetting()
		if enabled.IsDefault() {
			f.intendedEnabled = isNoneEnabled && !s.isPartial() && f.hasOwnSettings()
			continue
		}
		isMalformed := s.files.invalid[enabled.location()] || strings.TrimSpace(enabled.Value) != enabled.Value
		f.intendedEnabled = isMalformed && strings.Contains(strings.ToLower(enabled.Value), "true")
	}
}

// hasOwnSettings reports whether mm2.properties has a line with the flow's prefix, such as a->b.topics.
func (f *flow) hasOwnSettings() bool { return len(f.setup.props.EntriesWithPrefix(f.Name()+".")) > 0 }

// flowLocation returns the line that defines a flow: its "enabled" key, else its first setting, else the "clusters" key.
func (s *setup) flowLocation(f *conf.Flow) location {
	for _, key := range []string{f.Name() + ".enabled", "enabled"} {
		if e, ok := s.props.Lookup(key); ok {
			return s.entryLocation(e)
		}
	}
	if own := s.props.EntriesWithPrefix(f.Name() + "."); len(own) > 0 {
		return s.entryLocation(own[0])
	}
	e, _ := s.props.Lookup("clusters")
	return s.entryLocation(e)
}

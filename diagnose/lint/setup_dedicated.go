package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func (l *linter) addDedicated(d loader.Dedicated) {
	for _, diagnostic := range d.Diagnostics {
		l.add(propertiesError{diagnostic, d.File}.describe())
	}
	s := &setup{
		mode:    mm2.ModeDedicated,
		file:    d.File,
		version: l.opts.Version,
		props:   d.Properties,
		partial: map[string]bool{d.File: d.IsPartial},
	}
	if list := inferClusters(s.props); list != "" {
		s.props, s.clustersInferred = s.props.WithEntry("clusters", list), true
		d.Deployment, _ = conf.ResolveMM2Properties(s.props, s.version)
	}
	if err := conf.CheckClusterCount(s.props); err != nil {
		l.add(tooManyClusters{d.File, err}.describe())
		return
	}
	if d.Deployment != nil && !hasMalformedClusters(s.props) {
		s.Deployment = d.Deployment
		for _, f := range s.Flows {
			at := map[conf.Component]location{}
			for _, component := range allConnectors {
				at[component] = s.flowLocation(f)
			}
			s.flows = append(s.flows, &flow{Flow: f, setup: s, at: at})
		}
	}
	l.setups = append(l.setups, s)
	l.checkEntries(s)
	l.markIntendedFlows(s)
}

// hasMalformedClusters reports whether the value of "clusters" yields no usable aliases. It is reported as a value.
func hasMalformedClusters(p *confdoc.Properties) bool {
	value := p.Value("clusters")
	return isUnresolved(value) || strings.ContainsAny(value, `="'#`) || correctedAliases(p, value) != ""
}

// markIntendedFlows finds the flows that are disabled only by mistake, so that their other settings are checked too.
func (l *linter) markIntendedFlows(s *setup) {
	noneEnabled := !slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Enabled })
	for _, f := range s.flows {
		e, _ := f.SettingOrDefault(conf.SourceConnector, "enabled")
		isMalformed := l.invalid[settingLocation(e)] || strings.TrimSpace(e.Value) != e.Value
		meansTrue := strings.Contains(strings.ToLower(e.Value), "true")
		f.intendedEnabled = isMalformed && meansTrue || noneEnabled && l.lacksEnabledKey(f)
	}
}

// flowLocation returns the line that defines a flow: its "enabled" key, else its first setting, else the "clusters" key.
func (s *setup) flowLocation(f *conf.Flow) location {
	for _, key := range []string{f.Name() + ".enabled", "enabled"} {
		if e, ok := s.props.Lookup(key); ok {
			return location{s.file, e.Line, e.Column, e.Key}
		}
	}
	for _, e := range s.props.EntriesWithPrefix(f.Name() + ".") {
		return location{s.file, e.Line, e.Column, e.Key}
	}
	e, _ := s.props.Lookup("clusters")
	return location{s.file, e.Line, e.Column, e.Key}
}

package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

func (l *linter) checkBootstrapServers(s *setup) {
	if s.mode == mm2.ModeStrimzi {
		for _, c := range s.Clusters {
			if strings.TrimSpace(c.Bootstrap.Value) == "" && !s.partial[s.file] {
				at := l.clusterLocation(s, c)
				if l.hasFinding(slugs.MalformedValue, at) {
					continue // bootstrapServers is present but has the wrong type, which is already reported
				}
				l.add(draft{slug: slugs.BootstrapServersMissing, severity: finding.Error, at: at,
					cause:       "Cluster " + c.Alias + " has no bootstrapServers.",
					consequence: "Kubernetes rejects the resource.", fixes: s.textOnlyFix("Add bootstrapServers: HOST:9092.")})
			}
		}
		return
	}
	if s.mode == mm2.ModeDedicated {
		used, _ := s.props.Lookup("clusters")
		for _, c := range s.Clusters {
			if strings.TrimSpace(c.Bootstrap.Value) != "" {
				continue
			}
			key := c.Alias + ".bootstrap.servers"
			at := location{s.file, used.Line, used.Column, key}
			text := "Cluster " + c.Alias + " has no " + key + " setting."
			if c.Bootstrap.File != "" {
				at = location{s.file, c.Bootstrap.Line, c.Bootstrap.Column, c.Bootstrap.OriginalKey}
				text = c.Bootstrap.OriginalKey + " is empty."
			} else if s.partial[s.file] {
				continue
			}
			l.add(draft{slug: slugs.BootstrapServersMissing, severity: finding.Error, at: at, cause: text,
				consequence: "MirrorMaker 2 cannot connect to " + c.Alias + ".",
				fixes: []finding.Fix{{Mode: mm2.ModeDedicated, Text: "Set " + key + " = HOST:9092.",
					Steps: []finding.FixStep{{Text: "add to " + s.file, Properties: props(key, "HOST:9092"),
						File: s.file}}}}})
		}
		return
	}
	for _, f := range s.flows {
		for _, component := range allConnectors {
			for _, side := range []string{"source.cluster.", "target.cluster."} {
				if !f.HasComponent(component) || component == conf.HeartbeatConnector && side == "source.cluster." {
					continue
				}
				key := side + "bootstrap.servers"
				v, e := f.StringSetting(component, key)
				if v != "" || e.IsDefault() && !f.isComplete(component) {
					continue
				}
				text := "The " + component.String() + " has no " + key +
					": MirrorMaker 2's own clients take their addresses only from this setting, whichever cluster the worker is connected to."
				if !e.IsDefault() {
					text = key + " is empty."
				}
				l.add(draft{slug: slugs.BootstrapServersMissing, severity: finding.Error, at: f.locate(component, e, key),
					flow: f.Name(), cause: text, consequence: "The connector does not start.",
					fixes: f.addSettingFix(component, key, "HOST:9092")})
			}
		}
	}
}

func (l *linter) hasFinding(slug finding.Slug, at location) bool {
	return slices.ContainsFunc(l.findings, func(f finding.Finding) bool {
		return f.Slug == slug && f.Subject.File == at.file && f.Subject.Key == at.key
	})
}

func (l *linter) clusterLocation(s *setup, c conf.Cluster) location {
	for _, list := range [][]string{{"clusters"}} {
		for i, n := range s.resource.AtPath("spec").AtPath(list...).ListItems() {
			if n.AtPath("alias").ScalarText() == c.Alias {
				return location{s.file, n.Line, n.Column, fmt.Sprintf("spec.clusters[%d].bootstrapServers", i)}
			}
		}
	}
	if t := s.resource.AtPath("spec").Field("target"); t != nil && t.Value.AtPath("alias").ScalarText() == c.Alias {
		return location{s.file, t.Line, t.Column, "spec.target.bootstrapServers"}
	}
	for i, m := range s.resource.AtPath("spec", "mirrors").ListItems() {
		if src := m.AtPath("source"); src.AtPath("alias").ScalarText() == c.Alias {
			return location{s.file, src.Line, src.Column, fmt.Sprintf("spec.mirrors[%d].source.bootstrapServers", i)}
		}
	}
	return location{file: s.file, line: s.resource.Line, key: "spec"}
}

package cmd

import (
	"cmp"
	"context"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/collect"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// fromAddresses finds the flows from the clusters' own topics.
func (o *diagnoseOptions) fromAddresses(ctx context.Context, s *session, l *loaded) error {
	if len(o.Source) == 0 || len(o.Target) == 0 {
		return usage("nothing to read: give an mm2.properties, or --source HOST:PORT and --target HOST:PORT")
	}
	sa, saddrs, err := addresses("--source", o.Source)
	if err != nil {
		return err
	}
	ta, taddrs, err := addresses("--target", o.Target)
	if err != nil {
		return err
	}
	if len(l.flows) == 1 {
		a, b, _ := strings.Cut(l.flows[0], "->")
		sa, ta = cmp.Or(sa, a), cmp.Or(ta, b)
	}
	src, err := o.open(s, l, cmp.Or(sa, "source"), saddrs, nil, o.SourceConfig)
	if err != nil {
		return err
	}
	dst, err := o.open(s, l, cmp.Or(ta, "target"), taddrs, nil, o.TargetConfig)
	if err != nil {
		return err
	}
	s.progress("finding flows")
	reading, cancel := s.reading(ctx)
	defer cancel()
	if src.Client.Contact(reading) == nil && dst.Client.Contact(reading) == nil {
		found, err := collect.Discover(reading, collect.Pair{Source: src.Client, Target: dst.Client, SourceAlias: sa, TargetAlias: ta})
		if err == nil {
			if len(l.flows) == 1 && len(found.Problems) == 1 && found.Problems[0].Slug == "alias-unknown" {
				return usage("there is no flow %s between these clusters: %s", flowFlag(l.flows[0]), found.Problems[0].Because)
			}
			src.Alias, dst.Alias = found.SourceAlias, found.TargetAlias
			s.request.Flows, s.request.Unresolved, s.request.Gaps = found.Flows, found.Problems, found.Gaps
		}
	}
	if src.Alias == dst.Alias {
		src.Alias, dst.Alias = "source", "target"
	}
	s.name(src.Alias, cmp.Or(sa, "source"), dst.Alias, cmp.Or(ta, "target"))
	s.request.Clusters = []collect.Cluster{src, dst}
	return ctx.Err()
}

// name keeps the connections' settings under the aliases that were found.
func (s *session) name(source, sourceWas, target, targetWas string) {
	a, b := s.configs[sourceWas], s.configs[targetWas]
	a.Alias, b.Alias = source, target
	s.configs = map[string]wire.Config{source: a, target: b}
}

package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// keyScope is what a key of mm2.properties applies to: a flow, a cluster, or, if it is zero, everything.
type keyScope struct {
	cluster string
	target  string // of the flow from cluster; empty if the key is the cluster's own
}

// propertiesIndex cuts excerpts from an mm2.properties.
type propertiesIndex struct {
	setup    *setup
	uncut    *excerpt
	aliases  []string // empty if the file must be tried as a whole
	entries  map[keyScope][]confdoc.PropertyEntry
	partners map[string][]string // by alias: the clusters with which it has a flow
	excerpts map[keyScope]*excerpt
}

func newPropertiesIndex(s *setup, uncut *excerpt) *propertiesIndex {
	x := &propertiesIndex{
		setup:    s,
		uncut:    uncut,
		entries:  map[keyScope][]confdoc.PropertyEntry{},
		partners: map[string][]string{},
		excerpts: map[keyScope]*excerpt{},
	}
	if len(s.flows) > maxUncutFlows {
		for _, c := range s.Clusters {
			x.aliases = append(x.aliases, c.Alias)
		}
	}
	for _, f := range s.flows {
		x.partners[f.Source] = append(x.partners[f.Source], f.Target)
		x.partners[f.Target] = append(x.partners[f.Target], f.Source)
	}
	for _, e := range s.props.Entries {
		scope := x.scopeOf(e.Key)
		x.entries[scope] = append(x.entries[scope], e)
	}
	return x
}

func (x *propertiesIndex) scopeOf(key string) keyScope {
	if source, rest, ok := strings.Cut(key, "->"); ok {
		if target := longestAliasPrefix(rest, x.aliases); target != "" && target != source && slices.Contains(x.aliases, source) {
			return keyScope{source, target}
		}
		return keyScope{}
	}
	if conf.IsConnectorKey(key, x.setup.version) || isWorkerKey(key) {
		return keyScope{} // source.cluster.alias is for all flows, even if a cluster is called "source"
	}
	return keyScope{cluster: longestAliasPrefix(key, x.aliases)}
}

// commonScope returns the scope that all old and new keys share, or the whole file.
func (x *propertiesIndex) commonScope(changes []change) keyScope {
	var scopes []keyScope
	for _, c := range changes {
		if c.kind != addKey {
			scopes = append(scopes, x.scopeOf(c.at.key))
		}
		if c.key != "" {
			scopes = append(scopes, x.scopeOf(c.key))
		}
	}
	if scopes = slices.Compact(scopes); len(scopes) == 1 {
		return scopes[0]
	}
	return keyScope{}
}

func (x *propertiesIndex) excerptFor(changes []change) *excerpt {
	s, scope := x.setup, x.commonScope(changes)
	// A flow that starts may close a cycle through any number of clusters.
	startsFlow := func(c change) bool { return c.key == scope.cluster+"->"+scope.target+".enabled" }
	if scope == (keyScope{}) || slices.ContainsFunc(changes, startsFlow) {
		return x.uncut
	}
	if e, ok := x.excerpts[scope]; ok {
		return e
	}
	flows := 2
	if scope.target == "" {
		flows = len(x.partners[scope.cluster])
	}
	e := x.uncut.cut(flows, loader.Dedicated{File: s.file, Properties: s.props.WithEntries(x.entriesOf(scope)), IsPartial: s.isPartial()})
	x.excerpts[scope] = e
	return e
}

// entriesOf returns a file that has only the clusters of a scope, and the flows between them that it can affect.
func (x *propertiesIndex) entriesOf(scope keyScope) []confdoc.PropertyEntry {
	partners := []string{scope.target}
	if scope.target == "" {
		partners = sorted.Set(x.partners[scope.cluster])
	}
	entries := slices.Concat(x.entries[keyScope{}], x.entries[keyScope{cluster: scope.cluster}])
	for _, partner := range partners {
		for _, related := range []keyScope{{cluster: partner}, {scope.cluster, partner}, {partner, scope.cluster}} {
			entries = append(entries, x.entries[related]...)
		}
	}
	clusters, _ := x.setup.props.Lookup("clusters")
	entries = slices.DeleteFunc(entries, func(e confdoc.PropertyEntry) bool { return e.Key == "clusters" })
	return append(entries, rewritten(clusters, "clusters", scope.cluster+","+strings.Join(partners, ",")))
}

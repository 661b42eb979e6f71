package loader

import (
	"path"
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// groupConnectors splits connectors into sets that could each run on one Connect cluster. If a flow has two connectors of one class, say in
// prod/ and staging/, its connectors are split by directory. Flows without such duplicates go into the first set.
func groupConnectors(cs []conf.Connector) [][]conf.Connector {
	type kind struct {
		flow   string
		reader conf.Component
	}
	type part struct {
		dir string
		n   int // separates connectors with the same flow and class in one directory
	}
	of := func(c conf.Connector) kind { return kind{conf.FlowNameOfConnector(c), c.Component} }
	count := map[kind]int{}
	several := map[string]bool{} // flows that have several connectors of one class
	for _, c := range cs {
		k := of(c)
		if count[k]++; count[k] > 1 {
			several[k.flow] = true
		}
	}
	if len(cs) == 0 {
		return nil
	}
	if len(several) == 0 {
		return [][]conf.Connector{cs}
	}
	var base []conf.Connector
	first := map[string]part{}
	seen := map[kind]map[string]int{}
	parts := map[part][]conf.Connector{}
	var order []part
	for _, c := range cs {
		k := of(c)
		if !several[k.flow] {
			base = append(base, c)
			continue
		}
		dir := path.Dir(filepath.ToSlash(c.File))
		if seen[k] == nil {
			seen[k] = map[string]int{}
		}
		p := part{dir, seen[k][dir]}
		seen[k][dir]++
		if _, ok := first[k.flow]; !ok {
			first[k.flow] = p
		}
		if first[k.flow] == p {
			base = append(base, c)
			continue
		}
		if parts[p] == nil {
			order = append(order, p)
		}
		parts[p] = append(parts[p], c)
	}
	out := [][]conf.Connector{base}
	for _, p := range order {
		out = append(out, withSharedConnectors(parts[p], cs))
	}
	return out
}

// withSharedConnectors adds the source or checkpoint connector that a flow in the first list lacks, if the second list has one with the
// same flow and target bootstrap servers. For example, several source connectors may share one checkpoint connector.
func withSharedConnectors(set, all []conf.Connector) []conf.Connector {
	has := map[string]conf.Component{}
	target := map[string]string{}
	for _, c := range set {
		has[conf.FlowNameOfConnector(c)] |= c.Component
		target[conf.FlowNameOfConnector(c)] = targetBootstrap(c)
	}
	for _, c := range all {
		flow := conf.FlowNameOfConnector(c)
		if have, ok := has[flow]; ok && have&c.Component == 0 && c.Component != conf.HeartbeatConnector && targetBootstrap(c) != "" &&
			targetBootstrap(c) == target[flow] {
			has[flow] |= c.Component
			set = append(set, c)
		}
	}
	return set
}

func targetBootstrap(c conf.Connector) string {
	return c.Config.AtPath("target.cluster.bootstrap.servers").ScalarText()
}

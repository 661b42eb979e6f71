package lint

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// This file decides which ends of the flows in a set of files are one cluster. Where the files do not show it, they are
// different clusters, since a repository often has the same files for several environments.

// flowEnd is the source or the target of a flow.
type flowEnd struct {
	alias   string
	address address
	// cluster is the same for all ends that are one cluster, and does not depend on the order of the files.
	cluster string
}

func (f *flow) newEnd(alias, side string) flowEnd {
	// On Connect, each connector has its own addresses, whatever another one calls by the same alias.
	servers := f.setting(f.firstConnector(), side+".cluster.bootstrap.servers").Value
	return flowEnd{alias: alias, address: newAddress(cmp.Or(servers, f.setup.bootstrapOf(alias)), f.namespace())}
}

func (f *flow) namespace() string {
	if f.StrimziMirror == nil {
		return ""
	}
	return f.StrimziMirror.Namespace
}

// scope is equal for the flows whose addresses are compared: those of files that were named together, or are in one directory.
func (f *flow) scope() string {
	if file := f.location().file; f.setup.files.opts.NestedFiles[file] {
		return filepath.Dir(file)
	}
	return ""
}

// identifyClusters sets the ends of the flows, which are sorted by their positions.
func identifyClusters(flows []*flow) {
	same := disjointSets[string]{}
	for i, f := range flows {
		f.from, f.to = f.newEnd(f.Source, "source"), f.newEnd(f.Target, "target")
		// A cluster gets the smallest name of its ends, which decides between routes of equal length. Running flows come first,
		// because the order of "clusters" decides which of the others are resolved at all.
		rank := "idle"
		if f.runs() {
			rank = "enabled"
		}
		name := fmt.Sprintf("%s %s %08d", rank, f.Name(), i)
		f.from.cluster, f.to.cluster = name+" source", name+" target"
	}
	joinByEvidence(same, flows)
	joinOppositeEnds(same, flows)
	for _, f := range flows {
		f.from.cluster, f.to.cluster = same.find(f.from.cluster), same.find(f.to.cluster)
	}
}

// clusterEvidence is something that only the ends at one cluster have in common. Each kind of it uses some of the fields.
type clusterEvidence struct {
	setup                             *setup
	scope, file                       string
	alias, otherAlias, server, listed string
}

func joinByEvidence(same disjointSets[string], flows []*flow) {
	type scopedName struct{ scope, name string }
	namesakes := map[scopedName]int{}
	for _, f := range flows {
		namesakes[scopedName{f.scope(), f.Name()}]++
	}
	ambiguous, first := ambiguousServers(flows), map[clusterEvidence]string{}
	for _, f := range flows {
		isOnlyOfItsName := namesakes[scopedName{f.scope(), f.Name()}] == 1
		for _, ends := range [][2]flowEnd{{f.from, f.to}, {f.to, f.from}} {
			for _, e := range f.evidenceOf(ends[0], ends[1], isOnlyOfItsName) {
				if !ambiguous[e] {
					first[e] = cmp.Or(first[e], ends[0].cluster)
					same.join(first[e], ends[0].cluster)
				}
			}
		}
	}
}

func (f *flow) evidenceOf(end, opposite flowEnd, isOnlyOfItsName bool) (all []clusterEvidence) {
	scope, file := f.scope(), f.location().file
	for _, server := range end.address.global {
		all = append(all, clusterEvidence{scope: scope, server: server})
	}
	if end.address.text != "" {
		all = append(all, clusterEvidence{file: file, alias: end.alias, listed: end.address.text})
	}
	switch {
	case len(f.connectors) == 0:
		return append(all, clusterEvidence{setup: f.setup, alias: end.alias})
	case isOnlyOfItsName:
		// Connectors are the parts of one deployment, unless a second flow of the same name shows that there are several.
		return append(all,
			clusterEvidence{file: file, alias: end.alias},
			clusterEvidence{scope: scope, alias: end.alias, listed: end.address.text},
			clusterEvidence{scope: scope, alias: end.alias, otherAlias: opposite.alias})
	}
	return all
}

// ambiguousServers returns the servers that one file or resource gives to two aliases. It means them as two clusters, by
// mistake (findSameAddress, findCopiedAddress) or behind a proxy.
func ambiguousServers(flows []*flow) map[clusterEvidence]bool {
	type use struct {
		setup  *setup
		server string
	}
	ambiguous, aliases := map[clusterEvidence]bool{}, map[use]string{}
	for _, f := range flows {
		if len(f.connectors) > 0 {
			clear(aliases) // each connector chooses its aliases for itself
		}
		for _, end := range []flowEnd{f.from, f.to} {
			for _, server := range end.address.global {
				if alias, isUsed := aliases[use{f.setup, server}]; isUsed && alias != end.alias {
					ambiguous[clusterEvidence{scope: f.scope(), server: server}] = true
				}
				aliases[use{f.setup, server}] = end.alias
			}
		}
	}
	return ambiguous
}

// joinOppositeEnds joins the ends of two flows that have the same two addresses, exchanged. Another environment would repeat a
// flow, and not reverse it, so this also holds for variables and short names. With global addresses, it holds across directories.
func joinOppositeEnds(same disjointSets[string], flows []*flow) {
	type link struct{ scope, from, to string }
	// join returns the flows that have no opposite flow.
	join := func(flows []*flow, scopeOf func(*flow) string) (single []*flow) {
		first := map[link]*flow{}
		for _, f := range slices.Backward(flows) {
			first[link{scopeOf(f), f.from.address.firstServer(), f.to.address.firstServer()}] = f
		}
		for _, f := range flows {
			if back := first[link{scopeOf(f), f.to.address.firstServer(), f.from.address.firstServer()}]; back != nil {
				same.join(f.from.cluster, back.to.cluster)
				same.join(f.to.cluster, back.from.cluster)
			} else {
				single = append(single, f)
			}
		}
		return single
	}
	showsNoDirection := func(f *flow) bool {
		from, to := f.from.address.firstServer(), f.to.address.firstServer()
		return from == "" || to == "" || from == to || f.setup.mode == mm2.ModeDedicated && !f.runs()
	}
	single := join(slices.DeleteFunc(slices.Clone(flows), showsNoDirection), (*flow).scope)
	isLocal := func(f *flow) bool { return !f.from.address.isGlobal() || !f.to.address.isGlobal() }
	join(slices.DeleteFunc(single, isLocal), func(*flow) string { return "" })
}

// mayBe reports whether two ends are one cluster, or are written alike. Ends that are not known to be one cluster are not
// therefore known to be two.
func (e flowEnd) mayBe(other flowEnd) bool {
	return e.cluster == other.cluster || e.alias == other.alias && e.address.text == other.address.text
}

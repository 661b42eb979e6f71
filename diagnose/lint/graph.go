package lint

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// flowGraph links the flows of all files, also the disabled ones, by the clusters at their ends.
type flowGraph struct {
	*topology.Graph[*flow]
	flows []*flow // sorted by comparePositions
}

// graph is built when it is first needed, which is after all files are loaded.
func (all *fileSet) graph() *flowGraph {
	if all.builtGraph != nil {
		return all.builtGraph
	}
	var flows []*flow
	for _, s := range all.setups {
		flows = append(flows, s.flows...)
	}
	slices.SortStableFunc(flows, comparePositions)
	identifyClusters(flows)
	endsOf := func(f *flow) topology.Ends { return topology.Ends{Source: f.from.cluster, Target: f.to.cluster} }
	all.builtGraph = &flowGraph{topology.New(flows, endsOf), flows}
	return all.builtGraph
}

// comparePositions orders flows by where they are written, and so neither by the order of the files nor by that of "clusters".
func comparePositions(a, b *flow) int {
	here, there := a.location(), b.location()
	return cmp.Or(cmp.Compare(here.file, there.file), cmp.Compare(here.line, there.line), cmp.Compare(a.Name(), b.Name()))
}

// compareNames chooses which flow gets a finding about several. That decides the flow's verdict, so it must not depend on what the
// files are called, or on the order within them.
func compareNames(a, b *flow) int {
	return cmp.Or(cmp.Compare(a.Name(), b.Name()), comparePositions(a, b))
}

// maxParallelFlows limits the flows between two clusters that are compared across deployments. More than that are variants of
// one deployment rather than its parts, and comparing them takes time that grows with the square of their number.
const maxParallelFlows = 8

// reverseFlows returns the flows between the same clusters in the opposite direction, from any of the files.
func (f *flow) reverseFlows() (reverse []*flow) {
	g := f.setup.files.graph()
	if f.from.cluster == f.to.cluster {
		return nil
	}
	candidates := g.Between(f.to.cluster, f.from.cluster)
	comparesFiles := max(len(candidates), len(g.Between(f.from.cluster, f.to.cluster))) <= maxParallelFlows
	for _, other := range candidates {
		if other.setup == f.setup || comparesFiles && !f.isNeverRenderedWith(other) {
			reverse = append(reverse, other)
		}
	}
	return reverse
}

// isNeverRenderedWith reports whether two flows are in different branches of one template.
func (f *flow) isNeverRenderedWith(other *flow) bool {
	a, b := f.location(), other.location()
	return f.setup != other.setup && a.file == b.file && f.setup.files.templateOf(a.file).InExclusiveBranches(a.line, b.line)
}

// isAlternativeTo reports whether only one of two flows can be deployed: they are in different branches of a template, or in two
// versions of one resource.
func (f *flow) isAlternativeTo(other *flow) bool {
	a, b := f.StrimziMirror, other.StrimziMirror
	isVariant := f.setup != other.setup && a != nil && b != nil && isSameResource(a, b) && f.to.mayBe(other.to)
	return isVariant || f.isNeverRenderedWith(other)
}

// reverseFlowForGroups returns a reverse flow that could commit offsets for the same groups, or nil.
func (f *flow) reverseFlowForGroups() *flow {
	for _, other := range f.reverseFlows() {
		if other.runs() && other.HasComponent(conf.CheckpointConnector) && mayShareGroups(f, other) {
			return other
		}
	}
	return nil
}

func (f *flow) reverseSyncsGroupOffsets() bool {
	return slices.ContainsFunc(f.reverseFlows(), func(other *flow) bool { return other.runs() && other.syncsGroupOffsets() })
}

// flowsWhere returns a new slice, since those of the graph must not change.
func flowsWhere(flows []*flow, is func(*flow) bool) []*flow {
	return slices.DeleteFunc(slices.Clone(flows), func(f *flow) bool { return !is(f) })
}

// conflictingGroups returns the groups of two or more flows that conflicts link, each sorted by position. Only flows that may
// replicate the same topic are asked about.
func conflictingGroups(flows []*flow, conflict func(a, b *flow) bool) (groups [][]*flow) {
	if len(flows) < 2 {
		return nil
	}
	flows = slices.SortedStableFunc(slices.Values(flows), comparePositions)
	linked, topics := disjointSets[int]{}, make([][]affixes, len(flows))
	for i, f := range flows {
		topics[i] = f.topicAffixes()
		for j, earlier := range flows[:i] {
			// The first two tests are cheap, which matters for a hub with hundreds of flows.
			if mayMatchAlike(topics[i], topics[j]) && linked.find(i) != linked.find(j) && conflict(earlier, f) && mayShareTopics(earlier, f) {
				linked.join(i, j)
			}
		}
	}
	groups = make([][]*flow, len(flows))
	for i, f := range flows {
		groups[linked.find(i)] = append(groups[linked.find(i)], f)
	}
	return slices.DeleteFunc(groups, func(group []*flow) bool { return len(group) < 2 })
}

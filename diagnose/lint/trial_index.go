package lint

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// excerptIndex finds the excerpt for a remedy. It indexes the files when it is first asked.
type excerptIndex struct {
	whole configuration
	files *fileSet

	isStandalone map[string]bool       // by file
	byField      map[location]*excerpt // the locations have no key
	byWorkerFile map[string]*excerpt
	properties   map[*setup]*propertiesIndex
}

// find returns nil if the remedy changes nothing in the configuration of a flow or a worker.
func (x *excerptIndex) find(r remedy) *excerpt {
	if len(r.changes) == 0 || len(x.whole.items)+len(x.whole.workers) == 0 {
		return nil
	}
	if x.byField == nil {
		x.build()
	}
	if index := x.properties[r.setup]; index != nil {
		return index.excerptFor(r.changes)
	}
	at := r.changes[0].at
	return cmp.Or(x.byField[at.withKey("")], x.byWorkerFile[at.file])
}

func (x *excerptIndex) build() {
	x.isStandalone, x.byField = map[string]bool{}, map[location]*excerpt{}
	x.byWorkerFile, x.properties = map[string]*excerpt{}, map[*setup]*propertiesIndex{}
	for _, item := range x.whole.items {
		if c, ok := item.(loader.Connector); ok {
			x.isStandalone[c.File] = c.IsStandalone
		}
	}
	for _, w := range x.whole.workers {
		alone := x.excerptOf(&setup{version: x.whole.opts.Version})
		alone.workers, alone.size = []loader.Worker{w}, len(w.Properties.Entries)
		x.byWorkerFile[w.File] = alone
	}
	for _, s := range slices.Backward(x.files.setups) { // a connector that several share belongs to the first
		switch uncut := x.excerptOf(s); item := s.item.(type) {
		case loader.Dedicated:
			x.properties[s] = newPropertiesIndex(s, uncut)
		case loader.Strimzi:
			x.addResource(item, uncut)
		default:
			x.addConnectors(s, uncut)
		}
	}
}

// excerptOf returns a whole deployment.
func (x *excerptIndex) excerptOf(s *setup) *excerpt {
	e := &excerpt{configuration: x.whole, version: s.version}
	e.items = x.itemsOf(s, s.flows)
	e.size = sizeOf(len(s.flows), e.items)
	if s.worker == nil {
		e.workers = nil
	} else {
		e.size += len(s.worker.props.Entries)
	}
	e.budget = newTrialBudget(e.size)
	isIncluded := map[*setup]bool{s: true}
	for _, f := range s.flows {
		for _, reverse := range f.reverseFlows() {
			// The connectors of two deployments would be grouped anew, and so differently.
			if other := reverse.setup; !isIncluded[other] && !(s.isOnConnect() && other.isOnConnect()) {
				isIncluded[other] = true
				items := x.itemsOf(other, other.flows)
				e.reverse = append(e.reverse, items...)
				e.size += sizeOf(len(other.flows), items)
			}
		}
	}
	return e
}

func (x *excerptIndex) itemsOf(s *setup, flows []*flow) (items []loader.Item) {
	if s.item != nil {
		return []loader.Item{s.item}
	}
	for _, f := range flows {
		for _, c := range f.connectors {
			items = append(items, loader.Connector{Connector: c, IsStandalone: x.isStandalone[c.File]})
		}
	}
	return items
}

func (x *excerptIndex) addFields(fields []location, e *excerpt) {
	for _, at := range fields {
		x.byField[at] = e
	}
}

// addConnectors gives each flow of a large deployment an excerpt of its own, together with its reverse flow.
func (x *excerptIndex) addConnectors(s *setup, uncut *excerpt) {
	if s.worker != nil {
		x.byWorkerFile[s.worker.file] = uncut
	}
	for _, f := range s.flows {
		e := uncut
		if len(s.flows) > maxUncutFlows {
			pair := append(slices.DeleteFunc(f.reverseFlows(), func(other *flow) bool { return other.setup != s }), f)
			e = uncut.cut(len(pair), x.itemsOf(s, pair)...)
		}
		for _, item := range x.itemsOf(s, []*flow{f}) {
			x.addFields(fieldsOf(item), e)
		}
	}
}

// addResource gives each mirror of a large resource an excerpt of its own. The other fields concern all mirrors.
func (x *excerptIndex) addResource(r loader.Strimzi, uncut *excerpt) {
	x.addFields(fieldsOf(r), uncut)
	spec := r.Resource.AtPath("spec")
	if mirrors := spec.AtPath("mirrors").ListItems(); len(mirrors) > maxUncutFlows {
		for _, mirror := range mirrors {
			part := loader.Strimzi{File: r.File, Resource: withField(r.Resource, "spec", specOfMirror(spec, mirror))}
			x.addFields(fieldsBelow(r.File, mirror), uncut.cut(1, part))
		}
	}
}

// specOfMirror returns spec without the other mirrors, and without the clusters that only they use.
func specOfMirror(spec, mirror *confdoc.Node) *confdoc.Node {
	list := func(items ...*confdoc.Node) *confdoc.Node { return &confdoc.Node{Kind: confdoc.ListNode, Items: items} }
	used := []string{
		mirror.AtPath("sourceCluster").ScalarText(),
		mirror.AtPath("targetCluster").ScalarText(),
		spec.AtPath("connectCluster").ScalarText(),
	}
	var clusters []*confdoc.Node
	for _, cluster := range spec.AtPath("clusters").ListItems() {
		if slices.Contains(used, cluster.AtPath("alias").ScalarText()) {
			clusters = append(clusters, cluster)
		}
	}
	if clusters != nil {
		spec = withField(spec, "clusters", list(clusters...))
	}
	return withField(spec, "mirrors", list(mirror))
}

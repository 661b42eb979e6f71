package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// excerpt is the part of a configuration on which a change can act, such as one flow with its two clusters. Resolving
// the whole file for each fix would take time that grows with the square of the flows.
type excerpt struct {
	version       mm2.Version
	size          int // the number of its settings, as a measure of its cost
	behaviorAfter func([]change, mm2.Version) behavior
	originals     map[mm2.Version]behavior
}

func (x *excerpt) original(release mm2.Version) behavior {
	if x.originals == nil {
		x.originals = map[mm2.Version]behavior{}
	}
	if _, ok := x.originals[release]; !ok {
		x.originals[release] = x.behaviorAfter(nil, release)
	}
	return x.originals[release]
}

// excerptIndex finds the excerpt for a change. It indexes the files when it is first asked.
type excerptIndex struct {
	items      []loader.Item
	version    mm2.Version
	byField    map[location]*excerpt // the locations have no key
	properties map[*setup]*propertiesIndex
}

// find returns nil if the change is in no flow's configuration, but for example in a worker's file.
func (x *excerptIndex) find(r remedy, c change) *excerpt {
	if x.byField == nil {
		x.byField, x.properties = map[location]*excerpt{}, map[*setup]*propertiesIndex{}
		for _, item := range x.items {
			switch item := item.(type) {
			case loader.Strimzi:
				x.addResource(item)
			case loader.Connector:
				x.addConnector(item.Connector)
			}
		}
	}
	if r.setup == nil || r.setup.props == nil {
		return x.byField[c.at.withKey("")]
	}
	if x.properties[r.setup] == nil {
		x.properties[r.setup] = newPropertiesIndex(r.setup)
	}
	return x.properties[r.setup].excerptFor(r.changes)
}

func (x *excerptIndex) addFields(file string, n *confdoc.Node, e *excerpt) {
	n.Walk(func(_ []string, f confdoc.Field) {
		x.byField[location{file: file, line: f.Line, col: f.Column}] = e
		e.size++
	})
}

func (x *excerptIndex) addConnector(original conf.Connector) {
	e := &excerpt{version: x.version}
	e.behaviorAfter = func(changes []change, release mm2.Version) behavior {
		connector := original
		for _, c := range changes {
			if c.kind == addKey {
				connector.Config = withField(connector.Config, c.key, c.valueNode())
			} else {
				connector.Config = c.applyToTree(connector.Config)
			}
		}
		return behaviorOf([]loader.Item{loader.Connector{Connector: connector}}, release)
	}
	x.addFields(original.File, original.Config, e)
	x.byField[location{file: original.File, line: original.Line, col: original.Column}] = e
}

// addResource gives each mirror an excerpt of its own. The other fields concern all mirrors.
func (x *excerptIndex) addResource(r loader.Strimzi) {
	excerptOf := func(original *confdoc.Node) *excerpt {
		return &excerpt{version: r.Deployment.Version, behaviorAfter: func(changes []change, release mm2.Version) behavior {
			changed := loader.Strimzi{File: r.File, Resource: original}
			for _, c := range changes {
				changed.Resource = c.applyToTree(changed.Resource)
			}
			changed.Deployment = conf.ResolveStrimziResource(r.File, changed.Resource, release)
			return behaviorOf([]loader.Item{changed}, release)
		}}
	}
	x.addFields(r.File, r.Resource, excerptOf(r.Resource))
	spec := r.Resource.AtPath("spec")
	if mirrors := spec.AtPath("mirrors").ListItems(); len(mirrors) > 1 {
		for _, mirror := range mirrors {
			x.addFields(r.File, mirror, excerptOf(withField(r.Resource, "spec", specOfMirror(spec, mirror))))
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

package acl

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// Purpose says what a set of ACLs is needed for: an mm2doctor command, or MirrorMaker 2 itself.
type Purpose string

// The first four purposes build on each other: translate also needs the ACLs of diagnose, apply those of translate, and
// failback those of apply. PurposeFollow needs the same ACLs as PurposeApply.
const (
	PurposeDiagnose    Purpose = "diagnose"
	PurposeTranslate   Purpose = "translate"
	PurposeApply       Purpose = "apply"
	PurposeFailback    Purpose = "failback"
	PurposeFollow      Purpose = "follow"
	PurposeCompare     Purpose = "compare"
	PurposeMirrorMaker Purpose = "mm2"
)

var AllPurposes = []Purpose{PurposeDiagnose, PurposeTranslate, PurposeApply, PurposeFailback, PurposeFollow, PurposeCompare, PurposeMirrorMaker}

// includes reports whether purpose p also needs the ACLs of the other purpose.
func (p Purpose) includes(other Purpose) bool {
	switch p {
	case PurposeFollow:
		return PurposeApply.includes(other)
	case PurposeCompare, PurposeMirrorMaker:
		return p == other
	}
	return slices.Index(AllPurposes, other) <= slices.Index(AllPurposes, p)
}

// ACL operations. READ, WRITE, DELETE and ALTER each imply DESCRIBE.
const (
	read            = "READ"
	remove          = "DELETE"
	describe        = "DESCRIBE"
	describeConfigs = "DESCRIBE_CONFIGS"
)

// Requirement is a set of ACLs required on one cluster for one reason.
type Requirement struct {
	Purpose    Purpose    `json:"use"`
	Cluster    string     `json:"cluster"`
	Why        string     `json:"why"`
	Operations []string   `json:"operations"`
	Resources  []Resource `json:"resources"`

	isRisky bool // the ACLs allow more than the purpose requires; Why includes a warning
}

// Requirements lists the required ACLs by purpose and cluster. Notes says where they are incomplete or wider than necessary.
type Requirements struct {
	Items []Requirement
	Notes []string
}

// ComputeRequirements returns the minimal ACLs that the given purposes require for the given flows.
func ComputeRequirements(setup *conf.Deployment, flows []*conf.Flow, uses []Purpose) Requirements {
	var all Requirements
	for _, use := range AllPurposes {
		if !slices.ContainsFunc(uses, func(asked Purpose) bool { return asked.includes(use) }) {
			continue
		}
		first := len(all.Items)
		for _, f := range flows {
			n := builder{Flow: f, names: f.InternalTopicNames(), setup: setup, purpose: use, all: &all}
			if use == PurposeMirrorMaker {
				n.addMirrorMaker()
			} else if f.Enabled {
				n.addMM2Doctor()
			}
			if f.Enabled && slices.Contains(uses, PurposeFailback) {
				n.addReturnFlow()
			}
		}
		slices.SortStableFunc(all.Items[first:], func(a, b Requirement) int { return strings.Compare(a.Cluster, b.Cluster) })
	}
	return all
}

// builder adds the ACLs that one flow needs for one purpose to a shared list of requirements.
type builder struct {
	*conf.Flow
	names   mm2.InternalTopics
	setup   *conf.Deployment
	purpose Purpose
	all     *Requirements
	// label names a return flow before each reason. Such a flow does not repeat what an included purpose has.
	label string
}

// addReturnFlow adds what a failback needs of the opposite flow, which may not exist yet, or lack the topics.
func (b builder) addReturnFlow() {
	back := b.setup.ReturnFlow(b.Flow)
	b.Flow, b.names, b.label = back, back.InternalTopicNames(), "for the return flow "+back.Name()+": "
	switch b.purpose {
	case PurposeMirrorMaker:
		b.addMirrorMaker()
	case PurposeFailback:
		b.addDiagnose()
		b.addTranslate()
	}
}

// add requires operations on resources, skipping resources that are already covered for the same purpose.
func (b builder) add(cluster, why string, resources []Resource, operations ...string) {
	has := map[Resource]bool{}
	for _, earlier := range b.all.Items {
		lacksOne := slices.ContainsFunc(operations, func(op string) bool { return !slices.Contains(earlier.Operations, op) })
		isGranted := earlier.Purpose == b.purpose || b.label != "" && b.purpose.includes(earlier.Purpose)
		if isGranted && earlier.Cluster == cluster && !lacksOne {
			for _, r := range earlier.Resources {
				has[r] = true
			}
		}
	}
	need := Requirement{Purpose: b.purpose, Cluster: cluster, Why: b.label + why, Operations: operations}
	for _, r := range resources {
		if !isCovered(r, has) {
			need.Resources, has[r] = append(need.Resources, r), true
		}
	}
	if len(need.Resources) > 0 {
		b.all.Items = append(b.all.Items, need)
	}
}

// addRisky adds ACLs with a warning that they allow more than is needed, such as Alter on the cluster.
func (b builder) addRisky(cluster, why, risk string, resources []Resource, operations ...string) {
	before := len(b.all.Items)
	if b.add(cluster, why+". Warning: "+risk, resources, operations...); len(b.all.Items) > before {
		b.all.Items[before].isRisky = true
	}
}

// isCovered reports whether a set of ACL resources already covers r: the set contains r itself, a prefixed resource
// that matches r's name, or the wildcard for r's resource type.
func isCovered(r Resource, by map[Resource]bool) bool {
	for length := range len(r.Name) {
		if by[Resource{r.Kind, r.Name[:length+1], true}] {
			return true
		}
	}
	return by[r] || by[Resource{Kind: r.Kind, Name: Wildcard}]
}

func (b builder) addNote(format string, args ...any) {
	if text := b.Name() + ": " + fmt.Sprintf(format, args...); !slices.Contains(b.all.Notes, text) {
		b.all.Notes = append(b.all.Notes, text)
	}
}

var wholeCluster = []Resource{{Kind: kindCluster}}

func literalResources(kind string, names ...string) (out []Resource) {
	for _, name := range names {
		if name != "" {
			out = append(out, Resource{Kind: kind, Name: name})
		}
	}
	return out
}

func (b builder) isEnabled(connector conf.Component, key string) bool {
	on, _, _ := b.BoolSetting(connector, key) // an invalid boolean counts as false: the connector would not start, so it needs no ACLs
	return on && b.HasComponent(connector)
}

// includedResources returns the ACL resources for the topics or groups setting. It returns the wildcard if a custom filter class or a
// ${...} placeholder makes the names unknown.
func (b builder) includedResources(kind string, include conf.EffectiveSetting, filter *mm2.Filter) []Resource {
	if filter == nil || strings.Contains(include.Value, "${") {
		b.addNote("the settings do not show which %ss are replicated, so the ACLs cover all of them", strings.ToLower(kind))
		return literalResources(kind, Wildcard)
	}
	for _, pattern := range mm2.SplitList(include.Value) {
		if aclsExceedPattern(pattern) {
			b.addNote("ACLs support only names and prefixes, so they cover more %ss than %s matches", strings.ToLower(kind), pattern)
		}
	}
	return ResourcesFor(kind, include.Value)
}

func (b builder) replicatedTopics() []Resource {
	for _, connector := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector} {
		if b.HasComponent(connector) {
			filter, _ := b.TopicFilter(connector)
			return b.includedResources(kindTopic, b.TopicFilterSettings(connector).Include, filter)
		}
	}
	return nil
}

func (b builder) replicatedGroups() []Resource {
	filter, _ := b.GroupFilter()
	return b.includedResources(kindGroup, b.GroupFilterSettings().Include, filter)
}

func (b builder) remoteTopics(topics []Resource) (out []Resource) {
	policy := b.Policy()
	for _, topic := range topics {
		if topic.Name == Wildcard {
			topic = Resource{Kind: kindTopic, Prefixed: true}
		}
		name, known := policy.FormatRemoteTopic(b.Source, topic.Name)
		if !known {
			b.addNote("the settings do not show how %s names target topics, so the ACLs cover all topics on %s", policy.ShortClass(), b.Target)
		}
		if !known || name == "" {
			return literalResources(kindTopic, Wildcard)
		}
		out = append(out, Resource{kindTopic, name, topic.Prefixed})
	}
	return out
}

func (b builder) workerCluster() string { return b.setup.WorkerCluster(b.Flow) }

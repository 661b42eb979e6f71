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

// reverseFlows returns the flows between the same clusters as f in the reverse direction, from any of the files.
func (l *linter) reverseFlows(f *flow) []*flow {
	var out []*flow
	all := l.flowsIndexedByName()[f.Target+"->"+f.Source]
	copies := len(all) > maxSameNamedFlows || len(l.flowsIndexedByName()[f.Name()]) > maxSameNamedFlows
	for _, o := range all {
		if o == f || f.Source == f.Target || l.neverRenderedTogether(f, o) {
			continue
		}
		if o.setup == f.setup || !copies && sameCluster(f.setup.cluster(f.Source), o.setup.cluster(o.Target)) &&
			sameCluster(f.setup.cluster(f.Target), o.setup.cluster(o.Source)) {
			out = append(out, o)
		}
	}
	return out
}

// maxSameNamedFlows limits comparisons between files. If more flows than this share a name, they are probably unrelated environments.
const maxSameNamedFlows = 4

func (l *linter) flowsIndexedByName() map[string][]*flow {
	if l.flowsByName == nil {
		l.flowsByName = map[string][]*flow{}
		for _, s := range l.setups {
			for _, f := range s.flows {
				l.flowsByName[f.Name()] = append(l.flowsByName[f.Name()], f)
			}
		}
	}
	return l.flowsByName
}

// sameCluster reports whether two clusters share a bootstrap address. Equal aliases alone prove nothing.
func sameCluster(a, b conf.Cluster) bool {
	for x := range strings.SplitSeq(a.Bootstrap.Value, ",") {
		for y := range strings.SplitSeq(b.Bootstrap.Value, ",") {
			if x = strings.TrimSpace(x); x != "" && x == strings.TrimSpace(y) {
				return true
			}
		}
	}
	return false
}

func (l *linter) runCrossFlowRules() {
	done := map[[2]*flow]bool{}
	for _, s := range l.setups {
		for _, f := range s.flows {
			for _, o := range l.reverseFlows(f) {
				if !done[[2]*flow{o, f}] {
					done[[2]*flow{f, o}] = true
					l.checkBidirectional(f, o)
				}
			}
		}
	}
	for _, s := range l.setups {
		l.checkFanIn(s)
		l.checkCycles(s)
	}
	l.checkResourceWorkerCollisions()
	l.checkAliasLoops()
}

func isSourceRunning(f *flow) bool {
	e, ok := f.RequestedState(conf.SourceConnector)
	return !ok || strings.EqualFold(e.Value, "running")
}

// checkBidirectional checks two flows that replicate between the same clusters in opposite directions. f is defined before o.
func (l *linter) checkBidirectional(f, o *flow) {
	if !f.runs() || !o.runs() {
		return
	}
	l.checkBidirectionalSync(f, o)
	l.checkSharedOffsetSyncsTopic(f, o)
	if f.keepsTopicNames() && o.keepsTopicNames() && l.shareTopics(f, o) {
		l.reportIdentityLoop(f, o)
		return
	}
	if l.checkMixedPolicyLoop(f, o) || l.checkMixedPolicyLoop(o, f) || f.setup != o.setup && !(isSourceRunning(f) && isSourceRunning(o)) {
		return
	}
	at := o.at[o.firstConnector()]
	if o.setup.mode == mm2.ModeDedicated {
		e, _ := o.SettingOrDefault(conf.SourceConnector, "enabled")
		at = o.locate(conf.SourceConnector, e, "enabled")
	}
	l.add(draft{slug: slugs.TwoWayFlows, severity: finding.Info, at: at, flow: o.Name(),
		cause: fmt.Sprintf("%s and %s are both enabled. %s; for failback, offsets on target topics are translated only by tools (MM2D-216).",
			f.Name(), o.Name(), describeLoopRisk(f.Policy(), o.Policy()))})
}

func (f *flow) keepsTopicNames() bool {
	return f.HasComponent(conf.SourceConnector) && isIdentityPolicy(f.Policy())
}

// shareTopics reports whether some topic may pass the filters of both flows. It returns false if a filter is invalid.
func (l *linter) shareTopics(f, o *flow) bool {
	a, err1 := l.topicFilter(f, conf.SourceConnector)
	b, err2 := l.topicFilter(o, conf.SourceConnector)
	return err1 == nil && err2 == nil && filtersOverlap(a, b)
}

func (f *flow) policyLocation() location {
	e, _ := f.SettingOrDefault(conf.SourceConnector, "replication.policy.class")
	return f.locate(conf.SourceConnector, e, "replication.policy.class")
}

func (l *linter) reportIdentityLoop(f, o *flow) {
	sev, text := finding.Error, "IdentityReplicationPolicy cannot detect that a record came from the other cluster."
	switch {
	case hasTransforms(f) || hasTransforms(o):
		sev, text = finding.Info, "Only their transforms can prevent a replication loop, by dropping records."
	case !isSourceRunning(f) || !isSourceRunning(o):
		sev, text = finding.Warning, "Once both run, records loop: "+text
	}
	both := "%s and %s both keep topic names, and their topic filters overlap"
	if sev == finding.Warning {
		both += "; one of them is paused or stopped"
	}
	l.add(draft{slug: slugs.IdentityLoop, severity: sev, at: o.policyLocation(), flow: o.Name(), otherLocations: []location{f.at[f.firstConnector()]},
		cause:       fmt.Sprintf(both+". "+text, f.Name(), o.Name()),
		consequence: "Each record is replicated back and forth forever.",
		fixes:       o.setup.textOnlyFix("Replicate each topic in one direction only, or use DefaultReplicationPolicy.")})
}

// describeLoopRisk returns a sentence on whether opposite flows with these replication policies can loop.
func describeLoopRisk(p, q mm2.Policy) string {
	switch {
	case prefixesTopics(p) && prefixesTopics(q):
		return "DefaultReplicationPolicy prevents replication loops"
	case isIdentityPolicy(p) && isIdentityPolicy(q):
		return "Only their topic filters prevent a replication loop"
	case isIdentityPolicy(p) || isIdentityPolicy(q):
		return "Their replication policies differ, and only their topic filters prevent a replication loop"
	}
	return "Whether records loop depends on how the replication policy names topics"
}

func prefixesTopics(p mm2.Policy) bool { return p.Kind == mm2.PolicyDefault && p.Separator != "" }

// checkMixedPolicyLoop reports a loop between a flow f that keeps topic names and a reverse flow o that prefixes them. The topic orders
// becomes b.orders, is replicated back unchanged, becomes b.b.orders, and so on. It returns true if it finds such a loop.
func (l *linter) checkMixedPolicyLoop(f, o *flow) bool {
	if !f.keepsTopicNames() || !o.HasComponent(conf.SourceConnector) || !prefixesTopics(o.Policy()) || hasTransforms(f) || hasTransforms(o) {
		return false
	}
	a, err1 := l.topicFilter(f, conf.SourceConnector)
	b, err2 := l.topicFilter(o, conf.SourceConnector)
	if err1 != nil || err2 != nil || a == nil || b == nil {
		return false
	}
	names, all := includedNames(b)
	if !all {
		names = []string{"x"}
	}
	prefix := o.Source + o.Policy().Separator
	i := slices.IndexFunc(names, func(n string) bool {
		return b.Decide(n).Passes() && a.Decide(prefix+n).Passes() && b.Decide(prefix+n).Passes()
	})
	if i < 0 {
		return false
	}
	once := prefix + names[i]
	l.add(draft{slug: slugs.IdentityLoop, severity: finding.Error, at: f.policyLocation(), flow: f.Name(),
		otherLocations: []location{o.at[o.firstConnector()]},
		cause: fmt.Sprintf("%s keeps topic names, and %s adds the prefix %s. "+
			"The prefixed topics come back through %s under their new names and are replicated again: %s, %s, and so on.", f.Name(), o.Name(), prefix, f.Name(), once, prefix+once),
		consequence: "Each record is replicated back and forth forever, into more and more topics.",
		fixes: f.setup.textOnlyFix("Use the same replication policy for both flows; with IdentityReplicationPolicy, " +
			"replicate each topic in one direction only.")})
	return true
}

// checkCycles reports cycles such as a->b->c->a in which no flow prefixes topic names, so records are replicated forever.
func (l *linter) checkCycles(s *setup) {
	if s.Deployment == nil || len(s.Clusters) > maxCycleClusters {
		return
	}
	next := map[string][]*flow{}
	for _, f := range s.flows {
		if f.runs() && isSourceRunning(f) && f.keepsTopicNames() && !hasTransforms(f) {
			next[f.Source] = append(next[f.Source], f)
		}
	}
	var path []*flow
	var walk func(from, at string)
	walk = func(from, at string) {
		for _, f := range next[at] {
			if f.Target == from && len(path) >= 2 && l.allShareTopics(append(path, f)) {
				l.reportCycle(append(path, f))
			}
			if f.Target > from && !visited(path, f.Target) {
				path = append(path, f)
				walk(from, f.Target)
				path = path[:len(path)-1]
			}
		}
	}
	for _, c := range s.Clusters {
		walk(c.Alias, c.Alias)
	}
}

const maxCycleClusters = 8

func visited(path []*flow, cluster string) bool {
	return slices.ContainsFunc(path, func(p *flow) bool { return p.Source == cluster || p.Target == cluster })
}

func (l *linter) allShareTopics(flows []*flow) bool {
	for i, f := range flows {
		if slices.ContainsFunc(flows[:i], func(o *flow) bool { return !l.shareTopics(f, o) }) {
			return false
		}
	}
	return true
}

func (l *linter) reportCycle(flows []*flow) {
	var names []string
	var also []location
	for _, f := range flows {
		names, also = append(names, f.Name()), append(also, f.at[f.firstConnector()])
	}
	last := flows[len(flows)-1]
	l.add(draft{slug: slugs.IdentityLoop, severity: finding.Error, at: last.policyLocation(), flow: last.Name(), otherLocations: also,
		cause: strings.Join(names, ", ") + " form a cycle, keep topic names, and have overlapping topic filters. " +
			"IdentityReplicationPolicy cannot detect that a record came from another cluster.",
		consequence: "Each record is replicated in a loop forever.",
		fixes:       last.setup.textOnlyFix("Remove one of the flows, or use DefaultReplicationPolicy.")})
}

// hasTransforms reports whether the source connector has transforms. They might prevent a loop by dropping already replicated records.
func hasTransforms(f *flow) bool {
	v, e := f.StringSetting(conf.SourceConnector, "transforms")
	return !e.IsDefault() && v != ""
}

// checkBidirectionalSync reports opposite flows that both sync offsets for the same groups, which can rewind them (KAFKA-18995).
func (l *linter) checkBidirectionalSync(f, o *flow) {
	first, inFirst := l.commitsOffsets(f)
	second, inSecond := l.commitsOffsets(o)
	bothHalted := !isSourceRunning(f) && !isSourceRunning(o)
	if !inFirst || !inSecond || bothHalted || !l.shareGroups(f, o) {
		return
	}
	if f.setup == o.setup && second.line < first.line {
		first, second = second, first
	}
	l.add(draft{slug: slugs.TwoWayGroupSync, severity: finding.Warning, at: first, flow: f.Name(), otherLocations: []location{second},
		cause: fmt.Sprintf("%s and %s sync the offsets of the same groups. "+
			"MirrorMaker 2 does not know which cluster is ahead (KAFKA-18995, open), "+
			"so the flow into the cluster where a group runs commits translations of older offsets.", f.Name(),
			o.Name()),
		bugs:        []string{"KAFKA-18995"},
		consequence: "A group that is briefly inactive can be rewound on the cluster where it runs.",
		fixes: o.setup.textOnlyFix("Sync group offsets in one direction only: set %s = false on the flow into the active cluster, "+
			"until the groups have failed over.", keySyncGroupOffsets)})
}

// commitsOffsets returns the location of sync.group.offsets.enabled, and whether the flow syncs group offsets.
func (l *linter) commitsOffsets(f *flow) (location, bool) {
	on, e, known := l.boolValue(f, conf.CheckpointConnector, keySyncGroupOffsets)
	return f.locate(conf.CheckpointConnector, e, keySyncGroupOffsets), f.HasComponent(conf.CheckpointConnector) && known && on
}

func (l *linter) shareGroups(f, o *flow) bool {
	a, err1 := l.groupFilter(f)
	b, err2 := l.groupFilter(o)
	return err1 == nil && err2 == nil && filtersOverlap(a, b)
}

// checkFanIn reports several sources that replicate into the same topics on one target.
func (l *linter) checkFanIn(s *setup) {
	first := map[string]*flow{}
	for _, f := range s.flows {
		if !f.runs() || !f.keepsTopicNames() {
			continue
		}
		o, ok := first[f.Target]
		if !ok {
			first[f.Target] = f
			continue
		}
		if !l.shareTopics(o, f) {
			continue
		}
		l.add(draft{slug: slugs.IdentityFanIn, severity: finding.Warning, at: f.policyLocation(), flow: f.Name(),
			cause: fmt.Sprintf("%s and %s both keep topic names and write to the same topics on %s.", o.Name(),
				f.Name(), f.Target),
			consequence: "Records from both sources are mixed in one topic, and groups with the same name overwrite each other's offsets.",
			fixes:       s.textOnlyFix("Use DefaultReplicationPolicy, or make each flow replicate different topics.")})
	}
}

// workerIdentityKeys are the settings that identify a Connect cluster. Two Connect clusters on one Kafka cluster need different values.
var workerIdentityKeys = append([]string{"group.id"}, storageTopics...)

type resourceWorker struct {
	*conf.StrimziMirror
	at location
}

// checkResourceWorkerCollisions reports Strimzi resources whose workers share a group.id or storage topic on one cluster.
func (l *linter) checkResourceWorkerCollisions() {
	first := map[string]resourceWorker{}
	for _, s := range l.setups {
		if s.mode != mm2.ModeStrimzi || len(s.flows) == 0 {
			continue
		}
		f := s.flows[0]
		on := s.cluster(f.StrimziMirror.ConnectClusterAlias).Bootstrap.Value
		for _, key := range workerIdentityKeys {
			e, ok := f.SettingOrDefault(conf.Worker, key)
			if !ok || isUnresolved(e.Value) || on == "" || isUnresolved(on) {
				continue
			}
			own := resourceWorker{f.StrimziMirror, location{e.File, e.Line, e.Column, e.OriginalKey}}
			if e.File == "" {
				own.at = location{s.file, s.resource.Line, s.resource.Column, key}
			}
			id := strings.Join([]string{key, e.Value, strings.TrimSpace(on), namespaceOf(on, f.StrimziMirror)}, "\x00")
			other, taken := first[id]
			if !taken {
				first[id] = own
			}
			sameResource := taken && other.Name == own.Name && other.Namespace == own.Namespace
			if !taken || sameResource {
				continue
			}
			l.add(draft{slug: slugs.WorkerGroupCollision, severity: finding.Error, at: own.at, otherLocations: []location{other.at},
				cause: fmt.Sprintf("The workers of %s and %s connect to the same cluster with the same %s, %s.",
					other.Name, own.Name, key, e.Value),
				consequence: "They act as members of one Connect cluster and overwrite each other's connectors.",
				fixes:       s.textOnlyFix("Give each resource its own group.id and storage topics.")})
		}
	}
}

// namespaceOf returns the resource's namespace if address is an unqualified Kubernetes service name, else "".
func namespaceOf(address string, m *conf.StrimziMirror) string {
	if host, _, _ := strings.Cut(address, ":"); strings.Contains(host, ".") {
		return ""
	}
	return m.Namespace
}

package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// findSharedDedicatedWorkers reports flows into one cluster whose workers share a group.id or a storage topic.
// connect-mirror-maker starts a Connect cluster for each flow, also for a disabled one that emits heartbeats.
func findSharedDedicatedWorkers(all *fileSet) (found problems) {
	g, idle := all.graph(), map[*setup][]idleRival{}
	for _, cluster := range g.Clusters() {
		into := flowsWhere(g.Into(cluster), func(f *flow) bool { return f.setup.props != nil })
		slices.SortStableFunc(into, compareRunningFirst)
		found = append(found, findWorkersSharedInFile(into)...)
		// Files that name the cluster by a variable or a short name may be those of several environments.
		into = flowsWhere(into, func(f *flow) bool { return f.to.address.isGlobal() })
		found = append(found, findRivalFiles(flowsWhere(into, (*flow).runs))...)
		for _, rival := range idleRivalsAmong(into) {
			idle[rival.idle.setup] = append(idle[rival.idle.setup], rival)
		}
	}
	for _, s := range all.setups {
		if len(idle[s]) > 0 {
			slices.SortFunc(idle[s], func(a, b idleRival) int { return comparePositions(a.idle, b.idle) })
			found = append(found, idleRivals(idle[s]))
		}
	}
	return found
}

func compareRunningFirst(a, b *flow) int {
	switch {
	case a.runs() == b.runs():
		return comparePositions(a, b)
	case a.runs():
		return -1
	}
	return 1
}

func (f *flow) hasWorker() bool { return f.HasHerder || f.intendedEnabled }

// workerName is the value of one of workerIdentityKeys.
type workerName struct{ key, value string }

// workerNames leaves out the names that a template or a config provider supplies.
func (f *flow) workerNames() (names []workerName) {
	hasAliasVariable := len(f.setup.files.templateOf(f.setup.file).AliasPlaceholders) > 0
	for _, key := range workerIdentityKeys {
		if s := f.setting(conf.Worker, key); s.isValid && !isUnresolved(s.Value) && !s.mayBeSetLater() && !hasAliasVariable {
			names = append(names, workerName{key, strings.TrimSpace(s.Value)})
		}
	}
	return names
}

// findWorkersSharedInFile takes the flows into one cluster, the running ones first.
func findWorkersSharedInFile(flows []*flow) (found problems) {
	type use struct {
		setup *setup
		workerName
	}
	firstUser := map[use]*flow{}
	for _, f := range flowsWhere(flows, (*flow).hasWorker) {
		for _, key := range workerIdentityKeys {
			shared := f.setting(conf.Worker, key)
			id := use{f.setup, workerName{key, strings.TrimSpace(shared.Value)}}
			switch other := firstUser[id]; {
			case !shared.isGiven():
			case other == nil:
				firstUser[id] = f
			case other.runs():
				found = append(found, dedicatedWorkerCollision{shared, other})
			}
		}
	}
	return found
}

type dedicatedWorkerCollision struct {
	shared setting
	other  *flow // it runs
}

func (p dedicatedWorkerCollision) describe() draft {
	f := p.shared.flow
	d := draft{
		slug:     slugs.WorkerGroupCollision,
		severity: finding.Error,
		at:       p.shared.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("The workers of %s and %s both connect to %s and have the same %s, %s.",
			p.other.Name(), f.Name(), f.Target, p.shared.key, p.shared.Value),
		consequence: workerCollisionConsequence,
		fixes:       p.shared.removeFix("Remove %s: by default it is different for each source.", p.shared.OriginalKey),
	}
	if f.runs() {
		d.namedFlows = namesOf(p.other, f)
		return d
	}
	d.severity = finding.Warning
	d.cause += fmt.Sprintf(" %s is disabled but still has a worker for heartbeats; %[1]s.emit.heartbeats.enabled = false "+
		"removes it.", f.Name())
	return d
}

// findRivalFiles takes the running flows into one cluster. The nodes of one deployment may each have a file, so files that
// define the same flow in one worker group are no rivals.
func findRivalFiles(flows []*flow) (found problems) {
	var all []*rivalFiles
	byName := map[workerName]*rivalFiles{}
	for _, f := range flows {
		for _, name := range f.workerNames() {
			p := byName[name]
			if p == nil {
				byName[name] = &rivalFiles{[]*flow{f}, name}
				all = append(all, byName[name])
				continue
			}
			first := p.flows[0]
			isAnotherNode := name.key == "group.id" && f.from.mayBe(first.from) && f.differingSetting(first) == ""
			if first.setup != f.setup && !isAnotherNode && !f.isAlternativeTo(first) {
				p.flows = append(p.flows, f)
			}
			break
		}
	}
	for _, p := range all {
		if len(p.flows) > 1 {
			found = append(found, *p)
		}
	}
	return found
}

// differingSetting returns a setting by which two flows replicate or sync different things, or "".
func (f *flow) differingSetting(other *flow) string {
	deciding := func(f *flow) []setting {
		topics, groups := f.topicFilter(conf.SourceConnector), f.groupFilter()
		return []setting{topics.include, topics.exclude, groups.include, groups.exclude, f.groupOffsetSync(),
			f.setting(conf.SourceConnector, mm2.KeyPolicyClass)}
	}
	theirs := deciding(other)
	for i, own := range deciding(f) {
		if !isSameValue(own.key, own.Value, theirs[i].Value) {
			return own.key
		}
	}
	return ""
}

// rivalFiles are files that each store their own flow in one Connect cluster.
type rivalFiles struct {
	flows  []*flow
	shared workerName
}

func (p rivalFiles) describe() draft {
	first, f := p.flows[0], p.flows[1]
	hasOtherSource := func(f *flow) bool { return !f.from.mayBe(first.from) }
	d := draft{
		slug:           slugs.WorkerGroupCollision,
		severity:       finding.Warning,
		at:             f.location(),
		otherLocations: locationsOf(slices.Concat(p.flows[:1], p.flows[2:]), (*flow).location),
		flow:           f.Name(),
		namedFlows:     namesOf(p.flows...),
		cause: fmt.Sprintf("The workers of %s %s connect to %s and have the same %s, %s",
			joinWithAnd(labelsOf(p.flows...)), bothOrAll(p.flows), f.Target, p.shared.key, p.shared.value),
		consequence: "If the files are in use together, only the flow of the group's leader runs, and a restart can change the leader.",
	}
	switch key := f.differingSetting(first); {
	case slices.ContainsFunc(p.flows, hasOtherSource):
		d.cause += ", although their sources have different addresses. They replace each other's connectors."
		d.fixes = f.setup.textOnlyFix("If the files are in use together, give each source its own alias, and each flow its own group.id " +
			"and storage topics, as it has by default.")
		d.fixes[0].note = "A flow whose source gets a new alias replicates all records again, with the default policy into new topics."
	case key != "":
		d.cause += fmt.Sprintf(", but the files differ in %s. They replace each other's connectors.", key)
		d.fixes = f.setup.textOnlyFix("If the files are in use together, merge them, and give every process the same file.")
	default:
		d.cause += ", but are in different groups."
		d.consequence = "If the files are in use together, the groups overwrite each other's connectors and offsets."
		d.fixes = f.setup.textOnlyFix("If the files are in use together, give their workers the same group.id.")
	}
	return d
}

// idleRival is a worker that a file starts for a flow which only another file enables, as with one file for each site.
type idleRival struct{ idle, running *flow }

// idleRivalsAmong takes the flows into one cluster.
func idleRivalsAmong(flows []*flow) (found []idleRival) {
	running := map[string][]*flow{} // by the source's alias, after which the workers are named
	for _, f := range flowsWhere(flows, (*flow).runs) {
		running[f.Source] = append(running[f.Source], f)
	}
	isChecked := map[*setup]bool{}
	for _, into := range flows {
		s := into.setup
		if isChecked[s] {
			continue
		}
		isChecked[s] = true
		for _, source := range s.Clusters {
			rivals := running[source.Alias]
			if len(rivals) == 0 || source.Alias == into.Target || slices.ContainsFunc(rivals, func(f *flow) bool { return f.setup == s }) {
				continue
			}
			idle := s.flowBetween(source.Alias, into.Target)
			if idle == nil || !idle.HasHerder || idle.runs() || s.isPartial() {
				continue
			}
			if i := slices.IndexFunc(rivals, idle.sharesWorkerWith); i >= 0 {
				found = append(found, idleRival{idle: idle, running: rivals[i]})
			}
		}
	}
	return found
}

func (f *flow) sharesWorkerWith(other *flow) bool {
	theirs := other.workerNames()
	return !f.isAlternativeTo(other) && slices.ContainsFunc(f.workerNames(), func(name workerName) bool { return slices.Contains(theirs, name) })
}

// flowBetween resolves a flow of mm2.properties anew, because s.flows lacks most of those that the file does not mention.
func (s *setup) flowBetween(source, target string) *flow {
	pair, _ := conf.ResolveMM2Properties(s.props.WithEntry("clusters", source+","+target), s.version)
	if pair == nil {
		return nil
	}
	resolved, ok := pair.Flow(source + "->" + target)
	if !ok {
		return nil
	}
	return newDedicatedFlow(s, resolved)
}

// idleRivals are those of one file.
type idleRivals []idleRival

func (p idleRivals) describe() draft {
	var names, files, settings []string
	for _, rival := range p {
		names, files = append(names, rival.idle.Name()), append(files, rival.running.setup.file)
		settings = append(settings, rival.idle.Name()+".emit.heartbeats.enabled = false")
	}
	f, s := p[0].idle, p[0].idle.setup
	d := draft{
		slug:       slugs.WorkerGroupCollision,
		severity:   finding.Warning,
		at:         f.location(),
		namedFlows: names,
		cause: fmt.Sprintf("This file does not enable %s, but starts workers for heartbeats anyway. They join the workers of %s. "+
			"A group's leader stores the settings of its own file, so a restart can switch replication off.",
			joinWithAnd(names), joinWithAnd(sorted.Set(files))),
		consequence: "Replication stops without an error.",
		fixes:       s.textOnlyFix("Set %s, and restart MirrorMaker 2.", joinWithAnd(settings)),
	}
	if s.version.Lacks(mm2.FlowWithoutWorker) {
		d.fixes = s.upgradeFix() // before, a disabled flow gets a worker whatever the file says
	}
	d.fixes[0].text += " If --clusters already keeps these workers from starting, or the files are never in use together, put the " +
		"comment `# mm2doctor:ignore MM2D-512 REASON` above this line."
	return d
}

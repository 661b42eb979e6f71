package lint

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findSharedOffsetSyncs reports flows that write to one offset-syncs topic. The key of an offset sync names no cluster, so the
// syncs of two flows get mixed up if both replicate a topic of the same name.
func findSharedOffsetSyncs(all *fileSet) (found problems) {
	g := all.graph()
	areDifferent := func(a, b *flow) bool {
		isSameFlow := a.from.mayBe(b.from) && a.to.mayBe(b.to)
		return !isSameFlow && !a.isAlternativeTo(b)
	}
	for _, cluster := range g.Clusters() {
		onSource := flowsWhere(g.From(cluster), func(f *flow) bool { return !f.hasSyncsOnTarget() })
		writers := map[string][]*flow{}
		for _, f := range append(onSource, flowsWhere(g.Into(cluster), (*flow).hasSyncsOnTarget)...) {
			if topic := f.knownOffsetSyncsTopic(); topic != "" {
				writers[topic] = append(writers[topic], f)
			}
		}
		for _, topic := range slices.Sorted(maps.Keys(writers)) {
			for _, flows := range conflictingGroups(writers[topic], areDifferent) {
				found = append(found, sharedOffsetSyncs{flows, topic})
			}
		}
	}
	return found
}

// knownOffsetSyncsTopic returns "" if the flow writes no offset syncs, or the files do not show where.
func (f *flow) knownOffsetSyncsTopic() string {
	if !f.isReplicating() || f.setting(conf.SourceConnector, mm2.KeyEmitOffsetSyncsEnabled).isOff() {
		return ""
	}
	where, topic := f.setting(conf.SourceConnector, mm2.KeyOffsetSyncsLocation), f.InternalTopicNames().OffsetSyncs
	hasAliasVariable := isUnresolved(topic) || len(f.setup.files.templateOf(f.location().file).AliasPlaceholders) > 0
	if !where.isValid || where.mayBeSetLater() || hasAliasVariable {
		return ""
	}
	return topic
}

type sharedOffsetSyncs struct {
	flows []*flow
	topic string
}

func (p sharedOffsetSyncs) describe() draft {
	onTarget := flowsWhere(p.flows, (*flow).hasSyncsOnTarget)
	if len(p.flows) == 2 && len(onTarget) == 1 {
		if onSource := p.flows[1-slices.Index(p.flows, onTarget[0])]; onSource.to.cluster == onTarget[0].from.cluster {
			return p.describeOpposite(onTarget[0], onSource)
		}
	}
	// The finding is dropped if its flow is declared for records only, so it names one that is not.
	f := p.flows[len(p.flows)-1]
	if harmed := flowsWhere(p.flows, func(f *flow) bool { return !f.isDeclaredForRecords() }); len(harmed) > 0 {
		f = harmed[len(harmed)-1]
	}
	holder, side := f.from, "target"
	if f.hasSyncsOnTarget() {
		holder, side = f.to, "source"
	}
	d := draft{
		slug:           slugs.OffsetSyncsShared,
		severity:       finding.Warning,
		at:             f.location(),
		otherLocations: locationsOf(flowsWhere(p.flows, func(other *flow) bool { return other != f }), (*flow).location),
		flow:           f.Name(),
		namedFlows:     namesOf(p.flows...),
		cause: fmt.Sprintf("%s %s write their offset syncs to %s on %s, because they use one alias for different clusters.",
			joinWithAnd(labelsOf(p.flows...)), bothOrAll(p.flows), p.topic, holder.alias),
		consequence: "Offsets are translated with the offset syncs of another flow, so groups can skip records.",
		fixes: f.setup.textOnlyFix("Give each %s its own alias. If these flows have run, their offset syncs are already mixed: "+
			"`mm2doctor explain 117` says how to correct the groups' offsets.", side),
	}
	if f.hasSyncsOnTarget() {
		d.fixes[0].note = "A flow whose source gets a new alias replicates all records again."
	}
	if !slices.ContainsFunc(p.flows, func(f *flow) bool { return f.purpose().NeedsOffsets() }) {
		d.severity = finding.Info
	}
	return d
}

func (p sharedOffsetSyncs) describeOpposite(onTarget, onSource *flow) draft {
	labels := labelsOf(onTarget, onSource)
	return draft{
		slug:       slugs.OffsetSyncsShared,
		severity:   finding.Warning,
		at:         onTarget.setting(conf.SourceConnector, mm2.KeyOffsetSyncsLocation).location(),
		flow:       onTarget.Name(),
		namedFlows: namesOf(p.flows...),
		cause: fmt.Sprintf("%s writes its offset syncs to the target and %s to the source, so both write to %s on %s.",
			labels[0], labels[1], p.topic, onTarget.Target),
		consequence: "If both clusters have a topic with the same name, its offsets are translated with the offset syncs of " +
			"the other direction.",
		fixes: onTarget.setup.textOnlyFix("Use the same %s in both directions, or make them replicate topics with different names.",
			mm2.KeyOffsetSyncsLocation),
	}
}

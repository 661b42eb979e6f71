package lint

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// checkSharedOffsetSyncsTopic reports opposite flows that write to the same offset-syncs topic because offset-syncs.topic.location
// differs. An offset sync's key names no cluster, so syncs get mixed up if both clusters have a topic of the same name.
func (l *linter) checkSharedOffsetSyncsTopic(f, o *flow) {
	const key = "offset-syncs.topic.location"
	if o.syncsOnTarget() {
		f, o = o, f
	}
	_, moved, _ := l.stringValue(f, conf.SourceConnector, key)
	_, _, known := l.stringValue(o, conf.SourceConnector, key)
	bothWrite := f.HasComponent(conf.SourceConnector) && o.HasComponent(conf.SourceConnector) && isSourceRunning(f) && isSourceRunning(o)
	oneTopic := f.syncsOnTarget() && !o.syncsOnTarget() && f.Policy().InternalSeparator == o.Policy().InternalSeparator
	if !bothWrite || !known || !o.isComplete(conf.SourceConnector) || !oneTopic || !l.shareTopics(f, o) {
		return
	}
	l.add(draft{slug: slugs.OffsetSyncsShared, severity: finding.Warning, at: f.locate(conf.SourceConnector, moved, key), flow: f.Name(),
		cause: fmt.Sprintf("%s writes its offset syncs to the target and %s to the source, so both write to %s on %s.", f.Name(), o.Name(),
			mm2.OffsetSyncsTopic(f.Source, f.Policy().InternalSeparator), f.Target),
		consequence: "If both clusters have a topic with the same name, its offsets are translated with the offset syncs of the other direction.",
		fixes:       f.setup.textOnlyFix("Use the same %s in both directions, or make them replicate topics with different names.", key)})
}

// checkAliasLoops reports two deployments that replicate in opposite directions under the same flow name, such as a->b. Loop
// prevention then fails: each flow skips the topics named b.*, but the topics that the other flow creates are named a.*.
func (l *linter) checkAliasLoops() {
	for _, alike := range l.flowsIndexedByName() {
		if len(alike) > maxSameNamedFlows {
			continue
		}
		for i, f := range alike {
			for _, o := range alike[:i] {
				if areOppositeByAddress(f, o) && l.replicatesPrefixedTopics(f) && l.replicatesPrefixedTopics(o) {
					l.reportAliasLoop(f, o)
				}
			}
		}
	}
}

func areOppositeByAddress(f, o *flow) bool {
	source, target := f.setup.cluster(f.Source), f.setup.cluster(f.Target)
	return !sameCluster(source, target) && sameCluster(source, o.setup.cluster(o.Target)) && sameCluster(target, o.setup.cluster(o.Source))
}

// replicatesPrefixedTopics reports whether a flow replicates topics that are already prefixed with its source alias.
func (l *linter) replicatesPrefixedTopics(f *flow) bool {
	if !f.runs() || !isSourceRunning(f) || !f.HasComponent(conf.SourceConnector) || !prefixesTopics(f.Policy()) {
		return false
	}
	filter, err := l.topicFilter(f, conf.SourceConnector)
	return err == nil && filter != nil && filter.Decide(f.Source+f.Policy().Separator+"orders").Passes()
}

func (l *linter) reportAliasLoop(f, o *flow) {
	prefix := f.Source + f.Policy().Separator
	l.add(draft{slug: slugs.AliasLoop, severity: finding.Error, at: f.at[f.firstConnector()], flow: f.Name(), otherLocations: []location{o.at[o.firstConnector()]},
		cause: fmt.Sprintf("The two flows named %s run in opposite directions, and each calls the other cluster %s. "+
			"Neither recognizes topics that were already replicated: %[3]sorders becomes %[3]s%[3]sorders, and so on.", f.Name(), f.Source, prefix),
		consequence: "Each record is replicated back and forth forever, into more and more topics.",
		fixes:       f.setup.textOnlyFix("Give each cluster its own alias, and use the same aliases in both files.")})
}

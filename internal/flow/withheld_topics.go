package flow

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// WithheldTopics returns the source topics that `topics` matches and the target lacks, because the replication policy or the
// default of topics.exclude takes them for internal ones. It omits those that do belong to Kafka or MirrorMaker 2.
func (f *Flow) WithheldTopics() (names []string) {
	for _, t := range f.Src.Topics.ValueOr(nil) {
		if f.isWithheldTopic(t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

func (f *Flow) isWithheldTopic(topic string) bool {
	d := f.SourceTopicFilterDecision(topic)
	mayBeWithheld := d.Excluded || d.Passes && f.IsNeverReplicatedTopic(topic)
	if !mayBeWithheld || f.IsKafkaOrMM2InternalTopic(topic) || f.IsReplicatedFromTarget(topic) {
		return false
	}
	row := f.ResolveGroupPartition("", topic, 0)
	return row.TargetTopic().Absent() && (d.Passes || row.IsExcludedUnintentionally())
}

// JudgeByRecords makes the flow's topics the subjects of the checks, instead of its groups. That includes the withheld topics that
// appear to be an application's: a selected group consumes them, or `topics` spells out their names. Call it before the groups are
// deselected.
func (f *Flow) JudgeByRecords() {
	f.isForRecords, f.wantedTopics = true, map[string]bool{}
	for _, topic := range f.WithheldTopics() {
		isConsumed := slices.ContainsFunc(f.GroupPartitions, func(row GroupPartition) bool { return row.Topic == topic })
		f.wantedTopics[topic] = isConsumed || f.isSpeltOutInTopics(topic)
	}
}

func (f *Flow) isSpeltOutInTopics(topic string) bool {
	return slices.ContainsFunc(f.compiledFilters(SourceConnectorClass, mm2.KeyTopics, mm2.KeyTopicsExclude), func(filter *compiledFilter) bool {
		return slices.Contains(mm2.SplitList(strings.ReplaceAll(filter.include.Value, `\.`, ".")), topic)
	})
}

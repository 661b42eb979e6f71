package flow

import (
	"iter"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// CheckSubject is the cluster, flow, topic, group or partition that a check runs on. Only the fields that apply are set.
type CheckSubject struct {
	Cluster *Cluster
	Flow    *Flow
	Topic   string
	Group   string
	Row     GroupPartition
}

// CheckSubjects iterates over all clusters, flows, topics, groups or partitions, as selected by g. The index starts at 0.
func (model *Model) CheckSubjects(g finding.Granularity) iter.Seq2[int, CheckSubject] {
	if g == finding.PerGroupPartition {
		return model.groupPartitionSubjects // iterate lazily: there are too many group partitions to copy into a slice
	}
	list, ok := model.subjects[g]
	if !ok {
		if model.subjects == nil {
			model.subjects = map[finding.Granularity][]CheckSubject{}
		}
		list = model.listSubjects(g)
		model.subjects[g] = list
	}
	return slices.All(list)
}

func (model *Model) groupPartitionSubjects(yield func(int, CheckSubject) bool) {
	n := 0
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			if row.Part >= 0 {
				if !yield(n, CheckSubject{Flow: f, Topic: row.Topic, Group: row.Group, Row: row}) {
					return
				}
				n++
			}
		}
	}
}

func (model *Model) listSubjects(g finding.Granularity) []CheckSubject {
	var out []CheckSubject
	switch g {
	case finding.PerSnapshot:
		return []CheckSubject{{}}
	case finding.PerCluster:
		for i := range model.Snap.Clusters {
			out = append(out, CheckSubject{Cluster: model.Clusters[model.Snap.Clusters[i].Alias]})
		}
	case finding.PerFlow:
		for _, f := range model.Flows {
			out = append(out, CheckSubject{Flow: f})
		}
	case finding.PerTopic, finding.PerGroup:
		for _, f := range model.Flows {
			seen := map[string]bool{}
			for _, row := range f.GroupPartitions {
				key := row.Topic
				if g == finding.PerGroup {
					key = row.Group
				}
				if key == "" || seen[key] {
					continue
				}
				seen[key] = true
				out = append(out, CheckSubject{Flow: f, Topic: row.Topic, Group: row.Group, Row: row})
			}
		}
	case finding.PerPartition:
		for _, f := range model.Flows {
			seen := map[*partitionData]bool{}
			for _, row := range f.GroupPartitions {
				if row.Part >= 0 && !seen[row.partition] {
					seen[row.partition] = true
					out = append(out, CheckSubject{Flow: f, Topic: row.Topic, Row: f.ResolveGroupPartition("", row.Topic, row.Part)})
				}
			}
		}
	}
	for _, f := range model.Flows {
		out = append(out, f.subjectsWithoutGroups(g)...)
	}
	return out
}

// subjectsWithoutGroups returns the replicated topics or partitions on which no selected group has an offset: a consumer
// may need them later, or keep its offsets outside Kafka. It omits the partitions whose log offsets were not read, and
// adds the topics of JudgeByRecords.
func (f *Flow) subjectsWithoutGroups(g finding.Granularity) (out []CheckSubject) {
	if f.SelectedByFlag.Groups || f.Model.IsFromPaste() || g != finding.PerTopic && g != finding.PerPartition {
		return nil
	}
	consumedTopics, consumedPartitions := map[string]bool{}, map[*partitionData]bool{}
	for _, row := range f.GroupPartitions {
		consumedTopics[row.Topic], consumedPartitions[row.partition] = true, true
	}
	patterns, _ := CompilePatterns(f.Model.Snap.Scope.Topics) // selection has reported an invalid one
	for _, t := range f.Src.Topics.ValueOr(nil) {
		isListed := g == finding.PerTopic && consumedTopics[t.Name]
		isSelected := !f.SelectedByFlag.Topics || AnyMatch(patterns, t.Name)
		if isListed || !isSelected {
			continue
		}
		if g == finding.PerTopic && f.wantedTopics[t.Name] {
			out = append(out, CheckSubject{Flow: f, Topic: t.Name, Row: f.ResolveGroupPartition("", t.Name, 0)})
		}
		// A topic may have been taken out of an unknown filter. But a flow for records has no group that would stand for it.
		filter := f.SourceTopicFilterDecision(t.Name)
		if mayPass := filter.Passes || !filter.Known && f.isForRecords; !mayPass || !f.IsReplicatedTopic(t.Name) {
			continue
		}
		for i, p := range t.Partitions {
			if !p.End.Known() || g == finding.PerTopic && i > 0 {
				continue
			}
			if row := f.ResolveGroupPartition("", t.Name, p.ID); !consumedPartitions[row.partition] {
				out = append(out, CheckSubject{Flow: f, Topic: t.Name, Row: row})
			}
		}
	}
	return out
}

// ForgetSubjects must be called when the selected group partitions change.
func (model *Model) ForgetSubjects() { model.subjects = nil }

// RecheckRequest requests another snapshot to settle an inconclusive result. A caller with cluster access can take one and rerun the diagnosis.
type RecheckRequest struct {
	AfterMs int64
	// CompareWithFirstSnapshot applies when a third snapshot is requested: it is then compared with the first, not the second.
	CompareWithFirstSnapshot bool
	// NeedsAllGroups asks for the groups that --group leaves out too.
	NeedsAllGroups bool
}

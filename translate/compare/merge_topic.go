package compare

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// topicPart is one shard's result for a topic.
type topicPart struct {
	shard Shard
	TopicResult
}

// isWholeTopic reports whether the shard also compared the other shards' partitions, to look for records that had moved.
func (p topicPart) isWholeTopic() bool {
	return slices.ContainsFunc(p.Partitions, func(r PartitionResult) bool { return !p.shard.owns(p.Topic, r.Partition) })
}

// mergeTopic joins the shards' results for a topic. If a shard compared all partitions of the topic, its result
// replaces the others, because only it could find records that moved between partitions.
func mergeTopic(topic string, parts []topicPart, partitionCount int, allowed []RecordStatus) TopicResult {
	out, used := TopicResult{Topic: topic}, parts
	doubt := func(format string, args ...any) {
		out.InconclusiveReasons = append(out.InconclusiveReasons, fmt.Sprintf(format, args...))
	}
	if whole := slices.DeleteFunc(slices.Clone(parts), func(p topicPart) bool { return !p.isWholeTopic() }); len(whole) > 0 {
		used = []topicPart{slices.MaxFunc(whole, func(a, b topicPart) int { return a.Verdict.Rank() - b.Verdict.Rank() })}
	}
	for _, p := range used {
		out.addPart(p.TopicResult)
	}
	for _, p := range parts {
		if cmp.Or(p.TargetTopic, out.TargetTopic) != out.TargetTopic || cmp.Or(p.ComparedFields, out.ComparedFields) != out.ComparedFields {
			doubt("the shards did not compare the same target topic and fields; run all shards again")
		}
	}
	covered := lists.SetOf(out.Partitions, func(p PartitionResult) int { return int(p.Partition) })
	if len(parts) == 0 {
		doubt("no shard covered this topic; if topics or configurations changed between the runs, run all shards again")
	} else if len(covered) < partitionCount {
		doubt("no shard covered %s of %s partitions (%s); if topics or configurations changed between the runs, run all shards again",
			finding.FormatCount(partitionCount-len(covered)), finding.FormatCount(partitionCount), listAbsent(covered, partitionCount))
	}
	out.computeVerdict(allowed)
	if i := slices.IndexFunc(parts, func(p topicPart) bool { return p.Verdict == VerdictDifferent }); i >= 0 && out.Verdict != VerdictDifferent {
		doubt("shard %s found a difference that the comparison of the whole topic did not; compare this topic without --shard", parts[i].shard)
		out.computeVerdict(allowed)
	}
	out.limitRanges()
	out.boundFaultyFraction()
	return out
}

func (t *TopicResult) addPart(part TopicResult) {
	t.TargetTopic, t.ComparedFields = cmp.Or(t.TargetTopic, part.TargetTopic), cmp.Or(t.ComparedFields, part.ComparedFields)
	t.TargetTopicMissing = t.TargetTopicMissing || part.TargetTopicMissing
	t.Partitions = append(t.Partitions, part.Partitions...)
	t.RecordRanges = append(t.RecordRanges, part.RecordRanges...)
	t.UnlistedRanges += part.UnlistedRanges
	t.InconclusiveReasons = append(t.InconclusiveReasons, part.InconclusiveReasons...)
	t.Notes = append(t.Notes, part.Notes...)
	if s := part.Sample; s != nil {
		sum := cmp.Or(t.Sample, &SampleSummary{})
		t.Sample = &SampleSummary{Blocks: sum.Blocks + s.Blocks, Expired: sum.Expired + s.Expired, Offsets: max(sum.Offsets, s.Offsets),
			BlockSize: s.BlockSize, Requested: s.Requested}
	}
}

func (t *TopicResult) limitRanges() {
	seen, before := map[RecordStatus]int{}, len(t.RecordRanges)
	t.RecordRanges = slices.DeleteFunc(t.RecordRanges, func(r RecordRange) bool {
		seen[r.Status]++
		return seen[r.Status] > maxRangesPerStatus
	})
	t.UnlistedRanges += int64(before - len(t.RecordRanges))
}

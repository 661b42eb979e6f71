package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// UnknownEnds returns one obstacle that lists the partitions for which the plan cannot tell whether the last
// records are replicated, or nil if there are none. read.SourceEnds has the log end offsets by topic and partition; a
// partition that was never written is ignored.
func UnknownEnds(p *plan.Plan, sourceEnds map[string][]int64) []cutover.Obstacle {
	isKnown := map[kafka.TopicPartition]bool{}
	for _, e := range p.LogEnds {
		isKnown[e.From] = e.IsKnown
	}

	var topics, partitions []string
	for topic, ends := range sourceEnds {
		for id, end := range ends {
			if tp := (kafka.TopicPartition{Topic: topic, Partition: int32(id)}); end > 0 && !isKnown[tp] {
				topics = append(topics, topic)
				partitions = append(partitions, tp.String())
			}
		}
	}

	if len(topics) == 0 {
		return nil
	}
	topics = sorted.Set(topics)
	listed := flow.JoinTruncated(sorted.Set(partitions), 5)
	return []cutover.Obstacle{{
		ID:           cutover.UnknownReplication,
		Title:        "It is unknown whether the last records are replicated",
		Topics:       topics,
		IsAcceptable: true,
		IsUnknown:    true,
		Cause:        fmt.Sprintf("neither offset syncs nor records show where %s end on %q", listed, p.To.Alias),
		Fix:          advice.TextFix("mm2doctor compare --topic %s shows whether records are missing.", topics[0]),
	}}
}

package note

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// RepeatedOutput returns a note for each transactional pipeline to which the plan of a failover may give duplicates. Its
// transactions cover one cluster, so it processes those records once more, although their output may have been replicated.
func RepeatedOutput(pipelines []saved.Pipeline, p *plan.Plan) (notes []string) {
	for _, pipeline := range pipelines {
		outputs := nameset.Filter(pipeline.Outputs, func(topic string) bool { return !isInternalTopicOf(pipeline.Group, topic) })
		if len(outputs) == 0 || !mayGetDuplicates(p, pipeline.Group) {
			continue
		}
		verb := "writes"
		if !pipeline.IsCertain {
			verb = "may write"
		}
		notes = append(notes, fmt.Sprintf("For each duplicate that it gets, %s %s its output to %s again, despite its transactions.",
			pipeline.Group, verb, flow.JoinTruncated(outputs, 5)))
	}
	return notes
}

// isInternalTopicOf reports whether a topic is one of a Kafka Streams application's own, on which StreamsApplications reports.
func isInternalTopicOf(group, topic string) bool {
	_, isChangelog := kafka.ChangelogOwner(topic, func(id string) bool { return id == group })
	return isChangelog || kafka.IsRepartitionTopic(topic, group)
}

// mayGetDuplicates includes the records that the group may have consumed since its offsets were last seen.
func mayGetDuplicates(p *plan.Plan, group string) bool {
	for _, g := range p.Groups {
		if g.Group == group {
			sum := ofplan.SumOffsets(p, g)
			hasNoneUnrecorded := sum.MaxUnrecordedDuplicates != nil && *sum.MaxUnrecordedDuplicates == 0
			return sum.Partitions > 0 && (sum.MaxDuplicates > 0 || !hasNoneUnrecorded)
		}
	}
	return false
}

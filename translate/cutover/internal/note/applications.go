package note

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Pipelines returns notes on the groups that produce records in their transactions: one for each such group in the
// wave, and one for each outside it that writes a topic of the wave. It also notes if the search for them failed.
func Pipelines(v *saved.Inventory, wave history.Set) (notes []string) {
	if v.IsOffsetsTopicHidden {
		notes = append(notes, fmt.Sprintf("mm2doctor could not check whether one application produces what another "+
			"consumes, because %v. Move such applications together.", v.PipelinesError))
	} else if v.PipelinesError != "" {
		notes = append(notes, "mm2doctor could not fully check whether one application produces what another "+
			"consumes: "+v.PipelinesError)
	}

	for _, p := range v.Pipelines {
		verb := "writes"
		outputs := flow.JoinTruncated(p.Outputs, 5)
		if !p.IsCertain {
			verb = "may write"
		}
		switch {
		case sorted.Contains(wave.Groups, p.Group):
			notes = append(notes, fmt.Sprintf("%s %s %s in its transactions. Move the consumers of that output "+
				"together with this group, or earlier.", p.Group, verb, outputs))
		case nameset.Overlaps(p.Outputs, wave.Topics):
			notes = append(notes, fmt.Sprintf("%s is not in this move, but %s %s. During the move, "+
				"this group has to stop with the producers, and then restart on the same cluster.",
				p.Group, verb, outputs))
		}
	}
	return notes
}

// ExternalOffsets returns notes on the consumers that may keep their offsets outside Kafka, where a move cannot
// set them: Connect sinks, and the groups that run without committed offsets.
func ExternalOffsets(groups, uncommitted []string) (notes []string) {
	sinks := nameset.Filter(groups, func(id string) bool { return strings.HasPrefix(id, "connect-") })
	if len(sinks) > 0 {
		notes = append(notes, "A Connect sink that keeps its offsets in its own system (HDFS, S3 with "+
			"exactly-once, Snowflake, Iceberg) ignores the offsets that cutover sets. Check whether these groups "+
			"are such sinks: "+flow.JoinTruncated(sinks, 5))
	}
	if len(uncommitted) > 0 {
		notes = append(notes, "Cutover does not move groups that run without committed offsets. The application or "+
			"auto.offset.reset decides where these groups start: "+flow.JoinTruncated(sorted.Set(uncommitted), 5))
	}
	return notes
}

// ActiveActive tell a planned move of groups that their producers could stay.
func ActiveActive(s *situation.Situation, groups []string) []string {
	if s.IsSourceLost() || !s.IsActiveActive() || s.Wave.IsConsumersOnly || len(groups) == 0 {
		return nil
	}
	return []string{"Records are replicated in both directions, so the producers need not move. " +
		"To leave them running, add --consumers-only."}
}

// Residents returns a note on the residents that the move leaves out. Another note names the groups that run on a cluster
// other than their usual one, as in a failover drill.
func Residents(s *situation.Situation, moving, residents []string) (notes []string) {
	if len(residents) > 0 {
		notes = append(notes, scope.DescribeResidents(s, residents))
	}
	if f := s.ForwardFlow(); f != nil {
		if away := planner.DescribeGroupsAway(f, slices.Concat(moving, residents)); away != nil {
			notes = append(notes, away.Message)
		}
	}
	return notes
}

// StayingParts tell the operator of a way back what must go on running on the source.
func StayingParts(s *situation.Situation, staying []cutover.Subscription) []string {
	return lists.Map(staying, func(part cutover.Subscription) string {
		return fmt.Sprintf("Consumers of %s also read %s on %q, for other clusters than %q. They too must stop for the move, "+
			"and then go on there.", flow.JoinTruncated(part.Groups, 5), flow.JoinTruncated(part.Topics, 5), s.From.Alias, s.To.Alias)
	})
}

// LaterTopics returns a note on the topics that the target needs only once the producers follow their consumers.
func LaterTopics(s *situation.Situation, p *plan.Plan) []string {
	_, staying := producer.MissingConsumedTopics(s, p)
	if len(staying) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%q lacks %s, which the producers would write if they follow later. "+
		"If they may, create that now, so that the groups get an offset there.", s.To.Alias, flow.JoinTruncated(staying, 5))}
}

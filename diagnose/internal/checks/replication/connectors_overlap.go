package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var connectorsOverlap = check.Check{
	Code:       codes.RecordsArriveTwice,
	Applies:    func(_ *flow.Model, s flow.CheckSubject) bool { return s.Flow.HasSeveralConnectors() },
	SkipReason: topicListUnknownReason,
}.OnFlow(findOverlappingConnectors)

// overlap holds topics that two source connectors of a flow both replicate.
type overlap struct {
	first, second *flow.Flow // of PerConnector; the second has the wider filter, which the fix narrows
	topics        []string
}

// findOverlappingConnectors reports the first such pair.
func findOverlappingConnectors(f *flow.Flow) check.Problem {
	var p overlap
	for _, t := range f.Src.Topics.OrZero() {
		if !f.IsReplicatedTopic(t.Name) || f.SharesHeartbeats(t.Name) {
			continue
		}
		writers := slices.DeleteFunc(f.SourceConnectorsOf(t.Name), func(own *flow.Flow) bool { return !writesWholeTopic(own, t.Name) })
		if len(writers) > 1 && (p.first == nil || p.first == writers[0] && p.second == writers[1]) {
			p = overlap{writers[0], writers[1], append(p.topics, t.Name)}
		}
	}
	if p.first == nil {
		return nil
	}
	if countTopics(p.first) > countTopics(p.second) {
		p.first, p.second = p.second, p.first
	}
	return p
}

func countTopics(own *flow.Flow) (n int) {
	for _, t := range own.Src.Topics.OrZero() {
		if own.SourceTopicFilterDecision(t.Name).IsIncluded() {
			n++
		}
	}
	return n
}

// writesWholeTopic is false with transforms, which may share out the records or send them to another topic.
func writesWholeTopic(own *flow.Flow, topic string) bool {
	isHalted := activity.PausedOrStoppedState(own, flow.SourceConnectorClass) != ""
	return own.SourceTopicFilterDecision(topic).IsIncluded() && !own.HasTransforms() && !isHalted
}

func (p overlap) Finding() *finding.Finding {
	fd := &finding.Finding{
		Slug:        slugs.ConnectorsOverlap,
		Title:       "Two source connectors replicate the same topic",
		Subject:     finding.Subject{Connector: p.second.SourceConnector},
		Cause:       fmt.Sprintf("%s and %s both replicate %s", p.first.SourceConnector, p.second.SourceConnector, flow.JoinTruncated(p.topics, 3)),
		Consequence: "Every record reaches " + p.first.Target + " twice, and the offset syncs of both connectors are mixed.",
	}
	for _, own := range []*flow.Flow{p.first, p.second} {
		fd.AddEvidence("topics of "+own.SourceConnector, own.Setting(flow.SourceConnectorClass, mm2.KeyTopics).OrZero().Value)
		fd.Confirm(repair.ShowAssignedPartitionsCommand(own))
	}
	return fd
}

func (p overlap) Fixes(m check.MergedFinding) []repair.Fix {
	exclude := repair.ExcludeFromConnectorStep(p.second, flow.SourceConnectorClass, p.topics)
	text := "Exclude these topics from one of the connectors. The duplicates that were written stay."
	return repair.MM2Fix(text, m.Flow.TaskStartupMs(), repair.OnConnector(m.Flow, p.second, exclude))
}

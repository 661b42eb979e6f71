package accuracy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var replicationLoop = check.Check{
	Code:       codes.FailbackReinjects,
	Applies:    isIdentityPair,
	SkipReason: loopUnknownReason,
}.OnFlow(findLoopingTopics)

// isIdentityPair reports whether the flow and its reverse flow both use an identity replication policy, which has no
// cycle detection. It is true for only one of the two, so that the loop is reported once.
func isIdentityPair(_ *flow.Model, s flow.CheckSubject) bool {
	reverse := s.Flow.ReverseFlow()
	if reverse == nil || reverse.IsSelected() && s.Flow.Name() > reverse.Name() {
		return false
	}
	return s.Flow.EffectiveReplicationPolicy().KeepsNames() && reverse.EffectiveReplicationPolicy().KeepsNames()
}

// loopUnknownReason returns why a replication loop cannot be proven: settings or topics are unknown, or a transform may drop
// returning records.
func loopUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, f := range []*flow.Flow{s.Flow, s.Flow.ReverseFlow()} {
		if reason := f.Settings().UnknownReason; reason != nil {
			return reason
		}
		for _, own := range f.PerConnector(flow.SourceConnectorClass) {
			if transforms := own.Setting(flow.SourceConnectorClass, mm2.KeyTransforms).OrZero().Value; strings.TrimSpace(transforms) != "" {
				return snapshot.Undetermined(fmt.Sprintf("%s has transforms (%s), which may drop records replicated "+
					"from the other cluster", f.Name(), transforms))
			}
		}
		if f.Src.Topics.Unknown() {
			return f.Src.Topics.Reason()
		}
	}
	return nil
}

// findLoopingTopics reports topics that both flows replicate under the same name, so that records loop forever.
func findLoopingTopics(f *flow.Flow) check.Problem {
	reverse := f.ReverseFlow()
	var topics []string
	for _, t := range f.Src.Topics.OrZero() {
		isHeartbeats := strings.HasSuffix(t.Name, mm2.HeartbeatsTopic) // it gets a prefix under every policy
		if isHeartbeats || f.IsKafkaOrMM2InternalTopic(t.Name) || f.IsNeverReplicatedTopic(t.Name) {
			continue
		}
		passesBothFilters := f.SourceTopicFilterDecision(t.Name).IsIncluded() &&
			reverse.SourceTopicFilterDecision(t.Name).IsIncluded()
		if passesBothFilters && reverse.Src.Topic(t.Name) != nil {
			topics = append(topics, t.Name)
		}
	}
	if len(topics) == 0 {
		return nil
	}
	slices.Sort(topics)
	return loopingTopics{flow: f, topics: topics}
}

type loopingTopics struct {
	flow   *flow.Flow
	topics []string
}

func (p loopingTopics) Finding() *finding.Finding {
	f, first, policy := p.flow, p.topics[0], mm2.ShortClass(p.flow.Policy.Class)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s and %s both replicate %s under the same name. %s does not detect loops, so each flow "+
			"treats the other's writes as new records",
			f.Name(), f.ReverseFlow().Name(), flow.JoinTruncated(p.topics, 3), policy),
		Consequence: "Every record is replicated back to its origin in an endless loop. If the flow " +
			f.ReverseFlow().Name() + " starts from the beginning, it first sends all old records back. Group offsets " +
			"on both clusters become meaningless.",
	}
	if stopped := p.stoppedFlow(); stopped != nil {
		fd.Title = "Records would loop if the source connector of " + stopped.Name() + " were resumed"
	}
	fd.AddEvidence("policy of both", policy)
	fd.AddEvidence("topics in both", flow.JoinTruncated(p.topics, 5))
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		fd.Confirm(logEndsCommand(c, first))
		for _, partition := range c.Topic(first).Partitions {
			if end, ok := partition.End.Value(); ok {
				fd.AddEvidence(fmt.Sprintf("end of %s-%d on %s", first, partition.ID, c.Alias), end)
				break
			}
		}
	}
	return fd
}

// Fixes offers both directions, since nothing shows where the producers write.
func (p loopingTopics) Fixes(check.MergedFinding) (fixes []repair.Fix) {
	flows := []*flow.Flow{p.flow.ReverseFlow(), p.flow}
	if p.stoppedFlow() == p.flow {
		slices.Reverse(flows)
	}
	for _, f := range flows {
		action, step := "exclude these topics from", repair.ExcludeTopicsStep(f, p.topics)
		if repair.DeploymentMode(f) == mm2.ModeDedicated {
			action, step = "disable", repair.DisableFlowStep()
		}
		text := fmt.Sprintf("If the producers write to %s, %s %s.", f.Target, action, f.Name())
		if len(fixes) == 0 {
			text += " To change direction later, use mm2doctor cutover."
		}
		steps := []repair.Step{repair.BreakLoopStep(f, f.ReverseFlow(), step)}
		fixes = append(fixes, repair.Fix{Flow: f, Text: text, Steps: steps, WaitMs: f.TaskStartupMs()})
	}
	return fixes
}

// stoppedFlow returns the flow whose paused or stopped source connector interrupts the loop, or nil.
func (p loopingTopics) stoppedFlow() *flow.Flow {
	for _, f := range []*flow.Flow{p.flow.ReverseFlow(), p.flow} {
		if activity.PausedOrStoppedState(f, flow.SourceConnectorClass) != "" {
			return f
		}
	}
	return nil
}

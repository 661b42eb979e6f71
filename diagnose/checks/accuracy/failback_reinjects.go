package accuracy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var replicationLoopCheck = check.Check{Code: codes.FailbackReinjects, Granularity: finding.PerFlow, OptionalFacts: finding.OtherFlows,
	Applies: isIdentityPair, SkipReason: loopUnknown, Run: findReinjects, Fixes: fixByStoppingReverseFlow}

// isIdentityPair reports whether the flow and its reverse flow both use an identity replication policy, which has no cycle detection. It is
// true for only one of the two, so that the loop is reported once.
func isIdentityPair(_ *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	b := f.ReverseFlow()
	if b == nil || f.Name() > b.Name() {
		return false
	}
	return usesIdentityPolicy(f) && usesIdentityPolicy(b)
}

func usesIdentityPolicy(f *flow.Flow) bool {
	k := f.EffectiveReplicationPolicy().Kind
	return k == mm2.PolicyIdentity || k == mm2.PolicyLegacyIdentity
}

// loopUnknown returns why a replication loop cannot be proven: settings or topics are unknown, or a transform may drop returning records.
func loopUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	b := f.ReverseFlow()
	for _, x := range []*flow.Flow{f, b} {
		if x.Settings().UnknownReason != nil {
			return x.Settings().UnknownReason
		}
		if e, st := x.Setting(flow.SourceConnectorClass, "transforms").Get(); st == snapshot.Known && strings.TrimSpace(e.Value) != "" {
			return &snapshot.UnknownReason{Code: "undetermined", Why: fmt.Sprintf("%s has transforms (%s), which may drop records replicated from the other cluster", x.Name(), e.Value)}
		}
		if x.Src.Topics().Unknown() {
			return x.Src.Topics().Reason()
		}
	}
	return nil
}

// findReinjects reports topics that both flows replicate under the same name, so that records loop forever.
func findReinjects(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	b := f.ReverseFlow()
	var both []string
	for _, t := range f.Src.Topics().ValueOr(nil) {
		name := t.Name
		if f.IsKafkaOrMM2InternalTopic(name) || f.IsNeverReplicatedTopic(name) || b.Src.Topic(name) == nil || strings.HasSuffix(name, mm2.HeartbeatsTopic) {
			continue
		}
		if x, y := f.SourceTopicFilterDecision(name), b.SourceTopicFilterDecision(name); x.Known && x.Passes && y.Known && y.Passes {
			both = append(both, name)
		}
	}
	if len(both) == 0 {
		return nil
	}
	slices.Sort(both)
	fd := &finding.Finding{
		Observed:    finding.NamedValues{{Name: "policy of both", Value: mm2.ShortClass(f.Policy.Class)}, {Name: "topics in both", Value: flow.JoinTruncated(both, 5)}},
		Cause:       fmt.Sprintf("%s and %s both replicate %s under the same name: %s has no cycle detection, so each flow treats the other's writes as new records", f.Name(), b.Name(), flow.JoinTruncated(both, 3), mm2.ShortClass(f.Policy.Class)),
		Consequence: "Every record is replicated back to its origin in an endless loop; a reverse flow that starts from the beginning first re-injects the whole backlog. Group offsets on both clusters become meaningless.",
	}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		fd.ConfirmCommands = append(fd.ConfirmCommands, repair.GetOffsetsCommand(c, both[0], "", "the log end offset of each partition"))
		for _, p := range c.Topic(both[0]).Partitions {
			if end, st := p.End.Get(); st == snapshot.Known {
				fd.AddEvidence(fmt.Sprintf("end of %s-%d on %s", both[0], p.ID, c.Alias), end)
				break
			}
		}
	}
	return fd
}

func fixByStoppingReverseFlow(x check.MergedFinding) []repair.Fix {
	b := x.Flow.ReverseFlow()
	steps := []repair.Step{repair.StopStep{flow.SourceConnectorClass}}
	if repair.DeploymentMode(b) == mm2.ModeDedicated {
		steps = []repair.Step{repair.ManualStep{Text: "disable the reverse flow until it is needed", File: repair.PropertiesFilePath(b), Properties: finding.NamedValues{{Name: b.Name() + ".enabled", Value: "false"}}, Undo: "set it back to true"}, repair.RestartStep{flow.CheckpointConnectorClass}}
	}
	return []repair.Fix{{Flow: b, Steps: steps,
		Text: "Replicate a topic in only one direction at a time. For a failback: stop the forward flow, note the log end offsets of the topics on " + x.Flow.Target + ", set them as the offsets of the reverse flow's source connector while it is stopped" + alterOffsetsHint(b) + ", and only then start it. To replicate in both directions at once, use the default replication policy, which prefixes target topic names."}}
}

package replication

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var sameCluster = check.Check{Code: codes.SameCluster, Granularity: finding.PerFlow, SkipReason: clusterIDUnknown, RequiredForVerdict: true, Run: findSameCluster, Fixes: correctAddress}

func clusterIDUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, c := range []*flow.Cluster{s.Flow.Src, s.Flow.Dst} {
		if c.ID.Reason().IsRequestFailure() {
			return c.ID.Reason()
		}
	}
	return nil
}

// isOneCluster reports whether source and target are one cluster. Equal cluster IDs are not enough: clusters that were started from the
// same container image often share one. Topic IDs (KIP-516, 2.8) are random; without them, the lists of topics must be equal.
func isOneCluster(f *flow.Flow) bool {
	if !flow.SameCluster(f.Src, f.Dst) {
		return false
	}
	topics := f.Src.Topics().ValueOr(nil)
	for _, t := range topics {
		if other := f.Dst.Topic(t.Name); other != nil && t.ID != "" && other.ID != "" {
			return t.ID == other.ID
		}
	}
	return len(topics) > 0 && slices.EqualFunc(topics, f.Dst.Topics().ValueOr(nil), func(a, b snapshot.Topic) bool { return a.Name == b.Name })
}

// replicatedAgain returns a source topic whose target topic passes the topic filter too, or "".
func replicatedAgain(f *flow.Flow) string {
	passes := func(topic string) bool {
		return f.SourceTopicFilterDecision(topic).Passes && !f.IsKafkaOrMM2InternalTopic(topic) && !f.IsReplicatedFromTarget(topic)
	}
	shortest := ""
	for _, t := range f.Src.Topics().ValueOr(nil) {
		if (shortest == "" || len(t.Name) < len(shortest)) && passes(t.Name) && passes(f.TargetTopicName(t.Name)) {
			shortest = t.Name
		}
	}
	return shortest
}

func findSameCluster(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if !isOneCluster(f) {
		return nil
	}
	id := f.Src.ID.ValueOr("")
	fd := &finding.Finding{Severity: finding.Warning,
		Observed: finding.NamedValues{{Name: "cluster ID", Value: id}},
		Cause: fmt.Sprintf("%s (%s) and %s (%s) are one cluster: both report the cluster ID %s and the same topics",
			f.Source, strings.Join(f.Src.Bootstrap, ","), f.Target, strings.Join(f.Dst.Bootstrap, ","), id),
		Consequence: "There is no second cluster to fail over to.",
	}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		fd.ConfirmCommands = append(fd.ConfirmCommands, repair.ListTopicsCommand(c, "the same topics on both"))
	}
	if topic := replicatedAgain(f); topic != "" && !f.HasTransforms() {
		fd.Severity = finding.Error
		fd.Consequence += fmt.Sprintf(" What is replicated from %s into %s passes the topic filter again, so the cluster fills up.", topic, f.TargetTopicName(topic))
	}
	return fd
}

func correctAddress(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	fixes := repair.MM2Fix(fmt.Sprintf("Correct the address that leads to the wrong cluster, then restart. Check the bootstrap.servers of %s and %s, "+
		"the DNS names or load balancers behind them, and the brokers' advertised.listeners.", f.Source, f.Target), 0)
	if keepsNames := f.TargetTopicName("t") == "t"; keepsNames {
		return fixes
	}
	return append(fixes, repair.Fix{Text: "If you replicate within one cluster on purpose, list only the original topics in `topics`, and accept the finding under ignore in .mm2doctor.yaml."})
}

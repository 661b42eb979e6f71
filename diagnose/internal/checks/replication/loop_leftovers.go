package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The topics of a loop outlast it. It has ended if new records no longer come back, and that is not just lag.

func isLonger(topic, other *snapshot.Topic) bool {
	for i := range min(len(topic.Partitions), len(other.Partitions)) {
		if end, isKnown := other.Partitions[i].End.Value(); isKnown && topic.Partitions[i].End.OrZero() > end {
			return true
		}
	}
	return false
}

func logEndFailure(topic *snapshot.Topic) *snapshot.UnknownReason {
	for _, p := range topic.Partitions {
		if p.End.Reason().IsRequestFailure() {
			return p.End.Reason()
		}
	}
	return nil
}

// writerOnSource returns the group of a dedicated worker with the flow's aliases whose target is the flow's source.
func writerOnSource(f *flow.Flow) snapshot.Fact[snapshot.Group] {
	return flow.LookupGroup(f.Src, mm2.WorkerGroupID.DedicatedDefault(f.Source))
}

func hasWriterOnSourceStopped(f *flow.Flow) bool {
	return writerOnSource(f).OrZero().State.OrZero() == kafka.StateEmpty
}

func writerStateFailure(f *flow.Flow) *snapshot.UnknownReason {
	if isUnlisted := f.Src.Groups().Known() && f.Src.Group(mm2.WorkerGroupID.DedicatedDefault(f.Source)) == nil; isUnlisted {
		return nil
	}
	return snapshot.FirstRequestFailure(writerOnSource(f).Reason())
}

// haveStoppedGrowing reports whether the flow has long written offset syncs only for other topics than these.
func haveStoppedGrowing(f *flow.Flow, topics []string) bool {
	const quietMs = 10 * 60_000
	sorted := slices.Sorted(slices.Values(topics))
	var last int64
	for _, p := range f.Syncs.OrZero().Partitions {
		if _, isListed := slices.BinarySearch(sorted, p.Topic); isListed {
			last = max(last, p.Newest.Time)
		}
	}
	return last > 0 && f.LastSyncTime()-last > quietMs
}

// loopLeftovers are topics that a loop has created on the source, and no longer fills.
type loopLeftovers struct {
	flow  *flow.Flow
	names []string // the shortest first
}

func (p loopLeftovers) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Title:       "A replication loop has left topics behind",
		Slug:        slugs.AliasLoop,
		Severity:    finding.Info,
		Kind:        "leftovers",
		Notice:      "a loop has stopped, and has left topics such as " + p.names[0],
		Cause:       fmt.Sprintf("%s on %s comes from a loop, but newer records have not come back", p.names[0], f.Source),
		Consequence: "The topics take up space. The loop resumes if what wrote them is started again unchanged.",
	}
	fd.AddEvidence("topics that came back", len(p.names))
	fd.Confirm(repair.ListTopicsCommand(f.Src, "no new names that begin with "+f.Source+" twice"))
	return fd
}

// Fixes names each topic, because a repeated prefix alone shows no loop: the replica of an application's a.orders is a.a.orders.
// The longest names go first, since the next diagnosis finds a topic only while those that it came from exist.
func (p loopLeftovers) Fixes(check.MergedFinding) []repair.Fix {
	const mostTopics = 10
	text := "Delete the topics that came back, and their replicas, once nothing consumes them."
	longest := p.names[max(0, len(p.names)-mostTopics):]
	if len(longest) < len(p.names) {
		text += fmt.Sprintf(" The steps cover %d of the %d topics; diagnose again for the next.", len(longest), len(p.names))
	}
	var steps []repair.Step
	for _, name := range slices.Backward(longest) {
		steps = append(steps, repair.DeleteReturnedTopicSteps(p.flow, name)...)
	}
	return repair.KafkaFix(text, 0, steps...)
}

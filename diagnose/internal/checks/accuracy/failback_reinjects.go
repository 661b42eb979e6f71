package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var replicationLoop = check.Check{
	Code:       codes.FailbackReinjects,
	Applies:    reportsLoop,
	SkipReason: loopUnknownReason,
}.OnFlow(findLoopingTopics)

// reportsLoop is true for only one of two selected flows, so that their loop is reported once.
func reportsLoop(_ *flow.Model, s flow.CheckSubject) bool {
	reverse := s.Flow.ReverseFlow()
	if reverse == nil {
		return loops.Of(s.Flow).Exists()
	}
	isLeftToReverse := reverse.IsSelected() && reverse.Name() < s.Flow.Name()
	return !isLeftToReverse && loops.KeepsNamesBothWays(s.Flow)
}

func loopUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if loops.Of(s.Flow).Exists() {
		return nil
	}
	return loops.UnknownReason(s.Flow)
}

func findLoopingTopics(f *flow.Flow) check.Problem {
	if loop := loops.Of(f); loop.Exists() {
		return loopingTopics{f, loop}
	}
	return nil
}

type loopingTopics struct {
	flow *flow.Flow
	loops.Loop
}

func (p loopingTopics) Finding() *finding.Finding {
	f, first, policy := p.flow, p.Topics[0], mm2.ShortClass(p.flow.Policy.Class)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s and %s both replicate %s under the same name. %s does not detect loops, so each flow "+
			"treats the other's writes as new records",
			f.Name(), loops.OppositeName(f), flow.JoinTruncated(p.Topics, 3), policy),
		Consequence: "Every record is replicated back to its origin in an endless loop. If the flow " +
			loops.OppositeName(f) + " starts from the beginning, it first sends all old records back. Group offsets " +
			"on both clusters become meaningless. The duplicates stay in both logs after the loop has ended.",
	}
	if p.Halted != nil {
		fd.Title = "Records would loop if the source connector of " + p.Halted.Name() + " were resumed"
	}
	if p.Evidence == loops.OffsetSyncs {
		fd.Cause += ". The input does not show this, but both are writing offset syncs for the same partitions now"
	} else {
		fd.AddEvidence("policy of both", policy)
	}
	fd.AddEvidence("topics in both", flow.JoinTruncated(p.Topics, 5))
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		fd.Confirm(logEndsCommand(c, first))
		for _, partition := range c.LookupTopic(first).OrZero().Partitions {
			if end, ok := partition.End.Value(); ok {
				fd.AddEvidence(fmt.Sprintf("end of %s-%d on %s", first, partition.ID, c.Alias), end)
				break
			}
		}
	}
	return fd
}

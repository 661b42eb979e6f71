package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestRecordsDeletedOnTheTargetAreCounted(t *testing.T) {
	s := flows.NewSim(mm2.V(3, 9, 1), 1, 0, []string{"billing"})
	s.Run()
	s.Produce(s.Parts[0], 1200, 0)
	s.Replicate(s.Parts[0], 1200, false)
	s.Groups["billing"].At[0] = 404
	for range 20 {
		s.Tick(flows.Minute)
	}
	small := flows.Small{Snapshot: s.Collect(func() {})}
	small.Log(1, func(p *snapshot.Partition) { p.Start = snapshot.KnownFact[int64](1000) })
	topics, _ := small.Clusters[1].Topics.Value()
	topics[0].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: "delete"}})
	wantLoss := func(when, inSummary, inFinding string) {
		t.Helper()
		r := wantVerdict(t, when, small.Snapshot, finding.VerdictBroken)
		if !strings.Contains(r.Summary.Text, "would miss "+inSummary+" records that the target has already deleted") {
			t.Errorf("%s: summary %q, want a loss of %s", when, r.Summary.Text, inSummary)
		}
		if !strings.HasPrefix(r.Findings[0].Consequence, inFinding+" records that the group has not consumed") {
			t.Errorf("%s: consequence %q, want a loss of %s", when, r.Findings[0].Consequence, inFinding)
		}
	}
	wantLoss("the source may have transaction markers", "596", "596") // the offset syncs show none in this partition

	source := &small.Clusters[0]
	source.Acls = snapshot.AbsentFact[[]snapshot.Acl]()
	flows.EditFact(&source.Topics, func(topics *[]snapshot.Topic) {
		(*topics)[0].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: "delete"}})
		*topics = slices.Insert(*topics, 0, snapshot.Topic{Name: "__consumer_offsets", Internal: true})
	})
	wantLoss("the source has no offset gaps", "596", "596")
}

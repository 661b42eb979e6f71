package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// recordedOutcome reads a recording of a busy estate, and selects the groups as --group does.
func recordedOutcome(t *testing.T, name string, groups ...string) *snapshot.Snapshot {
	t.Helper()
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/outcomes/"+name+".json.gz")
	s.Scope.Groups = groups
	return s
}

// The record is in orders, which accepts 5 MB. old-recs consumes only clicks.
func TestRejectedRecordIsOutsideTheSelection(t *testing.T) {
	whole, _ := Run(recordedOutcome(t, "record-too-large"), Options{})
	selected, _ := Run(recordedOutcome(t, "record-too-large", "old-recs"), Options{})
	for name, r := range map[string]*finding.Report{"all groups": whole, "old-recs": selected} {
		fd := flows.FindingOf(r, "MM2D-119")
		if strings.Contains(fd.Cause, "compressed") || fd.Suspect != "max.message.bytes of east.orders is 1048588 (5000000 on east)" {
			t.Errorf("%s: cause %q, suspect %q", name, fd.Cause, fd.Suspect)
		}
		if command := fd.Fixes[0].Steps[0].Command; !strings.Contains(command, "max.bytes=5000000") {
			t.Errorf("%s: the limit is not that of orders: %s", name, command)
		}
		if text := fd.Consequence + fd.Fixes[0].Text; strings.Count(text, "adds duplicates") != 1 {
			t.Errorf("%s: %s", name, text)
		}
		if r.SuspectedStop != nil || r.OpenQuestion != nil {
			t.Errorf("%s: the failed task explains the stall, but the report has %+v and %+v", name, r.SuspectedStop, r.OpenQuestion)
		}
	}
}

func TestRejectedRecordMayBeInUnreadTopic(t *testing.T) {
	s := recordedOutcome(t, "record-too-large", "old-recs")
	changeTopic(&s.Clusters[0], "orders", func(topic *snapshot.Topic) {
		topic.Config = snapshot.Fact[[]snapshot.ConfigEntry]{}
		for i := range topic.Partitions {
			topic.Partitions[i].Start, topic.Partitions[i].End = snapshot.Fact[int64]{}, snapshot.Fact[int64]{}
		}
	})
	r, _ := Run(s, Options{})
	fd := flows.FindingOf(r, "MM2D-119")
	if strings.Contains(fd.Cause, "compressed") || !strings.HasPrefix(fd.Suspect, "the record may be in a topic outside your selection") {
		t.Errorf("cause %q, suspect %q", fd.Cause, fd.Suspect)
	}
}

// dispatch and driver-cache consume the recreated topic. The offsets of surge were set beyond the log end by hand.
func TestFixOfRecreatedTargetSaysWhomItLeavesOut(t *testing.T) {
	r, _ := Run(recordedOutcome(t, "target-recreated"), Options{})
	if text := flows.FindingOf(r, "MM2D-106").Fixes[0].Text; strings.Contains(text, "leaves out") || !strings.Contains(text, "lagging and idle groups") {
		t.Errorf("for all groups: %s", text)
	}
	if command := r.Workaround.Command; command != "mm2doctor translate mm2.properties --allow-rewind" {
		t.Errorf("to fail over now: %s", command)
	}

	r, _ = Run(recordedOutcome(t, "target-recreated", "dispatch"), Options{})
	fd := flows.FindingOf(r, "MM2D-106")
	if !strings.HasSuffix(fd.Cause, "Of the selected groups, the rewind still affects dispatch") ||
		!strings.Contains(fd.Fixes[0].Text, "leaves out driver-cache.") {
		t.Errorf("for dispatch: cause %q, fix %q", fd.Cause, fd.Fixes[0].Text)
	}
}

func TestChainCountsUnreplicatedRecords(t *testing.T) {
	for _, c := range []struct {
		name, group string
		want        []string
	}{
		{"topic-no-longer-replicated", "ledger-writer", []string{"unreplicated 1001"}},
		{"record-too-large", "order-api", []string{"unreplicated 1193", "rounding 30"}},
	} {
		r, _ := Run(recordedOutcome(t, c.name, c.group), Options{})
		chain := r.Chains[0]
		var got []string
		for _, part := range chain.Difference {
			got = append(got, fmt.Sprint(part.Reason, " ", part.Offsets))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the difference is %q, want %q", c.name, got, c.want)
		}
		if chain.OffsetSync.State != finding.LinkBroken || chain.Checkpoint.State != finding.LinkIdle {
			t.Errorf("%s: the offset sync is %s, and the checkpoint %s", c.name, chain.OffsetSync.State, chain.Checkpoint.State)
		}
	}
}

func TestExcludedTopicHasItsWholeGap(t *testing.T) {
	r, _ := Run(recordedOutcome(t, "topic-no-longer-replicated", "ledger-writer"), Options{})
	if cause := flows.FindingOf(r, "MM2D-204").Cause; !strings.Contains(cause, "at least 3,234 records that west lacks") {
		t.Error(cause)
	}
}

func TestFixDoesNotRepeatItsSteps(t *testing.T) {
	r, _ := Run(recordedOutcome(t, "target-recreated"), Options{})
	if got := flows.FindingOf(r, "MM2D-106").Fixes[0].Parts.Confirmation; got != "First rule out that west still has all records." {
		t.Errorf("the confirmation is %q", got)
	}
	r, _ = Run(flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-204/bundle.json"), Options{})
	if got := flows.FindingOf(r, "MM2D-204").Fixes[0].Text; strings.Contains(got, "restart") {
		t.Errorf("the restart is a step, and also in %q", got)
	}
}

func TestSkipInRecreatedSourceIsOfTheOldTopic(t *testing.T) {
	r, _ := Run(recordedOutcome(t, "source-recreated", "receipt-mail"), Options{})
	if cause := flows.FindingOf(r, "MM2D-406").Cause; !strings.Contains(cause, "the last records of the old topic") {
		t.Error(cause)
	}
	if text := r.Chains[0].Difference[0].Text; !strings.Contains(text, "the source topic was recreated") {
		t.Error(text)
	}
}

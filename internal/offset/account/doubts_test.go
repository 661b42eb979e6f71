package account

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestDoubtLastsAsLongAsItsRecords(t *testing.T) {
	for name, c := range map[string]struct {
		source, target letters
		want           string
	}{
		"the source is compacted":         {"A....F", "ABCxyzDEF", "1 proved target-only"},
		"the first and the last are gone": {"A....F", "A...y...F", "4 proved target-only"},
		"all are gone":                    {"A....F", "A.......F", "9 proved"},
		"retention":                       {"_____F", "ABCxyzDEF", "3 assumed target-only"},
		"the topics are other ones":       {"ABCDEFGHI", "ABCDEFGHI", "9 proved"},
	} {
		first := partitionsOf("ABCDEF", "ABCxyzDEF")
		first.Ledger, first.IsCompacted = &ledger.Partition{}, true
		settle(t, first, 6, 9)
		later := partitionsOf(c.source, c.target)
		later.Ledger = new(first.Ledger.WithoutProofs())
		if got := settle(t, later, later.Source.End, 9); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		if doubts := later.Ledger.Doubts(); (len(doubts) > 0) != strings.HasSuffix(c.want, "target-only") {
			t.Errorf("%s: the doubts are %v", name, doubts)
		}
	}
}

// The source was AB|CD.
func TestBalanceDoesNotEndADoubt(t *testing.T) {
	p := partitionsOf("___CD", "ABxCD")
	p.Ledger = &ledger.Partition{Unexplained: ledger.RangesAt(2)}
	if got := settle(t, p, 5, 5); got != "2 assumed target-only" {
		t.Error(got)
	}
}

func TestRepeatOfCompactedRecordsLeavesNoDoubt(t *testing.T) {
	known := &ledger.Partition{}
	for _, p := range []Partitions{partitionsOf("ABCD", "ABCD"), partitionsOf("AB..EF", "AB..CDEF")} {
		p.Ledger, p.IsCompacted = known, true
		settle(t, p, p.Source.End, p.Target.End)
	}
	if doubts := known.Doubts(); len(doubts) > 0 {
		t.Error(doubts)
	}
}

func TestRetentionDuringASurveyIsNoticed(t *testing.T) {
	p := partitionsOf("ABCDE", "ABCDE")
	before := NewSurvey(p).mayHaveDeleted('B')
	p.Source.Reader = letters("___DE")
	if after := NewSurvey(p).mayHaveDeleted('B'); before || !after {
		t.Errorf("before: %t, after: %t", before, after)
	}
}

func TestReplicasOfAnEarlierTopicMayBeDuplicates(t *testing.T) {
	p, proposal := partitionsOf("XYZ", "ABCXYZ"), Proposal{Commit: 2, Offset: 5, IsLocated: true}
	p.Ledger = &ledger.Partition{}
	a, _ := NewSurvey(p).Cover([]Proposal{proposal})
	if got := a.Settle(proposal).Obstacle.Duplicates; got != (Count{Min: 2, Max: 5}) {
		t.Error(got)
	}
	if got := p.Ledger.Doubts(); !slices.Equal(got, []proof.Range{{End: 3}}) {
		t.Error(got)
	}
}

// MirrorMaker 2 restarted at B, and compaction has removed the second C, D and E.
func TestRestartAmongRemovedRecordsHoldsNoGroup(t *testing.T) {
	if got := settle(t, partitionsOf("__CDEFGH", "......GB...FGH"), 8, 14); got != "14 assumed" {
		t.Error(got)
	}
}

func TestConsumedRangePassesOnlyItsOwnRecords(t *testing.T) {
	for want, consumed := range map[int64]ledger.Ranges{
		2:  {{Start: 3, End: 8}},
		3:  {{Start: 1, End: 3}},
		6:  {{Start: 2, End: 5}},
		10: {{Start: 2, End: 5}, {Start: 6, End: 8}},
	} {
		proposal := Proposal{Commit: 6, Offset: 10, IsLocated: true, ConsumedRanges: consumed}
		a, _ := NewSurvey(partitionsOf("ABCDEFG", "ABwxCDyzEFG")).Cover([]Proposal{proposal})
		safe := a.Settle(proposal).Safe
		if isAssumed := safe.Grade().Assumptions == proof.AssumeConsumedEarlier; safe.Value() != want || isAssumed != (want > 2) {
			t.Errorf("%v: got %d, %+v; want %d", consumed, safe.Value(), safe.Grade(), want)
		}
	}
}

package account

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// letters is a log with one record for each letter. | is a transaction marker, a leading _ was deleted by retention,
// and a dot by compaction.
type letters string

func (l letters) Read(r proof.Range) (proof.RecordRange, error) {
	read := proof.RecordRange{From: r.Start, To: r.End}
	for offset := r.Start; offset < r.End; offset++ {
		if l[offset] == '.' {
			continue
		}
		record := proof.Record{Offset: offset, Time: int64(l[offset]), Fingerprint: uint64(l[offset])}
		if l[offset] == '|' {
			record.Kind = proof.TransactionMarker
		}
		read.Records = append(read.Records, record)
	}
	return read, nil
}

func (l letters) OffsetAt(ms int64) (int64, error) {
	if i := strings.IndexFunc(string(l), func(r rune) bool { return r != '_' && int64(r) >= ms }); i >= 0 {
		return int64(i), nil
	}
	return int64(len(l)), nil
}

func (l letters) log() Log {
	return Log{Range: proof.Range{Start: int64(strings.Count(string(l), "_")), End: int64(len(l))}, Reader: l}
}

// partitionsOf gives the logs one offset sync, at their first offsets.
func partitionsOf(source, target letters) Partitions {
	return Partitions{Source: source.log(), Target: target.log(), Syncs: []proof.OffsetPair{{}}, KeepsTimestamps: true}
}

// settle returns the safe offset, its evidence level, and the obstacle if there is one.
func settle(t *testing.T, p Partitions, commit, proposed int64) string {
	proposal := Proposal{Commit: commit, Offset: proposed, IsLocated: true}
	a, err := NewSurvey(p).Cover([]Proposal{proposal})
	if err != nil {
		t.Fatal(err)
	}
	s := a.Settle(proposal)
	return strings.TrimSpace(fmt.Sprintf("%d %s %s", s.Safe.Value(), s.Safe.Stored().Level, cmp.Or(s.Obstacle, &Obstacle{}).Kind))
}

func TestGroupPassesOnlyWhatItHasConsumedOrGetsAgain(t *testing.T) {
	for name, c := range map[string]struct {
		source, target   letters
		commit, proposed int64
		want             string
	}{
		"equal logs":                   {"ABCDE", "ABCDE", 3, 3, "3 proved"},
		"one too far":                  {"ABCDE", "ABCDE", 3, 4, "3 proved not-repeated"},
		"marker on the source":         {"AB|CD", "ABCD", 4, 3, "3 proved"},
		"marker on the target":         {"ABCD", "AB|CD", 2, 3, "3 proved"},
		"C and D come again":           {"ABCDE", "ABCDBCDE", 2, 5, "5 proved"},
		"only D comes again":           {"ABCDE", "ABCDDE", 2, 4, "2 proved not-repeated"},
		"another producer":             {"ABCDE", "ABxCDE", 4, 5, "2 proved target-only"},
		"another producer, later":      {"ABCDE", "ABCxDE", 2, 2, "2 proved"},
		"a marker balances the record": {"AB|CD", "ABxCD", 4, 4, "2 proved target-only"},
		"origins deleted, it balances": {"__CDE", "ABCDE", 4, 4, "4 proved"},
		"origins deleted, with a hole": {"___CDE", "ABCDE", 5, 4, "4 assumed"},
		"commit beyond the log end":    {"ABC", "ABC", 5, 3, "0 bounded commit-beyond-log-end"},
	} {
		if got := settle(t, partitionsOf(c.source, c.target), c.commit, c.proposed); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestFailbackStopsAtARecordThatWasNeverReplicated(t *testing.T) {
	p := partitionsOf("ABX", "ABuX")
	p.IsReturn, p.Failover = true, Failover{HasHappened: true, ReplicatedTo: 2, SourceEnd: 2}
	if got := settle(t, p, 3, 4); got != "2 proved target-only" {
		t.Error(got)
	}
}

func TestLedgerOutlivesTheSourcesRetention(t *testing.T) {
	for target, want := range map[letters]string{"ABCDEF": "5 proved", "ABxCDEF": "2 proved target-only"} {
		known := &ledger.Partition{}
		for _, source := range []letters{"ABC|DEF", "_____EF"} {
			p := partitionsOf(source, target)
			p.Ledger = known
			if got := settle(t, p, 6, int64(len(target)-1)); got != want {
				t.Errorf("%s to %s: got %s, want %s", source, target, got, want)
			}
		}
	}
}

func TestIgnoringTargetOnlyRecordsIsNotRemembered(t *testing.T) {
	p := partitionsOf("ABCDE", "ABxCDE")
	p.Ledger, p.IgnoresTargetOnly = &ledger.Partition{}, true
	for _, want := range []string{"5 assumed", "2 proved target-only"} {
		if got := settle(t, p, 4, 5); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		p.IgnoresTargetOnly = false
	}
}

func TestOffsetSyncsOfAnEarlierLogAreDropped(t *testing.T) {
	p := partitionsOf("ABCDE", "DE")
	p.Syncs = []proof.OffsetPair{{Source: 1, Target: 1}, {Source: 3, Target: 0}, {Source: 4, Target: 2}, {Source: 5, Target: 1}}
	if got := usableSyncs(p); !slices.Equal(got, p.Syncs[1:2]) {
		t.Error(got)
	}
}

func TestCompactedRestartIsNoSurplus(t *testing.T) {
	for target, want := range map[letters]proof.Assumptions{
		"AB....CDG": proof.AssumeSurplusIsRepeat, // as many records as the surplus
		"AB.....CG": proof.AssumeDeletedOriginsConsumed,
	} {
		p, proposal := partitionsOf("A....G", target), Proposal{Commit: 6, Offset: 9, IsLocated: true}
		a, _ := NewSurvey(p).Cover([]Proposal{proposal})
		if got := a.Settle(proposal).Safe; got.Value() != 9 || got.Grade().Assumptions != want {
			t.Errorf("%s: %+v", target, got)
		}
	}
}

func TestCommitAmongCompactedRecordsAssumesOnlyTheirOrigins(t *testing.T) {
	compared := proof.Claim{Reason: proof.Compared, Source: proof.Range{Start: 1, End: 4}, Target: proof.Range{Start: 1, End: 4}}
	p := partitionsOf("A...EF", "ABCDEF")
	p.Ledger = &ledger.Partition{Entries: []proof.Entry{{Claim: compared}}}
	s := NewSurvey(p)
	s.readBoth(expectedMatch{p.Source.Range, p.Target.Range})
	for commit, want := range map[int64]proof.Assumptions{2: proof.AssumeDeletedOriginsConsumed, 5: 0} {
		got := s.Account().Settle(Proposal{Commit: commit, Offset: commit, IsLocated: true}).Safe
		if got.Value() != commit || got.Grade().Assumptions != want {
			t.Errorf("commit %d: %+v", commit, got)
		}
	}
}

func TestOutdatedAssumptionIsNotInherited(t *testing.T) {
	before := proof.Stored{Commit: 2, Offset: 2, Grade: proof.Grade{Level: proof.Assumed, Assumptions: proof.AssumeOnlyReplicas}}
	proposal := Proposal{Commit: 4, Offset: 4, IsLocated: true, Before: before}
	a, _ := NewSurvey(partitionsOf("ABCDE", "ABCDE")).Cover([]Proposal{proposal})
	if got := a.Settle(proposal).Safe; got.Value() != 4 || got.Grade().Level != proof.Proved {
		t.Errorf("%+v", got)
	}
}

func TestEndOfAReadDoesNotWeakenTheLedger(t *testing.T) {
	compared := proof.Claim{Reason: proof.Compared, Source: proof.Range{Start: 1, End: 8}, Target: proof.Range{Start: 1, End: 8}}
	p := partitionsOf("AB.D.FGH", "AB.D.FGH")
	p.Ledger = &ledger.Partition{Entries: []proof.Entry{{Claim: compared}}}
	s := NewSurvey(p)
	s.readBoth(expectedMatch{proof.Range{End: 4}, proof.Range{End: 4}})
	s.updateLedger()
	isUncertain := func(e proof.Entry) bool { return !e.IsCertainOnceConsumed() }
	if p.Ledger.Reach().Target != 8 || slices.ContainsFunc(p.Ledger.Entries, isUncertain) {
		t.Errorf("%+v", p.Ledger.Entries)
	}
}

func TestCompactedRecordsAreNoCertainDuplicates(t *testing.T) {
	// In a compacted topic, x may be the replica of a record that the source has removed.
	for isCompacted, want := range map[bool]Count{false: {Min: 3, Max: 3}, true: {Max: 4}} {
		p, proposal := partitionsOf("ABCDE", "ABxCDE"), Proposal{Commit: 5, Offset: 6, IsLocated: true}
		p.IsCompacted = isCompacted
		a, err := NewSurvey(p).Cover([]Proposal{proposal})
		if err != nil {
			t.Fatal(err)
		}
		if got := a.Settle(proposal).Obstacle.Duplicates; got != want {
			t.Errorf("compacted %t: got %v duplicates, want %v", isCompacted, got, want)
		}
	}
}

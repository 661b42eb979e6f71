package proof

import "testing"

// A leader epoch begins at offset 2. The source may have lost X there, and reused its offset.
func TestCountingStopsAtEpochStart(t *testing.T) {
	for _, c := range []struct{ source, target, want string }{
		{"A???E", "A???E", "target-only at 1"},
		{"A?C?E", "A?X?E", "target-only at 1"},
		{"A?C?E", "A?C?E", "5 proved"},
	} {
		for _, isFailback := range []bool{false, true} {
			checker := checkerFor(c.source, c.target, OffsetPair{0, 0}, OffsetPair{4, 4})
			if checker.Source.EpochStarts = []int64{2}; isFailback {
				checker.Source.EpochStarts, checker.Target.EpochStarts = nil, []int64{2}
			}
			assertVerdict(t, checker.Verify(nil, []Claim{paired(0, 5, 0)}), Certificate{Commit: 5, Offset: 5}, c.want)
		}
	}
}

func compared(target, source Range) Entry {
	return Entry{Claim: Claim{Target: target, Source: source, Reason: Compared}}
}

// recalled verifies pairs, and fills the ranges between them from earlier entries.
func recalled(checker *Checker, earlier []Entry, pairs ...Claim) *Ledger {
	checker.Earlier, checker.hasHoles = earlier, true
	known := checker.VerifyPairs(pairs, func(Range) bool { return false })
	var claims []Claim
	for _, e := range earlier {
		for _, part := range known.uncovered(e) {
			claims = append(claims, Claim{Target: part.Target, Reason: Compared})
		}
	}
	return checker.Verify(known, claims)
}

func TestPairsNarrowAnEarlierComparison(t *testing.T) {
	earlier := []Entry{compared(Range{0, 6}, Range{0, 8})}
	ledger := recalled(checkerFor("???D????", "??D???", OffsetPair{3, 2}), earlier, paired(2, 3, 3))
	assertVerdict(t, ledger, Certificate{Commit: 3, Offset: 2}, "2 proved")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 2}, "not-repeated at 0")
	assertVerdict(t, ledger, Certificate{Commit: 8, Offset: 6}, "6 proved")
	assertVerdict(t, ledger, Certificate{Commit: 6, Offset: 4}, "not-repeated at 3")
	assertVerdict(t, ledger, Certificate{Commit: 6, Offset: 4, IsLocated: true}, "4 assumed only-replicas for 1 of {3 4}")

	earlier[0].Assumptions = AssumeDeletedOriginsConsumed
	ledger = recalled(checkerFor("????????", "??????"), earlier)
	assertVerdict(t, ledger, Certificate{Commit: 6, Offset: 4, IsLocated: true}, "4 assumed origins-deleted for 4 of {0 4}")
}

func TestClaimWithoutEarlierComparisonIsRefused(t *testing.T) {
	checker := checkerFor("????", "????")
	checker.Earlier = []Entry{compared(Range{0, 2}, Range{0, 2})}
	ledger := checker.Verify(nil, []Claim{{Target: Range{0, 3}, Reason: Compared, Assumptions: AssumeOnlyReplicas}})
	assertVerdict(t, ledger, Certificate{Commit: 4, Offset: 3}, "target-only at 0")
}

func TestProofOutlivesRetention(t *testing.T) {
	for _, reason := range []Reason{Paired, Compared} {
		earlier := []Entry{{Claim: Claim{Target: Range{0, 4}, Source: Range{0, 4}, Reason: reason}}}
		ledger := recalled(checkerFor("----", "????", OffsetPair{1, 1}), earlier, paired(1, 4, 1))
		assertVerdict(t, ledger, Certificate{Commit: 4, Offset: 4}, "4 proved")
	}
}

func TestProofOutlivesCompactionOnceTheRangeIsConsumed(t *testing.T) {
	ledger := recalled(checkerFor("____", "????"), []Entry{compared(Range{0, 4}, Range{0, 4})})
	assertVerdict(t, ledger, Certificate{Commit: 4, Offset: 4}, "4 proved")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 2, IsLocated: true}, "2 assumed origins-deleted for 2 of {0 2}")
}

// Source offsets 0-3 were replicated twice.
func TestEarlierComparisonAsSecondReplica(t *testing.T) {
	earlier := []Entry{compared(Range{0, 4}, Range{0, 4}), compared(Range{4, 8}, Range{0, 4})}
	ledger := recalled(checkerFor("????", "????????"), earlier)
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 4}, "4 proved")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 6}, "not-repeated at 0")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 6, IsLocated: true}, "6 assumed only-replicas for 6 of {0 6}")

	earlier[1].HasOmissions = true
	ledger = recalled(checkerFor("????", "????????"), earlier)
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 4}, "4 assumed only-replicas for 4 of {0 4}")
}

// The commit is at a marker, which the second pass cannot bring again.
func TestMarkerInEarlierComparisonIsNotNeeded(t *testing.T) {
	checker := checkerFor("A|B", "??AB", OffsetPair{0, 2}, OffsetPair{2, 3})
	ledger := recalled(checker, []Entry{compared(Range{0, 2}, Range{0, 3})}, paired(2, 4, 0))
	assertVerdict(t, ledger, Certificate{Commit: 1, Offset: 3}, "3 proved")
}

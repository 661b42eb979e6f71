package proof

import (
	"fmt"
	"slices"
	"testing"
)

// The tests here state the rules by example. Package fixtures/simulation/exhaustive checks them against every small history.

// logOf returns a log with one letter for each offset. Equal letters are equal records, lower case is aborted, '|' is a marker,
// '_' was removed by compaction, '?' was not read, and '-' is below the log start.
func logOf(letters string) Log {
	log := Log{Range: Range{End: int64(len(letters))}}
	for i, letter := range letters {
		offset := int64(i)
		switch letter {
		case '-':
			log.Start++
			continue
		case '?':
			continue
		}
		if n := len(log.Read); n == 0 || log.Read[n-1].To < offset {
			log.Read = append(log.Read, RecordRange{From: offset})
		}
		part := &log.Read[len(log.Read)-1]
		part.To = offset + 1
		r := Record{Offset: offset, Time: int64(letter), Fingerprint: uint64(letter)}
		switch {
		case letter == '_':
			continue
		case letter == '|':
			r.Kind = TransactionMarker
		case 'a' <= letter && letter <= 'z':
			r.Kind, r.Fingerprint = Aborted, uint64(letter-'a'+'A')
		}
		part.Records = append(part.Records, r)
	}
	return log
}

func checkerFor(source, target string, syncs ...OffsetPair) *Checker {
	return NewChecker(Evidence{Source: logOf(source), Target: logOf(target), Syncs: syncs, KeepsTimestamps: true})
}

func paired(targetStart, targetEnd, sourceStart int64) Claim {
	return Claim{Target: Range{targetStart, targetEnd}, Source: Range{Start: sourceStart}}
}

func assumed(reason Reason, target, source Range) Claim {
	return Claim{Target: target, Source: source, Reason: reason, Assumptions: AssumeOnlyReplicas}
}

// verdict describes the checker's answer in a few words.
func verdict(l *Ledger, c Certificate) string {
	offset, obstacle := l.Certify(c)
	switch grade := offset.Grade(); {
	case obstacle != nil:
		return fmt.Sprintf("%s at %d", obstacle.Kind, obstacle.Offset)
	case grade.Level == Assumed:
		names, _ := grade.Assumptions.MarshalText()
		return fmt.Sprintf("%d assumed %s for %d of %v", offset.Value(), names, grade.AssumedOffsets, grade.AssumedRange)
	default:
		return fmt.Sprintf("%d %s", offset.Value(), grade.Level)
	}
}

func assertVerdict(t *testing.T, l *Ledger, c Certificate, want string) {
	t.Helper()
	if got := verdict(l, c); got != want {
		t.Errorf("%+v: got %q, want %q", c, got, want)
	}
}

// The example in docs/internals/proof.md: MirrorMaker 2 restarted at D, and then another producer wrote X.
func TestWorkedExample(t *testing.T) {
	c := checkerFor("A??DEFG", "A??DEDEFXG", OffsetPair{0, 0}, OffsetPair{3, 5})
	ledger := c.Verify(nil, []Claim{paired(0, 5, 0), paired(5, 9, 3), paired(9, 10, 6)})
	var got []Range
	for _, e := range ledger.Entries() {
		got = append(got, e.Target)
	}
	if want := []Range{{0, 5}, {5, 8}, {9, 10}}; !slices.Equal(got, want) {
		t.Errorf("the ledger covers %v, want %v", got, want)
	}
	assertVerdict(t, ledger, Certificate{Commit: 4, Offset: 6}, "6 proved")
	assertVerdict(t, ledger, Certificate{Commit: 4, Offset: 7}, "not-repeated at 4")
	assertVerdict(t, ledger, Certificate{Commit: 7, Offset: 10}, "target-only at 8")
	assertVerdict(t, ledger, Certificate{Commit: 7, Offset: 8}, "8 proved")
	assertVerdict(t, ledger, Certificate{Commit: 8, Offset: 8}, "commit-beyond-log-end at 0")
	assertVerdict(t, ledger, Certificate{Commit: 8, Offset: 0}, "0 proved")
}

// Target offsets 1-3 stand for source offset 1. A group passes such a suspect surplus only once it has consumed C.
func TestSuspectRange(t *testing.T) {
	surplus := assumed(AnyOrder, Range{1, 4}, Range{0, 2})
	const passed = "4 assumed only-replicas for 3 of {1 4}"
	for isSuspect, want := range map[bool]string{true: "target-only at 1", false: passed} {
		surplus.IsSuspect = isSuspect
		checker := checkerFor("A?C", "A??XC", OffsetPair{0, 0}, OffsetPair{2, 4})
		ledger := checker.Verify(nil, []Claim{paired(0, 1, 0), surplus, paired(4, 5, 2)})
		assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 4, IsLocated: true}, want)
		assertVerdict(t, ledger, Certificate{Commit: 3, Offset: 4, IsLocated: true}, passed)
	}
}

func TestEarlierResult(t *testing.T) {
	ledger := checkerFor("??????GH", "--????GH").Verify(nil, []Claim{paired(6, 8, 6)}).Keep(func(e Entry) bool { return e.Target.Start == 6 })
	proved := Grade{Level: Proved}
	inRange := Grade{Level: Assumed, Assumptions: AssumeOnlyReplicas, AssumedRange: Range{4, 5}, AssumedOffsets: 1}
	for _, c := range []struct {
		name   string
		before Stored
		offset int64
		want   string
	}{
		{"none", Stored{}, 7, "target-only at 2"},
		{"proved", Stored{6, 6, proved}, 7, "7 proved"},
		{"bounded", Stored{6, 6, Grade{Level: Bounded}}, 7, "7 proved"},
		{"above the proposal", Stored{6, 6, proved}, 4, "4 proved"},
		{"leaves a gap", Stored{6, 5, proved}, 7, "target-only at 5"},
		{"for a higher commit", Stored{8, 6, proved}, 7, "target-only at 2"},
		{"unverified", Stored{6, 6, Grade{Level: Unverified}}, 7, "target-only at 2"},
		{"below the log start", Stored{6, 1, proved}, 7, "target-only at 2"},
		{"beyond the log end", Stored{6, 9, proved}, 7, "target-only at 2"},
		{"assumed for a range", Stored{6, 6, inRange}, 7, "7 assumed only-replicas for 1 of {4 5}"},
		{"assumed above the proposal", Stored{6, 6, inRange}, 4, "4 proved"},
		{"assumed without a range", Stored{6, 6, proved.WithAssumptions(AssumeInOrder)}, 7, "7 assumed in-order for 4 of {2 6}"},
		{"assumed about the evidence", Stored{6, 6, inRange.WithAssumptions(AssumeSyncsCurrent)}, 4, "4 assumed syncs-current,only-replicas for 2 of {2 4}"},
		{"assumed by a later release", Stored{6, 6, Grade{Level: Assumed}}, 7, "7 assumed  for 0 of {0 0}"},
	} {
		t.Run(c.name, func(t *testing.T) {
			assertVerdict(t, ledger, Certificate{Commit: 7, Offset: c.offset, Before: c.before}, c.want)
		})
	}
}

func TestAssumedClaimsAreRefutedByEvidence(t *testing.T) {
	for _, c := range []struct {
		name    string
		checker *Checker
		claim   Claim
		holds   bool
	}{
		{"nothing is known", checkerFor("????", "????"), assumed(InOrder, Range{0, 3}, Range{0, 3}), true},
		{"no assumption is named", checkerFor("????", "????"), Claim{Target: Range{0, 3}, Source: Range{0, 3}, Reason: InOrder}, false},
		{"a sync from elsewhere", checkerFor("????", "????", OffsetPair{3, 1}), assumed(InOrder, Range{0, 3}, Range{0, 3}), false},
		{"a sync from within", checkerFor("????", "????", OffsetPair{2, 1}), assumed(InOrder, Range{0, 3}, Range{0, 3}), true},
		{"a sync above the range", checkerFor("????", "????", OffsetPair{3, 3}), assumed(InOrder, Range{0, 3}, Range{0, 3}), true},
		{"a sync whose record was read", checkerFor("A???", "?A??", OffsetPair{3, 1}), assumed(AnyOrder, Range{0, 3}, Range{0, 3}), true},
		{"a record without an origin", checkerFor("AB", "AX"), assumed(AnyOrder, Range{0, 2}, Range{0, 2}), false},
		{"excused", checkerFor("AB", "AX"), assumed(Excused, Range{0, 2}, Range{}), true},
		{"its origin may be unread", checkerFor("A?", "AX"), assumed(AnyOrder, Range{0, 2}, Range{0, 2}), true},
		{"two records for one unread origin", checkerFor("A?", "YX"), assumed(AnyOrder, Range{0, 2}, Range{0, 2}), false},
		{"one record twice", checkerFor("A?", "XX"), assumed(AnyOrder, Range{0, 2}, Range{0, 2}), true},
		{"a record that comes again", checkerFor("AB", "AXX"), assumed(AnyOrder, Range{0, 2}, Range{0, 2}), true},
		{"an aborted record", checkerFor("AB", "Ax"), assumed(AnyOrder, Range{0, 2}, Range{0, 2}), true},
	} {
		if holds := len(c.checker.Verify(nil, []Claim{c.claim}).Entries()) == 1; holds != c.holds {
			t.Errorf("%s: holds is %v", c.name, holds)
		}
	}
}

func TestAssumedRangeIsPassedOnlyWhereTheCommitWasLocated(t *testing.T) {
	c := checkerFor("??????", "???|??")
	empty := Claim{Target: Range{3, 4}, Reason: Empty}
	ledger := c.Verify(nil, []Claim{assumed(AnyOrder, Range{0, 3}, Range{0, 4}), empty, assumed(AnyOrder, Range{4, 6}, Range{0, 1})})
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 2}, "not-repeated at 0")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 2, IsLocated: true}, "2 assumed only-replicas for 2 of {0 2}")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 4, IsLocated: true}, "4 assumed only-replicas for 3 of {0 3}")
	assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 5, IsLocated: true}, "not-repeated at 0")
	assertVerdict(t, ledger, Certificate{Commit: 4, Offset: 5}, "5 assumed only-replicas for 4 of {0 5}")
}

func TestAdjustmentsOnlyWeaken(t *testing.T) {
	ledger := checkerFor("ABC", "ABC").Verify(nil, []Claim{paired(0, 3, 0)})
	offset, _ := ledger.Certify(Certificate{Commit: 2, Offset: 2})
	if got := offset.AtMost(3).Value(); got != 2 {
		t.Errorf("AtMost raised the offset to %d", got)
	}
	if got := offset.AsLowerBound().Grade().Level; got != Bounded {
		t.Errorf("a lower bound is %s", got)
	}
	if got := offset.Assuming(AssumeSyncsCurrent).AsLowerBound().Grade().Level; got != Assumed {
		t.Errorf("an assumed lower bound is %s", got)
	}
	for _, o := range []Offset{{}, Unchecked(2), Unchecked(2).Assuming(AssumeInOrder), Unchecked(2).AsLowerBound()} {
		if o.Grade().Level != Unverified {
			t.Errorf("%+v is not unverified", o)
		}
	}
}

func TestRecordsComeAgainInAnAssumedRange(t *testing.T) {
	c := checkerFor("ABCDEF", "ABC??????")
	ledger := c.Verify(nil, []Claim{paired(0, 3, 0), assumed(InOrder, Range{3, 9}, Range{0, 6})})
	assertVerdict(t, ledger, Certificate{Commit: 1, Offset: 3}, "3 assumed only-replicas for 3 of {0 3}")
	assertVerdict(t, ledger, Certificate{Commit: 1, Offset: 4, IsLocated: true}, "4 assumed only-replicas for 4 of {0 4}")
	assertVerdict(t, ledger, Certificate{Commit: 1, Offset: 8}, "not-repeated at 1")
}

func TestRangeBalancesOnlyWithoutAnySignOfHoles(t *testing.T) {
	ends := []OffsetPair{{0, 0}, {3, 3}}
	for name, c := range map[string]struct {
		evidence Evidence
		want     string
	}{
		"no sign":             {Evidence{Source: logOf("A??D??"), Target: logOf("A??D??"), Syncs: ends}, "4 proved"},
		"the configuration":   {Evidence{Source: logOf("A??D??"), Target: logOf("A??D??"), Syncs: ends, MayHaveHoles: true}, "target-only at 1"},
		"a marker":            {Evidence{Source: logOf("A??D?|"), Target: logOf("A??D??"), Syncs: ends}, "target-only at 1"},
		"compaction":          {Evidence{Source: logOf("A??D??"), Target: logOf("A??D_F"), Syncs: ends}, "target-only at 1"},
		"a later offset sync": {Evidence{Source: logOf("A??D??"), Target: logOf("A??D??"), Syncs: append(ends, OffsetPair{5, 4})}, "target-only at 1"},
	} {
		t.Run(name, func(t *testing.T) {
			assertVerdict(t, NewChecker(c.evidence).Verify(nil, []Claim{paired(0, 4, 0)}), Certificate{Commit: 4, Offset: 4}, c.want)
		})
	}
}

func TestAssumptionAboutTheEvidenceCoversTheWholePrefix(t *testing.T) {
	narrow := Grade{Level: Proved}.assuming(AssumeOnlyReplicas, Range{0, 2})
	before := Offset{Stored{6, 6, narrow}}.Assuming(AssumeUniqueRecords).Stored()
	afterRetention := checkerFor("????????", "--??????").Verify(nil, nil)
	assertVerdict(t, afterRetention, Certificate{Commit: 6, Offset: 6, Before: before}, "6 assumed unique-records,only-replicas for 4 of {2 6}")
	extended := before.AssumingUpTo(7, AssumeConsumedEarlier)
	assertVerdict(t, afterRetention, Certificate{Commit: 6, Offset: 5, Before: extended},
		"5 assumed unique-records,only-replicas,consumed-earlier for 3 of {2 5}")
}

// The second B is a restart's repeat, or another producer's record with the same payload.
func TestRepeatNeedsATimestampOrAnOffsetSync(t *testing.T) {
	claims := []Claim{paired(0, 2, 0), paired(2, 4, 1)}
	for name, c := range map[string]struct {
		keepsTimestamps bool
		syncs           []OffsetPair
		want            string
	}{
		"a timestamp":         {true, nil, "4 proved"},
		"an offset sync":      {false, []OffsetPair{{1, 2}}, "4 proved"},
		"a later offset sync": {false, []OffsetPair{{2, 3}}, "4 assumed unique-records for 2 of {2 4}"},
		"neither":             {false, nil, "4 assumed unique-records for 2 of {2 4}"},
	} {
		t.Run(name, func(t *testing.T) {
			checker := NewChecker(Evidence{Source: logOf("ABC"), Target: logOf("ABBC"), Syncs: c.syncs, KeepsTimestamps: c.keepsTimestamps})
			ledger := checker.Verify(nil, claims)
			assertVerdict(t, ledger, Certificate{Commit: 3, Offset: 4}, c.want)
			assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 2}, "2 proved")
		})
	}
}

// The replicator's isolation.level was changed to read_committed before its second pass.
func TestReplicaOfAnAbortedRecordMustComeAgainToo(t *testing.T) {
	ledger := checkerFor("Ab|C", "ABCAC").Verify(nil, []Claim{paired(0, 3, 0), paired(3, 5, 0)})
	assertVerdict(t, ledger, Certificate{Commit: 0, Offset: 3}, "not-repeated at 1")
}

// A plan certifies an offset for every group and partition, and usually all records below it are consumed.
func TestConsumedRecordsNeedNoLookAtTheLaterLog(t *testing.T) {
	ledger := checkerFor("ABC", "ABC").Verify(nil, []Claim{paired(0, 3, 0)})
	if n := testing.AllocsPerRun(1, func() { ledger.Certify(Certificate{Commit: 2, Offset: 2}) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestNothingIsPairedBeyondTheSourceLog(t *testing.T) {
	start := OffsetPair{3, 1}
	if steps, end := checkerFor("??", "???").pairInStep(start, 3); len(steps) > 0 || end != start {
		t.Errorf("paired %+v up to %v", steps, end)
	}
}

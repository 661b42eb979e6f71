package proof

import "testing"

// isAnchorIn reports whether a checker takes the record at a target offset for an anchor.
func isAnchorIn(c *Checker, claim Claim, target int64) bool {
	for _, e := range c.Verify(nil, []Claim{claim}).Entries() {
		if e.Target.Contains(target) {
			return e.UnreadBelow == identified
		}
	}
	return false
}

func TestTimestampsIdentifyARecordUnlessTheLogRepeatsRecords(t *testing.T) {
	if !isAnchorIn(checkerFor("?A|B|C?", "?ABC?"), paired(1, 4, 1), 2) {
		t.Error("two transaction markers count as equal records")
	}
	if isAnchorIn(checkerFor("?AABC?", "?AABC?"), paired(1, 5, 1), 3) {
		t.Error("B is an anchor, although the log repeats A")
	}
}

// Replication went back after C. Only C itself shows that the source is still the log that the first offset syncs describe.
func TestRewindCastsDoubtOnEarlierOffsetSyncs(t *testing.T) {
	syncs := []OffsetPair{{0, 0}, {1, 1}, {2, 2}, {0, 3}, {1, 4}}
	for source, want := range map[string]string{
		"??C": "2 proved",
		"??X": "2 assumed syncs-current for 2 of {0 2}",
		"???": "2 assumed syncs-current for 2 of {0 2}",
	} {
		ledger := checkerFor(source, "??C??", syncs...).Verify(nil, []Claim{paired(0, 2, 0)})
		assertVerdict(t, ledger, Certificate{Commit: 2, Offset: 2}, want)
	}
}

// The unread offsets 1 and 2 balance only between two anchors, one of which comes from an earlier ledger.
func TestEarlierLedgerProvidesAnchors(t *testing.T) {
	entry := func(target, source int64, reason Reason, unreadBelow int64) Entry {
		return Entry{Claim: Claim{Target: Range{target, target + 1}, Source: Range{source, source + 1}, Reason: reason}, UnreadBelow: unreadBelow}
	}
	for name, c := range map[string]struct {
		known    Entry
		sync     OffsetPair
		balances bool
	}{
		"before the range":  {entry(0, 0, Paired, identified), OffsetPair{3, 3}, true},
		"after the range":   {entry(3, 3, Paired, identified), OffsetPair{1, 1}, true},
		"another origin":    {entry(3, 4, Paired, identified), OffsetPair{1, 1}, false},
		"further on":        {entry(4, 4, Paired, identified), OffsetPair{1, 1}, false},
		"only assumed":      {entry(3, 3, InOrder, identified), OffsetPair{1, 1}, false},
		"may have an equal": {entry(3, 3, Paired, anywhere), OffsetPair{1, 1}, false},
	} {
		claim := paired(1, 3, 1)
		if c.sync.Target == 3 {
			claim.Target.End++
		}
		ledger := checkerFor("??????", "??????", c.sync).Verify(&Ledger{entries: []Entry{c.known}}, []Claim{claim})
		later := ledger.entriesFrom(2)
		if balances := len(later) > 0 && later[0].Target.Contains(2) && later[0].UnreadBelow == identified; balances != c.balances {
			t.Errorf("%s: the ledger has %+v", name, ledger.Entries())
		}
	}
}

// The offset syncs ascend, but the target has room between them for a recreated source topic whose first sync was lost.
func TestRoomForARecreatedTopicCastsDoubtOnEarlierOffsetSyncs(t *testing.T) {
	const doubted = "2 assumed syncs-current for 2 of {0 2}"
	for name, c := range map[string]struct {
		source string
		last   OffsetPair
		want   string
	}{
		"room":                         {"????", OffsetPair{2, 4}, doubted},
		"no room":                      {"????", OffsetPair{2, 3}, "2 proved"},
		"an earlier sync is confirmed": {"A???", OffsetPair{2, 4}, "2 proved"},
		"it may be markers":            {"???|", OffsetPair{2, 4}, "2 proved"},
		"too much for markers":         {"???|", OffsetPair{2, 7}, doubted},
	} {
		t.Run(name, func(t *testing.T) {
			checker := checkerFor(c.source, "AB??????", OffsetPair{0, 0}, OffsetPair{1, 1}, c.last)
			assertVerdict(t, checker.Verify(nil, []Claim{paired(0, 2, 0)}), Certificate{Commit: 2, Offset: 2}, c.want)
		})
	}
}

package proof

import (
	"cmp"
	"slices"
	"sort"
)

// Reason is the kind of explanation given for a range of the target log: how its records relate to those of a source
// range.
type Reason uint8

const (
	// Paired: the records are, one to one and in order, the counterparts of the source's records. They are compared
	// where both logs were read. Elsewhere, both logs must advance by the same number of offsets between two pairs of
	// records that are known to be the same.
	Paired Reason = iota
	// Empty: the range holds only transaction markers, aborted records and offsets that compaction has emptied.
	Empty
	// InOrder: it is assumed that the range holds a counterpart of each of the source records, and nothing else.
	InOrder
	// AnyOrder: it is assumed that the range holds counterparts of some of the source records, and nothing else.
	AnyOrder
	// Excused: the records may exist only on the target, but it is assumed that the group does not need them.
	Excused
	// Compared: an earlier check has read the range. It holds counterparts of the source records, in their order, and
	// nothing else. Which record is at which offset was not kept.
	Compared
)

// Claim is an unverified statement that the records in a range of the target come from a range of the source, such as
// "target offsets 500-599 hold source offsets 100-199". A Paired claim needs only the first offset of Source: the
// checker finds out how far the claim holds.
type Claim struct {
	// Target is the range of target offsets to be explained, and Source the range of source offsets that its records
	// are said to come from.
	Target, Source Range
	Reason         Reason
	// Assumptions are the conditions on which the statement rests. A claim with the Reason InOrder, AnyOrder or Excused
	// is refused if it names none.
	Assumptions Assumptions
	// IsSuspect is set if the range looks like the work of other producers, which could not be settled. Producers often
	// move to the target before their consumers do, and then write just after the last consumed record. So only a
	// group that has consumed beyond Source may pass the range.
	IsSuspect bool
}

// Entry says which source range a range of the target log comes from. It is a Claim, or the part of one, that the
// Checker has accepted. In a Paired entry, the offsets of Target correspond one by one to the first offsets of Source.
// Any further offsets of Source hold transaction markers and aborted records.
type Entry struct {
	Claim
	// UnreadBelow is a source offset below which an unread record may have the same content as one of the entry's
	// records. The target record could then be the replica of that one. A group whose committed offset is lower may not
	// have consumed it, so for such a group the entry is only an assumption. If it is 100, the entry is certain for a
	// group that committed 100 or more, which has consumed both candidates. 0 means that no such record can exist.
	UnreadBelow int64
	// HasOmissions is set in a Compared entry that lacks some source records, as after compaction or a filter.
	HasOmissions bool
	// isCompactedOnSource is set in a Compared entry whose source range is seen to have no record left.
	isCompactedOnSource bool
}

// IsIdentified reports whether the entry's target records are certainly the replicas of its source records: they are
// paired one to one, and no unread record could be mistaken for them.
func (e Entry) IsIdentified() bool { return e.Reason == Paired && e.UnreadBelow == identified }

// Ledger lists ranges of a target log, each with the verified explanation of where its records come from. Target
// offsets that it does not list are unexplained, and Certify lets no group start above them unless an earlier check
// covers them. It holds no records and does not change.
type Ledger struct {
	// source and target reach from the log start offset to the log end offset of the two partitions.
	source, target Range
	entries        []Entry // ascending and disjoint in Target
}

// Entries returns the entries in the order of the target log. The caller must not modify them.
func (l *Ledger) Entries() []Entry { return l.entriesFrom(-1) }

// entriesFrom returns the entries that end above a target offset.
func (l *Ledger) entriesFrom(target int64) []Entry {
	if l == nil {
		return nil
	}
	return EntriesFrom(l.entries, target)
}

// EntriesFrom returns those of the ascending entries that end above a target offset.
func EntriesFrom(entries []Entry, target int64) []Entry {
	return entries[sort.Search(len(entries), func(i int) bool { return entries[i].Target.End > target }):]
}

// Keep returns a ledger with only the entries for which keep is true. Dropping entries is safe: it can only make
// Certify accept fewer offsets.
func (l *Ledger) Keep(keep func(Entry) bool) *Ledger {
	return &Ledger{l.source, l.target, slices.DeleteFunc(slices.Clone(l.entries), func(e Entry) bool { return !keep(e) })}
}

// Checker verifies claims (statements about which source offsets a target range comes from) against the records that
// were read and the offset syncs. That evidence must not change afterwards.
type Checker struct {
	Evidence
	// InSource and InTarget find the records that were read from each log by their fingerprint.
	InSource, InTarget Index
	// hasHoles is set if there is a sign of transactions, compaction or a filter, so that offsets do not count records.
	hasHoles bool
	// origin is the log that the records were produced to: the source or, in a failback, the target.
	origin originLog
	// unconfirmedRewinds are the offset syncs that go back in the source log, where no record shows whether the
	// replicator restarted or the source was truncated or recreated.
	unconfirmedRewinds []OffsetPair
}

// NewChecker indexes the records in e, and returns a Checker that verifies statements about the two logs against them.
func NewChecker(e Evidence) *Checker {
	c := &Checker{Evidence: e, InSource: newIndex(&e.Source), InTarget: newIndex(&e.Target)}
	c.hasHoles = e.MayHaveHoles || e.Source.HasHoles() || e.Target.HasHoles()
	for i := 1; i < len(e.Syncs); i++ {
		before, sync := e.Syncs[i-1], e.Syncs[i]
		if sync.Source-before.Source > sync.Target-before.Target { // some source offsets have no counterpart
			c.hasHoles = true
		}
	}
	c.origin, c.unconfirmedRewinds = c.newOriginLog(), c.findUnconfirmedRewinds()
	return c
}

// HasHoles reports whether either log shows a sign of transactions, compaction or a filter. Offsets then do not count
// records, so an unread range cannot be taken for a one-to-one copy just because it is equally long in both logs.
func (c *Checker) HasHoles() bool { return c.hasHoles }

// Verify checks claims, each of which says where a range of the target log comes from. It returns the list (ledger) of
// explained ranges: those in known, and whatever holds of the claims. The claims must be in the order of the target
// log. A claim about offsets that are accounted for already is ignored.
//
// known may be nil, or come from other evidence, if that was about the same two logs and neither was truncated since (KIP-320).
func (c *Checker) Verify(known *Ledger, claims []Claim) *Ledger {
	var added []Entry
	next := int64(0) // the first target offset above the added entries
	for _, claim := range claims {
		if claim.Target.Start < next {
			continue
		}
		claim.Target.End = min(claim.Target.End, c.Target.End)
		if later := known.entriesFrom(claim.Target.Start); len(later) > 0 {
			claim.Target.End = min(claim.Target.End, later[0].Target.Start)
		}
		switch {
		case claim.Target.Len() == 0:
		case claim.Reason == Paired:
			added = append(added, c.verifyPaired(known, claim)...)
		case claim.Reason == Compared:
			added = append(added, c.recall(known, claim.Target)...)
		case c.holds(claim):
			added = append(added, Entry{Claim: claim})
		}
		if len(added) > 0 {
			next = added[len(added)-1].Target.End
		}
	}
	all := append(added, known.Entries()...)
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Compare(a.Target.Start, b.Target.Start) })
	ledger := &Ledger{source: c.Source.Range, target: c.Target.Range}
	replicatedTo := int64(0) // the source offset after the last pair
	for _, e := range all {
		if e.Reason == Paired {
			if e.Source.Start < replicatedTo && !c.canRecognizeRepeatAt(e.Target.Start) {
				e.Assumptions |= AssumeUniqueRecords
			}
			replicatedTo = e.Source.Start + e.Target.Len()
		}
		ledger.entries = appendEntry(ledger.entries, e)
	}
	return ledger
}

// canRecognizeRepeatAt reports whether a restart of the replicator can be told from another producer that writes an equal payload.
// That takes the record's timestamp, or the offset sync that MirrorMaker 2 writes for its first record after a restart.
func (c *Checker) canRecognizeRepeatAt(target int64) bool {
	syncs := c.syncsFrom(target)
	return c.KeepsTimestamps || len(syncs) > 0 && syncs[0].Target == target
}

// appendEntry appends e, or extends the last entry if e continues it.
func appendEntry(entries []Entry, e Entry) []Entry {
	if n := len(entries); n > 0 {
		last := &entries[n-1]
		isSameKind := last.Reason == Paired && e.Reason == Paired && last.Assumptions == e.Assumptions && last.UnreadBelow == e.UnreadBelow
		if isSameKind && last.Target.End == e.Target.Start && last.Source.Start+last.Target.Len() == e.Source.Start {
			last.Target.End, last.Source.End = e.Target.End, e.Source.End
			return entries
		}
	}
	return append(entries, e)
}

// holds reports whether the records and offset syncs permit a claim (an explanation of a target range) whose Reason is
// not Paired. An Empty claim must be confirmed by the records that were read. Any other must name its assumptions and,
// unless it is Excused, must not be contradicted by an offset sync or a record.
func (c *Checker) holds(claim Claim) bool {
	if claim.Reason == Empty {
		return c.Target.isEmptied(claim.Target)
	}
	if claim.Assumptions == 0 {
		return false // whatever is not verified must name what it assumes
	}
	return claim.Reason == Excused || !c.syncRefutes(claim) && !c.recordsRefute(claim)
}

// syncRefutes reports whether an offset sync contradicts the statement that the range claim.Target comes from the range
// claim.Source: it maps an offset in the first to one outside the second. A sync is ignored if its target record was
// read, since recordsRefute checks that record itself.
func (c *Checker) syncRefutes(claim Claim) bool {
	for _, sync := range c.syncsFrom(claim.Target.Start) {
		if sync.Target >= claim.Target.End {
			break
		}
		if _, wasRead := c.Target.At(sync.Target); !wasRead && !claim.Source.Contains(sync.Source) {
			return true
		}
	}
	return false
}

// recordsRefute reports whether the claim's target range has more distinct records than its source range can explain. A
// target record that equals no record of the source range, and is not a duplicate, must come from a source offset whose
// record was deleted, compacted away or not read. There must be enough such offsets. If source offsets 100-199 were all
// read, a single such target record refutes the claim. If 10 of them were not read, it takes 11.
func (c *Checker) recordsRefute(claim Claim) bool {
	unknownOrigins := claim.Source.Len()
	for range c.Source.Records(claim.Source) {
		unknownOrigins--
	}
	for r := range c.Target.Records(claim.Target) {
		equals := c.InTarget.Occurrences(r)
		isRepeat := equals.Start < r.Offset || equals.End > claim.Target.End
		hasOrigin := c.InSource.Occurrences(r).Intersect(claim.Source).Len() > 0
		if r.Kind == Committed && !isRepeat && !hasOrigin {
			unknownOrigins--
		}
	}
	return unknownOrigins < 0
}

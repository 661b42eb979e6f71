package search

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

const (
	// maxExtension is the most offsets that are read to extend a verified range (a range of source offsets whose exact
	// translations are known). Beyond that, a new search from the nearest offset sync reads less.
	maxExtension = 1024
	// searchesAfterFailure is how many searches must run after a verified range could not be extended, before that is
	// tried again. The cause, such as compaction, tends to last.
	searchesAfterFailure = 16
)

// VerifiedRanges keeps what the Locators of one partition have proved, for a caller that translates its offsets again and again. The zero
// value is empty.
type VerifiedRanges struct {
	align.Ranges
	// EpochStarts keeps Options.EpochStarts for the caller, until the next leader election.
	EpochStarts []int64
	fields      RecordFields // the fields that the ranges' records were compared in
	pause       int          // searches until the next extension
	// hasIrregularLogs is set once records have shown that offsets cannot be counted, or have contradicted an offset sync.
	hasIrregularLogs bool
	// proofs keeps the results of earlier checks that an offset skips no record.
	proofs earlierProofs
}

// ForgetResults makes the next check look at the ranges that earlier ones have only assumed.
func (v *VerifiedRanges) ForgetResults() { v.proofs = earlierProofs{} }

// longestExtension is maxExtension, or about 400 kB of large records.
func (l *Locator) longestExtension() int64 { return cmp.Or(16*l.shortWidth(), maxExtension) }

// lookAhead is how many source offsets beyond the end of a verified range an extra offset is translated for a lagging
// group. The group's next commits then lie between two proved offsets.
func (l *Locator) lookAhead() int64 { return l.longestExtension() / 2 }

// isAdvancingSlowly reports whether an earlier round has translated a commit just below this one. A verified range then
// serves the next commits, and only a usual search can begin one.
func (l *Locator) isAdvancingSlowly(committed int64) bool {
	advance := l.advanceTo(committed)
	return 0 < advance && advance < l.lookAhead()/2
}

// advanceTo returns how far a commit lies above the nearest one that an earlier round has translated, or 0 if there is none.
func (l *Locator) advanceTo(committed int64) int64 {
	if v := l.options.Verified; v != nil {
		if earlier := v.proofs.best(committed); earlier.Level != "" {
			return committed - earlier.Commit
		}
	}
	return 0
}

// ProposeIfVerified proposes the translation of an offset that lies in or just above a verified range, a range of
// source offsets whose exact translations earlier Locators have found. It never searches, so the Locator needs only the
// newest offset syncs. It returns nil if the offset needs Propose.
func (l *Locator) ProposeIfVerified(committed int64) (*Proposal, error) {
	v := l.options.Verified
	if v == nil || committed > l.partition.Source.End {
		return nil, nil
	}
	r, isInRange := v.TranslateOffset(&l.partition, committed)
	if !isInRange {
		if err := l.extendVerifiedRange(committed); err != nil {
			return nil, err
		}
		if r, isInRange = v.TranslateOffset(&l.partition, committed); !isInRange {
			return nil, nil
		}
	}
	l.last = rangePair{}
	l.useFields(v.fields)
	p := &Proposal{Translation: l.newTranslation(r), commit: committed, confidence: r.Confidence}
	if r.Unreplicated > 0 {
		p.Verdict, p.Unreplicated, p.Reason = NotReplicated, r.Unreplicated, notReplicatedYet(r.Unreplicated)
	}
	return p, nil
}

// gapAt returns the unverified offsets around a committed offset, from the end of the verified range below it. isNear
// is set if that range is close enough to be extended.
func (l *Locator) gapAt(committed int64) (from, to proof.OffsetPair, isNear bool) {
	v, p := l.options.Verified, &l.partition
	if v == nil || v.pause > 0 {
		return from, to, false
	}
	from, to, hasRange := v.Gap(p, committed)
	return from, to, hasRange && committed-from.Source < l.lookAhead() && from.Source >= p.Source.Start && from.Target >= p.Target.Start
}

// proposeByRanges is ProposeIfVerified, but also serves a group that advances slowly, far from the log end. For such a
// group it first translates a higher offset by a search. It then verifies the range up to that offset, in which the
// group's next commits will lie.
func (l *Locator) proposeByRanges(committed int64) (*Proposal, error) {
	if a, err := l.ProposeIfVerified(committed); a != nil || err != nil {
		return a, err
	}
	from, to, isNear := l.gapAt(committed)
	if !isNear || to.Target-from.Target <= l.longestExtension() || len(l.syncs) == 0 {
		return nil, nil
	}
	if _, err := l.search(min(from.Source+l.lookAhead(), l.partition.Source.End), toLogEnds); err != nil {
		return nil, err
	}
	return l.ProposeIfVerified(committed)
}

// extendVerifiedRange compares the records that follow the last verified range at or below a committed offset, in order
// to extend that range. It does nothing if that takes more than longestExtension target offsets.
func (l *Locator) extendVerifiedRange(committed int64) error {
	v := l.options.Verified
	from, to, isNear := l.gapAt(committed)
	if !isNear || to.Target-from.Target > l.longestExtension() {
		return nil
	}
	source, err := v.fields.window(l.source, from.Source, min(to.Source, from.Source+4*l.longestExtension())) // allow for markers and aborted records
	if err != nil {
		return err
	}
	target, err := v.fields.window(l.target, from.Target, to.Target)
	if err != nil {
		return err
	}
	l.useFields(v.fields)
	l.addEvidence(source, target)
	if !v.Extend(&l.partition, source, target) {
		v.pause = searchesAfterFailure
	}
	return nil
}

// keepVerified remembers that best is the translation of a committed source offset, if it is exact and certain, so that
// later offsets just above it can be translated without a search. It first forgets what was remembered if other record
// fields are now compared, or if records have contradicted the offset syncs.
func (l *Locator) keepVerified(committed int64, best candidate) {
	v := l.options.Verified
	if v == nil {
		return
	}
	v.pause = max(0, v.pause-1)
	if v.fields != l.fields || l.isRefuted {
		v.Clear()
		v.fields = l.fields
	}
	if !l.isRefuted {
		v.Add(best.comparison, committed, best.Result)
	}
}

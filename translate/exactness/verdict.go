// Package exactness says how many duplicates a translation may cause. Whether it may skip records is a separate
// question, which package proof answers.
package exactness

// Verdict says how precisely an offset was translated. The values are stored in plans and state files and must not change.
type Verdict string

// A partition whose offset was not translated has the empty Verdict.
const (
	Exact          Verdict = "exact"
	ExactMayRepeat Verdict = "exact, a later repeat is not excluded"
	// ExactOnComparedFields is like Exact, but the key or the value was not compared.
	ExactOnComparedFields Verdict = "transformed"
	Ambiguous             Verdict = "ambiguous"
	Unreplicated          Verdict = "not yet mirrored"
	DeletedOnTarget       Verdict = "gone"
	LowerBound            Verdict = "bound" // only a lower bound is known; no records were compared
	Unverified            Verdict = "unverified"
	// AtOffsetSync is a lower bound for a busy group, in logs that balance. Unlike with LowerBound, the distance to the commit
	// was counted. A plan that is shown or saved has LowerBound instead.
	AtOffsetSync Verdict = "sync"
)

// FoundFirstUnconsumed reports whether the first unconsumed record was found at the translated offset. Duplicates may still follow it.
func (v Verdict) FoundFirstUnconsumed() bool { return v == Exact || v == ExactMayRepeat }

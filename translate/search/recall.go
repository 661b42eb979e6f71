package search

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Recall checks an earlier translation of the same two logs, neither of which was truncated since, for a commit that is
// not lower. It reads no records. wasLocated says that the first unconsumed record was found at the earlier offset.
func Recall(known *account.Account, commit int64, earlier proof.Stored, wasLocated bool) (_ *Translation, isSafe bool) {
	safe, isSafe := known.Check(commit, earlier.Offset, earlier)
	if !isSafe {
		return nil, false
	}
	at, rest := safe.Value(), known.RestFor(commit)
	found := &Translation{Offset: at, Safe: safe, Low: at, High: max(at, rest.Start)}
	found.MaxDuplicates = found.High - at
	switch {
	case !wasLocated || commit > earlier.Commit:
		found.Verdict, found.Reason = Ambiguous, "the state file has this lower bound"
	case found.MaxDuplicates > 0 || rest.HasOmissions:
		found.Verdict, found.Reason = ExactMayRepeat, reasonMayRepeat+reasonStored
	default:
		found.Verdict, found.Reason = Exact, reasonExact+reasonStored
	}
	if found.Verdict == Ambiguous || earlier.Level == proof.Bounded {
		found.Safe = safe.AsLowerBound()
	}
	return found, true
}

const reasonStored = " (from the state file)"

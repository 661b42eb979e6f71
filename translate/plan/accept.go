package plan

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// The values of --accept that change a plan.
const (
	// AcceptOriginsDeleted lets --require-proof pass the one assumption that no amount of reading can remove.
	AcceptOriginsDeleted = "origins-deleted"
	// AcceptStaleEpoch says that a commit beyond the end of its leader epoch does not come from a truncated log.
	AcceptStaleEpoch = "stale-epoch"
	// AcceptReadLeftBehind starts the groups of a failback before the records that their failover has left behind, however
	// many duplicates that causes. AcceptPassLeftBehind lets them skip those records, and no others.
	AcceptReadLeftBehind = "read-left-behind"
	AcceptPassLeftBehind = "pass-left-behind"
)

// Acceptable lists the values that Options.Accept may have.
var Acceptable = []string{AcceptOriginsDeleted, AcceptStaleEpoch, AcceptReadLeftBehind, AcceptPassLeftBehind}

// CheckAccepted returns an error if values of --accept contradict each other.
func CheckAccepted(values []string) error {
	if slices.Contains(values, AcceptReadLeftBehind) && slices.Contains(values, AcceptPassLeftBehind) {
		return fmt.Errorf("--accept: the groups either read those records or pass them; omit %s or %s",
			AcceptReadLeftBehind, AcceptPassLeftBehind)
	}
	return nil
}

// Accepts reports whether the operator has given this value of --accept.
func (o Options) Accepts(value string) bool { return slices.Contains(o.Accept, value) }

// LacksRequiredProof reports whether --require-proof refuses an offset with this evidence.
func (o Options) LacksRequiredProof(g proof.Grade) bool {
	var accepted proof.Assumptions
	if o.Accepts(AcceptOriginsDeleted) {
		accepted |= proof.AssumeDeletedOriginsConsumed
	}
	if o.Accepts(AcceptPassLeftBehind) {
		accepted |= proof.AssumeLeftBehindNotNeeded
	}
	isAccepted := g.Level == proof.Assumed && g.Assumptions != 0 && g.Assumptions&^accepted == 0
	return o.RequireProof && g.IsAssumedOrUnverified() && !isAccepted
}

// IsUnknowable reports whether an offset is assumed only because the source has deleted the records to compare with.
func IsUnknowable(g proof.Grade) bool {
	return g.Level == proof.Assumed && g.Assumptions == proof.AssumeDeletedOriginsConsumed
}

// AcceptOriginsDeletedHint is the advice for an unknowable offset that --require-proof has refused.
const AcceptOriginsDeletedHint = "the source has deleted the records that could prove it: add --accept " + AcceptOriginsDeleted +
	" to admit this one assumption"

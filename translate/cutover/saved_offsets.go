package cutover

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// saveSource saves what is known of the source when a move begins, in case the source or its offsets are lost later.
func (r *runner) saveSource(ctx context.Context, found *checkResult) error {
	if r.isSourceLost() {
		return r.saveFailoverRecord(ctx)
	}
	state := operations.StateOf(found.plan, r.Planning.Ledgers)
	state.Flow = r.direction().String() // the plan of a failback names the opposite flow
	state.Facts = statefile.Facts{Deployment: r.Session.Describe(r.direction()), Inventory: found.inventory}
	return r.Store.SaveState(r.wave, state)
}

// useSavedOffsets sets r.State to the source offsets that an interrupted cutover has saved, so that a failover can use
// them once the source is lost. If several waves (named sets of groups) were interrupted, it prefers the one being run.
// It does nothing if --state was given, the offsets are already written, or no file was saved.
func (r *runner) useSavedOffsets() error {
	isWritten := r.move != nil && r.move.IsWritten()
	if !r.isSourceLost() || r.State != nil || isWritten {
		return nil
	}

	var interrupted *history.Wave
	for _, w := range r.history.Waves {
		m := w.LastMove()
		hasSavedOffsets := m.IsPending() && !m.IsProducersOnly() && !m.IsDrill() && m.From.Alias == r.fromInfo.Alias
		if hasSavedOffsets && (interrupted == nil || w == r.wave) {
			interrupted = w
		}
	}

	if interrupted == nil {
		return nil
	}
	path := r.Store.StatePath(interrupted)
	state, err := r.Store.ReadState(interrupted)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return problem.Usagef("%s: %v; restore the file, or pass another with --state", path, err)
	}

	r.State = state
	if state != nil {
		r.Planning.Ledgers.RestoreState(state)
	}
	return nil
}

// useSavedLedgers restores the ledgers, which cache what earlier translations have read, from the state file of an
// interrupted move. The resumed move then need not read the same records again.
func (r *runner) useSavedLedgers() {
	if r.isSourceLost() || r.move == nil || r.move.IsWritten() {
		return
	}
	if state, err := r.Store.ReadState(r.wave); err == nil { // lostOffsets reports an error
		r.Planning.Ledgers.RestoreState(state)
	}
}

// lostOffsets returns an obstacle (a reason not to move) if plan p lacks committed offsets that the readiness check has
// saved. It fails if the saved file cannot be read.
func (r *route) lostOffsets(p *plan.Plan) ([]Obstacle, error) {
	path := r.Store.StatePath(r.wave)
	saved, err := r.Store.ReadState(r.wave)
	if err != nil {
		return nil, problem.Usagef("%s: %v; restore the file, or delete %s and start again",
			path, err, r.Store.WavePath(r.wave.Name))
	}
	return lostOffsetsObstacle(saved, path, p), nil
}

// lostOffsetsObstacle names the groups that had committed offsets when the cutover was first checked, but lack some of
// them in plan p. A broker may expire the old offsets of a group on the new consumer protocol (KIP-848) as soon as the
// group is empty.
func lostOffsetsObstacle(saved *statefile.State, savedPath string, p *plan.Plan) []Obstacle {
	type key struct {
		group, topic string
		partition    int32
	}
	planned := map[key]bool{}
	for g, r := range p.Rows() {
		if r.SourceOrigin == plan.FromCommit {
			planned[key{g.Group, r.Topic, r.Partition}] = true
		}
	}

	var groups []string
	for _, x := range saved.Positions {
		if !planned[key{x.Group, x.Topic, x.Partition}] {
			groups = append(groups, x.Group)
		}
	}
	groups = sorted.Set(groups)
	if len(groups) == 0 {
		return nil
	}

	return []Obstacle{{
		ID:           LostOffsets,
		Title:        "Groups have lost committed offsets since the check",
		Groups:       groups,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("their offsets on %q have expired or were deleted", p.From.Alias),
		Fix: textFix("The check saved the offsets. Set them with mm2doctor translate --source-lost --state %s "+
			"--group GROUP --apply, then accept this obstacle.",
			finding.ShellQuote(savedPath)),
	}}
}

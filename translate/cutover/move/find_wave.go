package move

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// findWave returns the recorded wave (a named set of groups that move together) that has the run's name, or a new one.
// It returns an error if the run contradicts the wave, for example if it selects other groups.
func (run *Run) findWave(waves []*history.Wave) (*history.Wave, error) {
	i := slices.IndexFunc(waves, func(w *history.Wave) bool { return strings.EqualFold(w.Name, run.Name) })
	if i < 0 {
		return run.newWave(waves)
	}
	w := waves[i]
	if w.Name != run.Name {
		return nil, cutover.RefuseUnwrittenf("there is a wave %s already, and file names may ignore case; use that name, or another",
			w.Name)
	}

	if run.Drill != cutover.EndDrill && w.LastMove().IsDrill() {
		w.DropUnwrittenDrill(run.Now())
	}
	if run.Drill != cutover.NoDrill {
		return run.findDrillWave(w, waves)
	}
	if err := run.reconcileSelection(w, history.New(run.Store, waves, mm2.ParseFlowID(w.Flow))); err != nil {
		return nil, err
	}
	if run.isSourceLost() {
		run.orientFailover(w)
	}
	return w, nil
}

// newWave returns an unsaved wave with the run's name and selection. It refuses --reverse unless another wave has
// written offsets. If the run names groups, the topics that it names without wildcards become run.AddedTopics.
func (run *Run) newWave(others []*history.Wave) (*history.Wave, error) {
	if run.Drill == cutover.EndDrill {
		return nil, cutover.RefuseUnwrittenf("%s has no wave %s; name the drill's directory with --dir. If that is lost, "+
			"mm2doctor translate --allow-rewind --apply rewinds the standby",
			run.Store.Dir, run.Name)
	}
	if run.Planning.Reverse && !history.HasAnyWritten(others) {
		return nil, cutover.RefuseUnwrittenf("--reverse moves groups back, but %s records no earlier move; "+
			"name the directory of that move with --dir, or use translate --reverse", run.Store.Dir)
	}
	if len(run.Selection.Groups) > 0 {
		run.AddedTopics = session.NamesWithoutWildcards(run.Selection.Topics)
	}
	return &history.Wave{Command: "cutover", Name: run.Name, Selection: run.Selection}, nil
}

// reconcileSelection applies the run's --group and --topic flags to an existing wave. They replace the selection of a
// wave that is still unused, or of the one that failovers reuse. In a failback, they may add topics to replicate back.
// Any other change is an error.
func (run *Run) reconcileSelection(w *history.Wave, h *history.History) error {
	isUnused := !h.HasWritten(w) && !w.LastMove().IsPending()
	isFailback := h.IsTurnedBackBy(w, run.Planning.Reverse) && !run.isSourceLost()
	switch {
	case run.Selection.Equal(w.Selection):
	case w.IsReusable() && run.isSourceLost():
		w.Selection, run.hasNewSelection = run.Selection, true
	case !h.HasWritten(w) && h.EndsWithDrill(w): // a drill of some groups must not narrow the real move
		w.Selection = run.Selection
	case run.Selection.IsEmpty(): // the wave keeps its own
	case isUnused:
		w.Selection = run.Selection
	case isFailback && run.Selection.AddsOnlyTopicsTo(w.Selection):
		run.AddedTopics = session.NamesWithoutWildcards(run.Selection.Topics)
		if len(run.AddedTopics) < len(run.Selection.Topics) {
			return cutover.RefuseUnwrittenf("--topic adds a topic to the history of wave %s for good; name each one, "+
				"without wildcards", w.Name)
		}
	default:
		return cutover.RefuseUnwrittenf("wave %s was started with other groups or topics; omit the group and topic flags to "+
			"continue that wave, or use a new wave name for this selection", w.Name)
	}
	return nil
}

// findDrillWave is findWave for a run that starts or ends a drill. It sets the direction of the run.
func (run *Run) findDrillWave(w *history.Wave, waves []*history.Wave) (*history.Wave, error) {
	if last := w.LastMove(); last.IsPending() && !last.IsDrill() {
		return nil, cutover.RefuseUnwrittenf("wave %s is in the middle of a move; give the drill another name", w.Name)
	}
	h := history.New(run.Store, waves, mm2.ParseFlowID(w.Flow))
	if run.Drill == cutover.EndDrill {
		drill, isFound := h.DrillToEnd(w)
		switch {
		case !isFound:
			return nil, cutover.RefuseUnwrittenf("wave %s has no drill to end, or another wave has taken its groups since; "+
				"mm2doctor cutover status shows which", w.Name)
		case !run.Selection.IsEmpty() && !run.Selection.Equal(w.Selection):
			return nil, cutover.RefuseUnwrittenf("a drill ends for all its groups; omit the group and topic flags")
		}
		run.Planning.Flow, run.Planning.Reverse = w.Flow, drill.Last.IsReverse
		return w, nil
	}

	hasRealMove := slices.ContainsFunc(h.Written, func(e history.Entry) bool { return e.Wave == w })
	if hasRealMove && !w.IsReusable() {
		return nil, cutover.RefuseUnwrittenf("wave %s has moved its groups for real; give the drill another name", w.Name)
	}
	run.hasNewSelection = !run.Selection.Equal(w.Selection)
	w.Selection = run.Selection
	run.orientFailover(w)
	return w, nil
}

// orientFailover restates the direction of a failover in terms of the wave's recorded flow. For example, if the wave
// has the flow a->b, and --flow or the state file names b->a because b is lost, the run becomes a->b with --reverse.
func (run *Run) orientFailover(w *history.Wave) {
	named := planner.NormalizeFlowName(run.Planning.Flow)
	if named == "" && run.State != nil && !run.Planning.Reverse {
		named = run.State.Flow
	}
	if named == mm2.ParseFlowID(w.Flow).Reversed().String() {
		run.Planning.Reverse = !run.Planning.Reverse
		run.Planning.Flow = w.Flow
	}
}

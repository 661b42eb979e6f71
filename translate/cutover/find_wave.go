package cutover

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// findWave returns the wave that the run names, or a new one. It returns an error if the run contradicts the wave, for
// example if it selects other groups.
func (run *Run) findWave(waves []*history.Wave) (*history.Wave, error) {
	refuse := func(format string, args ...any) (*history.Wave, error) {
		return nil, problem.Errorf(problem.WriteRefused, "%s; nothing was written", fmt.Sprintf(format, args...))
	}
	i := slices.IndexFunc(waves, func(w *history.Wave) bool { return strings.EqualFold(w.Name, run.Name) })
	if i < 0 {
		if run.Planning.Reverse && !slices.ContainsFunc(waves, (*history.Wave).HasWritten) {
			return refuse("--reverse moves groups back, but %s records no earlier move; name the directory of that "+
				"move with --dir, or use translate --reverse", run.Store.Dir)
		}
		if len(run.Selection.Groups) > 0 {
			run.AddedTopics = session.NamesWithoutWildcards(run.Selection.Topics)
		}
		return &history.Wave{Command: "cutover", Name: run.Name, Selection: run.Selection}, nil
	}
	w := waves[i]
	switch isUnused := !w.HasWritten() && !w.LastMove().IsPending(); {
	case w.Name != run.Name:
		return refuse("there is a wave %s already, and file names may ignore case; use that name, or another", w.Name)
	case run.Selection.Equal(w.Selection):
	case w.IsReusable() && run.isSourceLost():
		w.Selection, run.hasNewSelection = run.Selection, true
	case run.Selection.IsEmpty():
	case isUnused:
		w.Selection = run.Selection
	case w.IsTurnedBackBy(run.Planning.Reverse) && !run.isSourceLost() && run.Selection.AddsOnlyTopicsTo(w.Selection):
		if run.AddedTopics = session.NamesWithoutWildcards(run.Selection.Topics); len(run.AddedTopics) < len(run.Selection.Topics) {
			return refuse("--topic adds a topic to the history of wave %s for good; name each one, without wildcards", w.Name)
		}
	default:
		return refuse("wave %s was started with other groups or topics; omit the group and topic flags to continue "+
			"that wave, or use a new wave name for this selection", w.Name)
	}
	// --flow or the state file say which cluster is lost, whichever way the wave once moved.
	named := normalizedFlow(run.Planning.Flow)
	if named == "" && run.State != nil && !run.Planning.Reverse {
		named = run.State.Flow
	}
	if run.isSourceLost() && named == mm2.ParseFlowID(w.Flow).Reversed().String() {
		run.Planning.Reverse, run.Planning.Flow = !run.Planning.Reverse, w.Flow
	}
	return w, nil
}

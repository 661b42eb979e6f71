package check

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// A failover is checked like any other move, with the state file in place of the source.

// checkFailover sets found.Plan by translating the groups' offsets without the source, and returns the obstacles. Replication
// has ended, and so is not checked.
func checkFailover(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, view *situation.SourceView,
) (_ []cutover.Obstacle, err error) {
	switch unused, areTaken := scope.UnconsumedTopics(s, view, found.Topics); {
	case len(unused) == 0:
	case areTaken:
		found.Topics = sorted.Set(append(found.Topics, unused...))
	default:
		found.AddNotes(note.UnconsumedTopics(s, unused))
	}
	found.Plan, err = in.Plan(ctx, s, found.Set, read.ForCheck)
	if err != nil {
		return nil, err
	}

	obstacles := addPlan(ctx, in, s, found)
	if s.SavedInventory() == nil {
		found.AddNotes(note.NoInventory)
	}
	if s.Drill != cutover.NoDrill {
		return obstacles, nil
	}
	found.AddNotes(note.RepeatedOutput(view.Inventory.Pipelines, found.Plan)...)
	if !s.IsRehearsal {
		found.AddNotesAs(cutover.NoteResumingFlow, note.ResumingFlow(s.ForwardFlow())...)
		return obstacles, nil
	}

	obstacles = append(obstacles, obstacle.StandIn(s)...)
	kind, notes := obstacle.StandInNotes(s)
	found.AddNotesAs(kind, notes...)
	// In a dry run the source may be alive, so the obstacle that asks for MirrorMaker 2 to be stopped becomes a note.
	if slices.ContainsFunc(obstacles, obstacle.IsOverwrite) || history.MaySyncOffsets(s.ForwardFlow()) {
		found.AddNotesAs(cutover.NoteRehearsal, note.StopFlowLater(s))
	}
	return slices.DeleteFunc(obstacles, obstacle.IsOverwrite), nil
}

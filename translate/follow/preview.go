package follow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Preview is what an operator should know before follow first writes. It needs no records, and so no round.
type Preview struct {
	Groups int // 0 if only a round can tell
	Notes  []string
}

// Preview is empty unless Config.NeedsPreview is set.
func (f *Follower) Preview() Preview { return f.preview }

func (f *Follower) previewOf(s *snapshot.Snapshot) Preview {
	selection := f.config.Selection
	selection.SkipMM2Translation, selection.WaitsForTopics, selection.LeavesOutUncommitted = true, true, true
	draft, err := planner.NewDraft(s, selection)
	if err != nil { // a round accepts more, such as the mapping of an idle group, and reports the rest
		return Preview{Notes: []string{f.mm2.note}}
	}
	p := planner.Build(draft, nil, f.config.Tool)
	p.Findings = slices.DeleteFunc(p.Findings, f.isAboutGroupOfTarget)
	var preview Preview
	for _, note := range f.startupNotes(p) {
		preview.Notes = append(preview.Notes, note.text())
	}
	if f.isTwoWay { // the rest depends on where each group lives
		return preview
	}
	preview.Groups = p.Scope.Groups
	for _, c := range p.Caveats {
		if c.Kind == plan.CaveatProducerTopics {
			preview.Notes = append(preview.Notes, c.Message)
		}
	}
	return preview
}

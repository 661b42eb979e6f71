package follow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Preview is what an operator should know before follow first writes. It needs no records, and so no round.
type Preview struct {
	Groups int // 0 if only a round can tell
	Notes  []GroupStatus
}

// Preview is empty unless Config.NeedsPreview is set.
func (f *Follower) Preview() Preview { return f.preview }

func (f *Follower) previewOf(s *snapshot.Snapshot) Preview {
	selection := f.config.Selection
	selection.SkipMM2Translation, selection.WaitsForTopics = true, true
	draft, err := planner.NewDraft(s, selection)
	if err != nil { // a round accepts more, such as the mapping of an idle group, and reports the rest
		return Preview{Notes: []GroupStatus{{Reason: f.mm2.note}}}
	}
	p := planner.Build(draft, nil, f.config.Tool)
	p.Findings = slices.DeleteFunc(p.Findings, f.isAboutGroupOfTarget)
	preview := Preview{Notes: f.startupNotes(p)}
	if f.isTwoWay { // the rest depends on where each group lives
		return preview
	}
	preview.Groups = p.Scope.Groups
	for _, c := range p.Caveats {
		if c.Kind == plan.CaveatProducerTopics {
			preview.Notes = append(preview.Notes, GroupStatus{Reason: c.Message})
		}
	}
	return preview
}

// Text lays the preview out for a terminal.
func (p Preview) Text(screen term.Screen, flow string) string {
	out := term.Printer{Screen: screen}
	headline := "Follow " + flow
	if p.Groups > 0 {
		headline += ": " + finding.CountWithNoun(p.Groups, "group") + " now"
	}
	out.Headline("", 0, screen.Sanitize(headline))
	for _, note := range p.Notes {
		out.Message("- ", 2, screen.Sanitize(note.text()))
	}
	return out.String()
}

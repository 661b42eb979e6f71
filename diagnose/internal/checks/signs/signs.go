// Package signs names the likely cause when pasted output is too incomplete for a check.
//
// A check starts from a group's offsets on the source, and needs every fact that could excuse what it sees. A sign needs one fact. In
// return it says what would excuse that fact, names the command that decides, and offers no step that changes anything.
package signs

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Sign is a fact in pasted output that usually means a fault.
type Sign struct {
	Code    finding.Code
	Subject finding.Subject
	// IsAbsence marks something that is missing. Any fault of an earlier stage explains that better.
	IsAbsence bool

	slug    finding.Slug // empty for the code's own
	title   string       // likewise
	seen    string       // only what the output shows
	unless  string       // the harmless explanation
	impact  string
	advice  string
	confirm finding.SuggestedCommand
}

// Find returns the signs of a flow, in the order of MirrorMaker 2's work.
func Find(f *flow.Flow) []Sign {
	found := slices.Concat(sourceConnectorWithoutTasks(f), topicsWithoutLeader(f), topicsTakenForInternal(f), missingTargetTopics(f), rewoundSyncs(f))
	// In an active/standby pair, only the flow that leads away from the groups has offsets to translate.
	leadsToActiveSide := f.IsGroupOffsetSyncOn() == tristate.No && f.ReverseFlow() != nil && f.ReverseFlow().IsGroupOffsetSyncOn() == tristate.Yes
	if standing.Of(f).Judged != standing.ByOffsets || leadsToActiveSide {
		return found
	}
	return slices.Concat(found, missingSyncs(f), expiringSyncs(f), checkpointConnectorWithoutTasks(f), missingCheckpoints(f), ofGroups(f))
}

func (s Sign) Finding() *finding.Finding {
	return &finding.Finding{
		IsLikely:        true,
		Kind:            "likely",
		Severity:        finding.Warning,
		Slug:            s.slug,
		Title:           s.title,
		Subject:         s.Subject,
		Cause:           s.seen + ". That is a fault, unless " + s.unless,
		Consequence:     s.impact,
		ConfirmCommands: []finding.SuggestedCommand{s.confirm},
	}
}

func (s Sign) Fixes(check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("If this is confirmed: "+s.advice, 0)
}

// showing returns the command with what its output would decide.
func showing(c finding.SuggestedCommand, what string) finding.SuggestedCommand {
	c.LookFor = what
	return c
}

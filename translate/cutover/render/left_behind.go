package render

import (
	"fmt"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// countLeftBehind formats the number of records that a failover has left behind, with its noun.
func countLeftBehind(left *snapshot.LeftBehind) string {
	if left.IsCounted {
		return finding.CountOf(left.Records()).WithNoun("record")
	}
	return "at least " + count(int(left.Records().Min), "record")
}

func (o Options) listPassed(left *snapshot.LeftBehind) string {
	if o.Verbose {
		return finding.ListPassed(left.Passed, 0)
	}
	return finding.ListPassed(left.Passed, finding.MaxListedPassed)
}

// describeLoss gives the RPO of a failover whose source has returned.
func describeLoss(left *snapshot.LeftBehind, m *history.Move) string {
	switch {
	case left.Records().Max > 0:
	case left.IsCounted:
		return fmt.Sprintf("the export found no record that %q lacked", left.To)
	default:
		return describeLastLag(m.LastLag, m.From.Alias) + ". " + finding.DescribeExport(left)
	}
	return fmt.Sprintf("%s on %q never reached %q before the failover. %s", countLeftBehind(left), left.From, left.To, finding.DescribeExport(left))
}

// passedFields says, for a failback, which groups have skipped the records that their failover left behind.
func passedFields(m *history.Move, o Options) []layout.Field {
	left := o.LeftBehind.Of(m)
	if m.IsFailover() || !left.OffersReplay() {
		return nil
	}
	outcomes := map[snapshot.ReplayAnswer]string{
		"":                      "No replay is recorded",
		snapshot.Replayed:       "The operator has said that they were replayed",
		snapshot.ReplayDeclined: "The operator has declined to replay them",
	}
	text := fmt.Sprintf("records that %s left behind: %s. %s. %s.",
		finding.NameFailover(left), o.listPassed(left), finding.DescribeExport(left), outcomes[left.Replay])
	return []layout.Field{{Label: "passed", Text: text}}
}

// describeReplayGoal says in one sentence why records should be replayed, and where.
func describeReplayGoal(left *snapshot.LeftBehind, o Options) string {
	return fmt.Sprintf("Replay the records that the failover left behind to %q: groups have passed them (%s).", left.From, o.listPassed(left))
}

// writeReplay writes the step with the commands that tick it off.
func writeReplay(out *layout.FieldWriter, label string, replay *cutover.Replay, o Options) {
	out.Field(layout.Field{Label: label, Text: describeReplayGoal(replay.LeftBehind, o)})
	files := strings.Join(replay.Files, ", ")
	if !replay.IsSaved() {
		how := "Save them:"
		if replay.ExportCommand == "" {
			how = "Save them to a new file with mm2doctor compare --export."
		}
		out.Field(layout.Field{Label: "first", Text: "Not all of them are in an export. " + how, Command: replay.ExportCommand})
		files = "the export"
	}
	out.Field(layout.Field{Label: "how", Text: fmt.Sprintf("Produce the lines of %s to their topics on %q; mm2doctor explain way-back "+
		"has a script. Groups that have had them get duplicates.", files, replay.From)})
	if len(replay.CompactedTopics) > 0 {
		out.Field(layout.Field{Label: "caution", Text: fmt.Sprintf("In a compacted topic (%s), an old value then replaces the newer "+
			"one of its key. Leave such lines out.", o.names(replay.CompactedTopics))})
	}
	out.Field(layout.Field{Label: "then", Text: "Record the replay:", Command: replay.DoneCommand})
	out.Field(layout.Field{Label: "or", Text: "Decline it, if nobody needs them:", Command: replay.DeclineCommand})
}

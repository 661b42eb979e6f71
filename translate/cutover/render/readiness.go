package render

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func WriteReadiness(w io.Writer, ready *cutover.Readiness, o Options) error {
	return writeReadiness(w, ready, o, "")
}

// writeReadiness puts the preface, if there is one, between the verdict and the obstacles, and the alternative last.
func writeReadiness(w io.Writer, ready *cutover.Readiness, o Options, preface string, alternative ...layout.Field) error {
	if o.IsVerdictOnly {
		word, style, text := readinessVerdict(ready)
		return o.writeVerdictLine(w, word, style, text)
	}
	out := layout.NewFieldWriter(o.Screen)
	out.Headline(readinessVerdict(ready))
	out.Field(layout.Field{Label: "note", Text: preface})
	if ready.Verdict == cutover.Ready || o.Verbose {
		writeOutlook(out, ready, o)
	}
	writeRemarks(out, ready, o)
	for i := range ready.Obstacles {
		out.Blank()
		writeObstacle(out, i+1, ready.Obstacles[i], ready.MissingACLs, o)
	}
	out.Blank()
	if out.IsLong() {
		out.Headline(readinessVerdict(ready))
	}

	switch {
	case ready.Verdict == cutover.Ready:
		out.Field(layout.Field{Label: "next", Text: "Leave the applications running. This says when to stop them:", Command: o.Next})
	case ready.FlowToCreate != nil && o.RerunWith != nil && o.Pod.ExportCommand == "": // that export includes the new flow
		out.Field(rerunWithNewFlow(ready.FlowToCreate, o))
	case o.Next == "":
		out.Field(layout.Field{Label: "next", Text: "No offset was written. After the fixes, run the same command again."})
	}
	for _, field := range alternative {
		out.Field(field)
	}
	return out.Flush(w)
}

// writeOutlook describes the move, which matters once no obstacle is left.
func writeOutlook(out *layout.FieldWriter, ready *cutover.Readiness, o Options) {
	if sum := ready.Offsets; sum != nil && sum.Partitions > 0 && ready.Verdict == cutover.Ready {
		if o.Verbose {
			out.Field(layout.Field{Label: "offsets", Text: describeTranslatable(sum)})
		}
		out.Field(layout.Field{Label: "skipped", Text: describeSkipped(sum)})
	}
	if ready.IsFailover() {
		out.Field(layout.Field{Label: "RPO", Text: describeLastLag(ready.LastLag, ready.From.Alias)})
	}
	if o.Next != "" {
		writeLinkedSets(out, ready, o)
		writeSubscriptions(out, ready, o)
	}
}

// writeRemarks writes what the operator must know although it does not stop the move.
func writeRemarks(out *layout.FieldWriter, ready *cutover.Readiness, o Options) {
	field := func(label, text string) { out.Field(layout.Field{Label: label, Text: text}) }
	for _, a := range ready.Accepted {
		field("accepted", a.Title+" ("+a.ID+")")
	}
	for _, lost := range ready.Unavoidable {
		field("loss", describeUnavoidable(lost.Record()))
	}
	if f := ready.Failover; f != nil && o.Next != "" && (o.Verbose || f.ResumingGroups < len(ready.Groups)) {
		field("failover", fmt.Sprintf("If %q were lost now, %s", ready.From.Alias, describeFailover(f)))
	}
	notes := ready.Notes
	if ready.Verdict != cutover.Ready {
		notes = o.notes(ready, cutover.NoteStateAge, cutover.NoteRehearsal)
	}
	for _, note := range notes {
		field("note", note)
	}
	writeStreams(out, ready, o)
}

// rerunWithNewFlow says how to go on once the fix has deployed a flow that is not in the input. A run that did not see
// that flow would print the steps again.
func rerunWithNewFlow(f *cutover.NewFlow, o Options) layout.Field {
	next := layout.Field{Label: "next", Text: "No offset was written. Fix the obstacles, "}
	switch {
	case f.Resource != "" && f.ExportCommand == "":
		next.Text += "then run this command, which names both resources:"
		next.Command = o.RerunWith("kmm2/" + f.Resource)
	case f.Resource != "":
		file := f.Resource + ".yaml"
		next.Text += "bring the resource's file up to date, then run this command, which names both resources:"
		next.Command = f.ExportCommand + " > " + finding.ShellQuote(file) + " &&\n" + o.RerunWith(file)
	default:
		const file = "return-connector.json" // a connector's name may have characters that a file name cannot
		next.Text += fmt.Sprintf("bring the connectors' files up to date, save the connector %s as %s, then run "+
			"this command, which names both:", f.Connector, file)
		next.Command = o.RerunWith(file)
	}
	return next
}

func readinessVerdict(ready *cutover.Readiness) (word string, style term.Style, text string) {
	way := fmt.Sprintf("from %q to %q", ready.From.Alias, ready.To.Alias)
	switch ready.Verdict {
	case cutover.Ready:
		text = describeSize(len(ready.Groups), len(ready.Topics)) + " can move " + way
		if ready.IsConsumersOnly {
			text = count(len(ready.Groups), "group") + " can move " + way + ", while the producers keep running"
		}
		if ready.HasUncheckedACLs {
			text += "; not all of the applications' ACLs could be checked"
		}
		return "READY", term.StyleSuccess, text
	case cutover.NotReady:
		if ready.AwaitsFeed() {
			return "NOT READY", term.StyleError, fmt.Sprintf("%s->%s has yet to take over the feed of %[2]q", ready.From.Alias, ready.To.Alias)
		}
		movers := describeMovers(len(ready.Groups), len(ready.Topics))
		text = fmt.Sprintf("%s to moving %s %s", count(len(ready.Obstacles), "obstacle"), movers, way)
		return "NOT READY", term.StyleError, text
	}
	return "UNKNOWN", term.StyleUnknown, "the move " + way + " could not be checked"
}

func writeObstacle(out *layout.FieldWriter, number int, obstacle cutover.Obstacle, missingACLs access.Gaps, o Options) {
	out.Headline("Obstacle "+strconv.Itoa(number), term.StyleBold, obstacle.Title+" ("+obstacle.ID+")")
	if obstacle.ID == cutover.ApplicationACLs { // the list says what the names and the commands would say
		writeMissingACLs(out, missingACLs, o)
		obstacle.Groups, obstacle.Topics = nil, nil
		if obstacle.ScriptPath != "" && !o.Verbose {
			obstacle.Fix.Steps = nil
		}
	}
	out.Field(layout.Field{Label: "groups", Text: o.names(obstacle.Groups)})
	out.Field(layout.Field{Label: "topics", Text: o.names(obstacle.Topics)})
	out.Field(layout.Field{Label: "cause", Text: obstacle.Cause})
	out.Field(layout.Field{Label: "impact", Text: obstacle.Impact})
	writeFix(out, &obstacle.Fix, obstacle.FixScript, o)
	switch {
	case obstacle.Alternative != "":
		out.Field(layout.Field{Label: "or", Text: obstacle.Alternative})
	case obstacle.IsFailoverOnly:
		out.Field(layout.Field{Label: "or", Text: "add --accept " + obstacle.ID +
			". This obstacle does not affect a planned move, because cutover sets the offsets itself."})
	case obstacle.IsAcceptable && !obstacle.FixOffersAccept:
		out.Field(layout.Field{Label: "or", Text: "add --accept " + obstacle.ID + " to move anyway"})
	}
}

func describeFailover(f *cutover.FailoverCost) string {
	text := cmp.Or(f.Headline, f.Text) + "."
	if f.Unreplicated != nil && !f.Unreplicated.IsZeroCount() {
		text += " Separately, " + f.Unreplicated.WithNoun("unreplicated record") + " would be lost."
	}
	if f.Headline != "" {
		text += " mm2doctor diagnose has the details."
	}
	return text
}

// writeLinkedSets lists the groups that must move together. A group that shares no topic is only counted.
func writeLinkedSets(out *layout.FieldWriter, ready *cutover.Readiness, o Options) {
	const shown = 6
	label, alone, more := "together", 0, 0
	for i, s := range ready.LinkedSets {
		switch {
		case len(s.Groups) == 1 && !o.Verbose:
			alone++
		case i >= shown && !o.Verbose:
			more++
		default:
			out.Field(layout.Field{
				Label: label,
				Text:  fmt.Sprintf("%s (topics: %s)", o.names(s.Groups), o.names(s.Topics)),
			})
			label = " "
		}
	}

	var rest []string
	if more > 0 {
		rest = append(rest, count(more, "more set"))
	}
	if alone > 0 && len(ready.LinkedSets) > 1 {
		rest = append(rest, count(alone, "group")+" sharing no topic with the rest of this move")
	}
	if len(rest) > 0 {
		out.Field(layout.Field{Label: label, Text: strings.Join(rest, ", and ") + "; -v lists them"})
	}
	if len(ready.UnconsumedTopics) > 0 && !ready.IsConsumersOnly {
		out.Field(layout.Field{Label: "topics", Text: "no group consumes " + o.names(ready.UnconsumedTopics) +
			". To include such a topic and its producers in the move, name it with --topic."})
	}
}

func describeUnavoidable(o history.Obstacle) string {
	if o.ID == cutover.UnreplicatedTopics {
		return fmt.Sprintf("%s (%s): %s", o.Title, strings.Join(o.Topics, ", "), o.Cause)
	}
	return o.Title + ": " + o.Cause
}

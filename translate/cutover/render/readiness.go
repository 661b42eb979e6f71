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

func WriteReadiness(w io.Writer, x *cutover.Readiness, o Options) error {
	return writeReadiness(w, x, o, "")
}

// writeReadiness puts the preface, if there is one, between the verdict and the obstacles.
func writeReadiness(w io.Writer, x *cutover.Readiness, o Options, preface string) error {
	if o.IsVerdictOnly {
		word, style, text := readinessVerdict(x)
		return o.writeVerdictLine(w, word, style, text)
	}
	out := layout.NewFieldWriter(o.Screen)
	out.Headline(readinessVerdict(x))
	out.Field(layout.Field{Label: "note", Text: preface})
	for i := range x.Obstacles {
		out.Blank()
		writeObstacle(out, i+1, x.Obstacles[i], x.MissingACLs, o)
	}
	out.Blank()
	field := func(label, text string) { out.Field(layout.Field{Label: label, Text: text}) }
	for _, a := range x.Accepted {
		field("accepted", a.Title+" ("+a.ID+")")
	}
	for _, lost := range x.Unavoidable {
		field("loss", describeUnavoidable(lost.Record()))
	}
	if x.Offsets != nil && x.Offsets.Partitions > 0 && x.Verdict == cutover.Ready {
		field("offsets", describeTranslatable(x.Offsets)+"; skipped: "+describeSkipped(x.Offsets))
	}
	if x.IsFailover() {
		field("RPO", describeLastLag(x.LastLag, x.From.Alias))
	}
	if f := x.Failover; f != nil && o.Next != "" {
		field("failover", fmt.Sprintf("If %q were lost now, %s", x.From.Alias, describeFailover(f)))
	}
	if o.Next != "" {
		writeLinkedSets(out, x, o)
		announceSubscriptions(out, x.Subscriptions, o)
	}
	for _, note := range x.Notes {
		field("note", note)
	}
	writeStreams(out, x, o)
	out.Blank()
	if out.IsLong() {
		out.Headline(readinessVerdict(x))
	}
	switch {
	case x.Verdict == cutover.Ready:
		out.Field(layout.Field{Label: "next", Text: "Leave the applications running. This command tells you when " +
			"to stop them:", Command: o.Next})
	case x.FlowToCreate != nil && o.RerunWith != nil:
		out.Field(rerunWithNewFlow(x.FlowToCreate, o))
	case o.Next == "":
		field("next", "No offset was written. Fix the obstacles, then run the same command again.")
	}
	return out.Flush(w)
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

func readinessVerdict(x *cutover.Readiness) (word string, style term.Style, text string) {
	way := fmt.Sprintf("from %q to %q", x.From.Alias, x.To.Alias)
	switch x.Verdict {
	case cutover.Ready:
		text = describeSize(len(x.Groups), len(x.Topics)) + " can move " + way
		if x.IsConsumersOnly {
			text = count(len(x.Groups), "group") + " can move " + way + ", while the producers keep running"
		}
		if x.HasUncheckedACLs {
			text += "; not all of the applications' ACLs could be checked"
		}
		return "READY", term.StyleSuccess, text
	case cutover.NotReady:
		text = fmt.Sprintf("%s to moving %s %s", count(len(x.Obstacles), "obstacle"), describeMovers(len(x.Groups), len(x.Topics)), way)
		return "NOT READY", term.StyleError, text
	}
	return "UNKNOWN", term.StyleUnknown, "the move " + way + " could not be checked"
}

func writeObstacle(out *layout.FieldWriter, number int, x cutover.Obstacle, missingACLs access.Gaps, o Options) {
	out.Headline("Obstacle "+strconv.Itoa(number), term.StyleBold, x.Title+" ("+x.ID+")")
	if x.ID == cutover.ApplicationACLs { // the list says what the names and the commands would say
		writeMissingACLs(out, missingACLs, o)
		if x.Groups, x.Topics = nil, nil; x.ScriptPath != "" && !o.Verbose {
			x.Fix.Steps = nil
		}
	}
	for _, f := range []layout.Field{{Label: "groups", Text: o.names(x.Groups)}, {Label: "topics", Text: o.names(x.Topics)},
		{Label: "cause", Text: x.Cause}, {Label: "impact", Text: x.Impact}} {
		out.Field(f)
	}
	writeFix(out, &x.Fix, x.FixScript, o)
	switch {
	case x.IsFailoverOnly:
		out.Field(layout.Field{Label: "or", Text: "add --accept " + x.ID +
			". This obstacle does not affect a planned move, because cutover sets the offsets itself."})
	case x.IsAcceptable:
		out.Field(layout.Field{Label: "or", Text: "add --accept " + x.ID + " to move anyway. The cutover report " +
			"records your choice."})
	}
}

func describeFailover(f *cutover.FailoverCost) string {
	text := cmp.Or(f.Headline, f.Text) + "."
	if f.Unreplicated != nil && !f.Unreplicated.IsZeroCount() {
		text += " Separately, " + f.Unreplicated.String() + " unreplicated records would be lost."
	}
	if f.Headline != "" {
		text += " mm2doctor diagnose has the details."
	}
	return text
}

// writeLinkedSets lists the groups that must move together. A group that shares no topic is only counted.
func writeLinkedSets(out *layout.FieldWriter, x *cutover.Readiness, o Options) {
	const shown = 6
	label, alone, more := "together", 0, 0
	for i, s := range x.LinkedSets {
		switch {
		case len(s.Groups) == 1 && !o.Verbose:
			alone++
		case i >= shown && !o.Verbose:
			more++
		default:
			out.Field(layout.Field{Label: label, Text: fmt.Sprintf("%s (topics: %s)", o.names(s.Groups), o.names(s.Topics))})
			label = " "
		}
	}
	var rest []string
	if more > 0 {
		rest = append(rest, count(more, "more set"))
	}
	if alone > 0 && len(x.LinkedSets) > 1 {
		rest = append(rest, count(alone, "group")+" sharing no topic with the rest of this move")
	}
	if len(rest) > 0 {
		out.Field(layout.Field{Label: label, Text: strings.Join(rest, ", and ") + "; -v lists them"})
	}
	if len(x.UnconsumedTopics) > 0 && !x.IsConsumersOnly {
		out.Field(layout.Field{Label: "topics", Text: "no group consumes " + o.names(x.UnconsumedTopics) +
			". To include such a topic and its producers in the move, name it with --topic."})
	}
}

func describeUnavoidable(o history.Obstacle) string {
	if o.ID == cutover.UnreplicatedTopics {
		return fmt.Sprintf("%s (%s): %s", o.Title, strings.Join(o.Topics, ", "), o.Cause)
	}
	return o.Title + ": " + o.Cause
}

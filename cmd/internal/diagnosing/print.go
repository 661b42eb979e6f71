package diagnosing

import (
	"fmt"
	"io"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

const feedbackHint = "Wrong result? Send a snapshot (mm2doctor capture FILE CONFIG --anonymize) to https://github.com/mm2doctor/mm2doctor/issues"

// Formats lists the -o formats of a report. "brief" is a short summary for a chat, ticket or email.
var Formats = append(slices.Clone(output.FindingFormats), "brief", "prometheus", "html")

// Print writes the report, or its fix, to each -o destination. code is the exit code, which some formats show.
func (o *Options) Print(r *finding.Report, outs []output.Destination, code int) error {
	var reports []output.Destination
	for _, out := range outs {
		if !isScript(out) {
			reports = append(reports, out)
			continue
		}
		notes, err := o.writeScript(r, out.File)
		if err != nil {
			return problem.Usagef("-o script=%s: %v; do not run it, and specify a file in a writable directory", out.File, err)
		}
		defer o.printNotes(notes) // below the report, where they stay on the screen
	}
	storesText := slices.ContainsFunc(reports, func(out output.Destination) bool { return out.Format == "text" && out.File != "" })
	if storesText {
		r = r.WithoutLogText()
	}
	return output.Write(reports, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		return o.printOne(w, screen, r, format, code)
	})
}

func (o *Options) printOne(w io.Writer, screen term.Screen, r *finding.Report, format string, code int) error {
	view := *r
	if o.Partitions == "none" || o.Partitions == "problems" {
		view.Partitions = filterPartitionResults(r.Partitions, o.Partitions)
	}
	if format == "json" {
		return render.WriteJSON(output.WithVerdict(w, string(r.Summary.Verdict)), &view)
	}
	if format == "html" {
		return render.WritePage(w, r, render.PageOptions{RerunCommand: o.RepeatCommand()})
	}
	if format == "prometheus" {
		return render.WriteMetrics(w, r, nil)
	}
	if slices.Contains(render.CIFormatNames(), format) {
		failOn, err := cmdline.ParseFailOn(o.FailOn)
		if err != nil {
			return err
		}
		return render.WriteCIFormat(w, format, render.FindingsFromReport(r, failOn, code), render.Options{Screen: screen})
	}
	opts := render.Options{
		Screen:           screen,
		Verbose:          o.Verbose || o.Partitions == "all",
		ExitCode:         code,
		RerunCommand:     o.RepeatCommand(),
		SameInputCommand: o.sameInputCommand(),
		ShowWalk:         o.Tree,
		ShowPartitions:   o.Partitions == "problems",
		ShowGroups:       o.ShowGroups,
	}
	if o.AllowPasted {
		opts.FeedbackHint = feedbackHint
	}
	if format == "brief" {
		return render.WriteBrief(w, &view, opts)
	}
	if o.Quiet {
		return render.WriteVerdictLine(w, &view, opts)
	}
	return render.WriteText(w, &view, opts)
}

// RepeatCommand returns the command line that repeats this run or, for a snapshot, the run that captured it. It is
// empty if an input came from a pipe.
func (o *Options) RepeatCommand() string {
	if o.fromFile || o.hasPipedInput() {
		return o.captureCommand
	}
	return cmdline.ShellLine(o.repeatArgs())
}

// sameInputCommand returns the command line that reads the same input, with each flag that can change which fix leads.
// It is empty if an input came from a pipe.
func (o *Options) sameInputCommand() string {
	if o.hasPipedInput() {
		return ""
	}
	args := o.repeatArgs()
	if o.Offline {
		args = append(args, "--offline")
	}
	if o.Probe {
		args = append(args, "--probe")
	}
	if o.Observe > 0 {
		args = append(args, "--observe", o.Observe.String())
	}
	if o.Records && o.ReadBudget != cmdline.DefaultBudget {
		args = append(args, "--read-budget", o.ReadBudget)
	}
	args = append(args, o.ReadRateArgs()...)
	return cmdline.ShellLine(args)
}

func (o *Options) hasPipedInput() bool {
	return slices.ContainsFunc(o.Files, func(arg string) bool { return !input.CanBeReadAgain(arg) })
}

func (o *Options) repeatArgs() []string {
	args := slices.Concat([]string{"mm2doctor", "diagnose"}, o.ConnectionArgs(), o.HistoryArgs())
	for _, file := range o.proofFiles {
		if file.Role == operations.GivenProof {
			args = append(args, file.Path)
		}
	}
	if o.Records {
		args = append(args, "--records")
	} else if o.forbidsRecords() {
		args = append(args, "--records=false")
	}
	if o.MaxDuplicates > 0 {
		args = append(args, "--max-duplicates", fmt.Sprint(o.MaxDuplicates))
	}
	return append(args, o.SelectionArgs()...)
}

// filterPartitionResults applies --partitions: "problems" keeps the faulty and unknown results, and "none" keeps none.
func filterPartitionResults(rows []finding.PartitionResult, which string) []finding.PartitionResult {
	out := []finding.PartitionResult{}
	for _, r := range rows {
		if which == "problems" && (r.Disposition == finding.DispositionFaulty || r.Disposition == finding.DispositionUnknown) {
			out = append(out, r)
		}
	}
	return out
}

package translatecmd

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
	"github.com/mm2doctor/mm2doctor/translate/offsetsfile"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

// readUserOffsets parses --position and --from-file: source offsets to translate, or target offsets to commit for groups.
func (o *translateOptions) readUserOffsets() error {
	for _, value := range o.Positions {
		texts := []string{value}
		if strings.Count(value, "=") > 1 {
			texts = strings.Split(value, ",")
		}
		for _, text := range texts {
			x, err := offsetsfile.ParseGrouplessOffset(text)
			if err != nil {
				return problem.Usagef("--position: %v", err)
			}
			o.GrouplessOffsets = append(o.GrouplessOffsets, x)
		}
	}
	if o.FromFile == "" {
		return nil
	}
	text, err := o.readOffsetsFile()
	if err != nil {
		return problem.Usagef("--from-file: %v", err)
	}
	if err := o.parseOffsetsFile(text); err != nil {
		return problem.Usagef("--from-file %s: %v", o.FromFile, err)
	}
	if lines := offsetsfile.SkippedTitleLines(text); len(lines) > 0 {
		o.Streams.Messagef("WARNING: %s: skipped %s as a header, starting at line %d. If any is a data row, "+
			"format it like the rows below it",
			o.FromFile, finding.CountWithNoun(len(lines), "line"), lines[0])
	}
	return nil
}

func (o *translateOptions) readOffsetsFile() ([]byte, error) {
	var text []byte
	var err error
	if o.FromFile == "-" {
		text, err = limit.Offsets.ReadAll("standard input", o.Streams.In)
	} else {
		text, err = limit.Offsets.ReadFile(o.FromFile)
	}
	return textfile.Decode(text), err
}

// parseOffsetsFile parses the --from-file CSV. Rows without a group are source offsets to translate. With a single literal --group they are
// that group's offsets instead, as in kafka-consumer-groups.sh.
func (o *translateOptions) parseOffsetsFile(text []byte) (err error) {
	if len(o.Groups) == 0 {
		loose, err := offsetsfile.ReadGrouplessOffsets(text)
		if !errors.Is(err, offsetsfile.ErrNoGrouplessOffsets) {
			o.GrouplessOffsets = append(o.GrouplessOffsets, loose...)
			return err
		}
	}
	if o.Reverse {
		return errors.New("rows with a group are offsets on the cluster written to; omit --reverse and choose the flow with --flow")
	}
	only := ""
	if names := session.NamesWithoutWildcards(o.Groups); len(o.Groups) == 1 && len(names) == 1 {
		only = names[0]
	}
	o.Overrides, err = offsetsfile.ReadOverrides(bytes.NewReader(text), only)
	return err
}

// checkPositionFlags rejects flags that cannot be combined with explicit source offsets (--position, or CSV rows without a group).
func (o *translateOptions) checkPositionFlags(outs []output.Destination) error {
	switch {
	case len(o.GrouplessOffsets) == 0:
	case len(o.GroupMap)+len(o.Topics)+len(o.Overrides) > 0:
		return problem.Usagef("explicit source offsets include their topic and belong to no group: omit --topic, --group-map and files with group offsets")
	case o.PlanOptions.HasTargetOffsets:
		return problem.Usagef("rows without a group are source offsets: omit --target-offsets, or name their group with --group")
	case o.StateOut != "" || o.Refresh:
		return problem.Usagef("--state-out and --refresh apply to committed offsets of groups: omit them with explicit source offsets")
	case len(o.Groups) > 1 || len(session.NamesWithoutWildcards(o.Groups)) < len(o.Groups):
		return problem.Usagef("--position sets offsets for one group: specify a single --group, without a pattern")
	case len(o.Groups) == 1:
	case o.Apply || o.PlanOut != "":
		return problem.Usagef("offsets without a group can only be printed: omit --apply and --plan-out, or assign them to a group with --position TOPIC:PARTITION=OFFSET --group NAME")
	case slices.ContainsFunc(outs, func(out output.Destination) bool {
		return !slices.Contains([]string{"text", "json", "csv"}, out.Format)
	}):
		return problem.Usagef("-o: offsets without a group can only be printed as text, json or csv")
	}
	return nil
}

// printGrouplessOffsets prints the translation of source offsets that the user gave without a consumer group.
func (o *translateOptions) printGrouplessOffsets(p *plan.Plan, outs []output.Destination) error {
	err := output.Write(outs, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		switch format {
		case "json":
			word, _ := render.GrouplessVerdict(p)
			return render.WriteGrouplessOffsetsJSON(output.WithVerdict(w, word), p)
		case "csv":
			return render.WriteGrouplessOffsetsCSV(w, p)
		}
		return render.WriteGrouplessOffsetsText(w, p, render.Options{Screen: screen, Verbose: o.Verbose})
	})
	if code := grouplessExitCode(p); err == nil && code != exit.OK {
		return exit.With(code)
	}
	return err
}

// grouplessExitCode also counts the offsets that --fallback leave has left untranslated. Without a group, there is no
// earlier offset that could stay in their place.
func grouplessExitCode(p *plan.Plan) int {
	if code := planExitCode(p); code != exit.OK {
		return code
	}
	if p.Summary.ToCommit == 0 {
		return exit.Refused
	}
	for _, row := range p.Rows() {
		if !row.HasAcceptedOffset() {
			return exit.Finding
		}
	}
	return exit.OK
}

// noteNewGroup points out that the group given for --position exists on neither cluster, which may be a typo or intended.
func (o *translateOptions) noteNewGroup(ctx context.Context, s *session.Session) {
	if len(o.GrouplessOffsets) == 0 || o.SourceLost || o.Quiet {
		return
	}
	if err := diagnosing.UnknownGroupError(ctx, s, o.Groups, o.Reverse); err != nil {
		o.Streams.Notef("%v The plan sets offsets for a new group.", err)
	}
}

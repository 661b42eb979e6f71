package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// applyFixes writes the safe fixes to the files (--fix) or prints them as a diff (--diff), and returns the file contents to report on. With
// --diff nothing is written, even together with --fix, and the original contents are returned.
func (o *checkRun) applyFixes(ctx context.Context, texts []fix.File, judge func([]fix.File) []finding.Finding) ([]fix.File, error) {
	if o.Fix && !o.Diff && slices.ContainsFunc(texts, func(t fix.File) bool { return t.Name == "-" }) {
		return nil, problem.Usagef("--fix: standard input cannot be modified; use --diff")
	}
	var withheld []finding.Finding
	r, err := fix.ApplySafeFixes(texts, func(texts []fix.File) []finding.Finding {
		found := judge(texts)
		if o.Diff {
			found, withheld = fix.WithoutEditsOfSecrets(texts, found)
		}
		return found
	})
	if err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	changes := o.settingChanges(texts, r.Files)
	before, after := o.asStored(texts), o.asStored(r.Files)
	if o.Diff {
		hiddenLinesOf := func(t fix.File) []string { return loader.QuotableOf(o.toLoaderFile(t)).HiddenLines }
		d := fix.Diff(withRelativeNames(before), withRelativeNames(after), hiddenLinesOf)
		if d != "" && len(changes) > 0 { // the diff stays valid: patch and git apply ignore text before its header
			d = "# Effective settings after this change, by flow:\n#   " + strings.Join(changes, "\n#   ") + "\n" + d
		}
		if _, err := io.WriteString(o.streams.Out, d); err != nil {
			return nil, problem.Usagef("writing the diff: %w", err)
		}
		for _, f := range withheld {
			fmt.Fprintf(o.streams.Err, "%s: the fix for %s is not in the diff, since its line holds a secret; "+
				"--fix applies it\n", f.Subject.File, f.Code)
		}
		if !o.Quiet {
			fmt.Fprint(o.streams.Err, o.describeLeftByDiff(r, withheld))
		}
	}
	if !o.Fix || o.Diff {
		judge(texts)
		return texts, nil
	}
	made := map[string][]finding.Finding{}
	for _, f := range r.Fixed {
		made[f.Subject.File] = append(made[f.Subject.File], f)
	}
	for i, t := range r.Files {
		if string(t.Bytes) == string(texts[i].Bytes) {
			continue
		}
		if err := replaceFile(t.Name, before[i].Bytes, after[i].Bytes); err != nil {
			return nil, problem.Usagef("--fix: %s cannot be replaced: %w; make the file and its directory writable, or get "+
				"the fixes from --diff", t.Name, err)
		}
		if !o.Quiet {
			fmt.Fprintf(o.streams.Err, "%s: fixes applied: %d\n", t.Name, len(made[t.Name]))
			for _, f := range made[t.Name] {
				fmt.Fprintf(o.streams.Err, "  %s\n", fix.DescribeEdit(&f))
			}
		}
	}
	if !o.Quiet {
		for _, c := range changes {
			fmt.Fprintf(o.streams.Err, "effective: %s\n", c)
		}
		left := ""
		for _, t := range r.Files {
			left += o.describeLeft(t, r.Remaining)
		}
		if left != "" && len(r.Fixed) == 0 {
			left = "--fix changed nothing\n" + left
		}
		fmt.Fprint(o.streams.Err, left)
	}
	return r.Files, nil
}

// describeLeftByDiff lists what --fix would leave. withheld are the findings that it would fix, although the diff omits them.
func (o *checkRun) describeLeftByDiff(r fix.ApplyResult, withheld []finding.Finding) (left string) {
	remaining := slices.DeleteFunc(slices.Clone(r.Remaining), func(f finding.Finding) bool {
		return slices.ContainsFunc(withheld, func(w finding.Finding) bool { return w.Slug == f.Slug && w.Subject == f.Subject })
	})
	for _, t := range r.Files {
		left += o.describeLeft(t, remaining)
	}
	switch {
	case left != "" && len(r.Fixed) > 0:
		return "line numbers are those after the diff is applied\n" + left
	case left != "" && len(withheld) == 0:
		return "--fix would change nothing\n" + left
	}
	return left
}

// describeLeft lists the lines of a file's warnings and errors that --fix has left, by reason. It returns "" if there are none.
func (o *checkRun) describeLeft(t fix.File, remaining []finding.Finding) string {
	file, isScript := t.Name, loader.QuotableOf(o.toLoaderFile(t)).HasConnectorScript
	count, lines := 0, map[fix.Reason][]string{}
	for _, f := range remaining {
		if f.Subject.File != file || f.Severity == finding.Info {
			continue
		}
		count++
		if reason, line := fix.WhyLeft(&f, isScript), strconv.Itoa(f.Subject.Line); !slices.Contains(lines[reason], line) {
			lines[reason] = append(lines[reason], line)
		}
	}
	if count == 0 {
		return ""
	}
	text := fmt.Sprintf("%s: left for you: %d\n", file, count)
	for _, reason := range slices.Sorted(maps.Keys(lines)) {
		noun := "line"
		if len(lines[reason]) > 1 {
			noun = "lines"
		}
		text += fmt.Sprintf("  %s %s: %s\n", noun, strings.Join(lines[reason], ", "), reason)
	}
	return text
}

func (o *checkRun) settingChanges(before, after []fix.File) []string {
	if o.effectiveChanges == nil {
		return nil
	}
	return o.effectiveChanges(before, after)
}

// withRelativeNames makes file names relative to the working directory where possible, as patch and git apply expect.
func withRelativeNames(texts []fix.File) []fix.File {
	out := slices.Clone(texts)
	for i, t := range out {
		if filepath.IsAbs(t.Name) {
			out[i].Name = output.RelativePath(".", t.Name)
		}
	}
	return out
}

// replaceFile atomically replaces a file's contents, preserving symlinks, mode and owner. It fails if the file has changed since it was
// read.
func replaceFile(name string, before, after []byte) error {
	now, err := limit.Configuration.ReadFile(name)
	if err != nil {
		return err
	}
	if string(now) != string(before) {
		return errors.New("it changed while it was being checked (run again)")
	}
	return disk.Edit(name, after)
}

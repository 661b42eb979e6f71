package script

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// applyTool needs its flag: without it, git puts a new line that has no context at the end of the file.
const applyTool = "git apply --unidiff-zero"

// CommitSummary says in one sentence what to commit. It is for a screen whose steps show the settings and their values.
// A new connector that was deployed before the script has run would lack its start offsets.
func CommitSummary(c finding.Commit) string {
	var parts, added, places []string
	if c.DiffPath != "" {
		parts = append(parts, applyTool+" "+shell.Quote(c.DiffPath))
	}
	for _, file := range c.Created {
		added = append(added, nameOfCreated(file, file.Path))
	}
	if len(added) > 0 {
		parts = append(parts, "add "+strings.Join(added, " and "))
	}
	if slices.ContainsFunc(c.Created, func(file finding.ConnectorFile) bool { return len(file.Secrets) > 0 }) {
		parts[len(parts)-1] += ", with placeholders for secrets"
	}
	for _, setting := range c.ByHand {
		if place := placeOf(setting); !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	if len(places) > 0 {
		parts = append(parts, "make the changes above in "+strings.Join(places, " and "))
	}
	return "After the script: " + strings.Join(append(parts, removals(c)...), "; ") + "."
}

// commitReminders are the last paragraphs of the script at path. They have no directory, since a script can be moved.
func commitReminders(path string, c *finding.Commit) []string {
	if c.IsEmpty() {
		return nil
	}
	lines := []string{"The script has edited no file. Commit this, or the next deployment reverts the fix:"}
	add := func(format string, args ...any) { lines = append(lines, "- "+fmt.Sprintf(format, args...)) }
	if c.Diff != "" {
		add("apply %s, which is beside the script, with %s", filepath.Base(DiffPath(path)), applyTool)
	}
	for _, file := range c.Created {
		add("add %s", nameOfCreated(file, filepath.Base(file.Path)+", which is beside the script"))
		if len(file.Secrets) > 0 {
			add("let the workers' config provider supply its placeholders: %s", strings.Join(file.Secrets, ", "))
		}
	}
	for _, setting := range c.ByHand {
		if setting.Value == nil {
			add("remove %s from %s", setting.Setting, placeOf(setting))
		} else {
			add("set %s to %s in %s", setting.Setting, finding.JSONText(setting.Value), placeOf(setting))
		}
	}
	for _, removal := range removals(*c) {
		add("%s", removal)
	}
	return lines
}

func nameOfCreated(file finding.ConnectorFile, path string) string {
	if file.Path == "" {
		return "a file for the connector " + file.Connector
	}
	return path
}

func placeOf(setting finding.ManualSetting) string {
	if setting.File == "" {
		return "whatever deploys " + setting.Of
	}
	return fmt.Sprintf("%s (%s)", setting.File, setting.Of)
}

func removals(c finding.Commit) (parts []string) {
	for _, removed := range c.Removed {
		if removed.IsFileNeeded {
			parts = append(parts, fmt.Sprintf("remove %s from %s", removed.Connector, removed.File))
		} else {
			parts = append(parts, "remove "+removed.File)
		}
	}
	return slices.Compact(parts)
}

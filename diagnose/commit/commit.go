// Package commit turns what a fix changes in running connectors into what to commit, so that the next deployment keeps it: a
// diff of the input files, a file for each new connector, and the rest as named settings. It does no I/O.
package commit

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// Inputs are what a command has read. Unlike a snapshot, they have all settings, and so secrets.
type Inputs struct {
	Files   []File
	Running []RunningConnector
}

// File is a configuration file among the inputs.
type File struct {
	loader.File
	// DiffName is its path from the working directory. It is empty if no diff can reach it from there.
	DiffName string
}

// RunningConnector is a connector as a worker's REST API has it.
type RunningConnector struct {
	finding.Deployed
	Settings map[string]string
}

// Of returns what to commit once all steps are done.
func Of(steps []finding.FixStep, in Inputs) (c finding.Commit) {
	files := newFileSet(in.Files)
	c.Removed = files.removals(steps)
	for _, change := range netChanges(steps) {
		if len(change.Copies) > 0 {
			c.Created = append(c.Created, connectorFile(change, in.Running, files))
		} else {
			c.ByHand = append(c.ByHand, files.edit(change)...)
		}
	}
	c.Diff = files.diff()
	return c
}

// netChanges returns one change for each connector or resource, with the last value of each field. It leaves out the
// connectors that a step deletes.
func netChanges(steps []finding.FixStep) (changes []finding.ConfigChange) {
	for _, step := range steps {
		changes = slices.DeleteFunc(changes, func(c finding.ConfigChange) bool { return deletes(step, c.Of) })
		if step.ConfigChange == nil {
			continue
		}
		at := slices.IndexFunc(changes, func(c finding.ConfigChange) bool { return c.Of == step.ConfigChange.Of })
		if at < 0 {
			at, changes = len(changes), append(changes, finding.ConfigChange{Of: step.ConfigChange.Of})
		}
		net := &changes[at]
		net.Copies = append(net.Copies, step.ConfigChange.Copies...)
		for _, field := range step.ConfigChange.Fields {
			isSameField := func(earlier finding.FieldValue) bool { return slices.Equal(earlier.Path, field.Path) }
			net.Fields = append(slices.DeleteFunc(net.Fields, isSameField), field)
		}
	}
	return changes
}

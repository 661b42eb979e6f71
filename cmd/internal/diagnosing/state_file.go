package diagnosing

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// WithStateFile returns opts for a diagnosis that names the state file in the commands that it offers: the one that
// the command keeps, or else one among its arguments.
func (o *Options) WithStateFile(opts diagnose.Options) diagnose.Options {
	state := o.KnownStateFile
	for _, file := range o.InputFiles() {
		if state == "" && operations.IsStateFile(file) {
			state = file
		}
	}
	load := opts.LoadEngineOptions
	opts.LoadEngineOptions = func() (engine.Options, error) {
		loaded, err := load()
		loaded.StateFile, loaded.SavedFlows = state, o.flowsSavedIn(state)
		return loaded, err
	}
	return opts
}

// flowsSavedIn returns the flows of a state file that the diagnosis takes as evidence, or nil.
func (o *Options) flowsSavedIn(path string) []string {
	for _, file := range o.proofFiles {
		if file.Path == path {
			return file.SavedFlows()
		}
	}
	return nil
}

// AddConfiguredStateFile takes the state file that the settings name as if it were the last argument, except that the
// diagnosis goes on, and says so, if it cannot be read.
func (o *Options) AddConfiguredStateFile() {
	path := o.ConfiguredStateFile()
	if path != "" && !slices.Contains(o.InputFiles(), path) {
		o.proofFiles = append(o.proofFiles, &operations.ProofFile{Path: path, Role: operations.ConfiguredState})
	}
}

// AddKnownStateFile takes the state file that the command has read for its plans as evidence for the diagnosis too. It does not
// take a pipe, which cannot be read again.
func (o *Options) AddKnownStateFile() {
	if operations.IsStateFile(o.KnownStateFile) {
		o.proofFiles = append(o.proofFiles, &operations.ProofFile{Path: o.KnownStateFile, Role: operations.ConfiguredState})
	}
}

// isConfiguredStateFile recognizes the state file by its name, since a damaged one may not be recognized by its content.
func (o *Options) isConfiguredStateFile(name string) bool {
	path := o.ConfiguredStateFile()
	return path != "" && filepath.Clean(path) == filepath.Clean(name)
}

// noteIfEmpty names an empty argument. It may be a state file that has lost its content, or the output of a tool that printed nothing.
func (o *Options) noteIfEmpty(name string) {
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		o.Streams.Notef("%q is empty", name)
	}
}

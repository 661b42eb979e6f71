package planning

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

const withoutState = "the offsets then come from MirrorMaker 2's checkpoints, with more duplicates"

// TakeStateArgument treats a state file among the arguments as --state, since diagnose takes it in that place.
func (o *Options) TakeStateArgument() error {
	var others []string
	for _, file := range o.Files {
		switch {
		case !operations.IsStateFile(file):
			others = append(others, file)
		case o.StateIn == "":
			o.StateIn = file
		case filepath.Clean(o.StateIn) != filepath.Clean(file):
			return problem.Usagef("%s and %s: only one state file can be used; specify the newest", o.StateIn, file)
		}
	}
	o.Files = others
	return nil
}

// ReadState reads the file of --state, or else the one that the settings file names, and keeps its ledgers for
// PlannerOptions. It returns the state only with --source-lost, since its offsets are stale while the source lives.
func (o *Options) ReadState() (_ *statefile.State, err error) {
	if err := o.TakeStateArgument(); err != nil {
		return nil, err
	}
	var saved statefile.Flows
	if o.StateIn != "" {
		saved, err = o.readGivenState()
	} else if path := o.ConfiguredStateFile(); path != "" && !o.Reverse {
		saved, err = o.readConfiguredState(path, o.StateFileOrigin())
	}
	candidates := o.flowsToUse(saved)
	if o.ledgers == nil && (saved != nil || o.SavesState) {
		o.ledgers = &fetch.Ledgers{}
		o.restoreLedgersToReplace()
		for _, s := range candidates {
			o.ledgers.RestoreState(s)
		}
	}
	switch {
	case !o.SourceLost:
		o.KnownStateFile, o.earlierState = cmp.Or(o.KnownStateFile, o.StateIn), saved
	case len(candidates) == 1:
		o.otherStates = saved
		return candidates[0], nil
	case len(candidates) > 1:
		return nil, o.lostClusterUnknown(candidates)
	}
	return nil, err
}

// restoreLedgersToReplace lets the plan continue the ledgers of the file to which it will be saved. They may know target-only
// and missing records that the logs no longer show.
func (o *Options) restoreLedgersToReplace() {
	if !o.SavesState {
		return
	}
	saved, _ := readIfWritten(o.KnownStateFile) // SaveState reports a file that cannot be read
	// Without --flow, only one flow is in use. Another is left from a failback, and may have the same topic names.
	if flows := o.flowsToUse(saved); len(flows) > 0 {
		newest := slices.MaxFunc(flows, func(a, b *statefile.State) int { return cmp.Compare(a.WrittenAt, b.WrittenAt) })
		o.ledgers.Restore(newest.Ledgers)
	}
}

// flowsToUse returns the state that leads away from the cluster which the groups leave, or all if no flag names that.
func (o *Options) flowsToUse(saved statefile.Flows) statefile.Flows {
	if len(o.Flows) != 1 || len(saved) == 0 {
		return saved
	}
	id := o.namedFlow()
	if o.Reverse && saved.Find(id.Reversed().String()) != nil {
		id = id.Reversed()
	}
	return statefile.Flows{saved.Pick(id.String())}
}

func (o *Options) namedFlow() mm2.FlowID {
	name, _ := input.ParseFlowFlag(o.Flows[0]) // opening the session reports an invalid one
	return mm2.ParseFlowID(name)
}

func (o *Options) lostClusterUnknown(saved statefile.Flows) error {
	var choices []string
	for _, s := range saved {
		id := mm2.ParseFlowID(s.Flow)
		lost := id.Source
		if o.Reverse {
			id = id.Reversed()
		}
		choices = append(choices, fmt.Sprintf("--flow %s if %s is lost", id.FlagValue(), lost))
	}
	return problem.Wrap(problem.Usage, &SeveralFlowsError{saved, choices})
}

// SeveralFlowsError says that a failover could go along any of the flows of the state file.
type SeveralFlowsError struct {
	Flows   statefile.Flows
	choices []string
}

func (e *SeveralFlowsError) Error() string {
	return fmt.Sprintf("the state file holds %d flows; add %s", len(e.Flows), strings.Join(e.choices, ", or "))
}

func (o *Options) readGivenState() (statefile.Flows, error) {
	state, err := operations.ReadStateFile(o.StateIn)
	switch {
	case err == nil:
		return state, nil
	case errors.As(err, new(*fs.PathError)):
		return nil, problem.Usagef("--state: %v", err)
	case o.SourceLost:
		return nil, problem.Usagef("--state %s: %v; use another copy, or omit --state to fail over without it: %s", o.StateIn, err, withoutState)
	}
	return nil, problem.Usagef("--state %s: %v; omit --state, and the records are read again", o.StateIn, err)
}

// readConfiguredState goes on without a file that is not written yet or is about another flow, and, while the source
// lives, without one that cannot be read.
func (o *Options) readConfiguredState(path, settings string) (statefile.Flows, error) {
	state, err := operations.ReadStateFile(path)
	switch {
	case err != nil && o.SourceLost && !errors.Is(err, fs.ErrNotExist):
		return nil, problem.Usagef("%s, the state file in %s: %v; pass another copy with --state, or rename the file to fail over without it: %s",
			path, settings, err, withoutState)
	case err == nil && len(o.Flows) == 1 && state.Find(o.namedFlow().String()) == nil:
		err = fmt.Errorf("it is for %s", state.Describe())
	case err == nil:
		o.KnownStateFile = cmp.Or(o.KnownStateFile, path)
		return state, nil
	}
	o.Streams.Notef("%s, the state file in %s, is not used: %v", path, settings, err)
	return nil, nil
}

// mayLeaveSourceOf is false if --flow says that another cluster is lost. The plan then says which flow the file is for.
func (o *Options) mayLeaveSourceOf(s *statefile.State) bool {
	if len(o.Flows) != 1 {
		return true
	}
	id := o.namedFlow()
	if o.Reverse {
		id = id.Reversed()
	}
	return s.Flow == id.String()
}

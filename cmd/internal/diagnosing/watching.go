package diagnosing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// WatchedOptions returns the options for the diagnosis that watch and follow repeat at every interval. With --records,
// a round compares records only if the offsets alone leave a group's outcome uncertain, or predict skipped or duplicate
// records.
func (o *Options) WatchedOptions() diagnose.Options {
	o.isWatching, o.measuresLag = true, true
	if o.KnownStateFile != "" {
		o.proofFiles = append(o.proofFiles, &operations.ProofFile{Path: o.KnownStateFile, Role: operations.KeptState})
	}
	opts := o.DiagnoseOptions(finding.Error)
	opts.ValidateSnapshot = nil // a group that --group names may come and go
	opts.LoadEngineOptions = o.keepLastValidSettings(opts.LoadEngineOptions)
	opts = o.WithStateFile(opts) // its flows change while the settings stay
	if compare := opts.CompareRecords; compare != nil {
		opts.CompareRecords = func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, r *finding.Report) error {
			needsComparison := func(g finding.GroupOutcome) bool {
				return g.Outcome == finding.OutcomeUnknown || g.Outcome == finding.OutcomeSkipsRecords ||
					g.Outcome == finding.OutcomeDuplicates || g.AssumesRepeats || g.HasOpenDoubt()
			}
			if !r.Summary.NeedsRecords && !slices.ContainsFunc(r.Groups, needsComparison) {
				return nil
			}
			return compare(ctx, s, snap, r)
		}
	}
	return opts
}

// unsettledGroups leaves out the groups that resume correctly by their offsets alone. One uncertain group would otherwise
// cause a search for every new commit of all others.
func unsettledGroups(r *finding.Report) func(flow, group string) bool {
	type key struct{ flow, group string }
	unsettled := map[key]bool{}
	for _, g := range r.Groups {
		unsettled[key{g.Flow, g.Group}] = g.Outcome != finding.OutcomeResumes || g.AssumesRepeats || g.HasOpenDoubt()
	}
	return func(flow, group string) bool { return unsettled[key{flow, group}] }
}

// MaxRoundWait is how long a diagnosis waits for offsets to be translated. A round may spend 30 s on reading records.
const MaxRoundWait = 45 * time.Second

// AwaitingState returns opts for a diagnosis whose own process keeps the state file. If a snapshot has a commit that the
// file lacks, it waits for one more round, instead of reporting the group as unprotected.
func AwaitingState(opts diagnose.Options, rounds *watch.Rounds) diagnose.Options {
	addStored := opts.AddStoredProofs
	opts.AddStoredProofs = func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
		if err := addStored(ctx, s, snap); err != nil {
			return err
		}
		flows := slices.Concat(operations.FlowsWithUnsavedOffsets(snap), operations.FlowsAheadOfState(snap))
		slices.Sort(flows)
		if len(flows) == 0 {
			return nil
		}
		waiting, cancel := context.WithTimeout(ctx, MaxRoundWait)
		defer cancel()
		for _, flow := range slices.Compact(flows) {
			rounds.Await(waiting, flow)
		}
		return addStored(ctx, s, snap)
	}
	return opts
}

// keepLastValidSettings wraps load, which reads the settings file. The result calls load only if the file or the date
// has changed, so that warnings about the file are not repeated. An invalid file is an error only on the first call;
// later, the previous settings stay in use.
func (o *Options) keepLastValidSettings(load func() (engine.Options, error)) func() (engine.Options, error) {
	var good *engine.Options
	var loadedFrom string
	return func() (engine.Options, error) {
		text, err := limit.Configuration.ReadFile(o.SettingsPath())
		from := fmt.Sprint(o.Now().UTC().Format(time.DateOnly), err, string(text)) // an accepted finding can have an expiry date
		if good != nil && from == loadedFrom {
			return *good, nil
		}
		loadedFrom = from
		switch loaded, err := load(); {
		case err == nil:
			good = &loaded
		case good == nil:
			return loaded, err
		default:
			fmt.Fprintf(term.NewEscapingWriter(o.Streams.Err), "the previous settings stay in use: %v\n", err)
		}
		return *good, nil
	}
}

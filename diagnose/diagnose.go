// Package diagnose runs a diagnosis of MirrorMaker 2. A snapshot of a running flow is not atomic and can show an error that is gone a
// moment later, so errors are confirmed by a further snapshot before they are reported.
//
// The package decides only when to take snapshots. diagnose/engine turns each into a report; output and exit codes belong to cmd.
package diagnose

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Options control a diagnosis. The zero value runs all checks once and confirms their errors.
type Options struct {
	ObserveInterval time.Duration              // if set, two snapshots are taken this far apart and compared
	ConfirmAfter    time.Duration              // wait before a second snapshot confirms errors; if 0, the checks choose it
	WaitTimeout     time.Duration              // how long to repeat the diagnosis until IsAcceptable returns true
	Probe           bool                       // ask the brokers whether they would create the missing topics
	IsAcceptable    func(*finding.Report) bool // default: the report is conclusive, and has no error

	// LoadEngineOptions, if not nil, is called before each diagnosis, so that a change to the settings file takes effect while waiting.
	LoadEngineOptions func() (engine.Options, error)
	// ValidateSnapshot, if not nil, can reject the first snapshot of a diagnosis, for example because a requested group does not exist.
	ValidateSnapshot func(*snapshot.Snapshot) error
	// CompareRecords, if not nil, compares source and target records and adds the result to the last snapshot. The checks then run again.
	CompareRecords func(context.Context, *session.Session, *snapshot.Snapshot, *finding.Report) error
	// SettleGaps, if not nil, adds to each snapshot of live clusters what the source shows about records that the target may lack.
	SettleGaps func(context.Context, *session.Session, *snapshot.Snapshot)
	// SettleDoubts, if not nil, adds to the last snapshot of live clusters what the records show about the doubts of its report. The
	// checks then run again.
	SettleDoubts func(context.Context, *session.Session, *snapshot.Snapshot, []finding.RecordDoubt) error
	// AddStoredProofs, if not nil, adds the proofs of earlier translations to each snapshot before the checks run.
	AddStoredProofs func(context.Context, *session.Session, *snapshot.Snapshot) error

	Now   func() time.Time                           // default: time.Now
	Sleep func(context.Context, time.Duration) error // default: session.Sleep
}

func (o *Options) setDefaults() {
	if o.IsAcceptable == nil {
		o.IsAcceptable = func(r *finding.Report) bool {
			return r.MaxSeverity() < finding.Error && !r.IsInconclusive()
		}
	}
	if o.LoadEngineOptions == nil {
		o.LoadEngineOptions = func() (engine.Options, error) { return engine.Options{Command: "diagnose"}, nil }
	}
	if o.ValidateSnapshot == nil {
		o.ValidateSnapshot = func(*snapshot.Snapshot) error { return nil }
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Sleep == nil {
		o.Sleep = session.Sleep
	}
}

// Result is the report of a diagnosis and the snapshot that it is based on.
type Result struct {
	Report   *finding.Report
	Snapshot *snapshot.Snapshot
}

const retryInterval = 3 * time.Second

// Run takes snapshots and diagnoses them. Offline input provides only one snapshot, so its errors are not confirmed by a second.
func Run(ctx context.Context, s *session.Session, o Options) (*Result, error) {
	o.setDefaults()
	if len(s.Request.Scope.Groups) == 0 { // a diagnosis of the whole flow also covers the topics that no group consumes
		s.Request.AllReplicatedTopics = true
	}
	if o.Probe && !s.IsLive() {
		return nil, problem.Usagef("--probe needs a connection to the clusters, but this input is read offline; add it to mm2doctor capture instead")
	}
	s.Request.Probe = o.Probe
	end := o.Now().Add(o.WaitTimeout)
	r, err := o.diagnoseOnce(ctx, s, nil)
	if err != nil {
		return nil, err
	}
	first := r.Snapshot
	for err == nil && !o.IsAcceptable(r.Report) && o.Now().Before(end) {
		left := end.Sub(o.Now())
		s.Progress(fmt.Sprintf("%s so far; checking again for up to %s", r.Report.Summary.Verdict, left.Round(time.Second)))
		if err := o.Sleep(ctx, s.CapToDeadline(min(left, retryInterval))); err != nil {
			return nil, err
		}
		before := r
		if r, err = o.diagnoseOnce(ctx, s, nil); err == nil && s.DeadlineErr() != nil {
			return before, nil // the deadline cut this diagnosis short; the previous one is complete
		}
	}
	if err != nil || r.Snapshot == first || o.IsAcceptable(r.Report) || r.Report.MaxSeverity() == finding.Error {
		return r, err
	}
	return o.addOverdueErrors(r, first)
}

// addOverdueErrors runs the checks again, comparing the snapshot of last with the much earlier snapshot first. Only
// snapshots that far apart can show that pending work, such as a checkpoint or commit, has missed its deadline. It
// returns the new result if that has a further error, and otherwise last.
func (o *Options) addOverdueErrors(last *Result, first *snapshot.Snapshot) (*Result, error) {
	opts, err := o.LoadEngineOptions()
	if err != nil {
		return nil, err
	}
	compared := *last.Snapshot
	compared.Previous = first.WithoutPrevious()
	if r, _ := engine.Run(&compared, opts); !isSubset(errorKeys(r), errorKeys(last.Report)) {
		nameUnreadState(r, compared.UnreadState())
		return &Result{r, &compared}, nil
	}
	return last, nil
}

// maxConfirmSnapshots is the maximum number of snapshots taken to confirm errors.
const maxConfirmSnapshots = 3

// defaultConfirmAfter is the default pause before a confirming snapshot, long enough for a running flow to make progress.
const defaultConfirmAfter = 1500 * time.Millisecond

// diagnoseOnce runs the checks, and takes further snapshots while errors need confirmation. If previous is not nil, it
// is an earlier diagnosis: new snapshots are compared with previous.Snapshot, and errors that previous already reported
// need no further confirmation. The groups that --group leaves out are still read if only they can show a stop.
func (o *Options) diagnoseOnce(ctx context.Context, s *session.Session, previous *Result) (*Result, error) {
	if !s.IsLive() && (o.CompareRecords != nil || o.WaitTimeout > 0) {
		return nil, problem.Usagef("--records and --wait need a connection to the clusters, but this input is read offline; remove these flags")
	}
	opts, err := o.LoadEngineOptions()
	if err != nil {
		return nil, err
	}
	take := func(before *snapshot.Snapshot) (*snapshot.Snapshot, error) {
		if previous != nil {
			before = previous.Snapshot
		}
		return o.takeSnapshot(ctx, s, before)
	}
	snap, err := take(nil)
	if err != nil {
		return nil, err
	}
	if err := o.ValidateSnapshot(snap); err != nil {
		return nil, err
	}
	first := snap
	if o.ObserveInterval > 0 && s.IsLive() {
		s.Progress(fmt.Sprintf("waiting %s for the second snapshot", o.ObserveInterval))
		if err := o.Sleep(ctx, s.CapToDeadline(o.ObserveInterval)); err != nil {
			return nil, err
		}
		if snap, err = o.takeSnapshot(ctx, s, snap); err != nil {
			return nil, err
		}
	}
	r, rechecks := engine.Run(snap, opts)
	if previous != nil && isSubset(errorKeys(r), errorKeys(previous.Report)) {
		rechecks = slices.DeleteFunc(rechecks, func(a flow.RecheckRequest) bool { return !a.NeedsAllGroups })
	}
	if wantsFirst := func(a flow.RecheckRequest) bool { return a.CompareWithFirstSnapshot }; o.ObserveInterval > 0 && s.IsLive() && slices.ContainsFunc(rechecks, wantsFirst) {
		s.Progress("rechecking target topics that did not grow")
		if err := o.Sleep(ctx, s.CapToDeadline(o.confirmDelay(rechecks))); err != nil {
			return nil, err
		}
		if snap, err = o.takeSnapshot(ctx, s, first); err != nil {
			return nil, err
		}
		r, rechecks = engine.Run(snap, opts)
	}
	isConfirmed := o.ObserveInterval > 0 && !needsAllGroups(rechecks) // by the two snapshots of --observe
	readsAllGroups := false
	for round := 1; round < maxConfirmSnapshots && len(rechecks) > 0 && s.IsLive() && !isConfirmed; round++ {
		s.Progress(fmt.Sprintf("taking a second snapshot to confirm the result, in %s", o.confirmDelay(rechecks)))
		if err := o.Sleep(ctx, s.CapToDeadline(o.confirmDelay(rechecks))); err != nil {
			return nil, err
		}
		selected := s.Request.GroupFilter
		if readsAllGroups = readsAllGroups || needsAllGroups(rechecks); readsAllGroups { // an error that they show needs them again
			s.Request.GroupFilter = nil // the snapshot's scope still selects what is reported
		}
		snap, err = take(first) // a deadline that has passed since the first must stay passed
		if s.Request.GroupFilter = selected; err != nil {
			return nil, err
		}
		before := errorKeys(r)
		r, rechecks = engine.Run(snap, opts)
		if isSubset(errorKeys(r), before) {
			break
		}
	}
	if s.IsLive() {
		if hasResults, err := o.readRecords(ctx, s, snap, r); err != nil {
			return nil, err
		} else if hasResults {
			r, _ = engine.Run(snap, opts)
		}
	}
	nameUnreadState(r, snap.UnreadState())
	return &Result{r, snap}, nil
}

// readRecords adds to the snapshot what the records show about its report.
func (o *Options) readRecords(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, r *finding.Report) (hasResults bool, err error) {
	if o.CompareRecords != nil {
		err = o.CompareRecords(ctx, s, snap, r)
	}
	if err == nil && o.SettleDoubts != nil {
		err = o.SettleDoubts(ctx, s, snap, r.Doubts)
	}
	wasRead := func(f snapshot.Flow) bool {
		return f.RecordComparisons != nil || f.DoubtReading != nil || f.ContentSamples != nil
	}
	return slices.ContainsFunc(snap.Flows, wasRead), err
}

func needsAllGroups(rechecks []flow.RecheckRequest) bool {
	return slices.ContainsFunc(rechecks, func(a flow.RecheckRequest) bool { return a.NeedsAllGroups })
}

// takeSnapshot takes a snapshot that the checks compare with before, unless that is nil.
func (o *Options) takeSnapshot(
	ctx context.Context, s *session.Session, before *snapshot.Snapshot,
) (snap *snapshot.Snapshot, err error) {
	if before == nil {
		snap, err = s.TakeSnapshot(ctx)
	} else {
		snap, err = s.TakeSnapshotWithPrevious(ctx, before)
	}
	if err == nil && o.AddStoredProofs != nil {
		err = o.AddStoredProofs(ctx, s, snap)
	}
	if err == nil && o.SettleGaps != nil && s.IsLive() {
		o.SettleGaps(ctx, s, snap)
		err = ctx.Err()
	}
	return snap, err
}

func (o *Options) confirmDelay(rechecks []flow.RecheckRequest) time.Duration {
	if o.ConfirmAfter > 0 {
		return o.ConfirmAfter
	}
	d := defaultConfirmAfter
	for _, a := range rechecks {
		d = max(d, time.Duration(a.AfterMs)*time.Millisecond)
	}
	return d
}

// errorKeys identifies each error by finding ID, flow, group and topic, so that the errors of two reports can be compared. It
// includes the warnings of overdue checkpoints and offset syncs, which also take two snapshots.
func errorKeys(r *finding.Report) map[string]bool {
	out := map[string]bool{}
	for _, f := range r.Findings {
		isOverdue := f.Severity == finding.Warning && (f.Code == codes.CheckpointBehind || f.Code == codes.OffsetSyncStale)
		if f.Severity == finding.Error || isOverdue {
			out[f.ID+" "+f.Flow] = true
			if isOfFirstStart(f) && !f.IsInconclusive() {
				out[f.ID+" "+f.Flow+" overdue"] = true // a start that has missed its deadline keeps its finding
			}
			for _, s := range f.Subjects {
				out[fmt.Sprint(f.ID, " ", f.Flow, " ", s.Group, " ", s.Topic)] = true
			}
		}
	}
	return out
}

// isOfFirstStart reports whether a finding is one that MirrorMaker 2 causes until it has started its connectors for the first time.
func isOfFirstStart(f finding.Finding) bool {
	return f.Code == codes.FlowNotFound || f.Title == finding.TitleOfUnstartedWorker
}

func isSubset(a, b map[string]bool) bool {
	for k := range a {
		if !b[k] {
			return false
		}
	}
	return true
}

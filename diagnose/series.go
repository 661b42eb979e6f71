package diagnose

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Series diagnoses the same clusters repeatedly. Each snapshot is compared with the one before. From time to time it is
// also compared with a much older one, to show whether pending checkpoints or commits have missed their deadline.
type Series struct {
	options   Options
	history   *lag.History
	last      *Result // nil if no flow could be read
	baselines []baseline
	readable  []string // the flows that the last diagnosis could read
	// readableSince is the time of the first snapshot in which exactly those flows could be read.
	readableSince int64
}

// baseline keeps an earlier snapshot until one of MirrorMaker 2's deadlines has passed. Work that was pending in that
// snapshot and is still pending then is overdue.
type baseline struct {
	deadlineOf func(*flow.Flow) int64
	deadlineMs int64              // the highest value of deadlineOf among the flows
	snapshot   *snapshot.Snapshot // nil until a diagnosis could read a flow
	// successor is set while the comparison with snapshot shows an error. It replaces snapshot once it is old enough,
	// so that a single event in the past is not reported for ever.
	successor *snapshot.Snapshot
}

// NewSeries returns a Series that continues the history of the replication lag.
func NewSeries(o Options, history *lag.History) *Series {
	o.setDefaults()
	s := &Series{options: o, history: history, baselines: []baseline{
		{deadlineOf: func(f *flow.Flow) int64 { return f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs() }},
		{deadlineOf: func(f *flow.Flow) int64 { return f.GroupDiscoveryDeadlineMs() + f.GroupSyncDeadlineMs() }},
	}}
	s.options.LoadEngineOptions = func() (engine.Options, error) {
		options, err := o.LoadEngineOptions()
		options.LagHistory, options.ReadableSince = history, s.readableSince
		return options, err
	}
	return s
}

// Next returns the next diagnosis.
func (s *Series) Next(ctx context.Context, from *session.Session) (*Result, error) {
	r, err := s.options.diagnoseOnce(ctx, from, s.last)
	if err != nil {
		s.startOver(nil)
		return nil, err
	}
	defer s.history.FinishRound(r.Snapshot.TakenAt)
	return s.add(r)
}

// add records a diagnosis and returns it, with further errors if pending work is overdue. It discards the earlier
// snapshots whenever a flow becomes unreadable or readable again, because MirrorMaker 2 may not have reached that
// cluster in the meantime either. While one flow stays unreadable, the other flows are still compared.
func (s *Series) add(r *Result) (*Result, error) {
	var readable []string
	for _, f := range r.Report.Flows {
		if f.IsReadable {
			readable = append(readable, f.Name)
		}
	}
	if !slices.Equal(readable, s.readable) {
		s.startOver(readable)
		s.readableSince = r.Snapshot.TakenAt
	}
	if hasFoundNoFlow(r.Snapshot) {
		return s.compareWithBaselines(r)
	}
	if len(readable) == 0 {
		return r, nil
	}
	s.last = &Result{r.Report, r.Snapshot.WithoutPrevious()}
	return s.compareWithBaselines(r)
}

// hasFoundNoFlow reports whether the search for flows has failed, as it does until MirrorMaker 2 has started for the first time.
func hasFoundNoFlow(snap *snapshot.Snapshot) bool {
	return len(snap.Flows) == 0 && len(snap.UnresolvedFlows) > 0
}

func (s *Series) startOver(readable []string) {
	s.last, s.readable = nil, readable
	for i := range s.baselines {
		s.baselines[i].snapshot, s.baselines[i].successor = nil, nil
	}
}

// compareWithBaselines returns r, or a result with further errors if work that was pending in a baseline has missed its deadline.
func (s *Series) compareWithBaselines(r *Result) (_ *Result, err error) {
	for i := range s.baselines {
		if r, err = s.baselines[i].compare(&s.options, r); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// compare returns r unchanged until the baseline's deadline has passed. It then returns a result with further errors if
// work is overdue. If none is, the snapshot of r becomes the new baseline.
func (b *baseline) compare(o *Options, r *Result) (*Result, error) {
	now := r.Snapshot.WithoutPrevious()
	isDue := func(earlier *snapshot.Snapshot) bool { return now.StartedAt-earlier.TakenAt >= b.deadlineMs }
	if b.successor != nil && isDue(b.successor) {
		b.snapshot, b.successor = b.successor, nil
	}
	if b.snapshot != nil {
		if !isDue(b.snapshot) {
			return r, nil
		}
		if overdue, err := o.addOverdueErrors(r, b.snapshot); overdue != r {
			b.successor = cmp.Or(b.successor, now)
			return overdue, err
		}
	}
	b.snapshot, b.successor, b.deadlineMs = now, nil, 0
	if slices.ContainsFunc(r.Report.Findings, isOfFirstStart) { // a start takes its time, however short the intervals are
		b.deadlineMs = activity.MaxTransientStateMs
	}
	for _, f := range flow.NewModel(now).Flows {
		b.deadlineMs = max(b.deadlineMs, b.deadlineOf(f))
	}
	return r, nil
}

package diagnose

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Series diagnoses the same clusters again and again. Each diagnosis is compared with the one before, and now and then with one that is
// old enough to show that pending work has missed its deadline.
type Series struct {
	options  Options
	last     *Result            // nil if a cluster could not be read
	baseline *snapshot.Snapshot // nil until a diagnosis could read all clusters
	deadline time.Duration      // within which MirrorMaker 2 passes an offset on to the target
}

func NewSeries(o Options) *Series {
	o.setDefaults()
	return &Series{options: o}
}

// Next returns the next diagnosis.
func (s *Series) Next(ctx context.Context, from *session.Session) (*Result, error) {
	last := s.last
	s.last = nil
	r, err := s.options.diagnoseOnce(ctx, from, last)
	if err != nil || slices.ContainsFunc(r.Report.Flows, func(f finding.FlowInfo) bool { return !f.IsReadable }) {
		s.baseline = nil
		return r, err
	}
	s.last = &Result{r.Report, withoutPrevious(r.Snapshot)}
	return s.compareWithBaseline(r)
}

// compareWithBaseline returns r, or a result with errors if work that was pending in the baseline has missed its deadline.
func (s *Series) compareWithBaseline(r *Result) (*Result, error) {
	if s.baseline != nil {
		if time.Duration(r.Snapshot.StartedAt-s.baseline.TakenAt)*time.Millisecond < s.deadline {
			return r, nil
		}
		overdue, err := s.options.findOverdue(r, s.baseline)
		if overdue != r {
			return overdue, err // the baseline stays for as long as it shows an error
		}
	}
	s.baseline, s.deadline = withoutPrevious(r.Snapshot), 0
	for _, f := range flow.NewModel(s.baseline).Flows {
		s.deadline = max(s.deadline, time.Duration(f.CheckpointDeadlineMs()+f.GroupSyncDeadlineMs())*time.Millisecond)
	}
	return r, nil
}

// withoutPrevious returns a copy that does not keep the previous snapshot in memory.
func withoutPrevious(snap *snapshot.Snapshot) *snapshot.Snapshot {
	alone := *snap
	alone.Previous = nil
	return &alone
}

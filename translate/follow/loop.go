package follow

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// LoopConfig configures how often Run polls and where it reports. Monitor, Log and Sleep are required.
type LoopConfig struct {
	Interval time.Duration // from the start of one round to the start of the next
	Once     bool

	Monitor     *Monitor
	Log         *EventLog
	LogRequired bool // stop if the log cannot be written; set if there is no other output

	Clients []*wire.Client // before each round, Run lets them retry brokers that they had marked unreachable
	Sleep   func(context.Context, time.Duration) error

	OnUnmatchedName func() // optional; called after the report that has HasUnmatchedName is logged
}

// Run calls SyncOnce at every interval until ctx is cancelled, which is not an error. It returns the last report, or nil if LogRequired is
// set and the log could not be written. If offsets were committed but the log is incomplete, the error is of kind problem.PartialWrite.
func (f *Follower) Run(ctx context.Context, l LoopConfig) (last *Report, err error) {
	hasWritten := false
	for {
		last = f.SyncOnce(ctx)
		if wasCutShort := ctx.Err() != nil && len(last.Changes) == 0; !wasCutShort {
			l.Monitor.Observe(last)
			l.Log.WriteReport(last)
		}
		if last.HasUnmatchedName && l.OnUnmatchedName != nil {
			l.OnUnmatchedName()
		}
		hasWritten = hasWritten || !last.DryRun && len(last.Changes) > 0
		if l.LogRequired && l.Log.Err != nil {
			return nil, problem.Usagef("writing the log: %v", l.Log.Err)
		}
		if l.Once {
			break
		}
		for _, c := range l.Clients {
			c.RecoverFromBrokerFailures(last.StartedAt)
		}
		if l.Sleep(ctx, max(l.Interval-last.Duration, l.Interval/10)) != nil {
			l.Log.WarnOfSkippedRecords(last)
			break
		}
	}
	if hasWritten && l.Log.Err != nil {
		err = problem.Errorf(problem.PartialWrite, "offsets were written, but the log is incomplete: %w; the journal records every write", l.Log.Err)
	}
	return last, err
}

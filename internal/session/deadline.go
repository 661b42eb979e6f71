package session

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// deadline is the --deadline for all reads; the zero value never expires. After it expires, a command reports what it has read as partial,
// and does not start writing to Kafka. Once writing has begun, only --timeout applies.
type deadline struct {
	after time.Duration
	at    time.Time
}

func deadlineIn(d time.Duration) (deadline, error) {
	switch {
	case d < 0:
		return deadline{}, problem.Usagef("--deadline %s: must not be negative", d)
	case d == 0:
		return deadline{}, nil
	}
	return deadline{d, time.Now().Add(d)}, nil
}

// DeadlineErr returns an error if --deadline has expired, and otherwise nil.
func (s *Session) DeadlineErr() error {
	if s.at.IsZero() || time.Now().Before(s.at) {
		return nil
	}
	return s.newDeadlineError()
}

func (s *Session) newDeadlineError() error {
	return &wire.DeadlineError{Limit: s.after, Clients: s.Clients}
}

// ContextWithDeadline returns a context that ends at the deadline. Writes must not use it.
func (s *Session) ContextWithDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if s.at.IsZero() {
		return context.WithCancel(ctx)
	}
	return context.WithDeadlineCause(ctx, s.at, s.newDeadlineError())
}

func (d deadline) CapToDeadline(pause time.Duration) time.Duration {
	if d.at.IsZero() {
		return pause
	}
	return max(0, min(pause, time.Until(d.at)))
}

// withDeadlineNote returns a copy of the given snapshot with a note that --deadline left no time to take another.
func (s *Session) withDeadlineNote(before *snapshot.Snapshot) *snapshot.Snapshot {
	once := *before
	why := s.newDeadlineError().Error() + ": there was no time for a second snapshot, so everything was observed only once"
	once.FailedReads = append(slices.Clip(once.FailedReads), snapshot.UnknownReason{Code: snapshot.ReasonTimeout, Why: why})
	return &once
}

// ClearDeadline removes the --deadline, so that a command that has begun to write offsets is not cut short.
func (s *Session) ClearDeadline() { s.deadline = deadline{} }

func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

package cutover

import (
	"errors"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ErrNotReady and ErrUnknown end a run that has found obstacles (reasons not to move yet), which it has reported in an
// EventBlocked. ErrUnknown means that all of them are things that could not be checked.
var (
	ErrNotReady = problem.Wrap(problem.WriteRefused, errors.New("the wave has obstacles"))
	ErrUnknown  = problem.Wrap(problem.Incomplete, errors.New("the wave could not be checked"))
)

// Refusef returns the error of a run that declines to write offsets.
func Refusef(format string, args ...any) error {
	return problem.Errorf(problem.WriteRefused, format, args...)
}

// RefuseUnwrittenf returns an error that refuses the run, and adds that nothing was written.
func RefuseUnwrittenf(format string, args ...any) error {
	return Refusef("%s; nothing was written", fmt.Sprintf(format, args...))
}

// ReadError reports a cluster that could not be read.
type ReadError struct {
	Cluster string
	Err     error
}

func (e *ReadError) Error() string { return fmt.Sprintf("reading cluster %q: %v", e.Cluster, e.Err) }

func (e *ReadError) Unwrap() error { return e.Err }

// UnreadableCluster returns the alias of the cluster that could not be read if err wraps a ReadError, or else "".
func UnreadableCluster(err error) string {
	if e, ok := errors.AsType[*ReadError](err); ok {
		return e.Cluster
	}
	return ""
}

// DisputedMoveError is returned for a run that depends on whether an earlier move was a drill. A move is disputed if its groups
// have gone on committing on the cluster that they left. Either it was a drill, or those are stragglers. Only the operator can say
// which.
type DisputedMoveError struct {
	Move snapshot.UnconfirmedMove
	// IsWayBack is set if the run would take the groups back. Otherwise it is a failover in the direction of the move.
	IsWayBack bool
}

func (e *DisputedMoveError) Error() string {
	if e.Move.IsDisputed() {
		return standing.DescribeDispute(&e.Move) + "; nothing was written"
	}
	return fmt.Sprintf("%q has other offsets for %s than wave %s moved, and it is unknown whether they were "+
		"committed before or after it; nothing was written", e.Move.From, flow.JoinTruncated(e.Move.Undated, 5), e.Move.Wave)
}

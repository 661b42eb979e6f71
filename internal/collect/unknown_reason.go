package collect

import (
	"context"
	"errors"
	"net"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

var coordinatorCodes = []kafka.ErrorCode{kafka.CoordinatorNotAvailable, kafka.CoordinatorLoadInProgress, kafka.NotCoordinator}

// unknownReason converts a read error into the reason why a value is unknown. resource is the topic or group, if any.
func unknownReason(alias, api, resource string, err error) *snapshot.UnknownReason {
	if overdue := wire.AsDeadlineError(err); overdue != nil { // --deadline expired, which is not the fault of any one cluster
		return &snapshot.UnknownReason{Code: snapshot.ReasonTimeout, Why: overdue.Error()}
	}
	unknown := &snapshot.UnknownReason{Code: snapshot.ReasonFailed, Cluster: alias, API: api, Why: err.Error()}
	if errors.As(err, new(*wire.LostError)) {
		return &snapshot.UnknownReason{Code: snapshot.ReasonAssumedLost, Cluster: alias, Why: err.Error()}
	}
	if resource != "" {
		unknown.API += " " + resource
	}
	if we, ok := errors.AsType[*wire.RequestError](err); ok {
		unknown.Why = we.Cause()
		if n := we.Fix(); n != "" {
			unknown.Why += "; " + n
		}
		switch {
		case we.Code.IsAuthorizationFailure():
			unknown.Code = snapshot.ReasonDenied
		case we.Code == kafka.UnsupportedVersion, wire.IsOldFormat(err):
			unknown.Code = snapshot.ReasonUnsupported
		case we.Hint == "" && slices.Contains(coordinatorCodes, we.Code): // Hint is set if an ACL caused the coordinator error
			unknown.Code = snapshot.ReasonNoCoordinator
		}
	}
	var ne net.Error
	if errors.Is(err, context.DeadlineExceeded) || errors.As(err, &ne) && ne.Timeout() {
		unknown.Code = snapshot.ReasonTimeout
	}
	return unknown
}

func (cl *cluster) unreachableReason() *snapshot.UnknownReason {
	if c := cl.out.ConnectionFailure; cl.IsAssumedLost() {
		return &snapshot.UnknownReason{Code: snapshot.ReasonAssumedLost, Cluster: cl.Alias, Why: c.Why}
	}
	if c := cl.out.ConnectionFailure; c != nil && c.Code == wire.ConnectTooOld {
		return &snapshot.UnknownReason{Code: snapshot.ReasonUnsupported, Cluster: cl.Alias, Why: "the brokers are too old: see MM2D-004"}
	}
	return &snapshot.UnknownReason{
		Code:    snapshot.ReasonUnreachable,
		Cluster: cl.Alias,
		Why:     "the cluster is unreachable: see " + connectionFindingCode(cl.out.ConnectionFailure),
	}
}

func connectionFindingCode(c *snapshot.ConnectionFailure) string {
	if c == nil {
		return "MM2D-001"
	}
	return [4]string{"MM2D-001", "MM2D-001", "MM2D-002", "MM2D-003"}[c.Code]
}

func (c *collector) recordFailedRead(unknown *snapshot.UnknownReason) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failedReads = append(c.failedReads, *unknown)
}

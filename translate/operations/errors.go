package operations

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// ToCodedError gives err a finding code, cause and advice. An error without a code counts as "unreachable", unless an ACL or the age
// of the brokers or records caused it.
func ToCodedError(err error) *problem.Error {
	if t := problem.FirstWithFindingCode(err); t != nil {
		return t
	}
	code, cause, advice := finding.Code(codes.ClusterUnreachable), err.Error(), "check the connection to the cluster, then run again"
	if wire.ErrorCodeOf(err).IsAuthorizationFailure() {
		code, advice = codes.EvidenceDenied, "grant the ACLs that mm2doctor acls prints with the same inputs, then run again"
	}
	if wire.IsOldFormat(err) {
		code, advice = codes.APIUnsupported, "select other topics with --topic"
	}
	if e, ok := errors.AsType[*wire.InitialConnectionError](err); ok && e.Code == wire.ConnectTooOld {
		code, cause, advice = codes.APIUnsupported, e.Summary+": "+e.Cause, e.Fix
	}
	if e, ok := errors.AsType[*problem.Error](err); ok && e.Advice != "" {
		cause, advice = e.Cause.Error(), e.FullAdvice()
	}
	return problem.New(problem.KindOf(err), code, cause, advice)
}

// withKind classifies an error of planner.NewDraft as problem.Incomplete if a cluster could not be read, and as problem.Usage otherwise.
func withKind(err error) error {
	switch {
	case err == nil || problem.KindOf(err) != 0:
		return err
	case errors.As(err, new(planner.ClusterReadError)):
		return problem.Wrap(problem.Incomplete, err)
	}
	return problem.Wrap(problem.Usage, err)
}

// noPlanInTime is the error for a deadline that passed before committed offsets and log end offsets were known.
func noPlanInTime(overdue error) error {
	return problem.New(problem.Incomplete, codes.ClusterUnreachable, "no plan was created: "+overdue.Error(), "allow more time")
}

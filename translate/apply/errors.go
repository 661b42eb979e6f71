package apply

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Finding codes in addition to those of package plan, and shared advice texts. The advice must suit both the apply command, which the user
// resumes, and the follow command, which retries by itself.
const (
	adviceReplan            = "create a new plan and apply it"
	adviceStopConsumers     = "stop its consumers on this cluster (a member that does not leave is dropped after session.timeout.ms); the write can then be retried"
	adviceRestoreReadAccess = "restore read access; the write can then be retried"
	maxMembersListed        = 5 // group members named in one error message
)

func kafkaErrorCodeOf(err error) kafka.ErrorCode {
	if c, ok := errors.AsType[kafka.ErrorCode](err); ok {
		return c
	}
	return wire.ErrorCodeOf(err)
}

// isDefiniteFailure reports whether a failed request is certain to have had no effect, now or later.
func isDefiniteFailure(err error) bool {
	if _, ok := errors.AsType[*wire.BlockedRequestError](err); ok {
		return true
	}
	if _, ok := errors.AsType[*wire.RequestError](err); ok {
		return !wire.IsOutcomeUnknown(err)
	}
	c := kafkaErrorCodeOf(err)
	return c > 0 && !c.Retriable()
}

func findingCodeForWriteError(err error) finding.Code {
	switch c := kafkaErrorCodeOf(err); {
	case slices.Contains([]kafka.ErrorCode{kafka.UnknownMemberID, kafka.IllegalGeneration, kafka.RebalanceInProgress, kafka.NonEmptyGroup, kafka.GroupSubscribedToTopic, kafka.StaleMemberEpoch}, c):
		return codes.RefusedActiveGroup
	case c.IsAuthorizationFailure():
		return codes.GroupOffsetCommitDenied
	case c == kafka.OffsetMetadataTooLarge:
		return codes.CommitMetadataTooLarge
	case c == kafka.GroupIDNotFound, c == 23:
		return codes.RefusedGroupType
	case c == kafka.UnknownTopicOrPartition:
		return codes.PlanStale
	case c.Retriable():
		return codes.GroupCoordinatorUnavailable
	}
	return codes.PartlyApplied
}

func adviceFor(c finding.Code) string {
	switch c {
	case codes.RefusedActiveGroup:
		return adviceStopConsumers
	case codes.GroupOffsetCommitDenied:
		return "grant Read on the group and on the topic; the write can then be retried"
	case codes.CommitMetadataTooLarge:
		return "raise offset.metadata.max.bytes on the brokers of this cluster; the write can then be retried"
	case codes.PlanStale, codes.RefusedGroupType:
		return adviceReplan
	}
	return "the write can be retried once the cause is fixed"
}

func findingCodeForReadError(err error) finding.Code {
	if kafkaErrorCodeOf(err).IsAuthorizationFailure() {
		return codes.EvidenceDenied
	}
	return codes.GroupCoordinatorUnavailable
}

func formatCommit(c *plan.CommittedOffset) string {
	if c == nil {
		return "none"
	}
	s := fmt.Sprint(c.Offset)
	var more []string
	if c.LeaderEpoch != kafka.NoLeaderEpoch {
		more = append(more, fmt.Sprintf("epoch %d", c.LeaderEpoch))
	}
	if c.Metadata != "" {
		more = append(more, fmt.Sprintf("metadata %.40q", c.Metadata))
	}
	if len(more) > 0 {
		s += " (" + strings.Join(more, ", ") + ")"
	}
	return s
}

func formatMembers(h []string) string {
	s := strings.Join(h[:min(len(h), maxMembersListed)], "; ")
	if n := len(h) - maxMembersListed; n > 0 {
		s += fmt.Sprintf("; and %s more", finding.FormatCount(n))
	}
	return s
}

package worker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const logKindACLDenied = "acl-denied"

// unknownPrincipal stands in commands for a principal that MirrorMaker 2's settings do not show.
const unknownPrincipal = "User:PRINCIPAL"

// findLoggedDenial returns a matching authorization failure in MirrorMaker 2's log that is not outdated, or nil.
func findLoggedDenial(f *flow.Flow, matches func(snapshot.LogMessage) bool) *snapshot.LogMessage {
	for _, m := range f.LogMessages(logKindACLDenied) {
		if matches(m) && !clues.IsLogMessageStale(f, m) {
			return &m
		}
	}
	return nil
}

var flowFailingCache flow.Cache[bool]

// isFlowFailing reports whether a worker or connector is down, or the log has a current authorization failure. A missing
// ACL is then more than a risk.
func isFlowFailing(f *flow.Flow) bool {
	return flowFailingCache.PerFlow(f, func(f *flow.Flow) bool {
		state := activity.StatusOf(f).Process
		hasFailed := func(t snapshot.TaskStatus) bool { return t.State == snapshot.Failed }
		return state >= activity.LivenessSuspect || slices.ContainsFunc(f.Tasks.OrZero(), hasFailed) ||
			findLoggedDenial(f, func(snapshot.LogMessage) bool { return true }) != nil
	})
}

func hasLoggedDenial(f *flow.Flow) bool { return len(f.LogMessages(logKindACLDenied)) > 0 }

// hasACLEvidence reports whether mm2doctor tried to read the ACLs, or MirrorMaker 2's log has an authorization failure.
func hasACLEvidence(_ *flow.Model, s flow.CheckSubject) bool {
	return hasLoggedDenial(s.Flow) || wereACLsRequested(s.Flow.Src) || wereACLsRequested(s.Flow.Dst)
}

func wereACLsRequested(c *flow.Cluster) bool {
	if c.ConnectionFailure != nil {
		return false
	}
	acls := c.Acls
	return acls.Known() || acls.Unknown() && acls.Reason() != nil
}

func canEvaluateACLs(model *flow.Model, s flow.CheckSubject) bool {
	return hasACLEvidence(model, s) && aclsUnknownReason(model, s) == nil
}

// aclsUnknownReason returns a reason if neither the log, a denied request nor the ACLs of either cluster show what
// MirrorMaker 2 may do.
func aclsUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if hasLoggedDenial(f) || walk.HasDenialsToMM2(f) {
		return nil
	}
	var first *snapshot.UnknownReason
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		_, reason := c.Authorizer()
		if reason == nil {
			reason = principalUnknownReason(f, c)
		}
		if reason == nil {
			return nil
		}
		if reason.Code != snapshot.ReasonNoAuthorizer { // such a cluster denies nothing
			first = cmp.Or(first, reason)
		}
	}
	return first
}

func isReadWithoutLogin(c *flow.Cluster) bool { return c.IsReadWithoutLogin() || c.HasPlaintextConfig }

func principalUnknownReason(f *flow.Flow, c *flow.Cluster) *snapshot.UnknownReason {
	reason := &snapshot.UnknownReason{Code: snapshot.ReasonUndetermined, Cluster: c.Alias}
	switch principal := walk.PrincipalOn(f, c); {
	case principal == "", principal == access.Anonymous && len(c.Permissions) == 0:
		reason.Why = "MirrorMaker 2's principal is unknown, so its permissions cannot be derived from the ACLs"
		if isReadWithoutLogin(c) && !isFlowFailing(f) {
			reason.Code = snapshot.ReasonNoLogin
		}
	case !walk.IsPrincipalInDoubt(f, c):
		return nil
	case len(c.Acls.OrZero()) == 0:
		reason.Code, reason.Why = snapshot.ReasonNoAuthorizer, "the cluster has no ACLs, and lets MirrorMaker 2 write"
	case c.HidesSetting(access.KeyAllowIfNoACL) || c.HidesSetting(access.KeySuperUsers):
		reason.Why = fmt.Sprintf("MirrorMaker 2 writes without an ACL for %s, and the brokers withhold the settings that may allow that", principal)
	default:
		reason.Why = fmt.Sprintf("the ACLs deny %s an operation that MirrorMaker 2 has just performed: the brokers know it "+
			"as a different principal", principal)
	}
	return reason
}

// isAboutTopics returns a function that reports whether a logged failure names one of the topics and no group.
func isAboutTopics(topics ...string) func(snapshot.LogMessage) bool {
	return func(m snapshot.LogMessage) bool { return m.Group == "" && slices.Contains(topics, m.Topic) }
}

// isCommitFailure reports whether a logged failure is about committing offsets on the target rather than reading them
// on the source.
func isCommitFailure(m snapshot.LogMessage) bool {
	text := strings.ToLower(m.Text)
	return strings.Contains(text, "unable to sync offsets") ||
		strings.Contains(text, "error querying for consumer group") ||
		strings.Contains(text, "alter offsets") ||
		strings.Contains(text, "altering consumer group offsets")
}

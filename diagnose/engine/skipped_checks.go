package engine

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// skippedCheck lists the flows, topics, groups or partitions on which one check could not run.
type skippedCheck struct {
	*check.Check
	skips []skip
}

// skip records that a check could not run on one flow, topic, group or partition, and why. Keep it small: if a cluster is unreachable, most
// checks create one for every group partition.
type skip struct {
	*skippedSubject
	reason *snapshot.UnknownReason
}

// skippedSubject is a flow, topic, group or partition on which checks could not run. All checks that skipped it share one instance.
type skippedSubject struct {
	flow.CheckSubject
	coveredByError tristate.Value // caches isCoveredByError; Unknown until the first call
}

func (e *engine) skip(c *check.Check, s flow.CheckSubject, reason *snapshot.UnknownReason) {
	e.skipAll(c, []skip{{&skippedSubject{CheckSubject: s}, reason}})
}

func (e *engine) skipAll(c *check.Check, skips []skip) {
	e.skips = append(e.skips, skippedCheck{c, skips})
	for _, s := range skips {
		failed := s.reason.IsRequestFailure() && s.reason.Code != snapshot.ReasonUnreachable // an unreachable cluster gets its own finding (MM2D-001)
		if c.RequiredForVerdict && s.Flow != nil && (failed || s.reason != nil && s.reason.Code == snapshot.ReasonNoProgress) {
			s.Flow.UnreadableStages[finding.LookupCode(c.Code).Stage] = true
		}
	}
}

// startupChecks detect a missing offset sync, target topic or partition. Only they can tell such a fault from a flow that just started.
var startupChecks = []finding.Code{codes.NoSyncForPartition, codes.TopicNotReplicated, codes.PartitionCountDiffers}

// skipReason returns why a check in startupChecks was skipped for a group partition or its topic, or nil if it ran.
func (e *engine) skipReason(code finding.Code, row flow.GroupPartition) *snapshot.UnknownReason {
	at := e.skippedAt[code]
	return cmp.Or(at[subjectKey{row.Flow.Name(), row.Group, row.Topic, row.Part}], at[subjectKey{row.Flow.Name(), "", row.Topic, -1}])
}

// skipReasonsFor returns, for each topic and group partition that the check skipped, the first reason recorded.
func (e *engine) skipReasonsFor(code finding.Code) map[subjectKey]*snapshot.UnknownReason {
	out, notAsked := map[subjectKey]*snapshot.UnknownReason{}, &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "not requested"}
	for _, c := range e.skips {
		if c.Code != code || c.Granularity != finding.PerTopic && c.Granularity != finding.PerGroupPartition {
			continue
		}
		for _, s := range c.skips {
			at := subjectKey{s.Flow.Name(), "", s.Topic, -1}
			if c.Granularity == finding.PerGroupPartition {
				at.group, at.part = s.Row.Group, s.Row.Part
			}
			out[at] = cmp.Or(out[at], s.reason, notAsked)
		}
	}
	return out
}

// aggregateSkips builds the report's "not checked" list, with one entry per code, flow and reason. It leaves out topics, groups and
// partitions for which an error is reported.
func (e *engine) aggregateSkips() {
	proved := map[subjectKey][]*candidate{}
	for _, r := range e.candidates {
		if r.cause == nil && r.finding.Severity == finding.Error && r.finding.Stage >= 0 {
			proved[subjectKeyOf(r.finding)] = []*candidate{r} // only the presence of the key matters
		}
	}
	for _, c := range e.skips {
		var last skip
		var entry *finding.NotChecked
		for _, s := range c.skips {
			switch {
			case c.Granularity >= finding.PerTopic && s.isCoveredByError(c.Granularity, proved):
			case entry != nil && s.reason == last.reason && s.Flow == last.Flow:
				entry.Count++
			default:
				last, entry = s, e.countNotChecked(s.notChecked(c.Code))
			}
		}
	}
	e.skippedAt = map[finding.Code]map[subjectKey]*snapshot.UnknownReason{}
	for _, code := range startupChecks {
		e.skippedAt[code] = e.skipReasonsFor(code)
	}
	e.skips = nil
}

func (s skip) notChecked(code finding.Code) finding.NotChecked {
	n := finding.NotChecked{Check: code.String(), Why: s.reason.String(), Count: 1}
	if s.Flow != nil {
		n.Flow = s.Flow.Name()
		n.IsDetail = s.reason.HasSameCause(activity.MM2DownReason(s.Flow)) // the overview says that
		if isOfUnaskedWorker := s.Flow.LacksConnectURL() && s.reason.HasSameCause(s.Flow.Tasks.Reason()); isOfUnaskedWorker {
			n.Needs, n.IsDetail = "--connect-url", true // the summary has it as not read
		}
	}
	if s.reason != nil && s.reason.Code == snapshot.ReasonDenied {
		n.Needs = "the ACL named in MM2D-003"
	}
	if s.reason != nil && s.reason.Code == snapshot.ReasonNoLogin {
		n.IsDetail = true
	}
	return n
}

// isCoveredByError reports whether an error is already reported for the skipped topic, group or partition, or for
// something that includes it. proved holds the reported errors by their subject.
func (s *skippedSubject) isCoveredByError(grain finding.Granularity, proved map[subjectKey][]*candidate) bool {
	if s.coveredByError == tristate.Unknown {
		at := subjectKey{s.Flow.Name(), s.Group, s.Topic, -1}
		switch grain {
		case finding.PerGroup:
			at.topic = ""
		case finding.PerGroupPartition, finding.PerPartition:
			at.part = s.Row.Part
		}
		s.coveredByError = tristate.Of(len(covering(proved, at)) > 0)
	}
	return s.coveredByError == tristate.Yes
}

// countNotChecked adds n to the "not checked" list, or increments an entry with the same check, flow and reason. It returns the entry.
func (e *engine) countNotChecked(n finding.NotChecked) *finding.NotChecked {
	key := [3]string{n.Check, n.Flow, n.Why}
	if i, ok := e.notCheckedAt[key]; ok {
		e.notChecked[i].Count++
		return &e.notChecked[i]
	}
	if e.notCheckedAt == nil {
		e.notCheckedAt = map[[3]string]int{}
	}
	e.notCheckedAt[key] = len(e.notChecked)
	e.notChecked = append(e.notChecked, n)
	return &e.notChecked[len(e.notChecked)-1]
}

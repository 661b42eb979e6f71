package detect

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Skips lists the checks that lacked a fact.
type Skips []skippedCheck

// skippedCheck lists the flows, topics, groups or partitions on which one check could not run.
type skippedCheck struct {
	*check.Check
	skips []skip
}

// skip records that a check could not run on one flow, topic, group or partition, and why. Keep it small: if a cluster is unreachable, most
// checks create one for every group partition.
type skip struct {
	*flow.CheckSubject // all checks that skipped it share one
	reason             *snapshot.UnknownReason
}

func (d *detector) skip(c *check.Check, s flow.CheckSubject, reason *snapshot.UnknownReason) {
	d.Skips = append(d.Skips, skippedCheck{c, []skip{{&s, reason}}})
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
	if s.reason.HasCode(snapshot.ReasonDenied) {
		n.Needs = "the ACL named in MM2D-003"
	}
	if s.reason.HasCode(snapshot.ReasonNoLogin) {
		n.IsDetail = true
	}
	return n
}

// Include reports whether a check with the code was skipped in a flow for which isOf holds, or outside any flow.
func (all Skips) Include(code finding.Code, isOf func(flowName string) bool) bool {
	isOfFlow := func(s skip) bool { return s.Flow == nil || isOf(s.Flow.Name()) }
	return slices.ContainsFunc(all, func(c skippedCheck) bool { return c.Code == code && slices.ContainsFunc(c.skips, isOfFlow) })
}

// UnreadableStages returns the stages of a flow in which a failed request kept a check from running that the verdict needs.
func (all Skips) UnreadableStages(f *flow.Flow) map[finding.Stage]bool {
	isUnread := func(s skip) bool {
		failed := s.reason.IsRequestFailure() && s.reason.Code != snapshot.ReasonUnreachable // an unreachable cluster gets its own finding (MM2D-001)
		return s.Flow == f && (failed || s.reason.HasCode(snapshot.ReasonNoProgress))
	}
	stages := map[finding.Stage]bool{}
	for _, c := range all {
		if c.RequiredForVerdict && slices.ContainsFunc(c.skips, isUnread) {
			stages[finding.LookupCode(c.Code).Stage] = true
		}
	}
	return stages
}

// Reasons holds why a check has skipped each topic or group partition.
type Reasons map[check.Key]*snapshot.UnknownReason

// Of returns nil if the check ran on the group partition and on its topic.
func (r Reasons) Of(row flow.GroupPartition) *snapshot.UnknownReason {
	return cmp.Or(r[check.KeyOfRow(row)], r[check.Key{Flow: row.Flow.Name(), Topic: row.Topic, Part: -1}])
}

// Reasons returns the first reason for each subject that the checks with a code have skipped.
func (all Skips) Reasons(code finding.Code) Reasons {
	out, notAsked := Reasons{}, &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "not requested"}
	for _, c := range all {
		if c.Code != code || c.Granularity != finding.PerTopic && c.Granularity != finding.PerGroupPartition {
			continue
		}
		for _, s := range c.skips {
			at := s.key(c.Granularity)
			out[at] = cmp.Or(out[at], s.reason, notAsked)
		}
	}
	return out
}

// AddTo counts the skips in list. It leaves out the topics, groups and partitions for which isProved holds.
func (all Skips) AddTo(list *NotCheckedList, isProved func(check.Key) bool) {
	proved := map[*flow.CheckSubject]bool{} // most checks skip the same subjects
	for _, c := range all {
		var last skip
		var entry *finding.NotChecked
		for _, s := range c.skips {
			if _, isKnown := proved[s.CheckSubject]; !isKnown {
				proved[s.CheckSubject] = c.Granularity >= finding.PerTopic && isProved(s.key(c.Granularity))
			}
			switch {
			case proved[s.CheckSubject]:
			case entry != nil && s.reason == last.reason && s.Flow == last.Flow:
				entry.Count++
			default:
				last, entry = s, list.Count(s.notChecked(c.Code))
			}
		}
	}
}

func (s skip) key(grain finding.Granularity) check.Key {
	at := check.Key{Flow: s.Flow.Name(), Group: s.Group, Topic: s.Topic, Part: -1}
	switch grain {
	case finding.PerGroup:
		at.Topic = ""
	case finding.PerGroupPartition, finding.PerPartition:
		at.Part = s.Row.Part
	}
	return at
}

// NotCheckedList has one entry for each check, flow and reason.
type NotCheckedList struct {
	Entries []finding.NotChecked
	at      map[[3]string]int // index into Entries
}

// Count adds n, or increments the entry with its check, flow and reason. It returns the entry.
func (l *NotCheckedList) Count(n finding.NotChecked) *finding.NotChecked {
	key := [3]string{n.Check, n.Flow, n.Why}
	if i, ok := l.at[key]; ok {
		l.Entries[i].Count++
		return &l.Entries[i]
	}
	if l.at == nil {
		l.at = map[[3]string]int{}
	}
	l.at[key] = len(l.Entries)
	l.Entries = append(l.Entries, n)
	return &l.Entries[len(l.Entries)-1]
}

// Clone returns a list that goes on counting by itself.
func (l *NotCheckedList) Clone() *NotCheckedList {
	return &NotCheckedList{slices.Clone(l.Entries), maps.Clone(l.at)}
}

package follow

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// State summarises how a group's offsets on the target compare with those on the source.
type State string

// The states, from best to worst.
const (
	StateExact                 State = "exact"       // the target offsets point to the same records as the source offsets
	StateExactOnComparedFields State = "transformed" // exact, but --match excluded the key or value from the record comparison
	StateBusy                  State = "busy"        // at the nearest offset sync, until its commits come to rest
	StateCompacted             State = "compacted"   // inexact by at most --max-duplicates, in a compacted topic
	StateAtLogStart            State = "log-start"   // a partition without a usable commit on the source would be replayed from its start
	StateWaitingForReplication State = "waiting"     // the group is at the target's log end; records that it consumed are not replicated yet
	StateCommitPending         State = "pending"     // new offsets are not committed yet, as in a dry run or after a journal error
	StateReplicationLagging    State = "behind"      // records that the group consumed are still unreplicated after maxReplicationWait
	StateInexact               State = "inexact"     // the translated offset is only known to lie within a range
	StateInUseOnTarget         State = "in-use"      // has active consumers on the target
	StateFailedOver            State = "failed-over" // consumers have run on the target, and nothing shows that they are back on the source
	StateRefused               State = "refused"     // committing some or all of the group's offsets would be unsafe
	StateStopped               State = "stopped"     // neither a run of mm2doctor nor a checkpoint explains a commit on the target
	StateRecordsMissing        State = "missing"     // the target lacks unconsumed records, although replication has passed them
	StateReadOrCommitFailed    State = "failed"
	StateOverwrittenByMM2      State = "overruled" // MirrorMaker 2 overwrites the translated offset with its own
	StateWouldSkipRecords      State = "ahead"     // a target offset is above the translated one: a failover would skip records
	StateUnknown               State = "unknown"   // the round failed before the group was evaluated
)

var states = [...]State{
	StateExact, StateExactOnComparedFields, StateBusy, StateCompacted, StateAtLogStart, StateWaitingForReplication, StateCommitPending,
	StateReplicationLagging, StateInexact, StateInUseOnTarget, StateFailedOver, StateRefused, StateStopped, StateRecordsMissing,
	StateReadOrCommitFailed, StateOverwrittenByMM2, StateWouldSkipRecords, StateUnknown,
}

// IsHealthy reports whether the group is as up to date as replication allows.
func (s State) IsHealthy() bool {
	isExact := s == StateExact || s == StateExactOnComparedFields
	return isExact || s == StateBusy || s == StateCompacted || s == StateAtLogStart || s == StateWaitingForReplication
}

func (s State) skips() bool { return s == StateWouldSkipRecords || s == StateOverwrittenByMM2 }

// isKeptWhileUnreadable reports whether follow keeps reporting state s while it cannot read the clusters, because s matters for a failover.
func (s State) isKeptWhileUnreadable() bool {
	return s.skips() || s == StateRecordsMissing || s == StateFailedOver || s == StateStopped
}

func (s State) isOnTarget() bool { return s == StateInUseOnTarget || s == StateFailedOver }

func (s State) rank() int { return slices.Index(states[:], s) }

// GroupStatus is a group's State with its finding code, cause and fix. Report.Notes reuses the type, without a State, for log messages.
type GroupStatus struct {
	State  State        `json:"state,omitempty"`
	Code   finding.Code `json:"code,omitempty"`
	Reason string       `json:"because,omitempty"`
	Fix    string       `json:"next,omitempty"`
}

// worsen replaces s with the given status if that has a worse State.
func (s *GroupStatus) worsen(by GroupStatus) {
	if by.State.rank() > s.State.rank() {
		*s = by
	}
}

func inUseStatus(code finding.Code, because string) GroupStatus {
	return GroupStatus{StateInUseOnTarget, code, because, "it is left unchanged; if its consumers there commit nothing, it is followed again once they stop"}
}

func failedStatus(why string, denied bool) GroupStatus {
	if denied {
		return GroupStatus{StateReadOrCommitFailed, codes.EvidenceDenied, why, "grant the ACLs that mm2doctor acls prints with the same inputs and --for follow"}
	}
	return GroupStatus{StateReadOrCommitFailed, codes.ClusterUnreachable, why, "it will be retried"}
}

const unknownDistance = -1

type GroupReport struct {
	ID string
	GroupStatus
	// HasChanged is set if the group's status differs from the last one reported. A change between two healthy states does not count.
	HasChanged bool
	// LastInSync is when the target offsets were last up to date with the source. If they never were, it is when the group was first seen.
	LastInSync time.Time
	// OffsetDistance is an upper bound of |target offset - translated offset|, summed over all partitions; -1 if unknown.
	OffsetDistance int64
	// IsStopped is set if a commit by another client keeps follow from writing. The state may name consumers, or a graver fault.
	IsStopped bool

	isWithinLimit bool // in every partition, before any pending commit
}

// Report describes one poll of both clusters (SyncOnce): the offsets committed and the status of every followed group.
type Report struct {
	Flow      string
	StartedAt time.Time
	Duration  time.Duration
	DryRun    bool
	Err       error                     // the round failed, wholly or in part
	Notes     []GroupStatus             // messages about the flow or its topics rather than a group; their State is empty
	Changes   []apply.GroupOffsetChange // commits made, or planned in a dry run
	Groups    []GroupReport             // sorted by id
	// IgnoredGroups are the optional groups that cannot be followed. They are not in Groups, so they change no verdict or metric.
	IgnoredGroups []GroupReport
	// HasUnmatchedName is set, in the first report only, if a name given with --group or --topic does not exist or is not replicated.
	HasUnmatchedName bool
	EvidenceLevels   map[proof.Level]int
	Reading          Reading
	// StateAge is how old the oldest offset in the state file was when that was last saved.
	StateAge time.Duration
	// Absent counts the unconsumed records that the target lacks, once for each group.
	Absent loss.Count

	LoopingTopics  []string
	GroupsOfTarget int // not in Groups, because they live on the target

	isEvaluated       bool
	gateFacts         gate.Facts
	suspectPartitions int                            // counted once for each group
	grades            map[groupPartition]proof.Grade // how well each offset in Changes is proved
}

// groupPartition identifies a group's partition by its names on the target.
type groupPartition struct {
	group, topic string
	partition    int32
}

func (r *Report) CountGroupsInState(s State) (n int) {
	for i := range r.Groups {
		if r.Groups[i].State == s {
			n++
		}
	}
	return n
}

func (r *Report) HealthyCount() int {
	return len(r.groupIDsWhere(State.IsHealthy))
}

func (r *Report) GroupsThatWouldSkip() []string { return r.groupIDsWhere(State.skips) }

func (r *Report) groupIDsWhere(isMeant func(State) bool) (ids []string) {
	for _, g := range r.Groups {
		if isMeant(g.State) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

func (r *Report) changedPartitionCount() int {
	return lists.Sum(r.Changes, func(c apply.GroupOffsetChange) int { return len(c.Partitions) })
}

func (f *Follower) summarise(r *Report) {
	r.Groups, r.EvidenceLevels = make([]GroupReport, 0, len(f.groups)), map[proof.Level]int{}
	r.LoopingTopics, r.gateFacts = f.loop.topics, f.gateFacts()
	for _, g := range f.sortedGroups() {
		if g.status.State == "" {
			if !g.isWritten() {
				r.GroupsOfTarget++
				g.reportedStatus = GroupStatus{}
			}
			continue
		}
		out := g.report(r.StartedAt)
		if f.loop.affects(g) {
			out.worsen(f.loop.status)
		}
		if r.isEvaluated {
			wasWell := g.reportedStatus.State == "" || g.reportedStatus.State.IsHealthy()
			isSame := out.State == g.reportedStatus.State && out.Code == g.reportedStatus.Code && out.Fix == g.reportedStatus.Fix
			out.HasChanged, g.reportedStatus = !isSame && !(wasWell && out.State.IsHealthy()), out.GroupStatus
		} else if !out.State.isKeptWhileUnreadable() {
			out.GroupStatus, out.OffsetDistance = GroupStatus{State: StateUnknown}, unknownDistance
		}
		if f.isOptional(g) && needsAttention(g, out) {
			r.IgnoredGroups = append(r.IgnoredGroups, out)
			continue
		}
		r.addEvidenceOf(g)
		r.Groups = append(r.Groups, out)
	}
}

func (r *Report) addEvidenceOf(g *group) {
	for i := range g.translations {
		if t := &g.translations[i]; t.isCurrent {
			r.EvidenceLevels[t.WithDefaultLevel().Level]++
			if t.isSuspect && !g.isExcluded {
				r.suspectPartitions++
			}
		}
	}
	r.Absent = r.Absent.Plus(g.absent())
}

// isOptional reports whether an ignore entry covers a group that the operator has not named.
func (f *Follower) isOptional(g *group) bool {
	sel := &f.config.Selection
	return len(sel.Groups) == 0 && sel.GroupMap[g.id] == "" && sel.Optional.Has(mm2.ParseFlowID(sel.Flow), g.id)
}

// needsAttention reports whether a group is unhealthy for a reason of its own, and not because a round has failed.
func needsAttention(g *group, shown GroupReport) bool {
	return !g.status.State.IsHealthy() || g.isStopped || shown.State == StateReplicationLagging
}

func (g *group) report(now time.Time) GroupReport {
	out := GroupReport{ID: g.id, GroupStatus: g.status, LastInSync: now, IsStopped: g.isStopped}
	isKnown := g.isRead && len(g.translations) > 0
	if len(g.translations) == 0 {
		out.LastInSync = g.trackedSince
	}
	for i := range g.translations {
		t := &g.translations[i]
		if at := cmp.Or(t.asOf, t.awaitedAt, g.trackedSince); at.Before(out.LastInSync) {
			out.LastInSync = at
		}
		out.OffsetDistance += t.distance
		isKnown = isKnown && t.distance != unknownDistance
	}
	if !isKnown {
		out.OffsetDistance = unknownDistance
	}
	out.isWithinLimit = isKnown && !slices.ContainsFunc(g.translations, func(t translation) bool { return !t.isWithinLimit })
	if g.isPending() {
		out.worsen(GroupStatus{State: StateCommitPending})
	}
	if out.State == StateWaitingForReplication && slices.ContainsFunc(g.translations, func(t translation) bool { return !t.awaitedAt.IsZero() && now.Sub(t.awaitedAt) > maxReplicationWait }) {
		out.GroupStatus = GroupStatus{
			State:  StateReplicationLagging,
			Reason: fmt.Sprintf("records that it consumed more than %s ago are still not on the target", maxReplicationWait),
			Fix:    "mm2doctor diagnose shows why replication is lagging",
		}
	}
	return out
}

// Package cutover moves a wave of consumer groups to the other cluster step by step, and records what happened.
//
// It has no judgement of its own: obstacles come from diagnose and from a plan, offsets are written by translate/operations, and records are
// compared by translate/compare. It observes applications and never stops them. Sentences about its progress belong to cutover/render.
package cutover

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// SchemaVersion is the version of the JSON that the commands print. Fields may only be added.
const SchemaVersion = 1

// WaveFormat is the format version of a wave's file. In format 1, a group belongs to one wave, and the moves alternate
// in direction. In format 2, a move may take only some of the wave's groups, be given up, or be rolled back. In format 3,
// it may take only consumers, or only producers. Format 4 tells a group that has joined from one that has resumed,
// and lists the Kafka Streams applications. Format 5 adds unavoidable obstacles, and counts missing records.
const WaveFormat = 5

// Wave is a set of groups that move together, with the history of their moves. It holds no secrets.
type Wave struct {
	SchemaVersion int       `json:"schemaVersion"`
	Command       string    `json:"command"` // always "cutover"
	Name          string    `json:"name"`
	Flow          string    `json:"flow"` // "a->b", the direction of the first move
	Selection     Selection `json:"selection"`
	// IsConsumersOnly is set if the wave leaves its producers running.
	IsConsumersOnly bool    `json:"consumersOnly,omitempty"`
	Moves           []*Move `json:"moves"`  // oldest first
	Digest          string  `json:"digest"` // SHA-256 of the other fields
}

func (w *Wave) LastMove() *Move { return w.Moves[len(w.Moves)-1] }

func (w *Wave) HasWritten() bool { return slices.ContainsFunc(w.Moves, (*Move).IsWritten) }

// IsTurnedBackBy reports whether a move in this direction goes against the last one that has written its offsets.
func (w *Wave) IsTurnedBackBy(isReverse bool) bool {
	for _, m := range slices.Backward(w.Moves) {
		if m.IsWritten() {
			return m.IsReverse != isReverse
		}
	}
	return false
}

// GroupIDs returns the groups of all moves, sorted.
func (w *Wave) GroupIDs() (ids []string) {
	for _, m := range w.Moves {
		if m.IsWritten() || m.IsPending() {
			ids = append(ids, m.GroupIDs()...)
		}
	}
	return sortedSet(ids)
}

// Selection says which groups and topics belong to a wave. Each entry is a name, a glob, or a Java regular expression
// between slashes. The zero value selects all groups on the source that no other wave is moving.
type Selection struct {
	Groups         []string `json:"groups,omitempty"`
	ExcludedGroups []string `json:"excludedGroups,omitempty"`
	// Topics are added to those that the groups consume. Without Groups, they also select the groups that consume them.
	Topics []string `json:"topics,omitempty"`
}

func (s Selection) IsEmpty() bool { return len(s.Groups)+len(s.ExcludedGroups)+len(s.Topics) == 0 }

func (s Selection) Equal(other Selection) bool {
	same := func(a, b []string) bool {
		return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
	}
	return same(s.Groups, other.Groups) && same(s.ExcludedGroups, other.ExcludedGroups) && same(s.Topics, other.Topics)
}

// AddsOnlyTopicsTo reports whether s names topics, and either no groups or those of the other selection.
func (s Selection) AddsOnlyTopicsTo(other Selection) bool {
	hasTopics := len(s.Topics) > 0
	s.Topics, other.Topics = nil, nil
	return hasTopics && (s.IsEmpty() || s.Equal(other))
}

// Move records one cutover, failover or failback of a wave.
type Move struct {
	IsReverse bool         `json:"reverse,omitempty"`
	From      plan.Cluster `json:"from"`
	To        plan.Cluster `json:"to"`
	Runs      []Invocation `json:"runs"`
	Times     Times        `json:"times"`
	QuietMs   int64        `json:"quietMs,omitempty"` // how long all clients were inactive before the write
	Groups    []GroupMove  `json:"groups"`            // sorted by ID; empty if only producers move
	Topics    []TopicMove  `json:"topics"`            // sorted by name
	// IsConsumersOnly is set if no producer moved, apart from the groups themselves.
	IsConsumersOnly bool `json:"consumersOnly,omitempty"`
	// IsTwoWay is set if each cluster was the standby of the other.
	IsTwoWay bool `json:"twoWay,omitempty"`
	// TakesAll is set for a failover that left no known group on the lost cluster.
	TakesAll bool `json:"takesAll,omitempty"`
	// UsesReturnFlow is set if records that were produced since the previous move had to be replicated back.
	UsesReturnFlow bool `json:"usesReturnFlow,omitempty"`
	// MayMissEarlyWrites is set if producers may have written to the target before its log end offsets were recorded.
	MayMissEarlyWrites bool `json:"mayMissEarlyWrites,omitempty"`
	// Streams are the Kafka Streams applications among the groups, as the check found them.
	Streams []StreamsApplication `json:"streams,omitempty"`

	Accepted    []RecordedObstacle `json:"accepted,omitempty"`
	Unavoidable []RecordedObstacle `json:"unavoidable,omitempty"` // only the lost source could have removed them
	Notes       []string           `json:"notes,omitempty"`
	Incidents   []Incident         `json:"incidents,omitempty"`
	PlanDigest  string             `json:"planDigest,omitempty"`
	Journals    []string           `json:"journals,omitempty"` // file names, oldest first; each interrupted write leaves one
	Offsets     *Offsets           `json:"offsets,omitempty"`  // nil until they are written
	LastLag     *LastKnownLag      `json:"lastKnownLag,omitempty"`
	Comparison  *Comparison        `json:"comparison,omitempty"`
}

func (m *Move) IsWritten() bool  { return !m.Times.Written.IsZero() }
func (m *Move) IsFinished() bool { return !m.Times.Finished.IsZero() }
func (m *Move) IsGivenUp() bool  { return !m.Times.GivenUp.IsZero() }

// IsFailover reports whether the move was made without its source, which may have come back since.
func (m *Move) IsFailover() bool { return m.From.Lost }

// IsProducersOnly reports whether the move takes producers whose consumers have gone ahead, and so sets no offset.
func (m *Move) IsProducersOnly() bool { return len(m.Groups) == 0 }

// IsActiveActive reports whether the groups get all records, on whichever cluster the producers run.
func (m *Move) IsActiveActive() bool { return m.IsTwoWay && RenamesTopics(m.Topics) }

// IsPending reports whether the move has begun, and has yet to write its offsets.
func (m *Move) IsPending() bool { return !m.IsWritten() && !m.IsGivenUp() }

// IsRolledBack reports whether a rollback has restored the offsets of all its groups.
func (m *Move) IsRolledBack() bool {
	undone := m.NamesIn(RolledBackOffsets)
	return len(undone) > 0 && len(undone) == len(m.Groups)
}

// HasTrouble reports whether the move needs the operator's attention: the comparison found missing, modified or
// misplaced records, or a troubling incident occurred after the offsets were written.
func (m *Move) HasTrouble() bool {
	harmful := []compare.RecordStatus{compare.Missing, compare.MissingFromSample, compare.NotYetReplicated, compare.Modified,
		compare.OutOfOrder, compare.InOtherPartition}
	if m.IsReverse { // see comparePausedLogs
		harmful = append(harmful, compare.ExpiredOnTarget)
	}
	return m.Comparison != nil && m.Comparison.Counts.Sum(harmful...) > 0 ||
		slices.ContainsFunc(m.Incidents, Incident.IsTrouble)
}

// Downtime returns the longest time for which a group was seen running on neither cluster. It is unknown until all groups have resumed,
// and if none was seen running before.
func (m *Move) Downtime() (longest time.Duration, isKnown bool) {
	for _, g := range m.Groups {
		if g.IsAwaited() {
			return 0, false
		}
		if d, ok := g.Downtime(); ok {
			longest, isKnown = max(longest, d), true
		}
	}
	return longest, isKnown
}

func (m *Move) GroupIDs() []string {
	ids := make([]string, len(m.Groups))
	for i, g := range m.Groups {
		ids[i] = g.ID
	}
	return ids
}

// KeepHistoryOf takes over what an earlier attempt at the same move has observed and written.
func (m *Move) KeepHistoryOf(old *Move) {
	m.Runs, m.Journals = old.Runs, old.Journals
	m.Times.Started, m.Times.LastRecord, m.Times.LastConsumer = old.Times.Started, old.Times.LastRecord, old.Times.LastConsumer
	m.Accept(old.Accepted...)
	for _, g := range old.Groups {
		if moved := m.Group(g.ID); moved != nil {
			moved.LastActive = g.LastActive
		}
	}
}

func (m *Move) Accept(obstacles ...RecordedObstacle) { m.Accepted = withNewIDs(m.Accepted, obstacles) }

// AddUnavoidable records obstacles that only the lost source could remove. Each replaces an earlier one with its ID.
func (m *Move) AddUnavoidable(obstacles ...RecordedObstacle) {
	m.Unavoidable = withNewIDs(obstacles, m.Unavoidable)
}

// withNewIDs appends the obstacles whose ID is not in the list yet.
func withNewIDs(list, more []RecordedObstacle) []RecordedObstacle {
	for _, o := range more {
		if !slices.ContainsFunc(list, func(known RecordedObstacle) bool { return known.ID == o.ID }) {
			list = append(list, o)
		}
	}
	return list
}

// TopicsWithoutStandby returns the topics that a return flow has brought back under the same name. Such a topic can be
// replicated in only one direction, so what its producers write after the move does not reach the other cluster.
func (m *Move) TopicsWithoutStandby() (topics []string) {
	if !m.UsesReturnFlow {
		return nil
	}
	for _, t := range m.Topics {
		if t.Topic == t.TargetTopic && t.Producers == ProducersMove {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// Group returns the record of one of the move's groups, or nil if it has no such group.
func (m *Move) Group(id string) *GroupMove {
	i, found := slices.BinarySearchFunc(m.Groups, id, func(g GroupMove, id string) int { return cmp.Compare(g.ID, id) })
	if !found {
		return nil
	}
	return &m.Groups[i]
}

// NamesIn returns the groups or topics of all incidents of a kind, sorted.
func (m *Move) NamesIn(kind IncidentKind) (names []string) {
	for _, i := range m.Incidents {
		if i.Kind == kind {
			names = append(names, i.Names...)
		}
	}
	return sortedSet(names)
}

func (m *Move) timeOf(kind IncidentKind) (last time.Time) {
	for _, i := range m.Incidents {
		if i.Kind == kind {
			last = i.Time
		}
	}
	return last
}

// AddIncident records an incident for those of the names that have none of its kind yet. It returns nil if none is left.
func (m *Move) AddIncident(kind IncidentKind, at time.Time, names []string, detail string) *Incident {
	known := m.NamesIn(kind)
	names = slices.DeleteFunc(sortedSet(slices.Clone(names)), func(name string) bool { return sortedContains(known, name) })
	if len(names) == 0 {
		return nil
	}
	m.Incidents = append(m.Incidents, Incident{Kind: kind, Time: at.UTC(), Names: names, Detail: detail})
	return &m.Incidents[len(m.Incidents)-1]
}

func TopicNames(topics []TopicMove) (from, to []string) {
	for _, t := range topics {
		from, to = append(from, t.Topic), append(to, t.TargetTopic)
	}
	return from, to
}

func SortTopics(topics []TopicMove) {
	slices.SortFunc(topics, func(a, b TopicMove) int { return cmp.Compare(a.Topic, b.Topic) })
}

// Invocation records who started or resumed a move.
type Invocation struct {
	Operator string           `json:"operator"` // USER@HOST, as the operating system reports them
	Time     time.Time        `json:"time"`
	Tool     finding.ToolInfo `json:"tool"`
}

// RecordedObstacle is a reason not to move, in spite of which a move was made.
type RecordedObstacle struct {
	ID     string      `json:"id"` // as --accept takes it
	Title  string      `json:"title"`
	Cause  string      `json:"cause"`
	Impact string      `json:"impact,omitempty"`
	Groups []string    `json:"groups,omitempty"`
	Topics []string    `json:"topics,omitempty"`
	Fix    finding.Fix `json:"fix,omitzero"`

	IsAcceptable   bool `json:"acceptable"`
	IsFailoverOnly bool `json:"failoverOnly,omitempty"` // it concerned only the offsets that MirrorMaker 2 syncs
	IsUnknown      bool `json:"unknown,omitempty"`      // something could not be checked
}

// Times holds when each step of a move was observed, by the clock of the host that ran it. The time of a step that was
// not observed is zero.
type Times struct {
	Started      time.Time `json:"started"`
	Checked      time.Time `json:"checked"`
	LastRecord   time.Time `json:"lastRecord,omitzero"`   // a source log last grew
	LastConsumer time.Time `json:"lastConsumer,omitzero"` // a group last had members or committed on the source
	Replicated   time.Time `json:"replicated,omitzero"`   // the quiet period began, with all log ends replicated
	Confirmed    time.Time `json:"confirmed,omitzero"`
	Written      time.Time `json:"written,omitzero"`
	Finished     time.Time `json:"finished,omitzero"`
	GivenUp      time.Time `json:"givenUp,omitzero"` // before the offsets were written
}

type GroupMove struct {
	ID         string    `json:"group"`
	LastActive time.Time `json:"lastActive,omitzero"` // on the source; zero if it was never seen running
	// Joined is when it was seen to start on the target. Resumed is the same time, and is set once the group has made
	// progress or, with HadNoRecords, had none to make. Before format 4 there is only Resumed, which meant Joined.
	Joined       time.Time `json:"joined,omitzero"`
	Resumed      time.Time `json:"resumed,omitzero"`
	HadNoRecords bool      `json:"hadNoRecords,omitempty"`
	Offsets      *Offsets  `json:"offsets,omitempty"`

	// SourceTopics are those in which it had committed, or to which it subscribed, when the move was checked.
	SourceTopics []string `json:"sourceTopics,omitempty"`
	// Topics are those that it must consume on the target. MissingTopics are those of them that did not exist at the write.
	Topics        []string `json:"topics,omitempty"`
	MissingTopics []string `json:"missingTopics,omitempty"`
	// NoticedOffsetSum is the sum of its offsets on the source, when it was last found to have committed there after it left.
	NoticedOffsetSum int64 `json:"noticedOffsetSum,omitempty"`
}

// HasRun reports whether the group was seen on the target, with or without progress.
func (g *GroupMove) HasRun() bool { return !g.Joined.IsZero() || !g.Resumed.IsZero() }

// IsAwaited reports whether the move waits for the group to resume. One that was idle before is awaited only if it
// has started, and has records to consume.
func (g *GroupMove) IsAwaited() bool {
	return g.Resumed.IsZero() && (g.HasRun() && !g.HadNoRecords || !g.LastActive.IsZero())
}

func (g *GroupMove) Downtime() (_ time.Duration, isKnown bool) {
	return g.Resumed.Sub(g.LastActive), !g.Resumed.IsZero() && !g.LastActive.IsZero()
}

// TopicMove holds a topic's log end offsets on both clusters, by partition, at the time when the group offsets were
// written.
type TopicMove struct {
	Topic       string  `json:"topic"`
	TargetTopic string  `json:"targetTopic"`
	SourceEnds  []int64 `json:"sourceEnds,omitempty"`
	TargetEnds  []int64 `json:"targetEnds,omitempty"`
	// Unless the producers move, the logs were growing, and their ends do not correspond.
	Producers ProducerRole `json:"producers,omitempty"`
}

// producersTopic returns the name under which producers write the topic, on either cluster.
func (t TopicMove) producersTopic() string {
	if t.isToReplica() {
		return t.Topic
	}
	return t.TargetTopic
}

// isToReplica reports whether the target topic is a remote topic such as a.orders, which only MirrorMaker 2 writes.
// isFromReplica says that of the source topic. A replication policy that renames topics lengthens their names.
func (t TopicMove) isToReplica() bool   { return len(t.TargetTopic) > len(t.Topic) }
func (t TopicMove) IsFromReplica() bool { return len(t.TargetTopic) < len(t.Topic) }

// Offsets sums up the written offsets of a move or a group, from its plan.
type Offsets struct {
	Partitions    int                 `json:"partitions"`
	Written       int                 `json:"written"`             // the others were already correct
	Unchanged     int                 `json:"unchanged,omitempty"` // not translated (--fallback leave), and not counted in Partitions
	Duplicates    int64               `json:"duplicates"`
	MaxDuplicates int64               `json:"maxDuplicates"`
	Skipped       int64               `json:"skipped"`
	MaxSkipped    int64               `json:"maxSkipped"` // includes unconsumed records that the target has deleted
	Evidence      plan.EvidenceCounts `json:"evidenceLevels"`
	Assumptions   string              `json:"assumptions,omitempty"`
	// Missing counts the unconsumed records that the target lacks or has deleted, although the source had them.
	Missing loss.Count `json:"missing,omitzero"`
	// Initial counts those of Partitions in which the group has no source offset, as in the topics that producers move to.
	Initial int `json:"-"`
	// IsSkippedUnknown is set if a warning of the plan says that more records than MaxSkipped may be skipped.
	IsSkippedUnknown bool `json:"skippedUnknown,omitempty"`
	// IsFromLostSource means that the group may have consumed further after its offsets were last recorded. Those are duplicates too.
	IsFromLostSource bool `json:"sourceLost,omitempty"`
	// MaxUnrecordedDuplicates is the most that those add to MaxDuplicates: a group cannot get more records twice than
	// the target holds above its offsets. It is nil unless the source was lost and all partitions were translated, and
	// in waves of earlier releases.
	MaxUnrecordedDuplicates *int64 `json:"maxUnrecordedDuplicates,omitempty"`
	// Unreplicated counts the records at the ends of the source logs that the target lacked; nil if that is unknown, and for a group.
	Unreplicated *int64 `json:"unreplicated,omitempty"`
}

// LastKnownLag is the replication lag of a lost source as it was last measured, in offsets.
type LastKnownLag struct {
	Offsets         int64     `json:"offsets"`
	Time            time.Time `json:"time"`       // of the oldest measurement
	Partitions      int       `json:"partitions"` // those with a measurement
	TotalPartitions int       `json:"totalPartitions"`
}

// Comparison summarizes the comparison of source and target records, up to the log end offsets at the time when the
// group offsets were written.
type Comparison struct {
	Time    time.Time            `json:"time"`
	Verdict compare.Verdict      `json:"verdict"`
	Counts  compare.RecordCounts `json:"counts"`
	Topics  []TopicComparison    `json:"topics"`
}

type TopicComparison struct {
	Topic               string               `json:"topic"`
	Verdict             compare.Verdict      `json:"verdict"`
	IsSample            bool                 `json:"sample,omitempty"`
	Counts              compare.RecordCounts `json:"counts"`
	InconclusiveReasons []string             `json:"inconclusiveReasons,omitempty"`
}

// Incident is something unexpected that was seen after the offsets were written.
type Incident struct {
	Kind   IncidentKind `json:"kind"`
	Time   time.Time    `json:"time"`
	Names  []string     `json:"names"` // groups or topics
	Detail string       `json:"detail,omitempty"`
}

// IsTrouble reports whether the incident means harm, and is not something that the operator may well have intended.
// A group that has left is waited for, so it cannot go unnoticed.
func (i Incident) IsTrouble() bool {
	return i.Kind != LateRecords && i.Kind != RolledBackOffsets && i.Kind != LeftWithoutProgress
}

// MayRaiseCounts reports whether the groups may get more duplicates, or skip more records, than the plan says.
func (i Incident) MayRaiseCounts() bool { return i.IsTrouble() || i.Kind == RolledBackOffsets }

type IncidentKind string

const (
	LateRecords       IncidentKind = "records-on-source"   // harmless if producers were meant to stay on the source
	LateConsumers     IncidentKind = "consumers-on-source" // they may consume what the group also consumes on the target
	ChangedOffsets    IncidentKind = "offsets-changed"     // on the target, before the group had resumed
	ResumedBelow      IncidentKind = "resumed-below-plan"  // its offsets were lower than planned when it was first seen on the target
	RolledBackOffsets IncidentKind = "rolled-back"         // translate rollback has restored the offsets that the groups had before

	LeftWithoutProgress IncidentKind = "left-without-progress" // it joined on the target, and left without consuming
)

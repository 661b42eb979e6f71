package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Move records one cutover, failover or failback of a wave, which is a named set of consumer groups. Its central step,
// the write, commits the groups' translated offsets on the target.
type Move struct {
	IsReverse bool         `json:"reverse,omitempty"`
	From      plan.Cluster `json:"from"`
	To        plan.Cluster `json:"to"`
	Runs      []Invocation `json:"runs"`
	Times     Times        `json:"times"`
	QuietMs   int64        `json:"quietMs,omitempty"` // how long all clients were inactive before the write
	Groups    []GroupMove  `json:"groups"`            // sorted by ID; empty if only producers move
	Topics    []TopicMove  `json:"topics"`            // sorted by name
	// Drill is set if only test consumers use the offsets, while production stays on the source.
	Drill *Drill `json:"drill,omitempty"`
	// EarlierDrills are moves that were recorded as real ones, and that the operator has called drills with this move.
	// That takes effect when its offsets are written.
	EarlierDrills []MoveID `json:"earlierDrills,omitempty"`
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
	// IsRecordedLater is set if the groups had failed over without cutover. The times are those of the recording, and no offset
	// was set. It is informational.
	IsRecordedLater bool `json:"recordedLater,omitempty"`
	// StateFile is the path that was given with --state. It is informational: printed commands suggest it.
	StateFile string `json:"stateFile,omitempty"`
	// OtherFlows led from the source to third clusters when the move was checked. They are informational.
	OtherFlows []OtherFlow `json:"otherFlows,omitempty"`
	// Streams are the Kafka Streams applications among the groups, as the check found them.
	Streams []StreamsApplication `json:"streams,omitempty"`

	Accepted    []Obstacle    `json:"accepted,omitempty"`
	Unavoidable []Obstacle    `json:"unavoidable,omitempty"` // only the lost source could have removed them
	Notes       []string      `json:"notes,omitempty"`
	Incidents   []Incident    `json:"incidents,omitempty"`
	PlanDigest  string        `json:"planDigest,omitempty"`
	Journals    []string      `json:"journals,omitempty"` // file names, oldest first; each interrupted write leaves one
	Offsets     *Offsets      `json:"offsets,omitempty"`  // nil until they are written
	LastLag     *LastKnownLag `json:"lastKnownLag,omitempty"`
	Comparison  *Comparison   `json:"comparison,omitempty"`
	// Shortfalls are what the groups do not get on the target, as known at the write. They are informational.
	Shortfalls plan.Shortfalls `json:"shortfalls,omitempty"`
	// LateSync is informational too. Offsets.MaxDuplicates includes it; see SetLateSync.
	LateSync LateSync `json:"lateSync,omitzero"`

	// Exported and Replay are about the records that a failover has left behind. History.LeftBehind combines them with
	// what the failback has found.
	Exported []ExportedTopic `json:"exported,omitempty"` // sorted by name
	Replay   *Replay         `json:"replay,omitempty"`
}

// IsWritten reports whether the groups' offsets were set on the target, so that their consumers may start there.
func (m *Move) IsWritten() bool { return !m.Times.Written.IsZero() }

// HasBegunToWrite reports whether an attempt may have changed offsets on the target, even if it was interrupted.
func (m *Move) HasBegunToWrite() bool { return len(m.Journals) > 0 }

// IsFinished reports whether the move has nothing left to wait for or to compare.
func (m *Move) IsFinished() bool { return !m.Times.Finished.IsZero() }

// IsGivenUp reports whether the operator has abandoned the move before it wrote its offsets.
func (m *Move) IsGivenUp() bool { return !m.Times.GivenUp.IsZero() }

// Direction returns the flow from the move's source to its target, whether or not that flow exists.
func (m *Move) Direction() mm2.FlowID { return mm2.FlowID{Source: m.From.Alias, Target: m.To.Alias} }

// IsProducersOnly reports whether the move has no groups, and so sets no offsets. Such a move takes producers to the
// cluster to which their consumers have moved earlier.
func (m *Move) IsProducersOnly() bool { return len(m.Groups) == 0 }

// IsActiveActive reports whether the clusters replicate to each other, and the move's topics are renamed on the way, as
// from orders to a.orders. The groups then get all records, on whichever cluster the producers run.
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
	harmful := []compare.RecordStatus{
		compare.Missing, compare.MissingFromSample, compare.NotYetReplicated,
		compare.Modified, compare.OutOfOrder, compare.InOtherPartition,
	}
	// A failback compares only what was produced since the previous move. If the target lacks the first of those
	// records, they look expired.
	if m.IsReverse {
		harmful = append(harmful, compare.ExpiredOnTarget)
	}
	hasDamagedRecords := m.Comparison != nil && m.Comparison.Counts.Sum(harmful...) > m.ignoredMissingRecords()
	return hasDamagedRecords || slices.ContainsFunc(m.Incidents, Incident.IsTrouble)
}

// ignoredMissingRecords counts the records that the comparison has found missing, as far as ignored shortfalls explain them.
// The groups of a topic miss the same records, so the largest count stands for all.
func (m *Move) ignoredMissingRecords() (records int64) {
	ignored := map[string]int64{}
	for _, s := range m.Shortfalls {
		if s.IsIgnored {
			ignored[s.Topic] = max(ignored[s.Topic], s.Records)
		}
	}
	for _, t := range m.Comparison.Topics {
		records += min(ignored[t.Topic], t.Counts.Sum(compare.Missing, compare.MissingFromSample))
	}
	return records
}

// HasOpenShortfalls reports whether the move has left a group without offsets, a topic or records, and no ignore entry
// accepts that.
func (m *Move) HasOpenShortfalls() bool {
	return len(m.Shortfalls.Open()) > 0 && m.IsWritten() && !m.IsRolledBack()
}

// Downtime returns the longest time for which a group was seen running on neither cluster. It is unknown until all
// groups have resumed, and if none was seen running before.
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

// GroupIDs returns the move's groups, sorted.
func (m *Move) GroupIDs() []string {
	ids := make([]string, len(m.Groups))
	for i, g := range m.Groups {
		ids[i] = g.ID
	}
	return ids
}

// KeepHistoryOf copies into m what an earlier attempt at the same move has recorded: its runs, journals and accepted
// obstacles, its start time, and when clients were last active.
func (m *Move) KeepHistoryOf(old *Move) {
	m.Runs, m.Journals = old.Runs, old.Journals
	m.Times.Started = old.Times.Started
	m.Times.LastRecord = old.Times.LastRecord
	m.Times.LastConsumer = old.Times.LastConsumer
	m.Accept(old.Accepted...)
	for _, g := range old.Groups {
		if moved := m.Group(g.ID); moved != nil {
			moved.LastActive = g.LastActive
		}
	}
}

// AddNotes adds notes for the report. It sorts them, and keeps each once.
func (m *Move) AddNotes(notes ...string) { m.Notes = sorted.Set(append(m.Notes, notes...)) }

// Group returns the record of one of the move's groups, or nil if it has no such group.
func (m *Move) Group(id string) *GroupMove {
	i, found := slices.BinarySearchFunc(m.Groups, id, func(g GroupMove, id string) int { return cmp.Compare(g.ID, id) })
	if !found {
		return nil
	}
	return &m.Groups[i]
}

// TopicsWithoutStandby returns the topics whose new records do not reach the other cluster after the move. These are
// the topics whose producers move, and that a return flow (one set up for a failback) has replicated under the same
// name. Such a topic can be replicated in only one direction without causing a loop.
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

// Invocation records who started or resumed a move.
type Invocation struct {
	Operator string           `json:"operator"` // USER@HOST, as the operating system reports them
	Time     time.Time        `json:"time"`
	Tool     finding.ToolInfo `json:"tool"`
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
	GivenUp      time.Time `json:"givenUp,omitzero"`    // before the offsets were written
	CalledReal   time.Time `json:"calledReal,omitzero"` // the operator said that it was no drill
}

package history

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Incident is something unexpected that was seen after a move had written the groups' offsets on the target.
type Incident struct {
	Kind   IncidentKind `json:"kind"`
	Time   time.Time    `json:"time"`
	Names  []string     `json:"names"` // groups or topics
	Detail string       `json:"detail,omitempty"`
}

// IsTrouble reports whether the incident needs the operator's attention. Late records and a rollback do not, since the
// operator may have intended them. Nor does a group that left without progress, since the move keeps waiting for it.
func (i Incident) IsTrouble() bool {
	return i.Kind != LateRecords && i.Kind != RolledBackOffsets && i.Kind != LeftWithoutProgress
}

// MayRaiseCounts reports whether the groups may get more duplicates, or skip more records, than the plan says.
func (i Incident) MayRaiseCounts() bool { return i.IsTrouble() || i.Kind == RolledBackOffsets }

// IncidentKind says what an Incident is about.
type IncidentKind string

const (
	LateRecords       IncidentKind = "records-on-source"   // harmless if producers were meant to stay on the source
	LateConsumers     IncidentKind = "consumers-on-source" // they may consume what the group also consumes on the target
	ChangedOffsets    IncidentKind = "offsets-changed"     // on the target, before the group had resumed
	ResumedBelow      IncidentKind = "resumed-below-plan"  // its offsets were lower than planned when it was first seen on the target
	RolledBackOffsets IncidentKind = "rolled-back"         // translate rollback has restored the offsets that the groups had before

	LeftWithoutProgress IncidentKind = "left-without-progress" // it joined on the target, and left without consuming
)

// NamesIn returns the groups or topics of all incidents of a kind, sorted.
func (m *Move) NamesIn(kind IncidentKind) (names []string) {
	for _, i := range m.Incidents {
		if i.Kind == kind {
			names = append(names, i.Names...)
		}
	}
	return sorted.Set(names)
}

// timeOf returns the time of the last incident of a kind, or the zero time if there is none.
func (m *Move) timeOf(kind IncidentKind) (last time.Time) {
	for _, i := range m.Incidents {
		if i.Kind == kind {
			last = i.Time
		}
	}
	return last
}

// AddIncident records an incident for the named groups or topics, and returns it. Names that already have an incident
// of this kind are omitted. If no name remains, it records nothing and returns nil.
func (m *Move) AddIncident(kind IncidentKind, at time.Time, names []string, detail string) *Incident {
	known := m.NamesIn(kind)
	names = sorted.Set(names)
	names = slices.DeleteFunc(names, func(name string) bool { return sorted.Contains(known, name) })
	if len(names) == 0 {
		return nil
	}
	m.Incidents = append(m.Incidents, Incident{Kind: kind, Time: at.UTC(), Names: names, Detail: detail})
	return &m.Incidents[len(m.Incidents)-1]
}

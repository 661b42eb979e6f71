package situation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Situation is what is known of the move of a wave (a set of consumer groups that move together).
type Situation struct {
	Intent
	Pair
	Third ThirdClusters
	// State is the last that is known of a lost source, or what a drill has read from it. It may be nil.
	State *statefile.State
	// WithSource is set in a drill that reads its offsets from the source. It is the situation before the source was forgotten.
	WithSource *Situation

	Wave    *history.Wave   // has no name for a check
	Waves   []*history.Wave // all in the directory
	History *history.History

	Resumption
	MovingGroups
	EarlierPlans
}

// Resumption is what a run takes over from the earlier runs of its wave.
type Resumption struct {
	// OwnGroups are the groups that a wave which has moved before is to move now. MovesAgain is set if an earlier move
	// should have put them on the target already.
	OwnGroups       []string
	MovesAgain      bool
	HasNewSelection bool               // the flags have replaced the selection of a wave that has been used before
	AcceptedEarlier []history.Obstacle // by earlier runs of the move
	DrillToEnd      history.DrillToEnd
	AssumedDrills   []history.MoveID // the moves that this run calls drills
}

// MovingGroups is what is known of the groups that move, once they are selected.
type MovingGroups struct {
	Previous     *history.Arrival    // how they came to the source; nil if no move has brought them there
	SourceTopics map[string][]string // by group: the topics in which it has committed, or to which it subscribes
	Outputs      []string            // the topics that they write themselves, sorted
}

// EarlierPlans is what the plans of a run have seen while the consumers were running. A plan needs it after they have stopped.
type EarlierPlans struct {
	StaleEpochs map[planner.CommittedEpoch]bool // the stale leader epochs in commits
	KeptTopics  map[string][]string             // by group: the target topics that its other parts read
}

// PairAsRead returns the clusters and flows with what the source has shown, also in a drill that goes on without it.
func (s *Situation) PairAsRead() *Pair { return &cmp.Or(s.WithSource, s).Pair }

// AcceptedIDs returns the IDs that this run or an earlier one of the move was given with --accept.
func (s *Situation) AcceptedIDs() []string {
	ids := slices.Clone(s.Accept)
	for _, o := range s.AcceptedEarlier {
		ids = append(ids, o.ID)
	}
	return ids
}

// IsAccepted reports whether AcceptedIDs has an ID.
func (s *Situation) IsAccepted(id string) bool { return slices.Contains(s.AcceptedIDs(), id) }

// SavedInventory returns the source's groups and topics as the state file has them, or nil if it has none.
func (s *Situation) SavedInventory() *saved.Inventory {
	if s.State == nil {
		return nil
	}
	return s.State.Inventory
}

// IsDeclaredForRecords reports whether .mm2doctor.yaml says that no group is to fail over along a flow.
func (s *Situation) IsDeclaredForRecords(id mm2.FlowID) bool {
	declared := s.Purposes.Of(id.String())
	return declared != nil && *declared == mm2.RecordsOnly
}

// IsForRecords reports whether the settings of a flow say that it carries no group offsets.
func IsForRecords(f *flow.Flow) bool { return standing.Of(f).Role == standing.ForRecords }

// IsFirstMove reports whether the move takes groups that no move has brought to its source.
func (s *Situation) IsFirstMove(groups []string) bool { return s.Previous == nil && len(groups) > 0 }

// IsWayBack reports whether the move leads to the cluster from which its groups have first come.
func (s *Situation) IsWayBack() bool { return s.Previous != nil && s.History.Home.Source == s.To.Alias }

// HasGroupsAhead reports whether consumers of a topic have moved to the target before its producers.
func (s *Situation) HasGroupsAhead(topic string) bool {
	return len(s.History.GroupsAheadOf(s.From.Alias, topic)) > 0
}

// StartOfDrill returns what was recorded when test consumers could first run, or nil if that was no declared drill.
func (s *Situation) StartOfDrill(groups []string) *history.Drill {
	for _, id := range groups {
		if e, _ := s.History.LastDrill(id); s.History.IsInDrill(id) && e.IsWritten() {
			return e.Drill
		}
	}
	return nil
}

// IsDeletedOnSource reports whether a drill has read the source, and has not found the group. Its checkpoints may remain.
func (s *Situation) IsDeletedOnSource(group string) bool {
	return s.WithSource != nil && len(s.State.Inventory.Consumed[group]) == 0
}

// FreeName returns the first of PREFIX-1, PREFIX-2, ... that no wave has, ignoring case.
func (s *Situation) FreeName(prefix string) string {
	for n := 1; ; n++ {
		name := fmt.Sprintf("%s-%d", prefix, n)
		if !slices.ContainsFunc(s.Waves, func(w *history.Wave) bool { return strings.EqualFold(w.Name, name) }) {
			return name
		}
	}
}

// NewReadiness returns the report of "cutover check" with only its header filled in. It has no groups, topics or
// verdict yet.
func (s *Situation) NewReadiness(now time.Time) *cutover.Readiness {
	return &cutover.Readiness{
		SchemaVersion: cutover.SchemaVersion,
		Tool:          s.Tool,
		Command:       "cutover check",
		Time:          now.UTC(),
		From:          s.From,
		To:            s.To,
		Set:           history.Set{Groups: []string{}, Topics: []string{}},
		LinkedSets:    []history.Set{},
		FreeName:      s.FreeName("wave"),

		IsConsumersOnly: s.Wave.IsConsumersOnly,
		IsDrill:         s.Drill != cutover.NoDrill,
	}
}

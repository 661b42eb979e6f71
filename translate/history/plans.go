package history

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// StoredPlan is the plan that a move has applied, or why it cannot be read.
type StoredPlan struct {
	*plan.Plan
	groups map[string]*plan.Group
	Err    error
}

// Group returns a group's part of the plan. It is nil if the plan lacks the group, or could not be read.
func (p *StoredPlan) Group(id string) *plan.Group { return p.groups[id] }

// PlanOf returns the plan that a move has applied. It reads the file only once.
func (h *History) PlanOf(e Entry) *StoredPlan {
	if stored := h.plans[e.Move]; stored != nil {
		return stored
	}
	p, err := h.store.readPlan(e.Wave, e.Number)
	stored := &StoredPlan{Plan: p, Err: err, groups: map[string]*plan.Group{}}
	if err == nil {
		for i := range p.Groups {
			stored.groups[p.Groups[i].Group] = &p.Groups[i]
		}
	}
	h.plans[e.Move] = stored
	return stored
}

// PlanErrors returns the errors of the plans that PlanOf has failed to read so far, oldest move first.
func (h *History) PlanErrors() (errs []error) {
	for _, e := range h.Written {
		if stored := h.plans[e.Move]; stored != nil && stored.Err != nil {
			errs = append(errs, stored.Err)
		}
	}
	return errs
}

// StaysOn returns, for each of the groups that has moved, its last stay on a cluster: the topics that it consumed there
// and, if it has left, the offsets at which it left. Both are missing for a group that has left if the plan of that
// move cannot be read.
func (h *History) StaysOn(alias string, groups []string) map[string]planner.Stay {
	stays := map[string]planner.Stay{}
	for _, id := range groups {
		last, hasMoved := h.LastArrival(id)
		if !hasMoved {
			continue
		}
		planned := h.PlanOf(last).Group(id)
		if last.To.Alias == alias { // it is moved there once more
			stays[id] = planner.Stay{Topics: last.Group(id).Topics, HasRun: last.Group(id).HasRun()}
		} else {
			stays[id] = stayBefore(last, planned)
		}
	}
	return stays
}

// failoversFrom returns, by partition, the planned offsets of the groups whose last move was a failover from a cluster.
func (h *History) failoversFrom(alias string, groups []string) planner.Failovers {
	rows := planner.Failovers{}
	for _, id := range groups {
		last, hasMoved := h.LastArrival(id)
		hasFailedOver := hasMoved && last.IsFailover() && last.From.Alias == alias
		if !hasFailedOver || h.PlanOf(last).Group(id) == nil {
			continue
		}
		for _, row := range h.PlanOf(last).Group(id).Rows {
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}
			rows[tp] = append(rows[tp], &row)
		}
	}
	return rows
}

// stayBefore returns the topics that a group consumed on the source of move e, and the offsets at which it left. A
// failover has no such offsets, since its source could not be read. planned is the group's part of the move's plan, or
// nil if the plan is missing.
func stayBefore(e Entry, planned *plan.Group) planner.Stay {
	stay := planner.Stay{HasRun: true, WasLost: e.IsFailover()}
	if planned == nil {
		return stay
	}

	if !e.IsFailover() {
		stay.Departure = map[kafka.TopicPartition]planner.Departure{}
	}
	for _, row := range planned.Rows {
		stay.Topics = append(stay.Topics, row.Topic)
		if row.SourceCommit != nil && (row.SourceOrigin == plan.FromCommit || row.SourceOrigin == plan.FromLogEnd) {
			offset := row.SourceCommit.Offset
			// If the log was truncated below the committed offset, a consumer would have resumed at ResumeAt.
			if row.ResumeAt != nil {
				offset = *row.ResumeAt
			}
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}
			stay.Departure[tp] = planner.Departure{Offset: offset, TopicID: row.TopicID}
		}
	}
	stay.Topics = sorted.Set(stay.Topics)
	return stay
}

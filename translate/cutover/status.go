package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Status is the result of `cutover status`. It lists each group once: first those of each wave, in the order in which
// the waves were started, and then those that are in no wave. A wave is a named set of groups that move to another
// cluster together.
type Status struct {
	SchemaVersion int                   `json:"schemaVersion"`
	Tool          finding.ToolInfo      `json:"tool"`
	Command       string                `json:"command"`
	Groups        []history.GroupStatus `json:"groups"`
	Protection    []Protection          `json:"protection,omitempty"` // for each cluster that has groups, and could be read
	Retired       []history.Retirement  `json:"retired,omitempty"`
	Tasks         []Task                `json:"tasks"` // what is left to do, the most urgent first
	IsLive        bool                  `json:"live"`  // the clusters were contacted
	Dir           string                `json:"directory"`
	Waves         int                   `json:"waves"`                // how many were found there
	ReadErrors    []string              `json:"readErrors,omitempty"` // of the clusters and plans that could not be read
	Notes         []string              `json:"notes,omitempty"`      // risks for which there is no task
	WayBack       *WayBack              `json:"wayBack,omitempty"`    // after a failover whose source has returned

	// HasEnded is set if a retired cluster has taken the last flow with it.
	HasEnded bool `json:"-"`
	// HasUncheckedGroups is set if groups have left the pair of clusters that was read. A note names them.
	HasUncheckedGroups bool `json:"-"`
}

// NeedsAttention reports whether the clusters contradict the history of any group, or have a loop or a failed flow.
func (s *Status) NeedsAttention() bool {
	return s.HasLoop() || s.HasFailedFlow() || slices.ContainsFunc(s.Groups, history.GroupStatus.NeedsAttention)
}

// HasLoop reports whether records are replicated in a loop, or would be if a flow were resumed.
func (s *Status) HasLoop() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool {
		return t.Kind == history.TaskEndLoop || t.Kind == history.TaskPreventLoop
	})
}

// HasFailedFlow reports whether a flow that the groups depend on has a failed connector or task.
func (s *Status) HasFailedFlow() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool { return t.Kind == history.TaskRepairFlow })
}

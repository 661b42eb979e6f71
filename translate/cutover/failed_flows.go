package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/history"
)

// HasFailedFlow reports whether a flow that the groups depend on has a failed connector or task.
func (s *Status) HasFailedFlow() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool { return t.Kind == history.TaskRepairFlow })
}

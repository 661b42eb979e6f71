package cutover

import "slices"

// HasFailedFlow reports whether a flow that the groups depend on has a failed connector or task.
func (s *Status) HasFailedFlow() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool { return t.Kind == TaskRepairFlow })
}

package flow

import "slices"

// StateFile returns the state file that a suggested command along the flow names, or "". A command refuses a file that has
// only other flows.
func (f *Flow) StateFile() string {
	saved := f.Model.SavedFlows
	if len(saved) > 0 && !slices.Contains(saved, f.Name()) {
		return ""
	}
	return f.Model.StateFile
}

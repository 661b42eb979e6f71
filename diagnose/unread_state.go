package diagnose

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// nameUnreadState lists a state file that could not be read as the first thing that was not checked.
func nameUnreadState(r *finding.Report, state *snapshot.UnreadState) {
	if state == nil {
		return
	}
	entry := finding.NotChecked{Check: codes.WouldSkipRecords.String(), Why: state.Why, IsDetail: !state.Exists}
	switch {
	case state.IsUnsaved:
		entry.Why += ". A failover would have old offsets, or none"
	case state.Exists:
		entry.Why += ". It may have recorded that a group would miss records. Restore it, or remove it and add --records"
	default:
		r.Summary.NotRead = append(r.Summary.NotRead, "the state file (it does not exist)")
	}
	r.NotChecked = slices.Insert(r.NotChecked, 0, entry)
	r.Summary.NotChecked++
}

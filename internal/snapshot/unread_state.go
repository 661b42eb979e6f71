package snapshot

import "slices"

// stateFileAPI identifies the entry of Snapshot.FailedReads for a state file.
const stateFileAPI = "state file"

// UnreadState is a state file that a diagnosis had to do without.
type UnreadState struct {
	Why string // names the file
	// Exists is false for a missing file, which may never have been written. One that exists may have recorded harm.
	Exists bool
	// IsUnsaved is set with Exists if this process should keep the file up to date, and cannot.
	IsUnsaved bool
}

// SetUnreadState replaces the earlier value. state is nil if the file was read.
func (s *Snapshot) SetUnreadState(state *UnreadState) {
	s.FailedReads = slices.DeleteFunc(slices.Clone(s.FailedReads), isAboutStateFile)
	if state == nil {
		return
	}
	reason := UnknownReason{Code: ReasonNoOrigin, API: stateFileAPI, Why: state.Why}
	if state.Exists {
		reason.Code = ReasonUnreadable
	}
	if state.IsUnsaved {
		reason.Code = ReasonFailed
	}
	s.FailedReads = append(s.FailedReads, reason)
}

// UnreadState returns nil if no state file was named, or if it was read.
func (s *Snapshot) UnreadState() *UnreadState {
	at := slices.IndexFunc(s.FailedReads, isAboutStateFile)
	if at < 0 {
		return nil
	}
	reason := s.FailedReads[at]
	return &UnreadState{Why: reason.Why, Exists: reason.Code != ReasonNoOrigin, IsUnsaved: reason.Code == ReasonFailed}
}

func isAboutStateFile(reason UnknownReason) bool { return reason.API == stateFileAPI }

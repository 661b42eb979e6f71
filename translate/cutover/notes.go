package cutover

import (
	"fmt"
	"slices"
)

// NoteKind marks a note that a screen can leave out where it would change no decision. Most notes are plain.
type NoteKind int

const (
	NotePlain        NoteKind = iota
	NoteStateAge              // Offsets.SavedAt has the same fact
	NoteRehearsal             // it describes the real failover, and matters once no obstacle is left
	NoteResumingFlow          // it asks for an action, and is soon out of date
)

func (r *Readiness) note(notes ...string) { r.Notes = append(r.Notes, notes...) }

func (r *Readiness) notef(format string, args ...any) { r.note(fmt.Sprintf(format, args...)) }

// noteAs appends notes that a screen can leave out by their kind.
func (r *Readiness) noteAs(kind NoteKind, notes ...string) {
	if r.noteKinds == nil {
		r.noteKinds = map[string]NoteKind{}
	}
	for _, note := range notes {
		r.noteKinds[note] = kind
	}
	r.note(notes...)
}

// NotesExcept returns the notes that have none of the given kinds.
func (r *Readiness) NotesExcept(kinds ...NoteKind) []string {
	return filter(r.Notes, func(note string) bool { return !slices.Contains(kinds, r.noteKinds[note]) })
}

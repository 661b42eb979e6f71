package cutover

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
)

// NoteKind marks a note that a screen can leave out where it would change no decision. Most notes are plain.
type NoteKind int

const (
	NotePlain        NoteKind = iota
	NoteStateAge              // Offsets.SavedAt has the same fact
	NoteRehearsal             // it describes the real failover, and matters once no obstacle is left
	NoteResumingFlow          // it asks for an action, and is soon out of date
)

// AddNotes appends plain notes.
func (r *Readiness) AddNotes(notes ...string) { r.Notes = append(r.Notes, notes...) }

// AddNotef appends one plain note.
func (r *Readiness) AddNotef(format string, args ...any) { r.AddNotes(fmt.Sprintf(format, args...)) }

// AddNotesAs appends notes that a screen can leave out by their kind.
func (r *Readiness) AddNotesAs(kind NoteKind, notes ...string) {
	if r.noteKinds == nil {
		r.noteKinds = map[string]NoteKind{}
	}
	for _, note := range notes {
		r.noteKinds[note] = kind
	}
	r.AddNotes(notes...)
}

// NotesExcept returns the notes that have none of the given kinds.
func (r *Readiness) NotesExcept(kinds ...NoteKind) []string {
	return nameset.Filter(r.Notes, func(note string) bool { return !slices.Contains(kinds, r.noteKinds[note]) })
}

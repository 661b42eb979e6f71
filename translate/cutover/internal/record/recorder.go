package record

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Recorder has the progress of one run: the move in its wave, and what only this process knows of it.
type Recorder struct {
	Store   history.Store
	Session *session.Session // only for the files that are written beside a script
	Now     func() time.Time
	Sleep   func(context.Context, time.Duration) error
	OnEvent func(cutover.Event)

	Wave *history.Wave
	Move *history.Move // nil until the run has begun one, or taken one up

	// When this process last saved the wave, wrote the offsets, and saw a group resume. Unlike the recorded times,
	// these have a monotonic reading.
	savedAt, WrittenAt, ResumedAt time.Time
	// IsWriter is set if this run, and not an earlier one, has written the move's offsets, and so had the operator's
	// consent.
	IsWriter    bool
	IsConfirmed bool     // the operator has answered a prompt of this run
	Rewritten   []string // the groups for which this run has tried a second write
}

// Report passes an event to the operator, with the time and the wave.
func (r *Recorder) Report(e cutover.Event) {
	e.Time, e.Wave = r.Now().UTC(), r.Wave
	r.OnEvent(e)
}

// Save writes the wave's file.
func (r *Recorder) Save() error {
	r.savedAt, r.Wave.SchemaVersion = r.Now(), history.WaveFormat
	if err := r.Store.Save(r.Wave); err != nil {
		return cutover.Refusef("saving %s: %w; free some space, then run the same command again", r.Store.WavePath(r.Wave.Name),
			err)
	}
	return nil
}

// saveEvery is how often the wave's file is saved while waiting, so that a killed process loses few of the recorded
// times.
const saveEvery = 5 * time.Second

// Pause sleeps for d between two polls. It first saves the wave if the last save was at least saveEvery ago.
func (r *Recorder) Pause(ctx context.Context, d time.Duration) error {
	if r.Now().Sub(r.savedAt) >= saveEvery {
		if err := r.Save(); err != nil {
			return err
		}
	}
	if r.Sleep(ctx, d) != nil {
		return problem.Wrap(problem.Incomplete, context.Cause(ctx))
	}
	return nil
}

// AddIncident records something unexpected about the named groups or topics in the move, and reports it if it is
// new.
func (r *Recorder) AddIncident(kind history.IncidentKind, names []string, detail string) {
	if incident := r.Move.AddIncident(kind, r.Now(), names, detail); incident != nil {
		r.Report(cutover.Event{Kind: cutover.EventIncident, Incident: incident})
	}
}

// SaveCorrected saves the file of a wave (groups that move together) after topics were added to one of its moves. It
// fails if another process has changed the file since it was read. A dry run saves nothing.
func (r *Recorder) SaveCorrected(s *situation.Situation, w *history.Wave) error {
	if s.IsRehearsal {
		return nil
	}

	if w != r.Wave { // the run holds the lock of its own wave
		unlock, err := r.Store.Lock(w.Name)
		if err != nil {
			return err
		}
		defer unlock()
		if now, err := r.Store.Read(w.Name); err != nil || now.Digest != w.Digest {
			return cutover.Refusef("wave %s has changed during the check; run the same command again", w.Name)
		}
	}

	w.SchemaVersion = history.WaveFormat
	if err := r.Store.Save(w); err != nil {
		return cutover.Refusef("saving %s: %w; free some space", r.Store.WavePath(w.Name), err)
	}
	return nil
}

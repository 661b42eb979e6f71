package move

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/begin"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/finish"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/quiet"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/write"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
)

// runSteps takes the steps of the kind of move that was asked for. The context named waiting ends at --deadline, and limits reads
// and waits. Offset writes use ctx, so that the deadline cannot interrupt them.
func runSteps(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) error {
	switch {
	case s.Drill != cutover.NoDrill:
		return runDrill(ctx, waiting, in, s, rec, opts)
	case slices.Contains(s.Accept, cutover.AcceptAlreadyMoved):
		return begin.EarlierFailover(waiting, in, s, rec, opts)
	}
	return runMove(ctx, waiting, in, s, rec, opts)
}

// runMove makes a cutover, a failover or a failback. It skips what an earlier process has done.
func runMove(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) error {
	// 1. Choose the move, check it and record it, while the applications still run.
	if isDone, err := begin.FindNextMove(waiting, in, s, rec, opts); isDone || err != nil {
		return err
	}
	if err := begin.Move(waiting, in, s, rec); err != nil {
		return err
	}
	if s.IsRehearsal {
		return quiet.ReportCurrentWaits(waiting, in, s, rec, opts)
	}
	rec.Move.Shortfalls = rec.Move.Shortfalls.Ignoring(s.Ignored, s.Direction()) // an entry may be newer than the write
	if err := rec.AddInvocation(s, opts); err != nil {
		return err
	}

	// 2. Wait until they have stopped, and write the offsets.
	if !rec.Move.IsWritten() {
		if err := write.WhenQuiet(ctx, waiting, in, s, rec, opts); err != nil {
			return err
		}
	}
	write.ReportDone(s, rec)
	if rec.Move.IsFailover() { // the source may return at any moment
		finish.ReportRemaining(waiting, in, s, rec)
	}
	if opts.NoWait {
		return nil
	}

	// 3. Wait until they have resumed on the target.
	if err := finish.Move(ctx, waiting, in, s, rec, opts); err != nil {
		return err
	}
	if !rec.Move.IsFailover() {
		finish.ReportRemaining(waiting, in, s, rec)
	}
	return nil
}

// runDrill starts or ends a drill.
func runDrill(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) error {
	if err := begin.Drill(waiting, in, s, rec); err != nil {
		return err
	}
	if s.IsRehearsal {
		return quiet.ReportCurrentWaits(waiting, in, s, rec, opts)
	}
	if err := rec.AddInvocation(s, opts); err != nil {
		return err
	}
	wasWrittenEarlier := rec.Move.IsWritten()
	if !wasWrittenEarlier {
		if err := write.WhenQuiet(ctx, waiting, in, s, rec, opts); err != nil {
			return dropUnwrittenDrill(s, rec, err)
		}
	}
	rec.Report(cutover.Event{Kind: cutover.EventWritten, Offsets: rec.Move.Offsets, IsOfEarlierRun: wasWrittenEarlier})
	if opts.NoWait && !rec.Move.EndsDrill() {
		return nil
	}
	return finish.Move(ctx, waiting, in, s, rec, opts)
}

// dropUnwrittenDrill takes back the move of a drill that has failed before its write, so that follow goes on. It returns
// the error that ended the run.
func dropUnwrittenDrill(s *situation.Situation, rec *record.Recorder, err error) error {
	if s.Wave.DropUnwrittenDrill(rec.Now()) {
		rec.Move = nil
		_ = rec.Save() // if this fails, the drill stays under way, and cutover status says how to end it
	}
	return err
}

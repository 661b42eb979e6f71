package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// EndDrillCommand returns the command that rewinds the standby after a drill.
func EndDrillCommand(f *flow.Flow, drill *snapshot.RecordedDrill) string {
	return waveCommand(f, drill.Wave, drill.Dir, "--drill --reverse")
}

// EndMoveAsDrillCommand returns the command with which the operator says that a wave's move was a drill, and ends it.
func EndMoveAsDrillCommand(f *flow.Flow, wave string) string {
	return waveCommand(f, wave, f.Moves.Dir, "--drill --reverse --accept was-drill")
}

// ConfirmMoveCommand returns the command with which the operator says that a wave's move was no drill.
func ConfirmMoveCommand(f *flow.Flow, wave string) string {
	return waveCommand(f, wave, f.Moves.Dir, "--accept real-move")
}

// RecordFailoverStep adds a failover that was made without cutover to the history.
func RecordFailoverStep(f *flow.Flow) ManualStep {
	dir := ""
	if f.Moves != nil {
		dir = f.Moves.Dir
	}
	return ManualStep{
		Text:    "once " + f.Source + " has been back for a minute, record the failover; this changes no offset, and leads to the way back",
		Command: waveCommand(f, "failover", dir, "--flow "+finding.ShellQuote(f.Source+":"+f.Target)+" --accept already-moved"),
		Undo:    finding.UndoNotNeeded,
	}
}

func waveCommand(f *flow.Flow, wave, dir, flags string) string {
	words := []string{"cutover run", finding.ShellQuote(wave), MM2DoctorInputArgs(f)}
	if dir != "" {
		words = append(words, "--dir", finding.ShellQuote(dir))
	}
	return MM2DoctorCommand(append(words, flags)...)
}

// StatusCommand returns the command that lists what the recorded moves along a flow have left to do.
func StatusCommand(f *flow.Flow) string {
	words := []string{"cutover status", MM2DoctorInputArgs(f)}
	if dir := f.Moves.Dir; dir != "" {
		words = append(words, "--dir", finding.ShellQuote(dir))
	}
	return MM2DoctorCommand(words...)
}

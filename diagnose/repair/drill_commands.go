package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// EndDrillCommand returns the command that rewinds the standby after a wave's drill, or after a move that was one. dir is
// the directory of the waves, or "" for the default.
func EndDrillCommand(f *flow.Flow, wave, dir string) string {
	return waveCommand(f, wave, dir, "--drill --reverse")
}

// ConfirmMoveCommand returns the command with which the operator says that a wave's move was no drill.
func ConfirmMoveCommand(f *flow.Flow, wave string) string {
	return waveCommand(f, wave, f.Moves.Dir, "--accept real-move")
}

func waveCommand(f *flow.Flow, wave, dir, flags string) string {
	words := []string{"cutover run", finding.ShellQuote(wave), MM2DoctorInputArgs(f)}
	if dir != "" {
		words = append(words, "--dir", finding.ShellQuote(dir))
	}
	return MM2DoctorCommand(append(words, flags)...)
}

package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// CommandLines make the command lines that a report suggests, for the same clusters as the command that is running.
type CommandLines struct {
	// These return command lines of cutover run, compare and diagnose.
	RunCommand      func(wave *history.Wave, flags ...string) string
	CompareCommand  func(flags ...string) string
	DiagnoseCommand func(flags ...string) string
	// CheckCommand returns the command line of cutover check along any flow of the deployment.
	CheckCommand func(mm2.FlowID) string
	// WatchCommand and StatusCommand return command lines of watch and cutover status. Only the status uses them.
	WatchCommand  func(flags ...string) string
	StatusCommand func() string
}

// ExportFlags returns the flags of `compare --export` that save the records which a lost source did not replicate. They
// allow target-only records, because producers have written to the target since.
func ExportFlags(file, source, target string) []string {
	return []string{"--flow", source + ":" + target, "--accept", "target-only", "--export", file}
}

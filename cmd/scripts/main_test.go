package scripts

import (
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
	"github.com/mm2doctor/mm2doctor/fixtures/support/screens"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// The values of --timeout and --deadline. These flags apply to all clusters at once, so a short value fails a healthy one on a loaded machine.
var (
	// patience is for a command that is not meant to run into its limit. Scripts have it as $PATIENCE. A broker that refuses or drops
	// connections is given up after 15 s at most, whatever the limit.
	patience = pace.Patience.String()
	// hangLimit is for a command that must run into its limit, after it has read from a healthy cluster. Scripts have it as $HANG_LIMIT.
	hangLimit = "15s"
)

// interruptLimit is how long a command may take to end after an interrupt. It is below the 15 s after which a command gives up on a broker
// by itself.
const interruptLimit = 12 * time.Second

func TestMain(m *testing.M) { program.Main(m) }

func newRoot() *cobra.Command { return cmd.NewRoot(&term.Streams{}) }

// checkPrintedCommands is applied to every run of a script.
func checkPrintedCommands(screen string) error { return screens.CheckCommands(screen, newRoot) }

package cmd

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
)

// patience is the --timeout or --deadline of a command that is not meant to run into its limit.
var patience = pace.Patience.String()

func TestMain(m *testing.M) { program.Main(m) }

package cmd

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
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

// TestMain puts a freshly built mm2doctor first on the PATH. The tests start it over a thousand times, and the test binary, which could
// stand in for it, takes twice as long to initialize its packages.
func TestMain(m *testing.M) {
	pace.Configure()
	dir, err := os.MkdirTemp("", "mm2doctor-test")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	if err := install(dir); err != nil {
		log.Panic(err) // unlike Fatal, this removes the directory
	}
	m.Run()
}

func install(dir string) error {
	build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s", fmt.Sprint("-race=", detectsRaces()), "-o", dir, "..")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building mm2doctor: %w\n%s", err, out)
	}
	return os.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

func detectsRaces() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

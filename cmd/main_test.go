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

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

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

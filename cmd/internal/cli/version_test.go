package cli

import (
	"regexp"
	"runtime/debug"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
)

func TestDescribeBuild(t *testing.T) {
	for _, tc := range []struct{ version, module, revision, modified, want string }{
		{"dev", "(devel)", "", "", "dev (go1.26), after 0.10, commit unknown"},
		{"dev", "v0.0.0-20260105120000-1a2b3c4d5e6f", "", "", "dev (go1.26), after 0.10, commit 1a2b3c4d"},
		{"dev", "v0.6.0+dirty", "1a2b3c4d5e6f", "true", "dev (go1.26), after 0.10, commit 1a2b3c4d with local changes"},
		{"dev", "v0.6.0", "", "", "v0.6.0 (go1.26), commit unknown"},
		{"0.6.0", "v0.6.0", "1a2b3c4d5e6f", "false", "0.6.0 (go1.26), commit 1a2b3c4d"},
	} {
		settings := []debug.BuildSetting{{Key: "vcs.revision", Value: tc.revision}, {Key: "vcs.modified", Value: tc.modified}}
		build := &debug.BuildInfo{GoVersion: "go1.26", Main: debug.Module{Version: tc.module}, Settings: settings}
		if got := DescribeBuild(tc.version, build); got != "mm2doctor "+tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}

func TestLastReleaseIsThatOfTheManual(t *testing.T) {
	page, _ := manual.Guide("compatibility")
	rows := regexp.MustCompile(`(?m)^\| (\d+\.\d+) \|`).FindAllStringSubmatch(page, -1)
	if len(rows) == 0 || rows[len(rows)-1][1] != lastRelease {
		t.Errorf("the manual has the versions %v, and the code %s", rows, lastRelease)
	}
}

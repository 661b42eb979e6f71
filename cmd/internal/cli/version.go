package cli

import (
	"cmp"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// WarnIfVersionIsNewer warns if a flag names a Kafka version that may be newer than any that mm2doctor knows. It
// ignores an invalid version, which the caller reports.
func WarnIfVersionIsNewer(w io.Writer, flag, version string) {
	if build, err := mm2.ParseVendorBuild(version); err == nil && build.MayBeNewerThanKnown() {
		newest := mm2.NewestRelease()
		fmt.Fprintf(w, "WARNING: %s %s: this mm2doctor knows Kafka up to %d.%d, and does not check later settings, defaults or bugs; "+
			"correct the version, or update mm2doctor\n", flag, version, newest.Major, newest.Minor)
	}
}

// Version is set by the release build.
var Version = "dev"

// Tool returns the name and version of mm2doctor, as recorded in reports, plans and journals.
func Tool() finding.ToolInfo { return finding.ToolInfo{Name: "mm2doctor", Version: Version} }

// lastRelease is the newest version in docs/compatibility.md.
const lastRelease = "0.10"

// DescribeBuild names the version of a build, or the release that it follows, and its commit. build may be nil.
func DescribeBuild(version string, build *debug.BuildInfo) string {
	build = cmp.Or(build, &debug.BuildInfo{GoVersion: runtime.Version()})
	settings := map[string]string{}
	for _, setting := range build.Settings {
		settings[setting.Key] = setting.Value
	}
	// Without a tag, Go makes up a module version that ends with the commit, as v0.0.0-20260105120000-1a2b3c4d5e6f.
	module := build.Main.Version
	commit := settings["vcs.revision"]
	if parts := strings.Split(module, "-"); len(parts) > 2 {
		commit = cmp.Or(commit, parts[len(parts)-1])
	} else if version == "dev" && strings.HasPrefix(module, "v") && !strings.HasSuffix(module, "+dirty") {
		version = module
	}
	text := fmt.Sprintf("mm2doctor %s (%s)", version, build.GoVersion)
	if version == "dev" {
		text += ", after " + lastRelease
	}
	text += fmt.Sprintf(", commit %.8s", cmp.Or(commit, "unknown"))
	if settings["vcs.modified"] == "true" {
		text += " with local changes"
	}
	return text
}

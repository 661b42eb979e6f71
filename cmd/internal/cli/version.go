package cli

import (
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// WarnIfVersionIsNewer tells the user that the rules end before the version that a flag names. The caller reports an invalid version.
func WarnIfVersionIsNewer(w io.Writer, flag, version string) {
	if build, err := mm2.ParseVendorBuild(version); err == nil && build.MayBeNewerThanKnown() {
		newest := mm2.NewestRelease()
		fmt.Fprintf(w, "WARNING: %s %s: this mm2doctor knows Kafka up to %d.%d, and does not check later settings, defaults or bugs; "+
			"correct the version, or update mm2doctor\n", flag, version, newest.Major, newest.Minor)
	}
}

// Version is set by the release build.
var Version = "dev"

func Tool() finding.ToolInfo { return finding.ToolInfo{Name: "mm2doctor", Version: Version} }

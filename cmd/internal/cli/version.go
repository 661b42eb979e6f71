package cli

import (
	"fmt"
	"io"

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

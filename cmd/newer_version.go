package cmd

import (
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// warnIfVersionIsNewer tells the user that the rules end before the version that a flag names. The caller reports an invalid version.
func warnIfVersionIsNewer(w io.Writer, flag, version string) {
	if build, err := mm2.ParseVendorBuild(version); err == nil && build.MayBeNewerThanKnown() {
		newest := mm2.NewestRelease()
		fmt.Fprintf(w, "WARNING: %s %s: this mm2doctor knows Kafka up to %d.%d, and does not check later settings, defaults or bugs; "+
			"correct the version, or update mm2doctor\n", flag, version, newest.Major, newest.Minor)
	}
}

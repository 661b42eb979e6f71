package cli

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// MaxDuplicatesUsage returns the help for --max-duplicates. The flag is 0 unless it is given, so the flag library
// cannot print its default.
func MaxDuplicatesUsage(detail string) string {
	return fmt.Sprintf("duplicates allowed per partition %s (default %d)", detail, flow.DefaultMaxDuplicates)
}

// DuplicatesLimitUsage is the help for --max-duplicates in a diagnosis, whose default is no fixed number.
const DuplicatesLimitUsage = "duplicates allowed per partition after a failover, 1 or more (default: what MirrorMaker 2 causes by design)"

package bugs

import (
	"github.com/mm2doctor/mm2doctor/diagnose/check"
)

// Checks are about known faults of MirrorMaker 2, and which release writes what is seen.
func Checks() []check.Check {
	return append([]check.Check{generations, outdatedSync}, knownBugChecks()...)
}

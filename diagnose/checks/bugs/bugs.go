package bugs

import (
	"sync"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
)

// Checks are about known faults of MirrorMaker 2, and which release writes what is seen.
var Checks = sync.OnceValue(func() []check.Check {
	return append([]check.Check{generations, outdatedSync}, knownBugChecks()...)
})

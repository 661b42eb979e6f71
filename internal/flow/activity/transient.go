package activity

import "github.com/mm2doctor/mm2doctor/internal/flow"

// MaxTransientStateMs is how long a transient state may last, such as MirrorMaker 2 starting or a coordinator loading.
const MaxTransientStateMs = 60_000

// SnapshotsRuleOutTransientState reports whether the two snapshots are so far apart that a state seen in both is not
// transient.
func SnapshotsRuleOutTransientState(f *flow.Flow) bool {
	return f.MsSincePreviousSnapshot() >= MaxTransientStateMs
}

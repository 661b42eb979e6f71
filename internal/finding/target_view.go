package finding

// TargetView is what the target of a flow has while its source is unreachable. It predicts no outcome, since that
// needs the groups' commits on the source.
type TargetView struct {
	Flow   string          `json:"flow"`
	Groups []GroupOnTarget `json:"groups"` // sorted by ID
	// LastReplication is the newest sign that records were replicated, and LastCheckpoint the newest checkpoint. Each is
	// nil if the target shows none.
	LastReplication *MM2Activity `json:"lastReplication,omitempty"`
	LastCheckpoint  *MM2Activity `json:"lastCheckpoint,omitempty"`
	// Unread says why the checkpoints or the target's groups could not be read. Groups is then incomplete.
	Unread string `json:"unread,omitempty"`
	// IsInferred is set if only the target's topics say that the unreachable address is that of the flow's source.
	IsInferred bool `json:"inferred,omitempty"`
	// IsSyncOff is set if group offset sync is known to be disabled.
	IsSyncOff bool `json:"-"`
}

// GroupOnTarget is what the target has for one group.
type GroupOnTarget struct {
	Group string      `json:"group"`
	State TargetState `json:"state"`
	// Partitions counts those of the topics in which it has a checkpoint or an offset, and WithOffset those with an offset.
	Partitions int `json:"partitions"`
	WithOffset int `json:"withOffset"`
}

// TargetState says how a group's offsets on the target relate to its checkpoints.
type TargetState string

const (
	TargetHasNothing         TargetState = "nothing"             // MirrorMaker 2 knew the group, but wrote no checkpoint
	TargetHasOnlyCheckpoints TargetState = "checkpoints-only"    // none of them is committed
	TargetHasSomeOffsets     TargetState = "some-offsets"        // only some partitions have an offset
	TargetIsUnknown          TargetState = "unknown"             // its offsets or the checkpoints could not be read
	TargetWasChanged         TargetState = "changed"             // an offset cannot be from MirrorMaker 2
	TargetLacksCheckpoints   TargetState = "without-checkpoints" // an offset has no checkpoint, so anybody may have committed it
	TargetTrailsCheckpoints  TargetState = "behind-checkpoints"  // an offset is below its checkpoint, and may be an earlier one
	TargetIsAtCheckpoints    TargetState = "at-checkpoints"
	TargetHasMembers         TargetState = "has-members"
)

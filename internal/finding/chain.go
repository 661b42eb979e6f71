package finding

import "github.com/mm2doctor/mm2doctor/internal/snapshot"

// Chain follows a group's offset in one partition from the source to the target.
type Chain struct {
	Flow        string `json:"flow"`
	Group       string `json:"group"`
	Topic       string `json:"topic"`
	TargetTopic string `json:"targetTopic"`
	Partition   int32  `json:"partition"`
	// OtherPartitions counts the group's further partitions in the flow.
	OtherPartitions int `json:"otherPartitions"`

	SourceCommit Link `json:"sourceCommit"`
	OffsetSync   Link `json:"offsetSync"`
	Checkpoint   Link `json:"checkpoint"`
	TargetCommit Link `json:"targetCommit"`

	// Difference adds up to the source commit minus the target commit. It is empty unless both are known.
	Difference []DifferencePart `json:"difference,omitempty"`
}

// Link is one step of a Chain. JSON has null for an absent offset, and omits whatever is unknown or does not apply.
type Link struct {
	State      LinkState            `json:"state"`
	Source     snapshot.Fact[int64] `json:"source,omitzero"`
	Target     snapshot.Fact[int64] `json:"target,omitzero"`
	AgeSeconds *int64               `json:"ageSeconds,omitempty"`
	// Members and Lag are those of the group on the cluster of a commit.
	Members *int   `json:"members,omitempty"`
	Lag     *int64 `json:"lag,omitempty"`
	Note    string `json:"note,omitempty"`
}

// LinkState says whether a link is being renewed. An offset that happens to be right does not make it ok.
type LinkState string

const (
	LinkOK       LinkState = "ok"
	LinkPending  LinkState = "pending"
	LinkUnknown  LinkState = "unknown"
	LinkDegraded LinkState = "degraded"
	LinkBroken   LinkState = "broken"
	// LinkIdle is for a link that waits for an earlier one, or that MirrorMaker 2 is not meant to renew.
	LinkIdle LinkState = "idle"
)

// DifferencePart says by how many offsets one reason lowers the target commit. A negative number raises it.
type DifferencePart struct {
	Reason  DifferenceReason `json:"reason"`
	Offsets int64            `json:"offsets"`
	Text    string           `json:"text"`
}

type DifferenceReason string

const (
	ReasonNumbering       DifferenceReason = "numbering"        // the same record has different offsets in the two logs
	ReasonRounding        DifferenceReason = "rounding"         // translation goes back to an offset sync
	ReasonTranslation     DifferenceReason = "translation"      // those two, where they cannot be told apart
	ReasonSinceCheckpoint DifferenceReason = "since-checkpoint" // the source commit has changed
	ReasonUnreplicated    DifferenceReason = "unreplicated"     // the group has consumed records that are not on the target
	ReasonUncommitted     DifferenceReason = "uncommitted"      // the target commit is below the checkpoint
	ReasonOtherCommit     DifferenceReason = "other-commit"     // the target commit does not come from the checkpoint
	ReasonUnsplit         DifferenceReason = "unsplit"          // numbering and such a commit, where they cannot be told apart
)

// DuplicateOrigin is a kind of duplicates that has a remedy of its own.
type DuplicateOrigin string

const (
	FromIntervals DuplicateOrigin = "intervals" // the next checkpoint and the next group offset sync remove them
	FromRounding  DuplicateOrigin = "rounding"  // translation goes back to an offset sync
)

// DuplicateParts splits the offsets between a group's target commit and its next record. What the chain does not explain
// is in Other.
type DuplicateParts struct{ Intervals, Rounding, Other int64 }

func (p DuplicateParts) Plus(q DuplicateParts) DuplicateParts {
	return DuplicateParts{p.Intervals + q.Intervals, p.Rounding + q.Rounding, p.Other + q.Other}
}

func (p DuplicateParts) Total() int64 { return p.Intervals + p.Rounding + p.Other }

// Largest returns "" if there are no duplicates, or if most are unexplained.
func (p DuplicateParts) Largest() DuplicateOrigin {
	switch {
	case p.Other >= max(p.Intervals, p.Rounding):
		return ""
	case p.Intervals >= p.Rounding:
		return FromIntervals
	}
	return FromRounding
}

package apply

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// SchemaVersion is the JSON schema version of Outcome and Verification. Fields may only be added.
const SchemaVersion = 1

// Outcome reports what an apply, resume or rollback did with each group of a plan. The JSON field names are stable.
type Outcome struct {
	SchemaVersion int              `json:"schemaVersion"`
	Tool          finding.ToolInfo `json:"tool"`
	Command       string           `json:"command"` // apply, resume, rollback
	Flow          string           `json:"flow"`
	Direction     string           `json:"direction"`
	Cluster       plan.Cluster     `json:"cluster"`
	PlanDigest    string           `json:"planDigest"`
	Started       string           `json:"started"` // RFC 3339, UTC
	Ended         string           `json:"ended"`
	// Result is "done" (all offsets are as planned), "partial" (only some were written, they will not last, or a group
	// has an open shortfall) or "refused" (none were written).
	Result  string `json:"result"`
	Wrote   bool   `json:"wrote"`   // a write request took effect, or may have
	Partial bool   `json:"partial"` // Result is "partial"
	// Overwrite is set if MirrorMaker 2 may replace offsets with ones that skip records.
	Overwrite *Overwrite `json:"overwrite,omitempty"`
	// LateSync is set if group offset sync may still lower written offsets. It does not change Result.
	LateSync plan.LateSync `json:"lateSync,omitzero"`
	// Shortfalls are what the groups would not get on the target, although the source has it.
	Shortfalls plan.Shortfalls `json:"shortfalls,omitempty"`
	// HasOnlyShortfalls is set if the result would be "done" without the open ones.
	HasOnlyShortfalls bool `json:"-"`
	// Caveat is a short warning for the result's first line, such as "MirrorMaker 2 may overwrite the offsets". Remarks has the details.
	Caveat string `json:"-"`
	// DryRun means that nothing was written. Result and the counts predict a real run in which every request succeeds.
	DryRun bool `json:"dryRun,omitempty"`
	// AlreadyCompleted means that --resume found nothing to do, because the journal shows that everything was finished.
	AlreadyCompleted bool           `json:"finished,omitempty"`
	Refusal          *Refusal       `json:"refusal,omitempty"`
	Summary          Summary        `json:"summary"`
	Groups           []GroupOutcome `json:"groups"`
	Journal          string         `json:"journal,omitempty"` // path; empty if nothing was journaled
	ResumeCommands   []string       `json:"finish,omitempty"`  // command lines that finish the remaining writes
	RollbackCommands []string       `json:"undo,omitempty"`    // command lines that undo the writes
	Remarks          []string       `json:"remarks,omitempty"`
}

// ChangesOffsets reports whether any offset was written or deleted or, in a dry run, would have been.
func (o *Outcome) ChangesOffsets() bool {
	return o.Wrote || o.Summary.Partitions.Written+o.Summary.Partitions.Removed > 0
}

const (
	ResultDone    = "done"
	ResultPartial = "partial"
	ResultRefused = "refused"
)

// Overwrite names the groups whose offsets MirrorMaker 2's group offset sync may replace with ones that skip records.
type Overwrite struct {
	Risk   plan.OverwriteRisk `json:"risk"` // the highest of the groups
	Code   finding.Code       `json:"code"`
	Groups []string           `json:"groups"` // ids on the target
	Reason string             `json:"because"`
}

// IsAsPlanned reports whether all offsets are set and will last, whether or not the groups can start.
func (o *Outcome) IsAsPlanned() bool { return o.Result == ResultDone || o.HasOnlyShortfalls }

// WillNotLast reports whether the result is partial because of Overwrite.
func (o *Outcome) WillNotLast() bool { return o.Overwrite != nil && o.Overwrite.Risk.IsExpected() }

type Refusal struct {
	Code   finding.Code `json:"code"`
	Reason string       `json:"because"`
	Fix    string       `json:"next,omitempty"`
}

type Summary struct {
	Groups     StateCounts `json:"groups"`
	Partitions StateCounts `json:"partitions"`
}

type StateCounts struct {
	Written        int `json:"written"`
	Removed        int `json:"removed"`
	AlreadyCorrect int `json:"already"`
	Refused        int `json:"refused"`
	Failed         int `json:"failed"`
	PartlyWritten  int `json:"partly"`
	Unknown        int `json:"unknown"`
	Differs        int `json:"differs"`
	Untouched      int `json:"left"`
}

func (c *StateCounts) add(s State) {
	switch s {
	case StateWritten:
		c.Written++
	case StateOffsetDeleted:
		c.Removed++
	case StateAlreadyCorrect:
		c.AlreadyCorrect++
	case StateRefused:
		c.Refused++
	case StateFailed:
		c.Failed++
	case StatePartlyWritten:
		c.PartlyWritten++
	case StateUnknown:
		c.Unknown++
	case StateReadBackDiffers:
		c.Differs++
	default:
		c.Untouched++
	}
}

// State is what happened to a partition's offset in an apply or rollback. A group has the most severe state of its partitions.
type State string

const (
	StateWritten         State = "written" // committed and verified
	StateOffsetDeleted   State = "removed" // rollback deleted an offset that did not exist before
	StateAlreadyCorrect  State = "already"
	StateRefused         State = "refused" // a check failed, so no request was sent
	StateFailed          State = "failed"  // the broker rejected the request; nothing changed
	StatePartlyWritten   State = "partly"  // group only: some partitions were written and others were not
	StateUnknown         State = "unknown" // a request was sent, but its effect could not be determined
	StateReadBackDiffers State = "differs" // reading back returned a different offset
	StateUntouched       State = "left"    // no write was planned, or a rollback skipped an offset that someone else had changed
)

var severity = map[State]int{
	StateUntouched:       0,
	StateAlreadyCorrect:  1,
	StateOffsetDeleted:   2,
	StateWritten:         3,
	StateRefused:         4,
	StateFailed:          5,
	StatePartlyWritten:   6,
	StateUnknown:         7,
	StateReadBackDiffers: 8,
}

type GroupOutcome struct {
	Group       string             `json:"group"`
	TargetGroup string             `json:"targetGroup"`
	Type        string             `json:"type"`
	State       State              `json:"action"`
	Code        finding.Code       `json:"code,omitempty"`
	Reason      string             `json:"because,omitempty"`
	Fix         string             `json:"next,omitempty"`
	Members     []string           `json:"holders,omitempty"` // members of an active group
	Remarks     []string           `json:"remarks,omitempty"`
	Partitions  []PartitionOutcome `json:"partitions"`
	// SkippingCommit is the plan's forecast, or that of the new plan if the group was replanned. It may be nil.
	SkippingCommit *plan.SkippingCommit `json:"-"`
	// Shortfalls come from the same plan as SkippingCommit.
	Shortfalls plan.Shortfalls `json:"-"`
}

type PartitionOutcome struct {
	Topic             string                `json:"topic"` // name on the target
	Partition         int32                 `json:"partition"`
	State             State                 `json:"action"`
	Before            *plan.CommittedOffset `json:"before"` // null: no committed offset
	To                *plan.CommittedOffset `json:"to"`     // planned commit; null: none
	Found             *plan.CommittedOffset `json:"found"`  // as read back; null: none, or not read
	Code              finding.Code          `json:"code,omitempty"`
	Reason            string                `json:"because,omitempty"`
	ChangedSinceWrite bool                  `json:"movedSince,omitempty"` // someone else changed the offset after the interrupted apply wrote it
	Remark            string                `json:"remark,omitempty"`     // a harmless deviation from the plan
	// IsRemarkRoutine is set if Remark says only that MirrorMaker 2 has committed since the plan, as it does in every round.
	IsRemarkRoutine bool `json:"-"`
}

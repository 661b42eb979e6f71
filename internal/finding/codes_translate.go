package finding

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// translateCodes are the codes for the reasons why the translate command refuses to commit offsets (7xx).
var translateCodes = []CodeInfo{
	{
		Code:     codes.RefusedActiveGroup,
		Slug:     slugs.RefusedActiveGroup,
		Severity: Error,
		Stage:    StageNone,
		Title:    "A group is active on the cluster where offsets would be set",
	},
	{
		Code:     codes.PlanStale,
		Slug:     slugs.PlanStale,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The plan is too old, or the state changed after it was made",
	},
	{
		Code:     codes.WrongCluster,
		Slug:     slugs.WrongCluster,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The cluster is not the one the plan was made for",
	},
	{
		Code:     codes.PlanWouldRewind,
		Slug:     slugs.WouldRewind,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The plan would rewind the group",
	},
	{
		Code:     codes.PlanWouldSkip,
		Slug:     slugs.WouldSkip,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The group would skip records",
	},
	{
		Code:     codes.VerifyMismatch,
		Slug:     slugs.VerifyMismatch,
		Severity: Error,
		Stage:    StageNone,
		Title:    "A group's offsets differ from those that mm2doctor wrote",
	},
	{
		Code:     codes.RefusedGroupType,
		Slug:     slugs.TypeConflict,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The group's type prevents writing or migrating its offsets",
	},
	{
		Code:     codes.CommitsWithoutMembers,
		Slug:     slugs.SeemsConsumed,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The group has no members, but its offsets are changing",
	},
	{
		Code:     codes.Untranslatable,
		Slug:     slugs.Untranslatable,
		Slugs:    []Slug{slugs.NotReplicatedBack},
		Severity: Error,
		Stage:    StageNone,
		Title:    "The committed offset cannot be translated to the other cluster",
	},
	{
		Code:     codes.WillBeOverwritten,
		Slug:     slugs.WillNotHoldWhileMM2Runs,
		Slugs:    []Slug{slugs.MayNotHold},
		Severity: Error,
		Stage:    StageNone,
		Title:    "MirrorMaker 2 would overwrite the offset that mm2doctor sets",
	},
	{
		Code:     codes.JournalUnwritable,
		Slug:     slugs.JournalUnwritable,
		Severity: Error,
		Stage:    StageNone,
		Title:    "The journal cannot be written, so no offsets are written",
	},
	{
		Code:     codes.PartlyApplied,
		Slug:     slugs.Partial,
		Severity: Error,
		Stage:    StageNone,
		Title:    "Offsets were written for some groups, but not for others",
	},
	{
		Code:     codes.WrongDirection,
		Slug:     slugs.DirectionContradicts,
		Severity: Error,
		Stage:    StageNone,
		Title:    "Data is not replicated in the direction of the flow",
	},
}

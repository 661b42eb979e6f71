package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for the reasons why translate refuses to commit offsets.

const RefusedActiveGroup Code = 701

var _ = declare(RefusedActiveGroup, Declaration{
	Slug:     "refused-active-group",
	Severity: Error,
	Stage:    StageNone,
	Title:    "A group is active on the cluster where offsets would be set",
})

const PlanStale Code = 702

var _ = declare(PlanStale, Declaration{
	Slug:     "plan-stale",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The plan is too old, or the state changed after it was made",
})

const WrongCluster Code = 703

var _ = declare(WrongCluster, Declaration{
	Slug:     "wrong-cluster",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The cluster is not the one the plan was made for",
})

const PlanWouldRewind Code = 704

var _ = declare(PlanWouldRewind, Declaration{
	Slug:     "would-rewind",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The plan would rewind the group",
})

const PlanWouldSkip Code = 705

var _ = declare(PlanWouldSkip, Declaration{
	Slug:     "would-skip",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The group would skip records",
})

const VerifyMismatch Code = 706

var _ = declare(VerifyMismatch, Declaration{
	Slug:     "verify-mismatch",
	Severity: Error,
	Stage:    StageNone,
	Title:    "A group's offsets differ from those that mm2doctor wrote",
})

const RefusedGroupType Code = 707

var _ = declare(RefusedGroupType, Declaration{
	Slug:     "type-conflict",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The group's type prevents writing or migrating its offsets",
})

const CommitsWithoutMembers Code = 708

var _ = declare(CommitsWithoutMembers, Declaration{
	Slug:     "seems-consumed",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The group has no members, but its offsets are changing",
})

const Untranslatable Code = 709

var _ = declare(Untranslatable, Declaration{
	Slug:     "unmapped",
	Slugs:    []slugs.Slug{slugs.NotReplicatedBack},
	Severity: Error,
	Stage:    StageNone,
	Title:    "The committed offset cannot be translated to the other cluster",
})

const WillBeOverwritten Code = 710

var _ = declare(WillBeOverwritten, Declaration{
	Slug:     "will-not-hold-while-mm2-runs",
	Slugs:    []slugs.Slug{slugs.MayNotHold},
	Severity: Error,
	Stage:    StageNone,
	Title:    "MirrorMaker 2 would overwrite the offset that mm2doctor sets",
})

const JournalUnwritable Code = 711

var _ = declare(JournalUnwritable, Declaration{
	Slug:     "journal-unwritable",
	Severity: Error,
	Stage:    StageNone,
	Title:    "The journal cannot be written, so no offsets are written",
})

const PartlyApplied Code = 712

var _ = declare(PartlyApplied, Declaration{
	Slug:     "partial",
	Severity: Error,
	Stage:    StageNone,
	Title:    "Offsets were written for some groups, but not for others",
})

const WrongDirection Code = 713

var _ = declare(WrongDirection, Declaration{
	Slug:     "direction-contradicts",
	Severity: Error,
	Stage:    StageNone,
	Title:    "Data is not replicated in the direction of the flow",
})

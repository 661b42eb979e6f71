package check

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Check detects one kind of MirrorMaker 2 problem. It runs once per flow, topic, group etc., as set by Granularity.
type Check struct {
	Code        finding.Code
	Granularity finding.Granularity
	// RequiredFacts is the data that Detect needs. If any is unknown, the check is skipped and listed as not checked.
	RequiredFacts finding.FactKindSet
	// Generations limits the check to some MirrorMaker 2 versions. Zero means all.
	Generations mm2.TranslationGenerationSet
	// Applies, if set, selects the flows, topics, groups or partitions to check. The report does not list the others as "not checked".
	Applies func(model *flow.Model, s flow.CheckSubject) bool
	// RequiredPreviousFacts is the data that Detect needs from the previous snapshot. It is ignored if there is only one snapshot.
	RequiredPreviousFacts finding.FactKindSet
	// SkipReason returns why the check cannot run, for requirements that RequiredFacts cannot express. It returns nil if the check can run.
	SkipReason func(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason
	// RequiredForVerdict makes the report show the check's stage (such as checkpoints) as "unknown" if a failed request prevents the check.
	RequiredForVerdict bool
	// Detect returns nil if the subject has no problem. Set it with OnFlow, OnGroup, OnRow or OnSubject.
	Detect func(model *flow.Model, s flow.CheckSubject) Problem
	// SplitBy reports a separate finding per group (PerGroup) or topic (PerTopic) instead of merging them.
	SplitBy finding.Granularity
}

// MergedFinding combines findings of one check that have the same flow, slug, severity and kind, and are reported as one.
type MergedFinding struct {
	Model    *flow.Model
	Flow     *flow.Flow // nil if the finding is about a cluster or the whole snapshot
	Finding  *finding.Finding
	Subjects []flow.CheckSubject // the affected topics, groups or partitions, in the order found
	Problems []Problem           // one for each of Subjects
}

func (m MergedFinding) FirstGroupPartition() flow.GroupPartition { return m.Subjects[0].Row }

func (m MergedFinding) GroupPartitions() []flow.GroupPartition {
	return lists.Map(m.Subjects, func(s flow.CheckSubject) flow.GroupPartition { return s.Row })
}

// KindHarmless is the Kind of a finding that needs no action.
const KindHarmless = "harmless"

// KindMayBePending is the Kind of a finding about work that may only be pending. It leaves the partition's status as it is.
const KindMayBePending = "may be pending"

// KindGap is the Kind of a finding about records that a partition has lost in the past. It is no cause of a group's
// state, and no fault of the present explains it.
const KindGap = "gap"

func SubjectsFromGroupIDs(ids []string) []finding.Subject {
	out := make([]finding.Subject, 0, len(ids))
	for _, id := range ids {
		out = append(out, finding.Subject{Group: id})
	}
	return out
}

// SubjectsFromRows returns the group, topic and partition of each row, in the form in which a finding lists what it
// affects.
func SubjectsFromRows(rows []flow.GroupPartition) []finding.Subject {
	out := make([]finding.Subject, 0, len(rows))
	for _, row := range rows {
		out = append(out, row.FindingSubject())
	}
	return out
}

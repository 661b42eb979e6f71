package detect

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// A finding on a flow, a topic or a partition names no group, and yet its groups may be all that makes it a fault. No check
// needs to know that: it is simply run again without the groups for which the operator accepts its finding.

// ModelWithout returns a new model of the same snapshot, in which some group partitions are not selected.
type ModelWithout func(isLeftOut func(flow.GroupPartition) bool) *flow.Model

// SetAcceptedGroupsApart splits each finding without a group that an ignore entry accepts for some of its groups. Each of those
// gets a finding of its own, which the entry then covers. What remains is what the check finds without them, if anything.
func (r *Results) SetAcceptedGroupsApart(without ModelWithout) {
	kinds := map[findingKind]*acceptance{}
	var all []Found
	for _, found := range r.Found {
		if !found.mayRestOnGroups() {
			all = append(all, found)
			continue
		}
		kind := findingKind{found.Check, found.Subject.Flow, found.Finding.Slug}
		if kinds[kind] == nil {
			kinds[kind] = acceptanceOf(kind, without)
		}
		all = append(all, kinds[kind].split(found)...)
	}
	r.Found = all
}

func (found Found) mayRestOnGroups() bool {
	isWide := slices.Contains([]finding.Granularity{finding.PerFlow, finding.PerTopic, finding.PerPartition}, found.Check.Granularity)
	canRunAgain := found.Check.Detect != nil
	return isWide && canRunAgain && found.Finding.Severity > finding.Info && found.Finding.Subject.Group == ""
}

// findingKind is equal for the findings that one run of a check can replace.
type findingKind struct {
	check *check.Check
	flow  *flow.Flow
	slug  finding.Slug
}

// isAcceptedOnlyFor is false if an entry covers the whole topic, since that accepts the finding as it is.
func (k findingKind) isAcceptedOnlyFor(row flow.GroupPartition) bool {
	f := row.Flow
	return f.Name() == k.flow.Name() && f.Ignores(k.slug, row.Group, row.Topic) && !f.Ignores(k.slug, "", row.Topic)
}

// acceptance has the group partitions for which a kind of finding is accepted, and what its check finds without them.
type acceptance struct {
	rows      []flow.GroupPartition
	remaining map[check.Key]Found
}

func acceptanceOf(kind findingKind, without ModelWithout) *acceptance {
	a := &acceptance{rows: lists.Filter(kind.flow.GroupPartitions, kind.isAcceptedOnlyFor), remaining: map[check.Key]Found{}}
	if len(a.rows) == 0 {
		return a
	}
	again := detector{model: without(kind.isAcceptedOnlyFor)}
	again.run([]check.Check{*kind.check})
	for _, found := range again.Found {
		a.remaining[found.subjectKey()] = found
	}
	return a
}

// subjectKey identifies the flow, topic or partition that the check was looking at, in any model of the snapshot.
func (found Found) subjectKey() check.Key {
	s := found.Subject
	switch found.Check.Granularity {
	case finding.PerPartition:
		return check.Key{Flow: s.Flow.Name(), Topic: s.Topic, Part: s.Row.Part}
	case finding.PerTopic:
		return check.Key{Flow: s.Flow.Name(), Topic: s.Topic, Part: -1}
	}
	return check.Key{Flow: s.Flow.Name(), Part: -1}
}

// split puts the findings of the groups first, so that they win over the remaining one as the cause of those groups' rows.
func (a *acceptance) split(found Found) (parts []Found) {
	whole := found.Finding.Subject
	var subjects []finding.Subject
	for _, row := range a.rows {
		if (whole.Topic == "" || whole.Topic == row.Topic) && (whole.Partition == nil || *whole.Partition == row.Part) {
			subjects = append(subjects, finding.Subject{Group: row.Group, Topic: row.Topic, Partition: whole.Partition})
		}
	}
	if len(subjects) == 0 {
		return []Found{found}
	}

	for _, subject := range slices.Compact(subjects) {
		part := found
		part.Finding = new(*found.Finding)
		part.Finding.Subject, part.Finding.Subjects, part.Finding.SubjectCount = subject, nil, 1
		parts = append(parts, part)
	}
	if rest, remains := a.remaining[found.subjectKey()]; remains {
		found.Problem, found.Finding = rest.Problem, rest.Finding
		parts = append(parts, found)
	}
	return parts
}

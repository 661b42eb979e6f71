package checkpoints

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var typeNotTranslated = check.Check{
	Code:          codes.GroupTypeNotTranslated,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findShareAndStreamsGroups)

// findShareAndStreamsGroups reports share and streams groups. MirrorMaker 2 lists only consumer groups, so it never sees them.
// It leaves those that need a decision to findUnprotectedTypes.
func findShareAndStreamsGroups(f *flow.Flow) check.Problem {
	unlisted := unlistedGroups(f, func(g *snapshot.Group) bool { return !needsProtection(f, g) })
	if len(unlisted) == 0 {
		return nil
	}
	return shareAndStreamsGroups{flow: f, groups: unlisted}
}

// unlistedGroups returns those of the selected share and streams groups that are wanted, unless the group filter excludes them.
func unlistedGroups(f *flow.Flow, isWanted func(*snapshot.Group) bool) (unlisted []*snapshot.Group) {
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		g := &groups[i]
		if g.IsShareOrStreams() && f.IsGroupSelected(g.ID) && !f.GroupFilterDecision(g.ID).IsExcluded() && isWanted(g) {
			unlisted = append(unlisted, g)
		}
	}
	return unlisted
}

// shareAndStreamsGroups are the share and streams groups on the source that the group filter does not exclude.
type shareAndStreamsGroups struct {
	check.NoFixes
	flow   *flow.Flow
	groups []*snapshot.Group
}

func (p shareAndStreamsGroups) Finding() *finding.Finding {
	var ids, idsWithType []string
	for _, g := range p.groups {
		ids = append(ids, g.ID)
		idsWithType = append(idsWithType, g.ID+" ("+string(g.Type.OrZero())+")")
	}
	slices.Sort(ids)
	slices.Sort(idsWithType)
	names := flow.JoinTruncated(idsWithType, 5)
	fd := &finding.Finding{
		Subject:     finding.Subject{Group: ids[0]},
		Subjects:    check.SubjectsFromGroupIDs(ids),
		Cause:       "MirrorMaker 2 only lists consumer groups and does not see share or streams groups: " + names,
		Consequence: "No version of MirrorMaker 2 translates the offsets of share or streams groups.",
	}
	fd.AddEvidence("groups", names)
	fd.Confirm(finding.SuggestedCommand{
		Cluster: p.flow.Source,
		Command: "kafka-groups.sh --bootstrap-server " + repair.BootstrapArgs(p.flow.Src) + " --list",
		LookFor: "the type of each group",
	})
	return fd
}

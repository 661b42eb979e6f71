package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var neverCommitted = check.Check{
	Code:          codes.GroupNeverCommitted,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findGroupsWithoutOffsets)

// findGroupsWithoutOffsets reports consumer groups that pass the filter but have committed nothing. MirrorMaker 2
// translates only committed offsets, so they get no checkpoint.
func findGroupsWithoutOffsets(f *flow.Flow) check.Problem {
	var ids []string
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		g := &groups[i]
		isConsumerGroup := g.UsesConsumerProtocol() && !g.IsShareOrStreams() && !flow.IsDeadGroupWithoutOffsets(g)
		if !isConsumerGroup || !f.IsGroupSelected(g.ID) || !f.GroupFilterDecision(g.ID).IsIncluded() {
			continue
		}
		if offsets, known := g.Offsets.Value(); known && len(offsets) == 0 {
			ids = append(ids, g.ID)
		}
	}
	named := slices.DeleteFunc(namedGroupsWithoutOffsets(f), func(id string) bool { return f.GroupFilterDecision(id).IsExcluded() })
	if len(ids)+len(named) == 0 {
		return nil
	}
	hasOtherGroups := slices.ContainsFunc(f.Model.Flows, func(f *flow.Flow) bool { return len(f.GroupPartitions) > 0 })
	areAllSelected := f.SelectedByFlag.Groups && !hasOtherGroups
	return groupsWithoutOffsets{flow: f, ids: sorted.Set(append(ids, named...)), areNamed: len(named) > 0 || areAllSelected}
}

// namedGroupsWithoutOffsets returns the groups that --group spells out, and that have no offset on either cluster. They
// have no partition in the report, and still need an answer.
func namedGroupsWithoutOffsets(f *flow.Flow) (ids []string) {
	for _, pattern := range f.GroupPatterns {
		if id := pattern.Text; hasNoOffsets(f.Src, id) && len(flow.LookupGroup(f.Dst, id).OrZero().Offsets.OrZero()) == 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

func hasNoOffsets(c *flow.Cluster, id string) bool {
	g, exists := flow.LookupGroup(c, id).Value()
	isConsumerGroup := exists && g.UsesConsumerProtocol() && !g.IsShareOrStreams() && !flow.IsDeadGroupWithoutOffsets(&g)
	return isConsumerGroup && g.Offsets.Known() && len(g.Offsets.OrZero()) == 0
}

type groupsWithoutOffsets struct {
	flow     *flow.Flow
	ids      []string
	areNamed bool
}

func (p groupsWithoutOffsets) Finding() *finding.Finding {
	f, names := p.flow, flow.JoinTruncated(p.ids, 5)
	fd := &finding.Finding{
		Subject:  finding.Subject{Group: p.ids[0]},
		Subjects: check.SubjectsFromGroupIDs(p.ids),
		Cause: fmt.Sprintf("%s on %s without any committed offsets: %s",
			finding.CountWithNoun(len(p.ids), "group"), f.Source, names),
		Consequence: "There are no offsets to translate. On " + f.Target + ", the consumers start according to " +
			"auto.offset.reset.",
	}
	if p.areNamed {
		fd.Notice = "it has committed no offset on " + f.Source + ", so there is nothing to sync"
	}
	if isWholeAnswer := p.areNamed && len(f.GroupPartitions) == 0; isWholeAnswer {
		fd.Severity = finding.Warning
	}
	fd.AddEvidence("groups", names)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.ids[0]))
	return fd
}

func (p groupsWithoutOffsets) Fixes(check.MergedFinding) []repair.Fix {
	if !p.areNamed {
		return nil
	}
	text := "Let its consumers commit, with enable.auto.commit=true or by calling commitSync. A console consumer commits only " +
		"with --group NAME. MirrorMaker 2 cannot translate offsets that an application keeps outside Kafka."
	return repair.KafkaFix(text, p.flow.GroupDiscoveryDeadlineMs()+p.flow.GroupSyncDeadlineMs())
}

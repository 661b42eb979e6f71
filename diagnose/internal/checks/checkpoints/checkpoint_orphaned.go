package checkpoints

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var orphaned = check.Check{
	Code:          codes.CheckpointOrphaned,
	RequiredFacts: finding.SourceGroups | finding.CheckpointsTopic,
	Applies:       holdsCheckpoints,
	SkipReason:    incompleteGroupListReason,
}.OnFlow(findOrphanedCheckpoints)

// findOrphanedCheckpoints reports checkpoints whose group or committed offset no longer exists on the source.
// MirrorMaker 2 does not replicate deletions or expirations, and never removes a checkpoint.
func findOrphanedCheckpoints(f *flow.Flow) check.Problem {
	p := orphanedCheckpoints{flow: f}
	all := f.CheckpointSummary.OrZero().Newest
	groupOnSource := snapshot.Unknown
	for i := range all {
		c := &all[i]
		if !f.IsGroupSelected(c.Group) {
			continue
		}
		if beginsGroup := i == 0 || c.Group != all[i-1].Group; beginsGroup {
			groupOnSource = flow.LookupGroup(f.Src, c.Group).State()
		}
		topic, isOfFlow := f.SourceTopicOf(c.Topic)
		switch {
		case groupOnSource == snapshot.Absent:
			p.count++
			p.deletedGroups = append(p.deletedGroups, c.Group)
		case groupOnSource == snapshot.Known && isOfFlow && f.Src.CommittedOffset(c.Group, topic, c.Partition).Absent():
			p.count++
			p.groupsWithoutOffset = append(p.groupsWithoutOffset, c.Group)
			if f.Src.LookupTopic(topic).Absent() {
				p.deletedTopics = append(p.deletedTopics, topic)
			}
		}
	}
	if p.count == 0 {
		return nil
	}
	return p
}

func holdsCheckpoints(_ *flow.Model, s flow.CheckSubject) bool {
	summary, known := s.Flow.CheckpointSummary.Value()
	return !known || len(summary.Newest) > 0
}

// incompleteGroupListReason returns a reason if a checkpointed group is missing from a source group list that may be
// incomplete.
func incompleteGroupListReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	all := f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest
	for i, c := range all {
		if i > 0 && c.Group == all[i-1].Group {
			continue
		}
		if g := flow.LookupGroup(f.Src, c.Group); f.IsGroupSelected(c.Group) && g.Unknown() && g.Reason() != nil {
			return g.Reason()
		}
	}
	return nil
}

// orphanedCheckpoints are checkpoints whose group has no committed offset for that partition on the source. Its lists
// of groups and topics get an entry for each checkpoint, so they may contain duplicates.
type orphanedCheckpoints struct {
	check.NoFixes
	flow                *flow.Flow
	count               int
	deletedGroups       []string
	groupsWithoutOffset []string // the group exists, but has no offset for the checkpoint's partition
	deletedTopics       []string
}

func (p orphanedCheckpoints) Finding() *finding.Finding {
	f := p.flow
	deleted, withoutOffset := sorted.Set(p.deletedGroups), sorted.Set(p.groupsWithoutOffset)
	subjects := check.SubjectsFromGroupIDs(slices.Concat(deleted, withoutOffset))
	fd := &finding.Finding{
		Subject:      subjects[0],
		Subjects:     subjects,
		SubjectCount: len(subjects),
		Consequence: "The leftover checkpoints are harmless. The group's offset on " + f.Target + " remains until it " +
			"expires there. Since version 3.7.1, MirrorMaker 2 commits old checkpoints of groups that are still " +
			"assigned to its tasks.",
	}
	fd.AddEvidence("checkpoints", p.count)
	var owners []string
	if len(deleted) > 0 {
		fd.AddEvidence("groups not on "+f.Source, flow.JoinTruncated(deleted, 5))
		owners = append(owners, fmt.Sprintf("%s no longer on %s (%s)",
			finding.CountWithNoun(len(deleted), "group"), f.Source, flow.JoinTruncated(deleted, 5)))
	}
	if len(withoutOffset) > 0 {
		fd.AddEvidence("groups without the partition's offset", flow.JoinTruncated(withoutOffset, 5))
		owners = append(owners, fmt.Sprintf("partitions with no committed offset left for %s (%s)",
			finding.CountWithNoun(len(withoutOffset), "group"), flow.JoinTruncated(withoutOffset, 5)))
	}
	if len(p.deletedTopics) > 0 {
		fd.AddEvidence("topics not on "+f.Source, flow.JoinTruncated(sorted.Set(p.deletedTopics), 5))
	}
	fd.Cause = fmt.Sprintf("%s contains %s for %s. Deletions and expirations on %s are not replicated, and "+
		"MirrorMaker 2 never removes checkpoints",
		f.CheckpointsTopic, finding.CountWithNoun(p.count, "checkpoint"), strings.Join(owners, " and for "), f.Source)
	fd.Confirm(finding.SuggestedCommand{
		Cluster: f.Source,
		Command: repair.ConsumerGroupsCommand(f.Src, "--list"),
		LookFor: "the groups that exist",
	})
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

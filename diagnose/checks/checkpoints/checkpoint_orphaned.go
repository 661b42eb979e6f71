package checkpoints

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var orphaned = check.Check{Code: codes.CheckpointOrphaned, Granularity: finding.PerFlow, RequiredFacts: finding.SourceGroups | finding.CheckpointsTopic,
	Applies: holdsCheckpoints, SkipReason: sourceGroupsIncomplete, Run: findOrphaned}

func holdsCheckpoints(_ *flow.Model, s flow.CheckSubject) bool {
	c, st := s.Flow.CheckpointTopicSummary().Get()
	return st != snapshot.Known || len(c.Newest) > 0
}

// sourceGroupsIncomplete returns a reason if a checkpointed group is missing from a source group list that may be incomplete.
func sourceGroupsIncomplete(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	all := f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).Newest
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

// findOrphaned reports checkpoints whose group or committed offset no longer exists on the source.
func findOrphaned(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	var gone, topics []string
	parts := map[string]int{} // number of partitions without a source offset, by group
	c, _ := f.CheckpointTopicSummary().Get()
	n, onSource := 0, snapshot.Unknown
	for i := range c.Newest {
		k := &c.Newest[i]
		if !f.IsGroupSelected(k.Group) {
			continue
		}
		if beginsGroup := i == 0 || k.Group != c.Newest[i-1].Group; beginsGroup {
			onSource = flow.LookupGroup(f.Src, k.Group).State()
		}
		up, mine := f.SourceTopicOf(k.Topic)
		switch {
		case onSource == snapshot.Absent:
			n++
			gone = append(gone, k.Group)
		case onSource == snapshot.Known && mine && f.Src.CommittedOffset(k.Group, up, k.Partition).Absent():
			n++
			parts[k.Group]++
			if f.Model.LookupTopic(f.Src, up).Absent() {
				topics = append(topics, up)
			}
		}
	}
	if n == 0 {
		return nil
	}
	slices.Sort(gone)
	slices.Sort(topics)
	gone, topics = slices.Compact(gone), slices.Compact(topics)
	some := slices.Sorted(maps.Keys(parts))
	fd := &finding.Finding{Observed: finding.NamedValues{{Name: "checkpoints", Value: n}}, Subjects: check.SubjectsFromGroupIDs(append(slices.Clone(gone), some...)), SubjectCount: len(gone) + len(some),
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: f.Source, Command: repair.ConsumerGroupsCommand(f.Src, "--list"), LookFor: "the groups that exist"}, repair.ConsumeCheckpointsCommand(f)}}
	fd.Subject = fd.Subjects[0]
	var why []string
	if len(gone) > 0 {
		fd.AddEvidence("groups not on "+f.Source, flow.JoinTruncated(gone, 5))
		why = append(why, fmt.Sprintf("%s no longer on %s (%s)", finding.CountWithNoun(len(gone), "group"), f.Source, flow.JoinTruncated(gone, 5)))
	}
	if len(some) > 0 {
		fd.AddEvidence("groups without the partition's offset", flow.JoinTruncated(some, 5))
		why = append(why, fmt.Sprintf("partitions with no committed offset left for %s (%s)", finding.CountWithNoun(len(some), "group"), flow.JoinTruncated(some, 5)))
	}
	if len(topics) > 0 {
		fd.AddEvidence("topics not on "+f.Source, flow.JoinTruncated(topics, 5))
	}
	fd.Cause = fmt.Sprintf("%s contains %s for %s: deletions and expirations on %s are not replicated, and MirrorMaker 2 never removes checkpoints", f.CheckpointsTopic, finding.CountWithNoun(n, "checkpoint"), strings.Join(why, " and for "), f.Source)
	fd.Consequence = "These checkpoints are harmless. The group's offset on " + f.Target + " remains until it expires there; since 3.7.1 MirrorMaker 2 commits old checkpoints of groups that are still assigned to its tasks."
	return fd
}

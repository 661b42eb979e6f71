package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var groupFilter = check.Check{Code: codes.GroupFilteredOut, Granularity: finding.PerFlow, RequiredFacts: finding.SourceGroups, Run: findGroupFilter, Fixes: check.FixesFromDetail}

func findGroupFilter(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if f.SelectedByFlag.Groups {
		return namedGroupFiltered(f)
	}
	gs, _ := f.Src.Groups().Get()
	var byDefault, odd []string
	var why string
	for i := range gs {
		g := &gs[i]
		if g.State.Absent() || g.ProtocolType != "" && g.ProtocolType != "consumer" || !consumesReplicatedTopic(f, g) {
			continue
		}
		d := f.GroupFilterDecision(g.ID)
		if !d.Known || d.Passes {
			continue
		}
		switch {
		case d.Excluded && d.Entry.Default:
			byDefault = append(byDefault, g.ID)
		case !d.Excluded && flow.AlmostMatchesFilter(d.Entry.Value, g.ID):
			odd = append(odd, g.ID)
			why = d.ExclusionReason("group ID")
		}
	}
	slices.Sort(byDefault)
	slices.Sort(odd)
	switch {
	case len(odd) > 0:
		e, _ := f.Setting(flow.CheckpointConnectorClass, flow.KeyGroups).Get()
		return &finding.Finding{Severity: finding.Warning, Subject: finding.Subject{Group: odd[0], File: e.File, Line: e.Line, Key: flow.KeyGroups},
			Observed: finding.NamedValues{{Name: "left out", Value: flow.JoinTruncated(odd, 5)}, {Name: flow.KeyGroups, Value: e.Value}},
			Cause:    why + "; MirrorMaker 2 matches whole names and is case-sensitive",
			Detail: repair.MM2Fix("If these groups should be included, list them by name or use a pattern that matches their whole names.", repair.RestartToFirstCommitMs(f),
				repair.IncludeInFilterSteps(f, odd, f.GroupFilterDecision)...)}
	case len(byDefault) > 0:
		e, _ := f.Setting(flow.CheckpointConnectorClass, flow.KeyGroupsExclude).Get()
		return &finding.Finding{Severity: finding.Info, Subject: finding.Subject{Group: byDefault[0]}, Subjects: check.SubjectsFromGroupIDs(byDefault),
			Observed: finding.NamedValues{{Name: "left out", Value: flow.JoinTruncated(byDefault, 5)}, {Name: flow.KeyGroupsExclude, Value: e.Value + " (" + flow.ConfigOrigin(e) + ")"}},
			Cause:    fmt.Sprintf("the default of groups.exclude excludes %s: %s", finding.CountWithNoun(len(byDefault), "group"), flow.JoinTruncated(byDefault, 5)),
			Detail: repair.MM2Fix("If any of them must fail over, set groups.exclude to only the groups that should be excluded; the value replaces the default.", f.GroupDiscoveryDeadlineMs(),
				repair.SetConfigStep(f, flow.KeyGroupsExclude, "console-consumer-.*, __.*"))}
	}
	return nil
}

// namedGroupFiltered reports groups that were selected with --group but are excluded by the group filter.
func namedGroupFiltered(f *flow.Flow) *finding.Finding {
	var groups []string
	for _, row := range f.GroupPartitions {
		groups = append(groups, row.Group)
	}
	return ExcludedGroupsFinding(f, slices.Compact(groups))
}

func ExcludedGroupsFinding(f *flow.Flow, groups []string) *finding.Finding {
	groups = slices.DeleteFunc(slices.Clone(groups), func(g string) bool { d := f.GroupFilterDecision(g); return !d.Known || d.Passes })
	if len(groups) == 0 {
		return nil
	}
	d := f.GroupFilterDecision(groups[0])
	fd := &finding.Finding{Severity: finding.Error, Subject: finding.Subject{Group: groups[0], File: d.Entry.File, Line: d.Entry.Line, Key: d.Entry.Key},
		Observed:        finding.NamedValues{{Name: d.Entry.Key, Value: d.Entry.Value}, {Name: "set in", Value: flow.ConfigOrigin(d.Entry)}},
		Cause:           d.ExclusionReason("group ID"),
		Consequence:     "MirrorMaker 2 ignores the group: it gets no checkpoints and no offsets on " + f.Target + ", so a failover would not resume where it stopped.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f)},
		Detail:          repair.MM2Fix("Include the group in the filter"+repair.DeploymentPhrasesFor(f).ApplyConfigHint+".", repair.RestartToFirstCommitMs(f), repair.IncludeInFilterSteps(f, groups, f.GroupFilterDecision)...)}
	if len(groups) > 1 {
		fd.Subjects = check.SubjectsFromGroupIDs(groups)
	}
	return fd
}

func consumesReplicatedTopic(f *flow.Flow, g *snapshot.Group) bool {
	os, st := g.Offsets.Get()
	if st != snapshot.Known {
		return false
	}
	return slices.ContainsFunc(os, func(o snapshot.CommittedOffset) bool {
		d := f.CheckpointTopicFilterDecision(o.Topic)
		return d.Known && d.Passes && !f.IsKafkaOrMM2InternalTopic(o.Topic) && !f.IsReplicatedFromTarget(o.Topic)
	})
}

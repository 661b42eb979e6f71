package selection

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Apply selects the group partitions of every flow by the snapshot's --group and --topic patterns.
func Apply(model *flow.Model) {
	groups, topics, _ := flow.SelectedPatterns(model)
	for _, f := range model.AllFlows {
		f.SelectedByFlag.Groups, f.SelectedByFlag.Topics = len(groups) > 0, len(topics) > 0
		f.GroupPatterns = groups
		selectGroupPartitions(f, groups, topics)
	}
}

// selectGroupPartitions fills f.GroupPartitions with the source groups and partitions that match the --group and --topic patterns. Without patterns it
// selects all that MirrorMaker 2 could translate. Omitted groups are listed in f.SkippedGroups with the reason.
func selectGroupPartitions(f *flow.Flow, groups, topics []flow.NamePattern) {
	f.Model.ForgetSubjects()
	gs, st := f.Src.Groups().Get()
	if st != snapshot.Known {
		return
	}
	f.IgnoredGroups = ignoredGroups(f, gs)
	most := 0
	for i := range gs {
		most += len(gs[i].Offsets.ValueOr(nil))
	}
	f.GroupPartitions = slices.Grow(f.GroupPartitions, most)
	var workers, excluded, filtered, running, departed, foreign, typed, own, uncommitted []string
	isNamed, isSpelledOut := flow.MatcherOfAny(groups), map[string]bool{}
	for _, pattern := range groups {
		isSpelledOut[pattern.Text] = true
	}
	for i := range gs {
		g := &gs[i]
		named := len(groups) > 0
		if named && !isNamed(g.ID) || f.IgnoredGroups[g.ID] != "" {
			continue
		}
		if flow.IsDeadGroupWithoutOffsets(g) || !named && isEndedConsoleConsumer(f, g) {
			continue
		}
		if g.IsShareOrStreams() {
			if f.GroupFilterDecision(g.ID).IsExcluded() && runsOnReplicatedTopic(f, g.ID) {
				running = append(running, g.ID)
			} else {
				typed = append(typed, g.ID)
			}
			continue
		}
		if g.ProtocolType != "" && g.ProtocolType != "consumer" {
			workers = append(workers, g.ID)
			continue
		}
		if residence.RunsOnBothByDesign(f, g.ID) {
			f.GroupsOfBoth = append(f.GroupsOfBoth, g.ID)
			continue
		}
		if residence.HasStrayedToSource(f, g.ID) && f.ReverseFlow().IsSelected() {
			continue
		}
		if residence.LeadsHome(f, g.ID) {
			f.GroupsOfTarget = append(f.GroupsOfTarget, g.ID)
			continue
		}
		d := f.GroupFilterDecision(g.ID)
		if !named && d.Known && !d.Passes {
			switch {
			case d.Excluded && d.Entry.Default:
				excluded = append(excluded, g.ID)
			case f.Model.HasThirdCluster() && residence.IsAssignedAway(f, g.ID): // the flows from its new home may well sync it
				departed = append(departed, g.ID)
			case runsOnReplicatedTopic(f, g.ID):
				running = append(running, g.ID)
			default:
				filtered = append(filtered, g.ID)
			}
			continue
		}
		if !named && g.Offsets.Known() && len(g.Offsets.OrZero()) == 0 && f.Src.GroupHasMembers(g.ID) {
			uncommitted = append(uncommitted, g.ID)
		}
		hasInternal, hasReturned := selectOffsetsOf(f, g, topics, isSpelledOut[g.ID])
		if hasInternal {
			own = append(own, g.ID)
		}
		if hasReturned {
			foreign = append(foreign, g.ID)
		}
	}
	if isLeftOut := scope.Of(f.Model).IsLeftOut; isLeftOut != nil {
		f.GroupPartitions = slices.DeleteFunc(f.GroupPartitions, isLeftOut)
	}
	opposite := f.ReverseFlow()
	isOppositeSelected := opposite != nil && opposite.IsSelected()
	isWorkerNamed := slices.ContainsFunc(workers, func(id string) bool { return isSpelledOut[id] })
	add := func(ids []string, entry finding.SkippedGroups) {
		f.SkippedGroups = flow.AppendSkipped(f.SkippedGroups, f, ids, entry)
	}
	add(excluded, finding.SkippedGroups{Reason: "excluded by the default groups.exclude", Filter: finding.DefaultGroupFilter})
	add(running, finding.SkippedGroups{Reason: "running on a replicated topic, but excluded by groups or groups.exclude", Filter: finding.GroupFilterOfRunning})
	add(filtered, finding.SkippedGroups{Reason: "excluded by groups or groups.exclude", Filter: finding.GroupFilter})
	add(slices.Collect(maps.Keys(f.IgnoredGroups)), finding.SkippedGroups{Reason: "ignored in .mm2doctor.yaml", Filter: finding.IgnoreEntryFilter})
	add(departed, groupsOfOtherClusters(f))
	add(workers, finding.SkippedGroups{Reason: "Connect workers and other non-consumer groups", IsDetail: !isWorkerNamed})
	add(typed, finding.SkippedGroups{Reason: "share and streams groups, which MirrorMaker 2 does not see"})
	add(uncommitted, finding.SkippedGroups{Reason: "members but no commit on " + f.Source + ", so no offset to fail over with"})
	add(own, finding.SkippedGroups{Reason: "offsets for Kafka's and MirrorMaker 2's internal topics, or topics named like them, " +
		"which are checked only for groups named with --group"})
	add(foreign, finding.SkippedGroups{
		Reason:   "their offsets in topics that came from " + f.Target + ", which this flow does not replicate back",
		IsDetail: isOppositeSelected,
	})
	add(f.GroupsOfBoth, finding.SkippedGroups{Reason: "groups that run on both clusters by design"})
	if !isOppositeSelected {
		add(f.GroupsOfTarget, finding.SkippedGroups{Reason: "groups that live on " + f.Target})
	}
}

func runsOnReplicatedTopic(f *flow.Flow, group string) bool {
	isReplicated := func(p snapshot.SharePosition) bool { return f.IsReplicatedTopic(p.Topic) }
	sharesReplicatedTopic := slices.ContainsFunc(flow.LookupGroup(f.Src, group).OrZero().SharePositions.OrZero(), isReplicated)
	return f.Src.GroupHasMembers(group) && (f.ConsumesSourceTopic(group, f.IsReplicatedTopic) || sharesReplicatedTopic)
}

// ignoredGroups returns the operator's reason for each group that is left out of the verdict.
func ignoredGroups(f *flow.Flow, groups []snapshot.Group) map[string]string {
	s := scope.Of(f.Model)
	if s.ReasonToIgnore == nil {
		return nil
	}
	reasons := map[string]string{}
	for i := range groups {
		g := &groups[i]
		if reason := s.ReasonToIgnore(f.Name(), g.ID); reason != "" && s.MayDoWithout(f, g.ID) && !flow.IsDeadGroupWithoutOffsets(g) {
			reasons[g.ID] = reason
		}
	}
	return reasons
}

// isEndedConsoleConsumer reports whether a group is what kafka-console-consumer.sh leaves until the broker's next cleanup, as in
// the scripts of fixes. It has nothing that a failover could lose.
func isEndedConsoleConsumer(f *flow.Flow, g *snapshot.Group) bool {
	hasNoOffsets := !g.Offsets.Unknown() && len(g.Offsets.OrZero()) == 0
	return kafka.IsConsoleConsumer(g.ID) && hasNoOffsets && !f.Src.GroupHasMembers(g.ID)
}

// selectOffsetsOf adds a group's offsets in the selected topics, and reports which kinds of topics it has omitted. A group
// that --group names exactly is also checked on internal topics.
func selectOffsetsOf(f *flow.Flow, g *snapshot.Group, topics []flow.NamePattern, isNamed bool) (omitsInternal, omitsReturned bool) {
	offsets, state := g.Offsets.Get()
	if state == snapshot.Unknown {
		f.GroupPartitions = append(f.GroupPartitions, f.ResolveGroupPartition(g.ID, "", -1))
		return false, false
	}
	mayFailOver := sync.OnceValue(func() bool { return residence.MayFailOverToOrigin(f, g.ID) })
	var inScope, cameBack, hasOrigin, isInternal bool
	for n, o := range offsets {
		if beginsTopic := n == 0 || o.Topic != offsets[n-1].Topic; beginsTopic {
			inScope = len(topics) == 0 || flow.AnyMatch(topics, o.Topic)
			cameBack, isInternal = f.IsReplicatedFromTarget(o.Topic), f.IsKafkaOrMM2InternalTopic(o.Topic)
			_, hasOrigin = f.EffectiveReplicationPolicy().OriginOn(f.Target, o.Topic)
		}
		switch {
		case !inScope:
		case hasOrigin && !isInternal && o.Offset >= 0 && mayFailOver():
			f.ReturnedPartitions = append(f.ReturnedPartitions, flow.ReturnedPartition{Row: f.ResolveGroupPartition(g.ID, o.Topic, o.Partition)})
		case cameBack:
			omitsReturned = true
		case isInternal && (!isNamed || strings.HasPrefix(o.Topic, "__")):
			omitsInternal = true
		default:
			f.GroupPartitions = append(f.GroupPartitions, f.ResolveGroupPartition(g.ID, o.Topic, o.Partition))
		}
	}
	return omitsInternal, omitsReturned
}

// ExcludedConsumers returns the groups that consume a replicated topic, and that the user's group filter excludes
// although they have not moved. It returns nothing if the user has named the groups to check, or the flow syncs none.
func ExcludedConsumers(f *flow.Flow) (ids []string) {
	if f.SelectedByFlag.Groups || f.SelectedByFlag.Topics || !residence.JudgesOffsets(f) {
		return nil
	}
	isReplicated := func(o snapshot.CommittedOffset) bool { return f.IsReplicatedTopic(o.Topic) }
	for _, g := range f.Src.Groups().OrZero() {
		if f.IsExcludedByUser(g.ID) && f.IsGroupSelected(g.ID) && slices.ContainsFunc(g.Offsets.OrZero(), isReplicated) && !residence.HasFinishedMove(f, g.ID) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

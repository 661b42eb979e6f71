package detect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/checkpoints"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// checkExpectations reports each group or topic under `expect` in .mm2doctor.yaml that is not replicated from the active cluster. It
// ignores names that do not match --group and --topic.
func (d *detector) checkExpectations(want lint.Expectations, groups, topics []flow.NamePattern) {
	if d.lacksFlowFromActiveSide(want) {
		d.reportNoFlowFrom(want.ActiveCluster)
	}
	from := slices.DeleteFunc(slices.Clone(d.model.Flows), func(f *flow.Flow) bool { return !want.Along(f.Source, f.Moves).MayApply() })
	expectedGroups := filterByPatterns(expandPatterns(want.Groups, from, groupIDs), groups)
	expectedTopics := filterByPatterns(expandPatterns(want.Topics, from, sourceTopicNames), topics)

	first := len(d.Found)
	for _, f := range from {
		own := want.Along(f.Source, f.Moves)
		names := slices.DeleteFunc(slices.Clone(expectedGroups), func(id string) bool { return !own.AppliesToGroup(id) })
		present := d.filterOnSource(f, from, names, groupIDs, d.checkGroupExists)
		if len(groups) == 0 { // with --group, excluded groups have already been reported (MM2D-203)
			d.addUnmetExpectation(codes.GroupFilteredOut, f, checkpoints.FindExcludedGroups(f, present))
		}
		for _, group := range present {
			d.checkExpectedGroup(f, group, want.ActiveCluster != "")
		}

		names = slices.DeleteFunc(slices.Clone(expectedTopics), func(name string) bool { return !own.AppliesToTopic(name) })
		present = d.filterOnSource(f, from, names, sourceTopicNames, d.checkTopicExists)
		d.addUnmetExpectation(codes.GroupTopicFilteredOut, f, checkpoints.FindExcludedTopics(f, present))
		for _, topic := range present {
			d.checkExpectedTopic(f, topic)
		}
	}
	for _, c := range d.Found[first:] {
		c.Finding.Cause = "listed under `expect`, but " + c.Finding.Cause
	}
}

// lacksFlowFromActiveSide reports whether no flow of the deployment replicates from `expect.activeSide`, although the
// history has not taken the groups away from there.
func (d *detector) lacksFlowFromActiveSide(want lint.Expectations) bool {
	if want.ActiveCluster == "" || len(d.model.Flows) == 0 || len(d.model.Snap.Scope.Flows) > 0 {
		return false
	}
	return !slices.ContainsFunc(d.model.AllFlows, func(f *flow.Flow) bool {
		return f.Source == want.ActiveCluster || f.Moves != nil && want.AreAllAmong(f.Moves.Returned)
	})
}

// expandPatterns expands wildcard patterns to the matching names. A pattern without a match is kept, to be reported as missing.
func expandPatterns(wanted []string, among []*flow.Flow, listed func(*flow.Flow) []string) (names []string) {
	for _, text := range wanted {
		before := len(names)
		if patterns, _ := flow.CompilePatterns([]string{text}); len(patterns) > 0 && strings.ContainsAny(text, "*?") {
			for _, f := range among {
				names = append(names, filterByPatterns(listed(f), patterns)...)
			}
		}
		if len(names) == before {
			names = append(names, text)
		}
	}
	return sorted.Set(names)
}

func filterByPatterns(names []string, scope []flow.NamePattern) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return len(scope) > 0 && !slices.ContainsFunc(scope, func(p flow.NamePattern) bool { return p.Matches(name) })
	})
}

// filterOnSource returns the names that exist on f's source cluster. It calls miss for each name that is on no given flow's source.
func (d *detector) filterOnSource(f *flow.Flow, among []*flow.Flow, names []string, listed func(*flow.Flow) []string,
	miss func(*flow.Flow, flow.NamePattern)) (present []string) {
	if len(names) == 0 {
		return nil
	}
	sortedNames := map[*flow.Flow][]string{}
	for _, other := range among {
		sortedNames[other] = sorted.Set(listed(other))
	}
	for _, name := range names {
		has := func(f *flow.Flow) bool {
			_, isListed := slices.BinarySearch(sortedNames[f], name)
			return isListed
		}
		if has(f) {
			present = append(present, name)
		} else if !slices.ContainsFunc(among, has) {
			miss(f, flow.NamePattern{Text: name, Matches: func(other string) bool { return other == name }})
		}
	}
	return present
}

// checkExpectedGroup reports an expected group that passes the filters but has no offset to translate, or has members on the standby cluster.
func (d *detector) checkExpectedGroup(f *flow.Flow, group string, runsOnSource bool) {
	if filter := f.GroupFilterDecision(group); filter.Known && !filter.Passes {
		return
	}
	isFollowed := func(f *flow.Flow) bool {
		g := f.Src.Group(group)
		isUnread := g != nil && g.UsesConsumerProtocol() && !g.IsShareOrStreams() && g.Offsets.Unknown()
		mayPass := func(row flow.GroupPartition) bool {
			return row.PassesCheckpointFilters().ValueOr(true) || standing.RowOf(row).Exclusion == standing.LacksOnlyCheckpoints // MM2D-204 reports the latter
		}
		return isUnread || slices.ContainsFunc(f.PartitionsOfGroup(group), mayPass)
	}
	followed := isFollowed(f) || !runsOnSource && slices.ContainsFunc(d.model.Flows, isFollowed)
	fd := &finding.Finding{Subject: finding.Subject{Group: group}}
	switch {
	case runsOnSource && f.Dst.GroupHasMembers(group):
		fd.Cause = fmt.Sprintf("group %s has members on %s, but the active side is %s", group, f.Target, f.Source)
		fd.Consequence = "MirrorMaker 2 does not commit offsets for a group that has members on the target."
		fd.ConfirmCommands = []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, group)}
		fixes := repair.KafkaFix(fmt.Sprintf("Stop its consumers on %s. If it has failed over, set activeSide: %[1]s.", f.Target), repair.NextCommitWaitMs(f))
		fixes[0].Effects = repair.OnGroups(gate.Stop, f.Target, group)
		if r := standing.GroupOf(f, group); r.Assigned.Home.Includes(standing.OnTarget) {
			text := fmt.Sprintf("Set activeSide: %s, or remove the group from the expected ones: %s.", f.Target, r.Describe(f))
			fixes = repair.KafkaFix(text, repair.NextCommitWaitMs(f))
		}
		d.addUnmetExpectation(codes.GroupActiveOnTarget, f, check.Prebuilt(fd, fixes))
	case !followed && !f.SelectedByFlag.Topics:
		fd.Cause = fmt.Sprintf("group %s has no committed offset on %s that MirrorMaker 2 translates", group, f.Source)
		fd.Consequence = "On " + f.Target + ", auto.offset.reset decides where its consumers start."
		fd.ConfirmCommands = []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, group)}
		text := "Make sure that it is a consumer group that commits offsets, and that its topics are replicated."
		d.addUnmetExpectation(codes.GroupNeverCommitted, f, check.Prebuilt(fd, repair.KafkaFix(text, 0)))
	}
}

// checkExpectedTopic reports an expected topic that has no target topic. The regular checks cover only topics that a group consumes.
func (d *detector) checkExpectedTopic(f *flow.Flow, topic string) {
	filter := f.CheckpointTopicFilterDecision(topic)
	if filter.Known && !filter.Passes || !f.Dst.LookupTopic(f.TargetTopicName(topic)).Absent() {
		return
	}
	if f.ConnectorJustStarted(flow.SourceConnectorClass) {
		d.skip(&check.Check{Code: codes.TopicNotReplicated}, flow.CheckSubject{Flow: f, Topic: topic},
			&snapshot.UnknownReason{Code: snapshot.ReasonNoOrigin, Why: "MirrorMaker 2 has just started and has not replicated the expected topic " + topic + " yet"})
		return
	}
	fd := &finding.Finding{
		Subject:     finding.Subject{Topic: topic},
		Cause:       fmt.Sprintf("%s has no target topic %s for topic %s", f.Target, f.TargetTopicName(topic), topic),
		Consequence: "Neither the records nor the offsets of this topic are on " + f.Target + ".",
	}
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, f.TargetTopicName(topic), "that the target topic does not exist"))
	text := "Wait for one topic refresh, then check " + repair.DeploymentPhrasesFor(f).LogLocation +
		" for errors about this topic."
	d.addUnmetExpectation(codes.TopicNotReplicated, f, check.Prebuilt(fd, repair.MM2Fix(text, f.TopicDiscoveryDeadlineMs())))
}

// reportNoFlowFrom reports that no flow replicates from the cluster named in `expect.activeSide`. If that cluster is not a target either,
// the `expect` section may be meant for another deployment, so the report only lists it as not checked.
func (d *detector) reportNoFlowFrom(active string) {
	i := slices.IndexFunc(d.model.Flows, func(f *flow.Flow) bool { return f.Target == active })
	if i < 0 {
		d.NotChecked = append(d.NotChecked, finding.NotChecked{Check: groupNotOnSource.Code.String(),
			Why: fmt.Sprintf("`expect` was not applied: its activeSide, %s, is not one of these clusters", active)})
		return
	}
	f := d.model.Flows[i]
	fd := &finding.Finding{
		Slug:        slugs.FlowNotEnabled,
		Subject:     finding.Subject{Cluster: active},
		Cause:       fmt.Sprintf("`expect` names %s as the active side, but no flow in this run replicates from it", active),
		Consequence: "The offsets of its groups are not on any other cluster.",
	}
	text := fmt.Sprintf("Run a flow %s->%s, or correct activeSide.", active, f.Source)
	d.addUnmetExpectation(codes.FlowNotFound, f, check.Prebuilt(fd, repair.MM2Fix(text, 0)))
}

// addUnmetExpectation adds an error about an entry under `expect` in .mm2doctor.yaml, unless p is nil or a check has
// already reported that error.
func (d *detector) addUnmetExpectation(code finding.Code, f *flow.Flow, p check.Problem) {
	if p == nil {
		return
	}
	subject := p.Finding().Subject
	isSameError := func(c Found) bool {
		other := c.Finding.Subject
		hasSameSubject := (subject.Group == "" || other.Group == subject.Group) && (subject.Topic == "" || other.Topic == subject.Topic)
		return c.Finding.Code == code && c.Finding.Severity == finding.Error && c.Subject.Flow == f && hasSameSubject
	}
	if slices.ContainsFunc(d.Found, isSameError) {
		return
	}
	granularity := finding.PerGroup
	if subject.Group == "" {
		granularity = finding.PerTopic
	}
	c := &check.Check{Code: code, Granularity: granularity, SplitBy: granularity}
	fd := d.add(c, flow.CheckSubject{Flow: f, Group: subject.Group, Topic: subject.Topic}, p)
	fd.Severity, fd.Kind = finding.Error, KindExpected
}

// KindExpected marks the findings about an entry under `expect`.
const KindExpected = "expected"

package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file says what a plan covers, and what is wrong with its selection.

const (
	scopeOfPositions   = "only the offsets given with --position"
	scopeOfOffsetsFile = "only the rows of the offsets file"
)

// describeScope returns the rule by which the plan's groups and topics were selected, as the plan shows it.
func (p *drafter) describeScope() string {
	rule := p.describeSelectedGroups()
	if len(p.sel.Topics) > 0 {
		rule += ", topics selected by --topic (" + strings.Join(p.sel.Topics, ", ") + ")"
	}
	if !p.from.GroupsComplete.OrZero() && p.from.ListGroupsError() == nil && !p.mayLackHiddenGroups() { // that has a caveat
		rule += "; groups on " + p.from.Alias + " that are hidden by ACLs are not included"
	}
	return rule
}

func (p *drafter) describeSelectedGroups() string {
	switch {
	case len(p.sel.Groups) > 0:
		return "selected by --group (" + strings.Join(p.sel.Groups, ", ") + ")"
	case p.sel.NoMirrorMaker:
		return "all groups with commits on topics that have a target topic"
	case p.sel.Options.AllGroups:
		return "--all-groups: all groups with commits on replicated topics"
	case p.unknownFilter != nil:
		return fmt.Sprintf("all groups with commits on replicated topics, because the group filter of %s is unknown (%s)",
			p.flow.Name(), p.unknownFilter.Why)
	}
	return "groups that pass the filters of " + p.flow.Name() + " and have commits on replicated topics"
}

func (p *drafter) describeScopeOfLostSource() string {
	return fmt.Sprintf("%s; %s is assumed lost: source offsets are the latest found in the state file, snapshot and checkpoints%s",
		p.describeScope(), p.from.Alias, p.unreadCheckpointsClause())
}

// unreadCheckpointsClause returns a clause to append to a message if the checkpoints could not be read, or else "".
func (in *inputs) unreadCheckpointsClause() string {
	if !in.flow.CheckpointSummary.Unknown() {
		return ""
	}
	return fmt.Sprintf("; checkpoints could not be read (%s)", in.flow.CheckpointSummary.Reason())
}

// exclusionTexts describes each reason for omitting groups or offsets. describeExcludedTopics has those for topics.
var exclusionTexts = map[exclusionKind]string{
	nonConsumerGroup:         "Connect workers and other non-consumer groups",
	consoleConsumer:          "console consumers",
	residentGroup:            "groups that live on the target",
	ignoredGroup:             "share and streams groups that cannot be set, and that an ignore entry accepts",
	filteredGroup:            "excluded by groups or groups.exclude",
	groupFilteredByDefault:   "excluded by the default value of groups.exclude",
	groupWithoutOffsets:      "groups without committed offsets",
	groupWithoutSavedOffsets: "groups without saved offsets",
	groupMissingFromState:    "excluded when the state file was written, so it has no offsets for them",
	negativeOffset:           "partitions with a negative committed offset, which means no offset",
	unselectedLine:           "rows of the file not selected by --group",
	foreignCheckpoint:        "checkpoints for topics whose names do not match this flow's replication policy",
}

// describeExclusion returns a phrase for what e omits from the plan, such as "commits on topics without records".
func (in *inputs) describeExclusion(e exclusion) string {
	if text, exists := exclusionTexts[e.kind]; exists {
		return text
	}
	return "commits on " + in.describeExcludedTopics(e)
}

func (in *inputs) describeExcludedTopics(e exclusion) string {
	switch from, to := in.from.Alias, in.to.Alias; e.kind {
	case unselectedTopic:
		return "topics not selected by --topic"
	case internalTopic:
		return "internal topics of Kafka and MirrorMaker 2"
	case emptyTopic:
		return "topics without records"
	case topicFromTarget:
		return fmt.Sprintf("topics replicated from %s, which are translated back with --flow %s:%s --reverse", to, to, from)
	case topicOfOtherFlow:
		return "topics replicated by another flow (" + e.flow + "), for which no topic was found on " + to
	case topicOfOtherPart:
		return "topics that the group reads for another cluster than " + from
	case filteredTopic:
		return "topics that MirrorMaker 2's topic filters exclude"
	case topicNotReplicatedBack:
		return "topics that the filters of " + e.flow + " exclude from being replicated back"
	default:
		return "topics without a target topic on " + to
	}
}

// exclusionsAsListed returns the exclusions that apply, in alphabetical order.
func (p *drafter) exclusionsAsListed() []exclusion {
	return slices.SortedFunc(maps.Keys(p.exclusions), func(a, b exclusion) int {
		return cmp.Compare(p.describeExclusion(a), p.describeExclusion(b))
	})
}

func (n noSuchGroup) describe(d *Draft) message {
	if hasOnlyCheckpoints := d.sel.SourceLost && d.sel.State == nil && d.sel.SavedSnapshot == nil; hasOnlyCheckpoints {
		return message{
			subject: finding.Subject{Group: n.pattern},
			reason:  fmt.Sprintf("--group %s matches no group that has a checkpoint on %s", n.pattern, d.to.Alias),
			fix:     advise("check the name. Without a checkpoint, its offsets on %s are unknown: set your own with %s", d.from.Alias, ownOffsets),
		}
	}
	reason := fmt.Sprintf("--group %s matches no group on %s", n.pattern, d.from.Alias)
	if !d.from.GroupsComplete.OrZero() {
		reason += fmt.Sprintf(", among those that could be listed (%s)", cmp.Or(d.from.GroupsComplete.Reason(), notAsked))
	}
	if g := d.to.Group(n.pattern); flow.IsLiteralPattern(n.pattern) && g != nil && !flow.IsDeadGroupWithoutOffsets(g) {
		reason += fmt.Sprintf("; a group of that name exists on %s, but offsets are not translated from there", d.to.Alias)
	}

	guess := didYouMean(d.from.Groups().OrZero(), func(g snapshot.Group) string { return g.ID }, n.pattern)
	if strings.Contains(n.pattern, ",") {
		guess += "repeat --group for each group, or "
	}
	return message{
		subject: finding.Subject{Group: n.pattern},
		reason:  reason,
		fix:     advise("%scheck the name: diagnose -v, with the same input, lists the groups", guess),
	}
}

func (n noSuchTopic) describe(d *Draft) message {
	return message{
		subject: finding.Subject{Topic: n.pattern},
		reason:  fmt.Sprintf("--topic %s matches no topic on %s", n.pattern, d.from.Alias),
		fix: advise("%suse the name as it appears on %s; mm2doctor diagnose --topic shows the command that lists the topics",
			d.didYouMeanTopic(n.pattern), d.from.Alias),
	}
}

func (in *inputs) didYouMeanTopic(typed string) string {
	return didYouMean(in.from.Topics.OrZero(), func(t snapshot.Topic) string { return t.Name }, typed)
}

func (u unusedGroupMap) describe(d *Draft) message {
	return d.unusedMap(u.group, fmt.Sprintf("--group-map %s=%s: this plan has no group %s with committed offsets on %s",
		u.group, d.sel.GroupMap[u.group], u.group, d.from.Alias))
}

func (u unusedTopicMap) describe(d *Draft) message {
	return d.unusedMap(u.topic, fmt.Sprintf("--topic-map %s=%s: no group in this plan has a committed offset in topic %s on %s",
		u.topic, d.sel.TopicMap[u.topic], u.topic, d.from.Alias))
}

// unusedMap returns the message for an entry of --group-map or --topic-map that applies to nothing in the plan.
func (d *Draft) unusedMap(name, reason string) message {
	return message{
		subject: finding.Subject{Group: name},
		reason:  reason,
		fix:     advise("use the name as it appears on %s", d.from.Alias),
	}
}

func (u unreplicatedTopics) describe(d *Draft) message {
	reason := fmt.Sprintf("--topic %s: offsets in %s are not translated: %s",
		u.pattern, abbreviatedList(u.topics), d.whyNotReplicated(u.first))
	fix := d.adviseOnUnreplicated(u.first.topic)
	return message{reason: reason, fix: fix}
}

func (t topicsOfFilteredGroups) describe(d *Draft) message {
	reason := fmt.Sprintf("--topic %s: offsets in %s are not translated: the group filter of %s excludes %s",
		t.pattern, abbreviatedList(t.topics), d.flow.Name(), abbreviatedList(t.groups))
	fix := advise("select the groups with %s, or use %s", option.Group, option.AllGroups)
	return message{reason: reason, fix: fix}
}

func (u unconsumedTopics) describe(d *Draft) message {
	reason := fmt.Sprintf("--topic %s: none of the selected groups has a committed offset in %s on %s",
		u.pattern, abbreviatedList(u.topics), d.from.Alias)
	fix := advise("-v lists the excluded groups; %s translates an offset that belongs to no group", option.Position)
	return message{reason: reason, fix: fix}
}

func (g groupInUnreplicatedTopics) describe(d *Draft) message {
	reason := fmt.Sprintf("the offsets of group %s in %s are not translated, because %s",
		g.pattern, abbreviatedList(g.topics), d.whyNotReplicated(g.first))
	fix := d.adviseOnUnreplicated(g.first.topic)
	return message{reason: reason, fix: fix}
}

func (o omittedBacklog) describe(d *Draft) message {
	reason := fmt.Sprintf("group %s has a lag of %s in %s, which is not replicated. It has committed their input, so those records may be lost on %s",
		o.group, count(int(o.Offsets), "offset"), abbreviatedList(o.Topics), d.to.Alias)
	fix := advise("let the application consume its repartition topics to their end on %s, and plan again", d.from.Alias)
	return message{reason: reason, fix: fix}
}

func (g groupOutOfScope) describe(d *Draft) message {
	reason := fmt.Sprintf("--group %s: no offsets are translated; not in scope: %s", g.pattern, d.describeExclusion(g.exclusion))
	fix := advise("check the name: diagnose -v, with the same input, lists the groups and their topics")
	return message{reason: reason, fix: fix}
}

func (u unlistedGroups) describe(d *Draft) message {
	reason := fmt.Sprintf("not all groups on %s are in this plan: a broker did not list the groups it coordinates (%s)",
		d.from.Alias, d.from.ListGroupsError())
	if shown := u.checkpointed[:min(maxListed, len(u.checkpointed))]; len(shown) > 0 {
		reason += fmt.Sprintf("; MirrorMaker 2 has checkpoints for %s, which were not listed", strings.Join(shown, ", "))
	}
	if more := len(u.checkpointed) - maxListed; more > 0 {
		reason += fmt.Sprintf(" (and for %s more)", finding.FormatCount(more))
	}
	return message{
		reason: reason,
		fix:    advise("plan again when that broker is reachable, or specify the groups: %s NAME looks up each one directly", option.Group),
	}
}

func (n nothingSaved) describe(d *Draft) message {
	var m message
	m.fix = advise("provide what was saved while %s was reachable (%s FILE, a snapshot), or set your own offsets with %s",
		d.from.Alias, option.State, ownOffsets)
	switch {
	case n.hasResidents:
		m.reason = fmt.Sprintf("all groups with saved offsets from %s live on %s", d.from.Alias, d.to.Alias)
		m.fix = advise("name a group with %s if it must fail over all the same; for other groups, %s", option.Group, m.fix)
	case len(n.foreignTopics) > 0:
		m.reason = fmt.Sprintf("the checkpoints of %s are for topics such as %s, whose names do not match this flow's "+
			"replication policy: they were written under a different policy", d.flow.Name(), n.foreignTopics[0])
		m.fix = advise("provide the configuration that sets the policy (mm2.properties with replication.policy.class) " +
			"instead of only addresses")
	default:
		m.reason = fmt.Sprintf("no saved offsets from %s were found in the checkpoints of %s, a state file or a snapshot%s",
			d.from.Alias, d.flow.Name(), d.unreadCheckpointsClause())
	}
	return m
}

func (m mayBeSourceOffsets) describe(*Draft) message { return *m.shared }

func (u untranslatedRows) describe(d *Draft) message {
	verb := "are"
	if len(u.rows) == 1 {
		verb = "is"
	}
	reason := fmt.Sprintf("the rows of %s would be set on %s untranslated, and %s %s not what "+
		"mm2doctor would set. If they are offsets on %s, %s", option.FromFile, d.to.Alias, count(len(u.rows), "offset"), verb,
		d.from.Alias, u.describeSkipped(d))
	fix := advise("%s. If they are offsets on %s, add %s", u.adviseTranslating(d), d.to.Alias, option.TargetOffsets)
	return message{reason: reason, fix: fix}
}

func (u untranslatedRows) describeSkipped(d *Draft) string {
	subject := "the groups"
	if groups := u.groups(); len(groups) == 1 {
		subject = "group " + groups[0].group.TargetGroup
	}
	records := count(u.maxSkipped, "record")
	switch {
	case u.maxSkipped == 0 && u.hasUncounted:
		return subject + " may start at the wrong records"
	case u.maxSkipped == 0:
		return subject + " would skip nothing, but may get duplicates"
	case u.minSkipped == 0:
		records = "up to " + records
	case u.minSkipped < u.maxSkipped:
		records = finding.FormatCount(int(u.minSkipped)) + "-" + records
	}
	text := subject + " would skip " + records
	if x := u.example; x != nil {
		text += fmt.Sprintf(": offset %d of %s on %s is %d on %s", *x.override, x.row.SourcePartition(), d.from.Alias, u.translation, d.to.Alias)
	}
	return text
}

// adviseTranslating gives the flags for the first group. They cover all of its rows, since a file has only one meaning.
func (u untranslatedRows) adviseTranslating(d *Draft) advice {
	const maxPositions = 8
	groups := u.groups()
	var positions []string
	for _, x := range groups[0].rows {
		if x.override != nil {
			positions = append(positions, fmt.Sprintf("%s:%d=%d", x.row.Topic, x.row.Partition, *x.override))
		}
	}
	list, rest := strings.Join(positions, ","), ""
	if len(positions) > maxPositions {
		list = "LIST"
		rest = fmt.Sprintf(", where LIST has all %s of the group, as in %s", count(len(positions), "row"), strings.Join(positions[:2], ","))
	}
	if len(groups) > 1 {
		rest += ". Do the same for each other group in the file"
	}
	replaced := advise("%s", option.FromFile)
	if len(d.sel.Groups) > 0 {
		replaced = advise("%s and %s", option.FromFile, option.Group)
	}
	return advise("if they are offsets on %s, have them translated: replace %s with %s %s %s %s%s", d.from.Alias, replaced,
		option.Group, finding.ShellQuote(groups[0].group.TargetGroup), option.Position, list, rest)
}

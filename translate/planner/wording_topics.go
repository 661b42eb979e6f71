package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
)

// This file has the messages about the problems of finding a topic or a partition on the target.

func (u unknownTargetName) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("the name of the target topic for %s is unknown: the replication policy is a custom one", u.topic),
		fix:    advise("specify it: %s %s=NAME", option.TopicMap, u.topic),
	}
}

func (l localTopic) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("%s is a local topic of %s, and no flow replicates it back to %s", l.topic, d.from.Alias, d.to.Alias),
		fix: advise("replicate it (with a flow %s->%s) before the application fails back, or %s",
			d.from.Alias, d.to.Alias, d.adviseOmittingTopic()),
	}
}

func (n noTargetPartition) describe(d *Draft) message {
	r := n.row
	cause := "there is no topic " + r.TargetTopic
	if topic, exists := d.to.LookupTopic(r.TargetTopic).Value(); exists {
		cause = r.TargetTopic + " has " + count(len(topic.Partitions), "partition")
	}
	fix := advise("%s. To continue without this topic, %s", d.adviseOnUnreplicated(r.Topic), d.adviseOmittingTopic())
	if d.sel.pairsByContent() {
		fix = advise("add the partition to the target topic and let the replicator fill it; or %s", d.adviseOmittingTopic())
	}
	return message{
		reason: fmt.Sprintf("%s has no target partition on %s, because %s", r.SourcePartition(), d.to.Alias, cause),
		fix:    fix,
	}
}

func (p positionNotReplicated) describe(d *Draft) message {
	return message{
		reason: d.whyNotReplicated(p.topicRoute),
		fix:    advise("%s%s", adviseMapping(p.topic), d.byContentHint()),
	}
}

func (n noPartitionForLine) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("line %d: there is no %s-%d on %s", n.line.Line, n.line.Topic, n.line.Partition, d.to.Alias),
		fix:    advise("the file must use the topic names on %s: correct it, or use %s", d.to.Alias, option.TopicMap),
	}
}

func (u unknownPartitionForLine) describe(d *Draft) message {
	what := fmt.Sprintf("line %d: whether %s-%d exists on %s", u.line.Line, u.line.Topic, u.line.Partition, d.to.Alias)
	return cannotDetermine(what, u.reason)
}

// whyNotReplicated says why a source topic has no target topic: the source topic is excluded, or the target topic could
// not be determined or does not exist.
func (d *Draft) whyNotReplicated(t topicRoute) string {
	missing := t.route.target
	switch {
	case t.route.exclusion.kind == topicWithoutTarget && !d.sel.pairsByContent():
		missing, _ = d.flow.GuessTargetTopic(t.topic)
	case t.route.isExcluded():
		return t.topic + " is one of the " + d.describeExcludedTopics(t.route.exclusion)
	case t.route.problem != nil:
		return t.route.problem.describe(d).reason
	}
	return fmt.Sprintf("MirrorMaker 2 does not replicate %s (there is no %s on %s)", t.topic, missing, d.to.Alias)
}

// adviseOnUnreplicated returns the next step for a source topic without a target topic.
func (d *Draft) adviseOnUnreplicated(topic string) advice {
	if d.sel.pairsByContent() {
		return adviseMapping(topic)
	}
	return advise("mm2doctor diagnose --topic %s shows why the topic is not replicated%s", topic, d.byContentHint())
}

func adviseMapping(topic string) advice {
	return advise("if it has a target topic, specify it: %s %s=NAME", option.TopicMap, topic)
}

// adviseOmittingTopic says how to plan without a topic: by omitting its --position offsets, or else with --topic.
func (d *Draft) adviseOmittingTopic() advice {
	if len(d.sel.GrouplessOffsets) > 0 {
		return advise("omit its offsets")
	}
	return advise("use %s to select only the other topics", option.Topic)
}

// byContentHint returns a sentence to append to advice, which suggests --by-content. It returns "" if topics are
// already paired by content, if the source is lost, or in a failback.
func (d *Draft) byContentHint() string {
	if d.sel.pairsByContent() || d.sel.SourceLost || d.sel.Reverse {
		return ""
	}
	return ". If another tool replicates the topic, translate --by-content finds the target topic by its records"
}

func (u unreadSample) describe(d *Draft) message {
	what := fmt.Sprintf("whether %s on %s is replicated from %s", cmp.Or(u.target.Topic, "a topic"), d.to.Alias, u.topic)
	return cannotDetermine(what, u.cause())
}

func (u unaffordableSample) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("the target topic for %s could not be confirmed: %s", u.topic, u.target.Failure.Reason),
		fix:    advise("raise %s, or plan fewer topics at a time with %s", option.ReadBudget, option.Topic),
	}
}

func (u unmatchedTopic) describe(d *Draft) message {
	sample := u.target
	m := message{
		reason: fmt.Sprintf("there is no proof that %s on %s is replicated from %s on %s: ",
			sample.Topic, d.to.Alias, u.topic, d.from.Alias),
		fix: advise("specify the target topic with %s %s=NAME, %s, or reprocess the whole topic with %s earliest",
			option.TopicMap, u.topic, d.adviseOmittingTopic(), option.Fallback),
	}
	switch {
	case u.matchesInSomeFields():
		m.reason += "the records match only in " + sample.MatchingFields.String()
		m.fix = advise("if the replicator changes the other fields, use %s %s", option.Match, sample.MatchingFields)
	case sample.TargetRecords == 0:
		m.reason += "it contains no records"
		m.fix = advise("wait until the replicator has written to it; or %s", m.fix)
	case sample.SourceRecords == 0:
		m.reason += fmt.Sprintf("%s contains no records on %s", u.topic, d.from.Alias)
	default:
		fields := cmp.Or(d.sel.Options.MatchFields, "key,value")
		m.reason += fmt.Sprintf("%s of %s sampled records match in %s",
			finding.FormatCount(sample.MatchingRecords), finding.FormatCount(sample.TargetRecords), fields)
	}
	return m
}

func (s sparseTarget) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("%s on %s contains only a few of the records of %s, like a retry or dead-letter topic",
			s.target.Topic, d.to.Alias, s.topic),
		fix: advise("if consumers should read it anyway, use %s %s=%s; otherwise %s",
			option.TopicMap, s.topic, s.target.Topic, d.adviseOmittingTopic()),
	}
}

func (s severalTargets) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("both %s and %s on %s contain the records of %s", s.first, s.second, d.to.Alias, s.topic),
		fix:    advise("specify the one that consumers will read: %s %s=%s", option.TopicMap, s.topic, s.first),
	}
}

func (o olderTarget) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("the records of %s on %s are older than the same records of %s on %s: source and target are probably swapped",
			o.target.Topic, d.to.Alias, o.topic, d.from.Alias),
		fix: advise("swap --source and --target; for a failback, or if the timestamps are not meaningful, use %s %s",
			option.Match, o.target.PreservedFields),
	}
}

func (t targetsAhead) describe(d *Draft) message {
	return message{
		topics: t.topics,
		reason: fmt.Sprintf("%s has newer records than %s in %s: producers already write there, or source and target are swapped",
			d.to.Alias, d.from.Alias, abbreviatedList(t.topics)),
		fix: advise("if the consumers are moving to %s, continue: they will consume these records; "+
			"otherwise swap --source and --target", d.to.Alias),
	}
}

func (u unpairedTopics) describe(d *Draft) message {
	reason := fmt.Sprintf("no target topic for %s was found on %s, by name or by content: those offsets are not translated",
		abbreviatedList(u.topics), d.to.Alias)
	if len(u.unreadable) > 0 {
		reason += "; the search could not read " + abbreviatedList(u.unreadable)
	}
	return message{
		topics: u.topics,
		reason: reason,
		fix:    advise("if there is one, specify it: %s %s=NAME", option.TopicMap, slices.Min(u.topics)),
	}
}

func (u unprovedMap) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("there is no proof that %s is replicated from %s: no offset was matched exactly there, "+
			"and MirrorMaker 2's own target topic has a different name", u.target, u.topic),
		fix: advise("check %s %s=%s; with %s, a sample of the records confirms or rejects the mapping",
			option.TopicMap, u.topic, u.target, option.ByContent),
	}
}

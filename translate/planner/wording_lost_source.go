package planner

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has the caveats and warnings of a plan for which only the checkpoints are left.

// ownTopicsCaveat is about the target's topics that have the names of the source's, whether they exist yet or not.
func (in *inputs) ownTopicsCaveat(kind plan.CaveatKind, subjects []plan.CaveatSubject) plan.Caveat {
	topics := in.to.Alias + "'s own " + listSubjects(subjects, byTopic)
	if kind == plan.CaveatMissingProducerTopics {
		topics = listSubjects(subjects, byTopic) + " (not on " + in.to.Alias + " yet)"
	}
	return caveat(kind, subjects, "in %s. To consume there, set auto.offset.reset=earliest, or use cutover", topics)
}

func (in *inputs) topicsWithoutCheckpointsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	onTarget := func(s plan.CaveatSubject) string { return in.flow.TargetTopicName(s.Topic) }
	return caveat(plan.CaveatTopicsWithoutOffsets, subjects,
		"in %s, where no group has a checkpoint. Consumers need auto.offset.reset=earliest there", listSubjects(subjects, onTarget))
}

// unmeasuredLossCaveat says what is known of the unreplicated records if their number was never measured.
func (d *Draft) unmeasuredLossCaveat() plan.Caveat {
	last := activity.LastReplication(d.flow).Report(d.flow)
	switch {
	case last == nil:
		return caveat(plan.CaveatUnknownDataLoss, nil, "it is unknown how many records on %s were never replicated", d.from.Alias)
	case last.What == finding.ActivityRecord:
		return caveat(plan.CaveatUnknownDataLoss, nil, "unknown; the replicated topics' newest record is %s old",
			finding.FormatAge(1000*last.AgeSeconds))
	}
	return caveat(plan.CaveatUnknownDataLoss, nil, "unknown; replication from %s was last seen about %s ago",
		d.from.Alias, finding.FormatAge(1000*last.AgeSeconds))
}

func (in *inputs) unsettledSurplusCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	counted := func(s plan.CaveatSubject) string {
		return finding.FormatCount(*s.Records) + " in " + in.flow.TargetTopicName(s.Topic)
	}
	return caveat(plan.CaveatUnsettledSurplus, subjects,
		"%s has extra records, at least %s. Groups skip them if another producer wrote them, and they are not repeats",
		in.to.Alias, listSubjects(subjects, counted))
}

var optionalReadNames = map[OptionalRead]string{
	Translation:       "the offset syncs or the records near them",
	Checkpoints:       "the checkpoints",
	MirrorMakerState:  "MirrorMaker 2's state",
	CommitTimes:       "the commit times",
	OtherFacts:        "other facts",
	LogVersions:       "topic IDs and leader epochs",
	FirstTimestamps:   "the timestamps of the first records",
	ActiveProducers:   "the list of producers",
	CheckpointHistory: "the earlier checkpoints",
	OffsetsByTime:     "offsets by timestamp",
	TargetRecords:     "records",
}

func (in *inputs) failedReadsCaveat(reads []FailedRead, topics []string) plan.Caveat {
	subjects := lists.Map(topics, func(topic string) plan.CaveatSubject { return plan.CaveatSubject{Topic: topic} })
	onTarget := func(s plan.CaveatSubject) string { return in.flow.TargetTopicName(s.Topic) }
	failures := lists.Map(reads, func(f FailedRead) string {
		return fmt.Sprintf("Reading %s failed: %s", optionalReadNames[f.Read], f.Reason)
	})
	return caveat(plan.CaveatFailedReads, subjects,
		"a sign of skipped records may have been missed in %s. %s", listSubjects(subjects, onTarget), strings.Join(failures, ". "))
}

func (n newerTopics) describe(*Draft) message {
	return message{
		topics: n.topics,
		reason: fmt.Sprintf("the offsets in %s may skip records: the first records are newer than the checkpoints, "+
			"as after a topic was recreated, and no other record was read", abbreviatedList(n.topics)),
		fix: adviseLogStartUnless("the topics were not recreated"),
	}
}

// adviseLogStartUnless limits --require-proof to the topics in doubt. Without the source, it would reject most other offsets too.
func adviseLogStartUnless(condition string) advice {
	return advise("if %s, use these offsets; otherwise translate these topics alone, with --topic and %s %s earliest",
		condition, option.RequireProof, option.Fallback)
}

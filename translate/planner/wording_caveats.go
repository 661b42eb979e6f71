package planner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// This file builds a plan's caveats: notes on what the plan omits or cannot know.

// caveat builds a caveat about subjects, the groups or topics concerned. The message is formatted as by fmt.Sprintf,
// and the command-line options among args are also listed in Caveat.Options.
func caveat(kind plan.CaveatKind, subjects []plan.CaveatSubject, format string, args ...any) plan.Caveat {
	text := advise(format, args...)
	return plan.Caveat{Kind: kind, Subjects: subjects, Message: text.text, Options: text.options}
}

func groupSubjects(ids []string) []plan.CaveatSubject {
	return lists.Map(slices.Sorted(slices.Values(ids)), func(id string) plan.CaveatSubject { return plan.CaveatSubject{Group: id} })
}

// listSubjects returns an abbreviated list of the subjects. name formats each one, and is one of the functions below.
func listSubjects(subjects []plan.CaveatSubject, name func(plan.CaveatSubject) string) string {
	return abbreviatedList(lists.Map(subjects, name))
}

func byGroup(s plan.CaveatSubject) string         { return s.Group }
func byTopic(s plan.CaveatSubject) string         { return s.Topic }
func byTopicAndGroup(s plan.CaveatSubject) string { return s.Topic + " for group " + s.Group }
func byPartition(s plan.CaveatSubject) string     { return fmt.Sprintf("%s-%d", s.Topic, s.Partitions[0]) }

// countRecords formats the sum of the subjects' Records, which must all be set, such as "12 records".
func countRecords(subjects []plan.CaveatSubject) string {
	return count(lists.Sum(subjects, func(s plan.CaveatSubject) int64 { return *s.Records }), "record")
}

// excludedGroupsCaveat lists the groups that the group filter has excluded.
func excludedGroupsCaveat(ids []string) plan.Caveat {
	return caveat(plan.CaveatExcludedGroups, groupSubjects(ids), "this plan excludes %s: %s. To include excluded groups, add %s",
		count(len(ids), "group"), abbreviatedList(ids), option.AllGroups)
}

// omittedGroupsCaveat gives each group with the code that keeps its offsets from being set.
func omittedGroupsCaveat(groups []plan.Group) plan.Caveat {
	ids := lists.Map(groups, func(g plan.Group) string { return g.Group })
	names := lists.Map(groups, func(g plan.Group) string { return fmt.Sprintf("%s (%s)", g.Group, g.RefusalCode) })
	return caveat(plan.CaveatIgnoredGroups, groupSubjects(ids), "offsets cannot be set for %s that .mm2doctor.yaml ignores: %s",
		count(len(ids), "group"), abbreviatedList(names))
}

func groupsMissingFromStateCaveat(ids []string) plan.Caveat {
	return caveat(plan.CaveatUnknownGroups, groupSubjects(ids),
		"the state file has no offsets for %s, which a filter excluded or which could not be translated. Set their offsets with %s",
		abbreviatedList(ids), ownOffsets)
}

// unknownGroupsCaveat takes the groups that are known to lack checkpoints. There may be more.
func unknownGroupsCaveat(ids []string) plan.Caveat {
	examples := "new ones, connect-*"
	if len(ids) > 0 {
		examples = abbreviatedList(ids) + "; also " + examples
	}
	return caveat(plan.CaveatUnknownGroups, groupSubjects(ids),
		"groups without checkpoints get no offsets (%s), and need auto.offset.reset=earliest", examples)
}

func (in *inputs) hiddenGroupsCaveat() plan.Caveat {
	return caveat(plan.CaveatUnknownGroups, nil,
		"groups may be missing, and would get no offsets: %s lists them all only to a principal with Describe on the cluster", in.from.Alias)
}

func (in *inputs) deletedGroupsCaveat(ids []string) plan.Caveat {
	return caveat(plan.CaveatDeletedGroups, groupSubjects(ids),
		"offsets of %s had been deleted or had expired on %s when it was last read. The plan has their earlier offsets, unverified. "+
			"If a group was to start again from the beginning, leave it out, and delete it on %s",
		abbreviatedList(ids), in.from.Alias, in.to.Alias)
}

func (in *inputs) residentsCaveat(ids []string) plan.Caveat {
	return caveat(plan.CaveatResidentGroups, groupSubjects(ids), "%s", DescribeResidents(in.flow, ids, in.sel.SourceLost))
}

// DescribeResidents returns a message that lists the residents ids: groups that the plan omits because they normally
// run on the target. If the source is lost, it adds which records a group misses if it ran on both clusters.
func DescribeResidents(f *flow.Flow, ids []string, isSourceLost bool) string {
	text := fmt.Sprintf("these groups live on %q, and are left out: %s", f.Target, strings.Join(ids, ", "))
	if !isSourceLost {
		return text
	}
	onBoth, unread := residentsOnBoth(f, ids)
	if len(onBoth) > 0 {
		text += fmt.Sprintf(". If %s also ran on %q, the records that were unconsumed there wait until it returns",
			abbreviatedList(onBoth), f.Source)
	}
	if len(unread) > 0 {
		text += fmt.Sprintf(", because the consumers on %q do not read %s", f.Target, abbreviatedList(unread))
	}
	return text + fmt.Sprintf(". If one belongs to %q and was started too early, name it with --group", f.Source)
}

// DescribeGroupsAway returns a caveat on the groups in ids that run on a cluster other than their home, the one to
// which the configuration or the history of moves assigns them. It returns nil if there are none.
func DescribeGroupsAway(f *flow.Flow, ids []string) *plan.Caveat {
	ids = slices.DeleteFunc(slices.Sorted(slices.Values(ids)), func(id string) bool {
		return !standing.GroupOf(f, id).IsAway() || f.Drills.Of(id).IsUnderWay()
	})
	if len(ids) == 0 {
		return nil
	}
	r := standing.GroupOf(f, ids[0])
	text := fmt.Sprintf("group %s: %s. With a drill's offsets, it would skip records at home. If it has moved, %s",
		ids[0], r.Describe(f), r.HowToAssign())
	if len(ids) > 1 {
		text += ". Also away from home: " + abbreviatedList(ids[1:])
	}
	return &plan.Caveat{Kind: plan.CaveatGroupsAway, Message: text, Subjects: groupSubjects(ids)}
}

func (in *inputs) streamsStateCaveat(ids []string, keepsTopicNames bool) plan.Caveat {
	return caveat(plan.CaveatStreamsState, groupSubjects(ids), "%s: %s", abbreviatedList(ids), in.describeStreamsState(keepsTopicNames))
}

func excludedTopicsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatExcludedTopics, subjects,
		"this plan omits the committed offsets in %s (-v shows why). Affected groups: %s",
		listSubjects(subjects, byTopic), listSubjects(subjects, byGroup))
}

func (in *inputs) uncommittedPartitionsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	var names []string
	partitions := 0
	for _, s := range subjects {
		partitions += len(s.Partitions)
		names = append(names, byTopicAndGroup(s))
	}
	return caveat(plan.CaveatUncommittedPartitions, subjects,
		"auto.offset.reset decides where a group starts in %s without a commit on the source (%s), "+
			"unless it has an offset on %s",
		count(partitions, "partition"), flow.JoinTruncated(sorted.Set(names), 2), in.to.Alias)
}

func (in *inputs) formerTopicsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatFormerTopics, subjects,
		"only %s has offsets in %s. They skip records if the group still reads there, as after it was deleted on %s; then delete them",
		in.to.Alias, listSubjects(subjects, byTopicAndGroup), in.from.Alias)
}

func (in *inputs) keptTopicsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatKeptTopics, subjects,
		"consumers of %s already read %s on %q, and keep their offsets there. They too must stop while the offsets are set, "+
			"since a broker accepts none for a group with members",
		listSubjects(subjects, byGroup), listSubjects(subjects, byTopic), in.to.Alias)
}

func (in *inputs) replayCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatUncommittedPartitions, subjects,
		"the plan starts from the beginning in %s with an offset on %s, but no commit on the source (%s)",
		count(len(subjects), "partition"), in.to.Alias, listSubjects(subjects, byTopicAndGroup))
}

// uncommittedRecordsCaveat says how many records the groups will consume or skip in partitions without a committed
// offset. Selection.Move must be set.
func (in *inputs) uncommittedRecordsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	effect := "start at the beginning of these partitions, and consume"
	if in.sel.Move.StartsAtEnd {
		effect = "start at the end of these partitions, and skip"
	}
	return caveat(plan.CaveatUncommittedPartitions, subjects,
		"there is no committed offset in %s (of %s). After the move, the groups %s up to %s",
		count(len(subjects), "partition"), listSubjects(subjects, byTopicAndGroup), effect, countRecords(subjects))
}

func (in *inputs) producerTopicsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	if in.sel.SourceLost {
		return in.ownTopicsCaveat(plan.CaveatProducerTopics, subjects)
	}
	return caveat(plan.CaveatProducerTopics, subjects,
		"auto.offset.reset decides where groups start in %s's own topics (%s). If producers will write there, use mm2doctor cutover",
		in.to.Alias, listSubjects(subjects, byTopic))
}

func (in *inputs) missingProducerTopicsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatMissingProducerTopics, subjects,
		"no offset can be set for %s, which %s does not have yet: if producers write there, auto.offset.reset applies",
		listSubjects(subjects, byTopic), in.to.Alias)
}

func (in *inputs) activeProducersCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatActiveProducers, subjects,
		"records were written to %s on %s within the last %s: producers may still be running",
		listSubjects(subjects, byTopic), in.from.Alias, finding.FormatAge(recentWrite))
}

func (in *inputs) unreplicatedCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	records, outcome := countRecords(subjects), "get them if replication catches up"
	if slices.ContainsFunc(subjects, func(s plan.CaveatSubject) bool { return s.Estimated }) {
		records = "about " + records
	}
	if in.sel.Reverse {
		outcome = "never get them unless they are replicated back"
	}
	return caveat(plan.CaveatUnreplicatedRecords, subjects,
		"%s at the end of %s only on %s: consumers on %s %s",
		records, listSubjects(subjects, byPartition), in.from.Alias, in.to.Alias, outcome)
}

// unknownLossCaveat says that the number of unreplicated records on a lost source is unknown, and gives the last known
// replication lag. measured has the partitions whose lag was ever measured, and at is the time (ms) of the oldest of
// those measurements.
func (d *Draft) unknownLossCaveat(measured []plan.CaveatSubject, at int64) plan.Caveat {
	if len(measured) == 0 {
		return d.unmeasuredLossCaveat()
	}
	lag := fmt.Sprintf("The last known replication lag was about %s at %s (%s ago)", countRecords(measured), formatTime(at), d.ageOf(at))
	if len(measured) < len(d.partitionEnds) {
		lag += fmt.Sprintf(", in %s of %s partitions", finding.FormatCount(len(measured)), finding.FormatCount(len(d.partitionEnds)))
	}
	return caveat(plan.CaveatUnknownDataLoss, measured, "it is unknown how many records on %s were never replicated. %s", d.from.Alias, lag)
}

// unreadRangesCaveat lists the topics that the read budget did not cover, and suggests a budget of neededBytes. offsets
// is the number of translated offsets that are affected.
func unreadRangesCaveat(topics []plan.CaveatSubject, offsets int, neededBytes int64, isTimeShort bool) plan.Caveat {
	var names []string
	for _, s := range topics {
		size := "size unknown"
		if s.Bytes > 0 {
			size = "about " + roundUpBytes(s.Bytes)
		}
		names = append(names, fmt.Sprintf("%s (%s)", s.Topic, size))
	}
	c := caveat(plan.CaveatUnreadRanges, topics,
		"the read budget did not cover the records below %s, in %s", count(offsets, "offset"), flow.JoinTruncated(names, maxListed))
	if isTimeShort {
		c.Message += ". Its time was too short; a budget that has only a size has no time limit"
	}
	c.ReadBudget = roundUpBytes(neededBytes)
	return c
}

func (d *Draft) stateAgeCaveat(s *statefile.State) plan.Caveat {
	oldest := d.oldestSavedTime()
	c := caveat(plan.CaveatStateAge, nil,
		"the state file's oldest offset is from %s (%s ago). "+
			"A later rewind or deletion of a group may be unseen, and the group would then skip records",
		formatTime(oldest), d.ageOf(oldest))
	c.SavedAt = time.UnixMilli(oldest)
	c.HasStateGaps = s.Inventory == nil || hasOutdatedInventory(s)
	switch {
	case s.Inventory == nil:
		c.Message += ". This file does not say which groups were deleted, and may not say which records the target lacks"
	case hasOutdatedInventory(s):
		c.Message += fmt.Sprintf(". Its list of groups, topics and ACLs is %s old", d.ageOf(s.Inventory.ReadAt))
	}
	return c
}

func (in *inputs) stateOfOtherFlowCaveat(file statefile.Flows) plan.Caveat {
	return caveat(plan.CaveatUnusedState, nil,
		"the state file is not used: it is for %s, not %s; pass this flow's file with %s", file.Describe(), in.flow.Name(), option.State)
}

func stateOfOtherClustersCaveat(s *statefile.State) plan.Caveat {
	return caveat(plan.CaveatUnusedState, nil,
		"the state file proves nothing: it is for the clusters %s and %s; pass this flow's file with %s",
		s.SourceID, s.TargetID, option.State)
}

func (in *inputs) staleStateCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatStaleState, subjects,
		"the state file is from before the last move of %s. Their offsets are lower bounds, "+
			"so all that they have consumed on %q since may come again", listSubjects(subjects, byGroup), in.from.Alias)
}

func clampedOffsetsCaveat(rows []*rowDraft) plan.Caveat {
	var subjects []plan.CaveatSubject
	for _, x := range rows {
		subjects = append(subjects, plan.CaveatSubject{Group: x.groupID(), Topic: x.row.TargetTopic, Partitions: []int32{x.row.Partition}})
	}
	first := rows[0]
	return caveat(plan.CaveatClampedOffsets, subjects, "the file has %s outside the log. That of group %s in %s is %s",
		count(len(rows), "offset"), first.groupID(), first.row.TargetPartition(), first.row.ClampNote)
}

func (in *inputs) transformsCaveat(subjects []plan.CaveatSubject) plan.Caveat {
	return caveat(plan.CaveatTransforms, subjects,
		"if a transform of %s changes partitions (Kafka's own do not), groups can skip records of %s that were not compared",
		in.flow.Name(), listSubjects(subjects, byTopic))
}

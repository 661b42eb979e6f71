package planner

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has the messages about what may harm consumers although their offsets are accepted.

func (l replicationLoop) describe(d *Draft) message {
	text := DescribeLoop(d.flow, l.topics)
	return message{topics: l.topics, reason: text.Reason, fix: advice{text: text.Fix}}
}

// DescribeLoop says what a loop of these topics means for translated offsets.
func DescribeLoop(f *flow.Flow, topics []string) *plan.Refusal {
	return &plan.Refusal{
		Code: codes.FailbackReinjects,
		Reason: fmt.Sprintf("%s and %s replicate %s in a loop, so consumers get duplicates without end, from any offset",
			f.Name(), loops.OppositeName(f), abbreviatedList(topics)),
		Fix: "end the loop first; mm2doctor diagnose shows how",
	}
}

func (l lackedTopics) describe(d *Draft) message {
	return message{topics: l.Topics(), reason: l.Cause(d.direction()), fix: advise("%s", l.Fix(d.direction(), d.sel.Options))}
}

func (a absentRecords) describe(d *Draft) message {
	var causes []string
	if a.leftBehind > 0 {
		causes = append(causes, "were left behind on "+d.from.Alias+" by an earlier failover")
	}
	if a.Dropped.Min > a.leftBehind {
		causes = append(causes, "were filtered out, lost or moved")
	}
	if a.Deleted.Min > 0 {
		causes = append(causes, "were deleted there")
	}
	if d.sel.Reverse {
		causes = []string{"exist only on " + d.from.Alias}
	}

	fix := advise("if consumers need them, identify them with mm2doctor compare")
	if d.sel.SourceLost {
		fix.text += " once " + d.from.Alias + " is back"
	}
	if a.leftBehind == a.Total().Min {
		fix = advise("if consumers need them, replay that failover's export; mm2doctor cutover report names the file")
		if len(a.shortfalls) > 0 {
			fix.text += ". " + a.shortfalls.IgnoreAdvice(d.direction())
		}
	} else if len(a.shortfalls) > 0 {
		fix = advise("%s", a.shortfalls.Fix(d.direction(), d.sel.Options))
	}

	records := finding.CountOf(a.Total()).WithNoun("unconsumed record")
	return message{
		topics: a.topics,
		reason: fmt.Sprintf("%s is missing %s of %s: they %s",
			d.to.Alias, records, abbreviatedList(a.partitions), strings.Join(causes, ", or ")),
		fix: fix,
	}
}

func (s shortTargets) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("the target log of %s ends below the committed offset, so the log end offset is used: "+
			"%s consumed on %s would be consumed again if replication catches up. The unchanged offset is out of range: "+
			"auto.offset.reset=earliest would reprocess up to %s, and latest would skip whatever is written before the consumer starts",
			abbreviatedList(s.partitions), count(s.unreplicated, "record"), d.from.Alias, count(s.onTarget, "record")),
		fix: advise("let replication catch up and plan again; if it has stopped permanently, use these offsets"),
	}
}

func (m misplacedRecords) describe(d *Draft) message {
	return message{
		topics: m.topics,
		reason: fmt.Sprintf("unconsumed records of %s are in different partitions on %s: "+
			"each offset is before the first unconsumed record from any source partition", abbreviatedList(m.topics), d.to.Alias),
		fix: advise("consume target partitions that get no offset here from the beginning; " +
			"to reduce duplicates, let the consumers catch up first"),
	}
}

func (e earlierRecords) describe(d *Draft) message {
	return message{
		topics: e.topics,
		reason: fmt.Sprintf("there are target-only records below the offsets in %s (%s found below one offset): they were there "+
			"before replication began, and consumers will not read them. They are skipped unless the groups consumed them on %s",
			abbreviatedList(e.topics), finding.FormatCount(e.most), d.to.Alias),
		fix: adviseLowerOffsets(),
	}
}

func adviseLowerOffsets() advice {
	return advise("if they must be consumed, set lower offsets with %s", ownOffsets)
}

func (r recreatedSources) describe(d *Draft) message {
	reason := fmt.Sprintf("%s may lack unconsumed records of %s, and have old ones in their place: the topic "+
		"seems to have been recreated on %s", d.to.Alias, abbreviatedList(r.topics), d.from.Alias)
	if r.most != nil {
		reason = fmt.Sprintf("%s lacks unconsumed records of %s, %s of them in one partition, and has old ones in their place: the topic "+
			"was recreated on %s", d.to.Alias, abbreviatedList(r.topics), r.most, d.from.Alias)
	}
	return message{
		topics: r.topics,
		reason: reason,
		fix:    advise("run mm2doctor diagnose, which counts these records and shows how to replicate them"),
	}
}

func (r recreatedTargets) describe(*Draft) message {
	return message{
		topics: r.topics,
		reason: fmt.Sprintf("the offsets in %s may skip records: they come from offset syncs, which the records or another "+
			"partition's log contradict, as after a topic was recreated", abbreviatedList(r.topics)),
		fix: advise("if it was recreated, translate --require-proof --fallback earliest starts the groups at the log start"),
	}
}

func (l loweredOffsets) describe(*Draft) message {
	m := describeObstacles(l.rows, "lowered to avoid skipping records")
	m.fix = advise("use these offsets if the consumers tolerate the duplicates%s", adviseIgnoringTargetOnly(l.rows[0].row))
	return m
}

func (s skippingOffsets) describe(*Draft) message {
	m := describeObstacles(s.rows, "accepted because of --allow-skip")
	m.fix = advise("raise %s instead, and these records are not skipped", option.MaxDuplicates)
	return m
}

// describeObstacles returns a message, without a fix, for offsets that have an obstacle: records below the translated
// offset that the group might skip. outcome says what the plan did about that. The first of rows serves as the example.
func describeObstacles(rows []*rowDraft, outcome string) message {
	first := rows[0]
	var m message
	m.reason = fmt.Sprintf("%s %s. For group %s, %s",
		count(len(rows), "offset"), outcome, first.groupID(), first.row.DescribeObstacle(first.row.Bound[0]))
	for _, x := range rows {
		m.topics = append(m.topics, x.row.TargetTopic)
	}
	return m
}

func (s storedHolds) describe(*Draft) message {
	return message{
		topics: s.topics,
		reason: fmt.Sprintf("the state file holds %s before records of %s that only the target has, which causes up to %s",
			abbreviatedList(s.groups), abbreviatedList(s.topics), count(s.duplicates, "duplicate")),
		fix: advise("use these offsets if the consumers tolerate the duplicates; higher ones would skip those records"),
	}
}

func (s storedDoubt) describe(*Draft) message {
	return message{
		topics: s.topics,
		reason: fmt.Sprintf("the state file says that records of %s may be skipped: %s", abbreviatedList(s.topics), s.text),
		fix:    adviseLowerOffsets(),
	}
}

func (s suspectRecords) describe(d *Draft) message {
	fix := advise("raise %s, so that its records are found", option.ReadBudget)
	if s.assumption == proof.AssumeEarlierReplicator {
		fix = advise("if an earlier replicator wrote them, or MirrorMaker 2's producer settings have changed, use these offsets; "+
			"otherwise %s %s earliest starts the groups before them", option.RequireProof, option.Fallback)
	}
	if d.sel.SourceLost { // a larger read budget finds no more
		fix = adviseLogStartUnless("the groups need no records that were produced on " + d.to.Alias)
	}
	return message{
		topics: s.topics,
		reason: fmt.Sprintf("the offsets in %s may skip records of other producers: %s", abbreviatedList(s.topics), s.sign()),
		fix:    fix,
	}
}

// sign describes the evidence that other producers have written to the topics.
func (s suspectRecords) sign() string {
	if s.assumption == proof.AssumeEarlierReplicator {
		return "some batches differ from MirrorMaker 2's in their producer id or their use of transactions, and could not be compared"
	}
	return "the broker lists a producer that is not MirrorMaker 2, and not all records were read"
}

func (t truncatedCommits) describe(d *Draft) message {
	var commits []string
	for _, x := range t.rows {
		commits = append(commits, fmt.Sprintf("%s in %s (%d, resumes at %d)",
			x.groupID(), x.From.TopicPartition, x.row.SourceCommit.Offset, *x.row.ResumeAt))
	}
	return message{
		reason: fmt.Sprintf("the log on %s was truncated below the committed offset of %s: "+
			"the offset at which a consumer would resume there was translated instead", d.from.Alias, abbreviatedList(commits)),
		fix: advise("use these offsets: MirrorMaker 2 translates the committed offset, " +
			"and its checkpoint may skip the records written after the truncation"),
	}
}

func (u undecidedEpochs) describe(*Draft) message {
	names := lists.Map(u.rows, func(x *rowDraft) string { return fmt.Sprintf("%s in %s", x.groupID(), x.From.TopicPartition) })
	first := u.rows[0].row
	reason := fmt.Sprintf("for group %s, %s", names[0], DescribeEndedEpoch(first.SourceCommit.Offset, *first.ResumeAt))
	if len(names) > 1 {
		reason += ". Also affected: " + abbreviatedList(names[1:])
	}
	fix := advice{EndedEpochAdvice, []option.Option{option.Accept}}
	return message{reason: reason, fix: fix}
}

// DescribeEndedEpoch returns a message for a committed offset that lies beyond epochEnd, the end of its leader epoch.
// It gives both possible causes: a truncated source log, or a client that commits a stale epoch.
func DescribeEndedEpoch(commit, epochEnd int64) string {
	return fmt.Sprintf("the committed offset %d is beyond the end of its leader epoch at %d, which was translated instead. "+
		"Either the source log was truncated there, or the client commits a stale epoch and gets up to %s",
		commit, epochEnd, count(commit-epochEnd, "duplicate"))
}

// EndedEpochAdvice says what to do for each of the two causes that DescribeEndedEpoch names.
const EndedEpochAdvice = "after an unclean leader election, or if you are unsure, keep the lower offset; if the source has " +
	"lost no records, add --accept " + plan.AcceptStaleEpoch + " (sarama and kafka-go can commit stale epochs)"

func (r rewoundConsumers) describe(d *Draft) message {
	if r.isOfUnreplicated {
		return message{
			reason: fmt.Sprintf("the plan rewinds %s to the first records that %s does not have: if those were processed on %s, "+
				"that causes up to %s that it does not count", abbreviatedList(r.groups), d.from.Alias, d.to.Alias, count(r.distance, "duplicate")),
			fix: advise("apply it if the groups last ran on %s, as after a failover: the rewind skips nothing", d.from.Alias),
		}
	}
	return message{
		reason: fmt.Sprintf("consumers of %s have run on %s, and the plan rewinds them: if they processed those records there, "+
			"they get up to %s that it does not count", abbreviatedList(r.groups), d.to.Alias, count(r.distance, "duplicate")),
		fix: advise("apply it only if the groups last ran on %s, as after a drill or before a failback; if they last ran on %s, "+
			"leave their offsets as they are", d.from.Alias, d.to.Alias),
	}
}

func (a acceptedExtrapolations) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("for %s in this plan, the only evidence is MirrorMaker 2's own translation, which may skip "+
			"unconsumed records: accepted because of --allow-skip", count(a.offsets, "offset")),
		fix: advise("%s earliest instead of --allow-skip reprocesses those partitions and skips nothing", option.Fallback),
	}
}

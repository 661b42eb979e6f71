package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has the messages about the problems of a group's offset in one partition.

// describeRow returns the message for the problem of a row, one group's offset in one partition. If the read budget ran
// out, it advises a larger one first, since that fix causes no duplicates.
func (d *Draft) describeRow(x *rowDraft) message {
	m := x.problem.describe(d)
	if x.isOverBudget {
		m.fix = advise("the read budget ran out before this offset was found: raise %s and plan again. Otherwise: %s",
			option.ReadBudget, m.fix)
	}
	return m
}

func (p positionBeyondLog) describe(d *Draft) message {
	r := p.row
	return message{
		reason: fmt.Sprintf("%s ends at %d on %s, below the given offset %d",
			r.SourcePartition(), r.SourceEnd, d.from.Alias, r.SourceCommit.Offset),
		fix: advise("specify the offset of the next record to consume on %s", d.from.Alias),
	}
}

func (u untranslatable) describe(d *Draft) message {
	why := d.describeNoTranslation(u.rowDraft, u.why)
	opening := "Choose"
	if lookup := u.why.lookup; lookup != nil && lookup.Failure != nil && lookup.Failure.Denied {
		opening = "Grant Read on the topic and its replica, and translate again. Or choose"
	}
	fix := advise(opening+" a start with %s. Its value earliest reads the whole partition again, latest and "+
		"timestamp:TIME skip all earlier records, and leave sets no offset, so that auto.offset.reset applies", option.Fallback)
	fix.options = append(fix.options, why.options...)
	reason := fmt.Sprintf("the offset in %s cannot be translated to %s: %s", u.row.SourcePartition(), u.row.TargetPartition(), why)
	// The advice is part of the reason, because follow prints only that.
	isLeftByReturnFlow := u.Syncs.IsFailback && u.Syncs.Topic == "" && !d.sel.Reverse
	if isLeftByReturnFlow && !d.sel.SourceLost {
		reason += fmt.Sprintf(". If %s has ended, let the group catch up in that topic", u.Syncs.Flow)
	}
	return message{reason: reason, fix: fix}
}

func (u unreadTranslation) describe(d *Draft) message {
	what := fmt.Sprintf("the location of the unconsumed records of %s on %s", u.row.Topic, d.to.Alias)
	if commit := u.row.SourceCommit; commit != nil {
		what = fmt.Sprintf("the translation of offset %d of %s to %s", commit.Offset, u.row.SourcePartition(), d.to.Alias)
	}
	return cannotDetermine(what, failedBecause(u.failure))
}

func (u unreadTimestamp) describe(d *Draft) message {
	timestamp, _ := d.sel.Options.Fallback.Timestamp()
	what := fmt.Sprintf("the first offset of %s at or after %s", u.row.TargetPartition(), formatTime(timestamp))
	return cannotDetermine(what, failedBecause(cmp.Or(u.failure, "no response")))
}

func (n notReplicatedBack) describe(d *Draft) message {
	records := fmt.Sprintf("%s of %s on %s", count(n.found.Unreplicated, "record"), n.row.SourcePartition(), d.from.Alias)
	lack := fmt.Sprintf("group %s has consumed %s that are not on %s", n.groupID(), records, d.to.Alias)
	if n.Syncs.IsFailback {
		lack = fmt.Sprintf("%s, whether or not group %s has consumed them, are not on %s", records, n.groupID(), d.to.Alias)
	}
	fix := advise("wait until they are replicated back, then plan again; "+
		"records produced on %s to a topic that no flow replicates back will never arrive", d.from.Alias)
	if d.sel.Reverse && d.sel.Move == nil {
		fix.text += ". To set up such a flow, see mm2doctor explain way-back"
	}
	return message{reason: lack + ": " + n.found.Reason, fix: fix}
}

func (m mayBeMisplaced) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("%s: %s", m.row.SourcePartition(), m.evidence),
		fix: advise("if mm2doctor compare finds no moved records, %s accepts the offsets that were found; "+
			"%s earliest reprocesses the whole partition", option.AllowSkip, option.Fallback),
	}
}

func (m misplacedSibling) describe(*Draft) message {
	return message{
		topics: []string{m.row.Topic},
		reason: fmt.Sprintf("unconsumed records of %s were replicated to a different partition, and may be skipped in %s",
			m.row.Topic, m.row.TargetPartition()),
		fix: advise("migrate the group with mm2doctor translate, which translates all partitions together"),
	}
}

func (e mayBeExtrapolated) describe(d *Draft) message {
	m := message{
		reason: fmt.Sprintf("only MirrorMaker 2's own translated offset %d is available for %s, and it may skip records: ",
			e.offset, e.row.TargetPartition()),
		fix: advise("%s earliest makes the groups consume everything again, and skips nothing. To accept the risk "+
			"of skipped records instead, add %s", option.Fallback, option.AllowSkip),
	}
	if d.sel.Options.RequireProof {
		m.fix.text += " and omit --require-proof"
	}

	const causes = "either version 3.4.0 or earlier wrote that offset, or the target topic has since been recreated"
	switch e.sign {
	case offsetBeyondLogEnd:
		m.reason += fmt.Sprintf("it is beyond the target's log end offset %d; %s", e.row.TargetLogEnd, causes)
	case otherOffsetBeyondLogEnd:
		other := d.newestOvershoot()
		m.reason += fmt.Sprintf("another checkpoint has offset %d for %s-%d, whose log end offset is %d; %s",
			other.checkpoint.Downstream, other.checkpoint.Topic, other.checkpoint.Partition, other.end, causes)
	case oldRelease:
		m.reason += "versions up to 3.4.0 extrapolate offsets"
	case writtenBeforeUpgrade:
		m.reason += "it is no newer than checkpoints that version 3.4.0 or earlier has extrapolated"
	case unknownRelease:
		m.reason = "the MirrorMaker 2 version is unknown, and checkpoints from version 3.4.0 or earlier can make a " +
			"group skip records. The plan has no other way to translate the offsets"
		m.fix = advise("Add %s with your MirrorMaker 2 version, such as 3.9.1. If you do not know the version, %s",
			option.MM2Version, m.fix)
	}
	return m
}

// describe offers a choice between the safe offset, which causes many duplicates, and the higher one, which may skip
// records. The suggested --max-duplicates covers all rows, since only the first row's fix may be shown.
func (c costlyOffset) describe(d *Draft) message {
	r, safe := c.row, *c.row.TargetOffset
	reason := r.DescribeObstacle(safe)
	accept := advise("%s %d", option.MaxDuplicates, d.mostDuplicates)
	if c.isRewind() {
		reason += fmt.Sprintf(". The group is already at offset %d there", r.CurrentCommit.Offset)
		accept = advise("%s %s", accept, option.AllowRewind)
	}
	if r.Obstacle.Duplicates.Max < d.mostDuplicates {
		accept.text += " is enough for every partition of the plan, and"
	}
	return message{
		topics: []string{r.TargetTopic},
		reason: reason,
		fix: advise("%s accepts offset %d%s; %s accepts offset %d%s",
			accept, safe, c.owner.replayWarning(), option.AllowSkip, r.Obstacle.Proposed, adviseIgnoringTargetOnly(r)),
	}
}

// adviseIgnoringTargetOnly returns a clause that suggests --ignore-target-only if the row's offset was lowered for
// target-only records, and otherwise empty advice. r.Obstacle, the reason for lowering the offset, must be set.
func adviseIgnoringTargetOnly(r *plan.Row) advice {
	if r.IgnoreTargetOnlyHint() == "" {
		return advice{}
	}
	return advice{r.IgnoreTargetOnlyHint(), []option.Option{option.IgnoreTargetOnly}}
}

func (n notProved) describe(*Draft) message {
	r, lack := n.row, "is unverified"
	if r.Level == proof.Assumed {
		lack = "skips nothing only if " + plan.SummarizeAssumptions(r.Assumptions) + plan.FormatAssumedRange(r.Grade)
	}
	return message{
		reason: fmt.Sprintf("--require-proof: offset %d of %s %s", *r.TargetOffset, r.TargetPartition(), lack),
		fix:    n.advice(),
	}
}

// advice returns the ways to proceed with an offset that --require-proof refuses.
func (n notProved) advice() advice {
	r, command := n.row, "translate --fallback earliest"
	if r.CurrentCommit != nil {
		command += " --allow-rewind"
	}
	reprocess := advise("%s uses the log start offset instead (0 skipped, up to %s duplicates%s); "+
		"without --require-proof the offset is accepted", command, finding.FormatCount(r.TargetLogEnd-r.TargetLogStart), n.owner.replayWarning())
	switch {
	case n.override != nil:
		return advise("offsets from a file are always unverified: omit --from-file or --require-proof")
	case plan.IsUnknowable(r.Grade):
		return advise("%s; or %s", advice{plan.AcceptOriginsDeletedHint, []option.Option{option.Accept}}, reprocess)
	case n.needsMoreReading():
		return advise("raise %s until the whole partition is compared; or %s", option.ReadBudget, reprocess)
	}
	return reprocess
}

func (w wouldSkip) describe(d *Draft) message {
	r := w.row
	records := count(r.Skipped, "record")
	if r.Unknown["skipped"] != "" {
		records = "up to " + records
	}
	fix := advise("specify a lower offset, or use %s", option.AllowSkip)
	if r.Basis == plan.ByFallback {
		fix = advise("use %s %s, which skips nothing, or add %s", option.Fallback, plan.FallbackEarliest, option.AllowSkip)
	}
	if w.override != nil {
		fix = advise("offsets in the file are not translated: if they are offsets on %s, pass them with %s; otherwise %s",
			d.from.Alias, option.Position, fix)
	}
	return message{
		reason: fmt.Sprintf("group %s would skip %s of %s by starting at offset %d (%s)",
			w.owner.group.TargetGroup, records, r.TargetPartition(), *r.TargetOffset, r.Basis.Label()),
		fix: fix,
	}
}

func (w wouldRewind) describe(d *Draft) message {
	r, current := w.row, w.row.CurrentCommit.Offset
	reason := fmt.Sprintf("the plan would rewind group %s in %s from offset %d to %d. The group would then consume %s that it "+
		"may have processed already", w.owner.group.TargetGroup, r.TargetPartition(), current, *r.TargetOffset, w.recordsBetween())
	if d.mayHaveExpired(w.rowDraft) {
		reason += fmt.Sprintf(". It has no commit in this partition on %s. If that has expired, and was not deleted, the current offset is right",
			d.from.Alias)
	} else if w.isUncommitted {
		reason += fmt.Sprintf(". It has no commit in this partition on %s, as after it was deleted there", d.from.Alias)
	}
	if current > r.TargetLogEnd {
		reason += fmt.Sprintf(". The current offset %d cannot be right, because the partition's log end offset is %d",
			current, r.TargetLogEnd)
	}

	if distance := w.owner.group.UnreplicatedRewind; distance > 0 {
		return message{reason: reason, fix: w.adviceOnUnreplicated(d, distance)}
	}

	fix := w.advice(d)
	if w.needsMM2Version {
		fix = advise("%d is MirrorMaker 2's own checkpoint, and the version that wrote it is unknown: specify it (%s 3.9.1), "+
			"because from 3.4.1 on a checkpoint is used as a lower bound unless the logs contradict it; %s",
			current, option.MM2Version, fix)
	}
	if w.isToLowerBound {
		fix.text += fmt.Sprintf(". %d is only a lower bound: rewinding adds up to %s in this partition%s",
			*r.TargetOffset, count(w.rewindDistance(), "duplicate"), w.owner.replayWarning())
	}
	if w.dependsOnHome {
		fix = d.withHomeFirst(gate.Rewind, w.owner, fix)
	}
	return message{reason: reason, fix: fix}
}

func (w wouldRewind) adviceOnUnreplicated(d *Draft, distance int64) advice {
	return advise("The group has read all that was replicated to %s, which does not have these records. It may have consumed them "+
		"on %s before a failover, but nothing proves that. To move it back, add %s: that skips nothing, and causes at most %s for %s%s",
		d.from.Alias, d.to.Alias, option.AllowRewind, count(distance, "duplicate"), w.owner.group.TargetGroup, w.owner.replayWarning())
}

// advice says when to use --allow-rewind, according to what is known about the group's commit on the target.
func (w wouldRewind) advice(d *Draft) advice {
	switch r := w.row; w.current {
	case commitBeyondOldEpoch:
		return advise("add %s if the source log was truncated, or %s %s if it was not; see the warning",
			option.AllowRewind, option.Accept, plan.AcceptStaleEpoch)
	case standbyCommit:
		return advise("Add %s. The group has had no members on %s, so its offset there comes from a tool or MirrorMaker 2, "+
			"and cannot be proved without %s. The lower offset only causes duplicates", option.AllowRewind, d.to.Alias, d.from.Alias)
	case commitOfDrillOrFailover:
		return advise("Was the group's run on %s a drill or a test? If so, or if you cannot tell, add %s: keeping %d would skip %s "+
			"in this partition alone. Keep it only if production has already processed those records on %[1]s",
			d.to.Alias, option.AllowRewind, r.CurrentCommit.Offset, w.recordsBetween())
	case commitWithinBounds:
		return advise("Add %s, which skips nothing. The translated offset is between %d and %d, so %d may be correct, "+
			"but keep it only if translate or follow committed it. Otherwise it may skip %s",
			option.AllowRewind, *r.TargetOffset, r.Bound[1], r.CurrentCommit.Offset, w.recordsBetween())
	}
	return advise("If the group has failed over and really processed these records on %s, do not rewind it. "+
		"Add %s if a failover drill or MirrorMaker 2 committed a wrong offset, or if the group was rewound on %s. "+
		"If the current offset is wrong and you keep it, the group skips %s in this partition alone. Other groups are not affected",
		d.to.Alias, option.AllowRewind, d.from.Alias, w.recordsBetween())
}

// recordsBetween formats the number of records between the planned offset and the group's commit on the target. Without
// exact counts, it gives the difference of the offsets as an upper bound, such as "up to 30 records".
func (w wouldRewind) recordsBetween() string {
	r := w.row
	if now := r.CurrentImpact; now != nil && now.IsExact && r.Verdict == exactness.Exact {
		return count(max(0, now.Skipped-r.Skipped)+max(0, r.Duplicates-now.Duplicates), "record")
	}
	return "up to " + count(w.rewindDistance(), "record")
}

// replayWarning returns a clause, to append to a message about duplicates, on their effect on a Kafka Streams
// application. It returns "" for other groups.
func (g *groupDraft) replayWarning() string {
	if !g.group.IsStreams {
		return ""
	}
	return ", and Kafka Streams replays its input and repartition topics into the state stores, so that aggregates count records twice"
}

func (w wouldRedeliver) describe(d *Draft) message {
	progress, start := *w.shareProgress, *w.row.TargetOffset
	return message{
		reason: fmt.Sprintf("share group %s has reached offset %d in %s, and setting its start offset to %d "+
			"redelivers what it has processed since then, up to %s",
			w.owner.group.TargetGroup, progress, w.row.TargetPartition(), start, count(progress-start, "record")),
		fix: advise("if the processing on %s does not count (a drill), use %s; otherwise leave it: other groups are not affected",
			d.to.Alias, option.AllowRewind),
	}
}

func (w wouldAdvanceHome) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("group %s lives on %s, and its offsets on %s may be left over or those of a drill. With them, "+
			"it could skip records at its home", w.groupID(), d.to.Alias, d.from.Alias),
		fix: advise("Leave the group as it is. If it lives on %s, %s. If it has really processed these records there, "+
			"%s sets the offset", d.from.Alias, standing.GroupOf(d.flow, w.groupID()).HowToAssign(), option.AllowSkip),
	}
}

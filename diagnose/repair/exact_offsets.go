package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SetExactOffsetsSteps returns the mm2doctor translate steps that find and commit exact target offsets. It skips groups with members on the target.
func SetExactOffsetsSteps(f *flow.Flow, rows []flow.GroupPartition, flags ...string) []Step {
	return translateSteps(f, slices.DeleteFunc(slices.Clone(rows), flow.GroupPartition.ActiveOnTarget), flags...)
}

// StrandedOffsetsSteps follow a fix that starts the checkpoint task anew. From 3.4.1 to 3.7.0, that task translates nothing below the
// newest offset sync (KAFKA-15905), so a stopped group would still get no offset.
func StrandedOffsetsSteps(f *flow.Flow) []Step {
	if !f.PossibleReleases().LoseSyncsAtRestart() {
		return nil
	}
	return SetExactOffsetsSteps(f, lists.Filter(f.GroupPartitions, func(row flow.GroupPartition) bool {
		commit, log := row.SourceOffset().ValueOr(-1), row.SourcePartition().OrZero()
		hasUnconsumed := log.Start.OrZero() <= commit && commit < log.End.OrZero()
		return hasUnconsumed && row.TargetOffset().Absent() && !mayCommitOnSource(f, row.Group)
	}))
}

// RewindAfterStopSteps is for a fix whose earlier step stops the members that the groups have on the target.
func RewindAfterStopSteps(f *flow.Flow, rows []flow.GroupPartition) []Step {
	return translateSteps(f, rows, "--allow-rewind")
}

func translateSteps(f *flow.Flow, rows []flow.GroupPartition, flags ...string) []Step {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool {
		passesFilters := row.PassesCheckpointFilters().ValueOr(f.HasOnlySourceConnector()) // that has no group filter
		isTranslated := passesFilters || standing.PairOf(f).IsTwoWay && f.IsReplicatedFromTarget(row.Topic)
		return !isTranslated || row.SourceOffset().ValueOr(-1) < 0
	})
	if len(rows) == 0 {
		return nil
	}
	var commands []string
	isRewind := slices.Contains(flags, "--allow-rewind")
	for _, batch := range translateBatches(f, rows) {
		var groups []string
		for _, group := range distinct(batch, groupOfRow) {
			groups = append(groups, "--group", flow.QuotePattern(group))
		}
		words := []string{TranslateCommand(f, groups...)}
		if topics := distinct(batch, topicOfRow); !areAllTopicsOf(f, distinct(batch, groupOfRow), topics) {
			for _, topic := range topics {
				words = append(words, "--topic", finding.ShellQuote(flow.QuotePattern(topic)))
			}
		}
		commands = append(commands, strings.Join(append(words, flags...), " "))
	}
	apply := "set the offsets; the command shows its plan, and asks"
	running := slices.DeleteFunc(distinct(rows, groupOfRow), func(group string) bool { return !mayCommitOnSource(f, group) })
	if len(running) > 0 { // a plan is refused if a group commits on the source before the write
		apply = fmt.Sprintf("set the offsets; stop the consumers of %s on %s meanwhile", flow.JoinTruncated(running, 3), f.Source)
	}
	changes := OnGroups(gate.Set, f.Target, distinct(rows, groupOfRow)...)
	if isRewind {
		changes = rewindsOnTarget(rows)
	}
	effects := slices.Concat(
		changes,
		OnGroups(gate.Stop, f.Source, running...),
		OnGroups(gate.Start, f.Source, running...))
	return append(GrantReadSteps(f), ManualStep{
		Text:             apply,
		Command:          strings.Join(commands, " --apply &&\n") + " --apply",
		Undo:             "run mm2doctor translate rollback with the journal named in the output",
		SetsExactOffsets: true,
		Effects:          effects,
	})
}

// GrantReadSteps come before a command that needs the records. Without them, translate refuses an offset that MirrorMaker 2 cannot
// translate either.
func GrantReadSteps(f *flow.Flow) []Step {
	if !offsetbounds.IsReadDenied(f) {
		return nil
	}
	return []Step{ManualStep{Text: "grant mm2doctor Read on the replicated topics (mm2doctor acls)"}}
}

// mayCommitOnSource is also true of a job that uses assign(). It never has members, so one snapshot does not show whether it runs.
func mayCommitOnSource(f *flow.Flow, group string) bool {
	usesAssign := flow.LookupGroup(f.Src, group).OrZero().State.Known() && !f.Src.GroupHasRun(group) && !f.Model.IsFromPaste()
	return f.Src.GroupHasMembers(group) || usesAssign
}

// areAllTopicsOf reports whether the groups have no offset in any other topic, on either cluster, so that --topic would change nothing.
func areAllTopicsOf(f *flow.Flow, groups, topics []string) bool {
	isOther := func(o snapshot.CommittedOffset) bool { return !slices.Contains(topics, o.Topic) }
	isOtherOnTarget := func(o snapshot.CommittedOffset) bool {
		topic, _ := f.SourceTopicOf(o.Topic)
		return !slices.Contains(topics, topic)
	}
	return len(f.Model.Snap.Scope.Topics) == 0 && !slices.ContainsFunc(groups, func(group string) bool {
		onSource, onTarget := flow.LookupGroup(f.Src, group).OrZero(), flow.LookupGroup(f.Dst, group).OrZero()
		isComplete := !f.Model.IsFromPaste() && onSource.Offsets.Known() && !onTarget.Offsets.Unknown()
		return !isComplete || slices.ContainsFunc(onSource.Offsets.OrZero(), isOther) || slices.ContainsFunc(onTarget.Offsets.OrZero(), isOtherOnTarget)
	})
}

// RewindFix lowers target offsets that are too high. What raised them has usually raised the group's others too, where the
// offset syncs may not prove it, so the fix also covers each other topic in which exact offsets do no harm. Rewinds of one flow
// are joined and worded again, so add to its text only with AddRemark.
func RewindFix(f *flow.Flow, rows []flow.GroupPartition) Fix {
	groups, all := distinct(rows, groupOfRow), slices.Clone(rows)
	for _, group := range groups {
		for _, ofTopic := range groupBy(f.PartitionsOfGroup(group), topicOfRow) {
			if !slices.ContainsFunc(ofTopic, mayBeHarmedByRewind) {
				all = append(all, ofTopic...)
			}
		}
	}
	fix := Fix{Mode: mm2.ModeKafka, Text: rewindText(f, rows), Steps: SetExactOffsetsSteps(f, all, "--allow-rewind")}
	if !slices.ContainsFunc(rows, mayBeRealProgress) {
		fix.rewound = rows
	}
	return fix
}

func rewindText(f *flow.Flow, rows []flow.GroupPartition) string {
	groups := distinct(rows, groupOfRow)
	whom := flow.JoinTruncated(groups, 3) + " on " + f.Target
	getsCondition := slices.ContainsFunc(rows, mayBeRealProgress) // from the gate
	if !getsCondition && slices.ContainsFunc(groups, func(group string) bool { return !standing.GroupOf(f, group).IsSurelyOnSource() }) {
		return fmt.Sprintf("If the offsets on %s are the real progress, rewind %s.", f.Source, whom)
	}
	return "Rewind " + whom + "."
}

// mayBeHarmedByRewind is also true where translate might refuse, and so fail for the whole group.
func mayBeHarmedByRewind(row flow.GroupPartition) bool {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	isInSourceLog := sourceOffset >= row.SourcePartition().OrZero().Start.OrZero() && sourceOffset <= offsetbounds.SourceEndOrUnbounded(row)
	if !isInSourceLog || !row.TargetOffset().Known() || !row.TargetPartition().Known() || standing.RowOf(row).MayBeRealProgress {
		return true
	}
	wouldBeRaisedAgain := row.Checkpoint().OrZero().Upstream > sourceOffset || keepsWrongCheckpoint(row)
	return wouldBeRaisedAgain || row.SyncSummary().Known() && row.SyncSummary().OrZero().Rewinds > 0 || offsetbounds.AbsentRecords(row).Total().Min > 0
}

// translateBatches splits rows among commands. A command covers each of its topics for each of its groups, so a group
// needs another one if it also consumes a topic that is to be set only for other groups.
func translateBatches(f *flow.Flow, rows []flow.GroupPartition) [][]flow.GroupPartition {
	isNamed, topicsOf := map[string]bool{}, map[string][]string{}
	for _, row := range rows {
		isNamed[row.Topic] = true
	}
	for _, ofGroup := range groupBy(rows, groupOfRow) {
		topicsOf[ofGroup[0].Group] = distinct(ofGroup, topicOfRow)
	}
	batchOf := map[string]string{} // "" is the common one
	for _, row := range f.GroupPartitions {
		if own := topicsOf[row.Group]; isNamed[row.Topic] && !slices.Contains(own, row.Topic) {
			batchOf[row.Group] = strings.Join(own, ",")
		}
	}
	return groupBy(rows, func(row flow.GroupPartition) string { return batchOf[row.Group] })
}

func groupOfRow(row flow.GroupPartition) string { return row.Group }
func topicOfRow(row flow.GroupPartition) string { return row.Topic }

func distinct(rows []flow.GroupPartition, name func(flow.GroupPartition) string) []string {
	return lists.Map(groupBy(rows, name), func(same []flow.GroupPartition) string { return name(same[0]) })
}

// AllGroupsOnPartitions returns a GroupPartition for every group that consumes one of the given partitions.
func AllGroupsOnPartitions(f *flow.Flow, rows []flow.GroupPartition) (out []flow.GroupPartition) {
	for _, same := range groupBy(rows, func(row flow.GroupPartition) string { return fmt.Sprint(row.Topic, " ", row.Part) }) {
		out = append(out, f.GroupsOnPartition(same[0].Topic, same[0].Part)...)
	}
	return out
}

// groupBy splits items into those with the same key, in the order of their first appearance.
func groupBy[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	indexOf := map[K]int{}
	for _, item := range items {
		i, isSeen := indexOf[key(item)]
		if !isSeen {
			i = len(groups)
			indexOf[key(item)], groups = i, append(groups, nil)
		}
		groups[i] = append(groups[i], item)
	}
	return groups
}

// CatchUpOrRewindFixes is for groups that were rewound on the source below every offset sync. No checkpoint replaces their old one.
func CatchUpOrRewindFixes(f *flow.Flow, rows []flow.GroupPartition) []Fix {
	if !MayRevertRewind(rows) {
		text := fmt.Sprintf("Rewind the group on %s: MirrorMaker 2 cannot translate its rewound offset.", f.Target)
		return WithHomeFirst(rows, KafkaFix(text, 0, SetExactOffsetsSteps(f, rows, "--allow-rewind")...))
	}
	text := fmt.Sprintf("Let the group catch up on %s before a failover: MirrorMaker 2 cannot translate the rewound offset. "+
		"A rewind on %s would not last, since group offset sync commits the old checkpoint again.", f.Source, f.Target)
	return WithHomeFirst(rows, append(KafkaFix(text, 0), BypassCheckpointsFix(f, rows, SetExactOffsetsSteps(f, rows, "--allow-rewind")...)))
}

func mayBeRealProgress(row flow.GroupPartition) bool { return standing.RowOf(row).MayBeRealProgress }

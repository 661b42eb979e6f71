package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// SetExactOffsetsSteps returns the mm2doctor translate steps that find and commit exact target offsets. It skips groups with members on the target.
func SetExactOffsetsSteps(f *flow.Flow, rows []flow.GroupPartition, flags ...string) []Step {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool {
		isTranslated := row.KnownToPassCheckpointFilters() || residence.IsTwoWay(f) && f.IsReplicatedFromTarget(row.Topic)
		return !isTranslated || row.ActiveOnTarget() || row.SourceOffset().ValueOr(-1) < 0
	})
	if len(rows) == 0 {
		return nil
	}
	var commands []string
	for _, batch := range translateBatches(f, rows) {
		var groups []string
		for _, group := range distinct(batch, groupOfRow) {
			groups = append(groups, "--group", flow.QuotePattern(group))
		}
		words := []string{TranslateCommand(f, groups...)}
		for _, topic := range distinct(batch, topicOfRow) {
			words = append(words, "--topic", finding.ShellQuote(flow.QuotePattern(topic)))
		}
		commands = append(commands, strings.Join(append(words, flags...), " "))
	}
	apply := "apply the plan; to confirm, type the target's alias or pass --yes"
	running := slices.DeleteFunc(distinct(rows, groupOfRow), func(group string) bool { return !f.Src.GroupHasMembers(group) })
	if len(running) > 0 { // a plan is refused if a group commits on the source before the write
		apply = fmt.Sprintf("apply the plan while the consumers of %s are stopped on %s, then start them again",
			flow.JoinTruncated(running, 3), f.Source)
	}
	change := gate.Set
	if slices.Contains(flags, "--allow-rewind") {
		change = gate.Rewind
	}
	effects := slices.Concat(
		OnGroups(change, f.Target, distinct(rows, groupOfRow)...),
		OnGroups(gate.Stop, f.Source, running...),
		OnGroups(gate.Start, f.Source, running...))
	return []Step{
		ManualStep{Text: "review the plan; nothing is written", Command: strings.Join(commands, " &&\n")},
		ManualStep{
			Text:             apply,
			Command:          strings.Join(commands, " --apply &&\n") + " --apply",
			Undo:             "run mm2doctor translate rollback with the journal named in the output",
			SetsExactOffsets: true,
			Effects:          effects,
		},
	}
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

func distinct(rows []flow.GroupPartition, name func(flow.GroupPartition) string) (names []string) {
	for _, same := range groupBy(rows, name) {
		names = append(names, name(same[0]))
	}
	return names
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

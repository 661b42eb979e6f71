package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
)

// SetExactOffsetsSteps returns the mm2doctor translate steps that find and commit exact target offsets. It skips groups with members on the target.
// Groups that consume the same topics share a command.
func SetExactOffsetsSteps(f *flow.Flow, rows []flow.GroupPartition, flags ...string) (out []Step) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool {
		isTranslated := row.KnownToPassCheckpointFilters() || residence.IsTwoWay(f) && f.IsReplicatedFromTarget(row.Topic)
		return !isTranslated || row.ActiveOnTarget() || row.SourceOffset().ValueOr(-1) < 0
	})
	topicsOf := map[string]string{}
	for _, ofTopic := range groupBy(rows, func(row flow.GroupPartition) [2]string { return [2]string{row.Group, row.Topic} }) {
		topicsOf[ofTopic[0].Group] += " --topic " + finding.ShellQuote(flow.QuotePattern(ofTopic[0].Topic))
	}
	for _, alike := range groupBy(rows, func(row flow.GroupPartition) string { return topicsOf[row.Group] }) {
		var groups, running []string
		for _, ofGroup := range groupBy(alike, func(row flow.GroupPartition) string { return row.Group }) {
			groups = append(groups, "--group", flow.QuotePattern(ofGroup[0].Group))
			if f.Src.GroupHasMembers(ofGroup[0].Group) {
				running = append(running, ofGroup[0].Group)
			}
		}
		apply := "apply the plan; to confirm, type the target's alias or pass --yes"
		if len(running) > 0 { // a plan is refused if a group commits on the source before the write
			apply = fmt.Sprintf("apply the plan while the consumers of %s are stopped on %s, then start them again",
				flow.JoinTruncated(running, 3), f.Source)
		}
		command := strings.Join(append([]string{TranslateCommand(f, groups...) + topicsOf[alike[0].Group]}, flags...), " ")
		out = append(out, ManualStep{Text: "review the plan; nothing is written", Command: command},
			ManualStep{Text: apply, Command: command + " --apply",
				Undo: "run mm2doctor translate rollback with the journal named in the output"})
	}
	return out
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

package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// StaleFileAdvice tries the user's file on the model. If putting it into effect could start a loop, or would undo the
// exclusion of a group that has moved, the file is older than a move, and advice says how to renew it.
func StaleFileAdvice(f *flow.Flow) (advice string, isStale bool) {
	harm := harmOfFile(f)
	if harm == "" {
		return "", false
	}
	if f.StrimziResource().Live != nil {
		return fmt.Sprintf("The resource is stale: once the operator applies it, %s. Restore the running filters in it, and in %s.",
			harm, sourceOfTruth(f)), true
	}
	renewal := "Copy the running settings into it"
	if f.RunsOnConnect() {
		renewal = "Renew it from what runs, also as the export that watch reads"
	}
	return fmt.Sprintf("Do not put %s into effect: it is stale, and %s. %s, and keep the running filters in %s.",
		cmp.Or(f.File, "the file"), harm, renewal, sourceOfTruth(f)), true
}

func harmOfFile(f *flow.Flow) string {
	t := newTrial(f, "")
	before := t.main.replicationNow()
	t.main.loadFile()
	if topics := t.newlyLooping(before); len(topics) > 0 {
		verb := "could"
		if loops.IsOppositeRead(f) {
			verb = "would"
		}
		return fmt.Sprintf("%s %s loop with %s (%s)", flow.JoinTruncated(topics, 3), verb, loops.OppositeName(f), codes.FailbackReinjects)
	}
	var groups []string
	for _, g := range f.Dst.Groups().OrZero() {
		if standing.GroupOf(f, g.ID).Move.IsFinished() && t.main.syncsOffsetsOf(g.ID) {
			groups = append(groups, g.ID)
		}
	}
	if len(groups) > 0 {
		return fmt.Sprintf("MirrorMaker 2 could overwrite the offsets of groups that have moved to %s (%s)",
			f.Target, flow.JoinTruncated(groups, 3))
	}
	return ""
}

// loadFile records that all connectors of the flow run with the user's file.
func (m *flowModel) loadFile() {
	m.hasLoadedFile = true
	for _, class := range flow.SourceAndCheckpointConnectors {
		for _, own := range m.perConnector(class) {
			own.hasLoadedFile = true
		}
	}
}

// syncsOffsetsOf reports whether a checkpoint connector would commit the group's offsets on the target.
func (m *flowModel) syncsOffsetsOf(group string) bool {
	const class = flow.CheckpointConnectorClass
	return slices.ContainsFunc(m.perConnector(class), func(own *flowModel) bool {
		value := func(key string) string { return own.runningSetting(class, key).OrZero().Value }
		isExcluded := matcher(value(mm2.KeyGroupsExclude))(group) || matcher(value(flow.LegacyKeyNames[mm2.KeyGroupsExclude]))(group)
		isSyncOn := strings.EqualFold(strings.TrimSpace(value(mm2.KeySyncGroupOffsetsEnabled)), "true")
		return isSyncOn && matcher(value(mm2.KeyGroups))(group) && !isExcluded
	})
}

package signs

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func sourceConnectorWithoutTasks(f *flow.Flow) []Sign {
	hasStatus := func(ofTask bool) bool {
		return slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool {
			return t.Connector == flow.SourceConnectorClass && (t.Task >= 0) == ofTask
		})
	}
	if listsTasks := f.Mode != mm2.ModeMSKConnect; !listsTasks || !hasStatus(false) || hasStatus(true) {
		return nil
	}
	return []Sign{{
		Code:    codes.SourceConnectorNotWorking,
		Subject: finding.Subject{Connector: f.ConnectorName(flow.SourceConnectorClass)},
		seen:    "the status of the source connector shows no task",
		unless:  "it has just started, or the output is cut off",
		impact:  "Without a task, no records are replicated.",
		advice:  "make sure that topics and topics.exclude select a topic that MirrorMaker 2 may describe.",
		confirm: repair.ListTopicsCommand(f.Src, "whether any topic passes the filters"),
	}}
}

func checkpointConnectorWithoutTasks(f *flow.Flow) []Sign {
	assigned, isKnown := f.AssignedGroups.Value()
	awaitsNextSearch := assigned.Time > 0 && !standing.DeadlinesOf(f).GroupSearch.FitsIn(f.Model.SnapshotEndMs-assigned.Time)
	if !isKnown || assigned.Tasks > 0 || awaitsNextSearch {
		return nil
	}
	s := Sign{
		Code:      codes.CheckpointConnectorNotWorking,
		Subject:   finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		IsAbsence: true,
		slug:      slugs.NoCheckpointTasks,
		seen:      "the checkpoint connector has no task, so it has found no group",
		unless:    "the groups first committed after its last search (refresh.groups.interval.seconds)",
		impact:    "Without a task, no checkpoints are written and no group offsets are committed on " + f.Target + ".",
		advice: "make sure that the connector's groups and topics select a group that it may describe. If they do, restart it: " +
			"up to 3.8 it does not recover from a timeout on startup (KAFKA-17232).",
		confirm: describeSourceGroups(f),
	}
	if hasSourceOffsets(f) {
		s.confirm = showing(repair.CheckpointConnectorStatusCommand(f), "whether there is still no task, if you wait for that interval first")
	}
	return []Sign{s}
}

func hasSourceOffsets(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Src.Groups().OrZero(), func(g snapshot.Group) bool { return g.Offsets.Known() })
}

func describeSourceGroups(f *flow.Flow) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: f.Source,
		Command: repair.ConsumerGroupsCommand(f.Src, "--describe --all-groups"),
		LookFor: "whether a group on " + f.Source + " has offsets that should be translated",
	}
}

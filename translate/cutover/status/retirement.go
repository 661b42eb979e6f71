package status

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// retiredClusters returns the recorded retirements that hold. A cluster that has a flow again is in use, whatever was recorded.
func retiredClusters(q request.Request) ([]history.Retirement, error) {
	recorded, err := q.Store.Retirements()
	if err != nil || q.Session == nil {
		return recorded, err
	}
	inUse := q.Session.ConfiguredModel().ClusterAliases()
	return slices.DeleteFunc(recorded, func(r history.Retirement) bool { return slices.Contains(inUse, r.Cluster) }), nil
}

func hasRetiredEnd(id mm2.FlowID, retired []history.Retirement) bool {
	return slices.ContainsFunc(retired, func(r history.Retirement) bool { return r.Cluster == id.Source || r.Cluster == id.Target })
}

// addRetirement gives the task that shuts a cluster down the fix which removes its flows, once nothing is left to do and nothing
// that they replicate is left on it.
func (d *deployment) addRetirement(status *cutover.Status) {
	hasWorkLeft := slices.ContainsFunc(status.Tasks, func(t cutover.Task) bool { return !t.Kind.IsOptional() || t.Kind == history.TaskExportLost })
	for i := range status.Tasks {
		t := &status.Tasks[i]
		if t.Kind != history.TaskSwitchOff || len(t.Groups) > 0 || t.MovesProducers {
			continue
		}
		readers, behind := d.readersOfReplicas(t.From)
		if t.Draining = behind; len(behind) > 0 {
			continue
		}
		t.Command = d.situation.CompareCommand("--flow", mm2.FlowID{Source: t.From, Target: t.To}.FlagValue())
		hasCluster := func(f *flow.Flow) bool { return f.Source == t.From || f.Target == t.From }
		flows := nameset.Filter(d.survey.Model.Flows, hasCluster)
		areAllRead := len(flows) > 0 && len(flows) == len(nameset.Filter(d.model.Flows, hasCluster))
		if hasWorkLeft || !areAllRead || slices.ContainsFunc(flows, func(f *flow.Flow) bool { return d.hasWork(f, t) }) {
			continue
		}
		t.Fix = repair.Retirement{
			Cluster:       t.From,
			Flows:         flows,
			Listed:        d.listed,
			HasOtherFlows: len(d.model.Flows) > len(flows),
			RecordCommand: d.recordCommand(t.From, t.To),
		}.Fix()
		if len(readers) > 0 && d.stateFile == "" {
			t.Fix.Reminders = append(t.Fix.Reminders, fmt.Sprintf("Keep a state file with mm2doctor watch --state-out. Without one, a failover "+
				"gives %s all records of %q again.", flow.JoinTruncated(readers, 3), t.From))
		}
	}
}

// readersOfReplicas returns the groups that read a cluster's replicas on their new home, which their standby gets by that cluster's own
// flow. A diagnosis needs that flow to judge those that are behind.
func (d *deployment) readersOfReplicas(alias string) (readers, behind []string) {
	for _, f := range d.survey.Model.Flows {
		for i := range d.survey.Report.Partitions {
			result := &d.survey.Report.Partitions[i]
			if result.Flow != f.Name() || result.Partition < 0 {
				continue
			}
			row := f.ResolveGroupPartition(result.Group, result.Topic, result.Partition)
			if detour := standing.RowOf(row).Detour; detour == nil || detour.Row.Flow.Source != alias {
				continue
			}
			readers = append(readers, result.Group)
			if !offsetbounds.HasConsumedAll(row, row.SourceOffset().ValueOr(-1)) {
				behind = append(behind, result.Group)
			}
		}
	}
	return sorted.Set(readers), sorted.Set(behind)
}

// hasWork reports whether a flow replicates a topic that may still be written, or is not seen to have delivered all records.
func (d *deployment) hasWork(f *flow.Flow, switchOff *cutover.Task) bool {
	if f.Source != switchOff.From {
		return false
	}
	report := d.survey.Report
	mayLackRecords := slices.ContainsFunc(report.Flows, func(info finding.FlowInfo) bool { return info.Name == f.Name() && info.MayLackRecords() })
	hasError := slices.ContainsFunc(report.Findings, func(fd finding.Finding) bool {
		return fd.Flow == f.Name() && fd.Severity == finding.Error && fd.Stage == finding.StageReplication
	})
	return mayLackRecords || hasError || slices.ContainsFunc(switchOff.Topics, f.IsReplicatedTopic)
}

// recordCommand names the last wave between the cluster to retire and the one that its groups have moved to.
func (d *deployment) recordCommand(left, home string) string {
	written := history.New(d.store, d.situation.Waves, mm2.FlowID{Source: left, Target: home}).Written
	return d.situation.RunCommand(written[len(written)-1].Wave, "--accept", cutover.AcceptRetired)
}

// askIfRetired is for a cluster that a planned move has left, and that the operator has then removed from the input by hand.
func (d *deployment) askIfRetired(status *cutover.Status) {
	written := d.situation.History.Written
	if len(written) == 0 || written[len(written)-1].IsFailover() {
		return
	}
	last := written[len(written)-1]
	left, err := d.store.LeftCluster(last.Wave, d.situation.Waves)
	if err == nil && slices.Contains(d.unread, left) && !slices.Contains(d.model.ClusterAliases(), left) {
		task := cutover.Task{Kind: history.TaskRecordRetirement, From: left, To: last.To.Alias, Command: d.recordCommand(left, last.To.Alias)}
		addRequiredTasks(status, []cutover.Task{task})
	}
}

package collect

import (
	"context"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// readTasksOfDisabledFlow looks for stored tasks of the opposite flow, if mm2.properties disables it and still gives it a
// worker. Most such flows have never run, so the config topic is read only if the flow has left an offset-syncs topic.
func (c *collector) readTasksOfDisabledFlow(ctx context.Context, f *snapshot.Flow) {
	at := slices.IndexFunc(f.Workers, func(w snapshot.Worker) bool { return w.IsOpposite })
	if at < 0 || c.Files.Deployment == nil || !f.MisplacedSyncsTopic.Known() {
		return
	}
	opposite := snapshot.Flow{
		Source: f.Target, Target: f.Source, Mode: mm2.ModeDedicated,
		FileConfig: snapshot.KnownFact(snapshot.ConnectorConfigs{Worker: f.Workers[at].Settings}),
	}
	if configured, exists := c.Files.Deployment.Flow(opposite.Name()); !exists || configured.Enabled {
		return
	}
	c.readConfigs(ctx, &opposite)
	f.Workers = slices.Clone(f.Workers) // they belong to the request, which later snapshots use too
	worker := &f.Workers[at]
	worker.HasTasksOfDisabledFlow = len(opposite.AssignedPartitions.OrZero()) > 0 || opposite.AssignedGroups.OrZero().Tasks > 0
	worker.AreTasksOrphaned = worker.HasTasksOfDisabledFlow && slices.ContainsFunc(opposite.RunningConfig.OrZero().Source, disablesConnector)
}

func disablesConnector(setting snapshot.ConfigEntry) bool {
	return setting.Key == "enabled" && strings.EqualFold(setting.Value, "false")
}

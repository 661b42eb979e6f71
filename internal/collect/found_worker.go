package collect

import (
	"cmp"
	"context"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// readFoundWorker reads a flow's connectors from the topics in which its discovery has found them.
func (c *collector) readFoundWorker(ctx context.Context, f *snapshot.Flow) {
	var (
		configs                                   configRecords
		states                                    statusRecords
		offsets                                   map[string]sourceOffsets
		configReason, statusReason, offsetsReason *snapshot.UnknownReason
		wg                                        task.Group
	)
	wg.Go(func() { configs, configReason = c.readConfigTopic(ctx, f, configRecords.addUnlessForeign) })
	wg.Go(func() { states, statusReason = c.readStatusTopic(ctx, f) })
	if f.FoundWorker.OffsetsTopic == "" {
		offsetsReason = snapshot.NotAsked("no offset storage topic that can be read was found beside " + f.FoundWorker.ConfigTopic)
	} else {
		wg.Go(func() { offsets, offsetsReason = c.readOffsetsTopic(ctx, f) })
	}
	wg.Wait()
	cl := c.workerCluster(f)
	f.WorkerCluster = cl.out.ID.OrZero()
	if configReason != nil { // only the config topic says which connectors are the flow's
		setWorkerUnknown(f, configReason)
		return
	}

	ends := flowEnds{c.byAlias[f.Source].addresses(), c.byAlias[f.Target].addresses()}
	all := withStates(configs.mirrorConnectors(), states)
	own := ends.selectAmong(connectorsOfFlow(f.Source, f.Target, all))
	if statusReason == nil {
		// The groups are read last. Otherwise a worker that has just joined would seem to be gone.
		members := readConnectMembersFor(ctx, cl.Client, own, configs.seemAbandoned(c.Now()))
		worker := members.workerOf(own)
		f.FoundWorker.Group, f.FoundWorker.URL, f.FoundWorker.HasLeft = worker.group, worker.url, members.haveLeft(own)
		for _, m := range own {
			for i, stored := range m.Status {
				m.Status[i] = members.correct(stored, configs.targetState(m.Name))
			}
		}
	}
	c.setConnectors(f, own)
	if running, isKnown := f.RunningConfig.Value(); isKnown && (len(running.Source) == 0 || len(running.Checkpoint) == 0) {
		running.Time = max(running.Time, configs.lastRemoval()) // what the missing connector wrote before that is no sign of it
		f.RunningConfig = snapshot.KnownFact(running)
	}
	f.CheckpointTaskStarts = snapshot.KnownFact(states.newestStarts(namesOf(f, "MirrorCheckpointConnector")...))
	if statusReason != nil {
		f.Tasks, f.CheckpointTaskStarts = snapshot.UnknownFact[[]snapshot.TaskStatus](statusReason), snapshot.UnknownFact[[]int64](statusReason)
	}
	if f.SourceConnector == "" {
		offsetsReason = cmp.Or(offsetsReason, noSourceConnector(f))
	}
	setStoredOffsets(f, offsetsOfAll(f, offsets), offsetsReason)
}

func withStates(connectors []MirrorConnector, states statusRecords) []MirrorConnector {
	for i, m := range connectors {
		if connectors[i].Status = states.of(m.Name, m.Class); len(connectors[i].Status) == 0 {
			connectors[i].StatusUnknown = snapshot.Undetermined("connector " + m.Name + " exists but has no status: no worker has started it yet")
		}
	}
	return connectors
}

// namesOf returns the names of a flow's source connectors, or of its checkpoint connectors.
func namesOf(f *snapshot.Flow, class string) (names []string) {
	names = lists.Map(f.EffectiveConfigs().SeveralOf(class), func(connector snapshot.NamedConnector) string { return connector.Name })
	switch {
	case len(names) > 0:
		return names
	case class == "MirrorSourceConnector":
		return []string{f.SourceConnector}
	}
	return []string{f.CheckpointConnector}
}

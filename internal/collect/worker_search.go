package collect

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// workerSearch decides which Connect cluster, if any, runs a flow that was discovered from two addresses. In doubt it
// chooses none, and the report asks for --connect-url: another worker's settings would give a wrong cause.
type workerSearch struct {
	pair     ClusterPair
	src, dst topicIndex
	ends     flowEnds
	workers  func() *storedWorkers // reads the topics when it is first called
}

func newWorkerSearch(ctx context.Context, p ClusterPair, src, dst topicIndex) workerSearch {
	s := workerSearch{pair: p, src: src, dst: dst, ends: flowEnds{src.addresses(p.SourceServers), dst.addresses(p.TargetServers)}}
	s.workers = sync.OnceValue(func() *storedWorkers {
		workers := &storedWorkers{now: p.Now}
		if !p.FindsConnectWorker {
			return workers
		}
		var wg task.Group
		wg.Go(func() { workers.searchCluster(ctx, p.InternalTopics, describedTopics(p.Target, dst.metadata), false) })
		if src.metadata.ClusterID != dst.metadata.ClusterID {
			wg.Go(func() { workers.searchCluster(ctx, p.InternalTopics, describedTopics(p.Source, src.metadata), true) })
		}
		wg.Wait()
		return workers
	})
	return s
}

func (i topicIndex) addresses(bootstrap []string) addresses {
	all := slices.Clone(bootstrap)
	for _, b := range i.metadata.Brokers {
		all = append(all, brokerAddress(b.Host, b.Port))
	}
	return all
}

// writesToTarget reports whether a connector is known to. A worker writes to its own cluster, unless it is told otherwise.
func (s workerSearch) writesToTarget(w storedWorker, m MirrorConnector) bool {
	return !w.isOnSource || s.ends.isWrittenBy(m)
}

// sourceAliases returns the aliases that connectors give to the source.
func (s workerSearch) sourceAliases() []string {
	var certain []string
	for _, w := range s.workers().found {
		for _, m := range w.connectors {
			alias := m.SourceAlias()
			isWanted := s.pair.SourceAlias == "" || alias == s.pair.SourceAlias
			if m.FlowName() == "" || !isWanted || hasPlaceholder(alias) || s.ends.isReversedBy(m) || !s.writesToTarget(w, m) {
				continue
			}
			if s.dst.onConnect = append(s.dst.onConnect, alias); s.ends.isReadBy(m) {
				certain = append(certain, alias)
			}
		}
	}
	if len(certain) > 0 {
		return slices.Compact(slices.Sorted(slices.Values(certain)))
	}
	return candidateSourceAliases(s.src, s.dst, s.pair.SourceAlias)
}

// complete returns the flow as its connectors define it, or else unchanged. Its target alias may be a guess, or empty.
func (s workerSearch) complete(ctx context.Context, f snapshot.Flow) snapshot.Flow {
	isDedicated := f.Mode == mm2.ModeDedicated
	if !s.pair.FindsConnectWorker || isDedicated && s.mayRunDedicated(ctx, f) {
		return f
	}
	var chosen []snapshot.Flow
	candidates := s.workersOf(f)
	for _, w := range candidates {
		if slices.ContainsFunc(candidates, w.isSupersededBy) {
			continue
		}
		found := s.flowOn(w)
		if w.runsConnectors() || !isDedicated && s.hasMadeLastWrite(ctx, w, found) {
			chosen = append(chosen, found)
		}
	}
	if len(chosen) == 1 && chosen[0].FoundWorker.Exists() {
		return chosen[0]
	}
	if reason := s.workers().unreadReason(f); reason != nil && !isDedicated {
		f.RunningConfig = snapshot.UnknownFact[snapshot.ConnectorConfigs](reason)
	}
	return f
}

// mayRunDedicated reports whether a flow with the topics of dedicated mode need not be looked for on Connect. Those topics stay
// after a move there.
func (s workerSearch) mayRunDedicated(ctx context.Context, f snapshot.Flow) bool {
	if len(configStorage.among(describedTopics(s.pair.Target, s.dst.metadata))) == 0 { // spares a request
		return true
	}
	id := f.WorkerName(mm2.WorkerGroupID)
	group := s.pair.Target.DescribeGroups(ctx, []wire.GroupIDAndType{{ID: id, Type: kafka.TypeClassic}})[id]
	return group.Err != nil || len(group.Members) > 0
}

// candidateWorker is a Connect cluster that has connectors of the flow.
type candidateWorker struct {
	storedWorker
	own []MirrorConnector // the source and checkpoint connectors
}

func (s workerSearch) workersOf(f snapshot.Flow) (candidates []candidateWorker) {
	var rivals []MirrorConnector
	for _, w := range s.workers().found {
		own := slices.DeleteFunc(slices.Clone(w.connectors), func(m MirrorConnector) bool {
			hasTarget := m.TargetAlias() == f.Target || s.pair.TargetAlias == "" && s.writesToTarget(w, m)
			return m.FlowName() == "" || m.SourceAlias() != f.Source || !hasTarget
		})
		candidates, rivals = append(candidates, candidateWorker{w, own}), append(rivals, own...)
	}
	for i := range candidates {
		candidates[i].own = slices.DeleteFunc(candidates[i].own, func(m MirrorConnector) bool { return !s.ends.admits(m, rivals) })
	}
	return slices.DeleteFunc(candidates, func(w candidateWorker) bool { return len(w.own) == 0 })
}

// runsConnectors reports whether a live worker runs one of the flow's connectors.
func (w candidateWorker) runsConnectors() bool {
	return slices.ContainsFunc(statesOf(w.own), func(t snapshot.TaskStatus) bool {
		return t.State == snapshot.Running && w.members.has(t.Worker) == tristate.Yes
	})
}

// isSupersededBy reports whether another Connect cluster has taken over: it runs connectors of all the same classes, and
// this one does not, or only seems to because the same worker has gone on with other topics.
func (w candidateWorker) isSupersededBy(other candidateWorker) bool {
	isLackingThere := func(m MirrorConnector) bool { return !other.hasClass(m.Class) }
	if !other.runsConnectors() || slices.ContainsFunc(w.own, isLackingThere) {
		return false
	}
	isOfSameGroup := w.isOnSource == other.isOnSource && w.members.workerOf(w.own).group == other.members.workerOf(other.own).group
	return !w.runsConnectors() || isOfSameGroup && newestTime(statesOf(w.own)) < newestTime(statesOf(other.own))
}

func (w candidateWorker) hasClass(class string) bool {
	return slices.ContainsFunc(w.own, func(m MirrorConnector) bool { return m.Class == class })
}

// hasClearAliases is false if the connectors that link the two clusters do not make one flow, or if a config provider names it.
// One of them would then seem to be missing.
func (w candidateWorker) hasClearAliases() bool {
	first := w.own[0]
	isOfOtherFlow := func(m MirrorConnector) bool { return m.FlowName() != first.FlowName() }
	isMisnamed := func(m MirrorConnector) bool {
		return !w.hasClass(m.Class) && m.Class != "MirrorHeartbeatConnector" && m.sourceServers() == first.sourceServers()
	}
	return !hasPlaceholder(first.FlowName()) && !slices.ContainsFunc(w.own, isOfOtherFlow) && !slices.ContainsFunc(w.connectors, isMisnamed)
}

func hasPlaceholder(value string) bool { return strings.Contains(value, "${") }

// flowOn returns the flow as a worker's connectors define it. It has no FoundWorker unless their aliases are clear.
func (s workerSearch) flowOn(w candidateWorker) snapshot.Flow {
	settings := map[string]map[string]string{}
	for _, m := range w.own {
		settings[m.Class] = m.Properties
	}
	if slices.ContainsFunc(w.own, hasProvidedNaming) {
		settings = nil // the topics show what the config provider has said
	}
	f := discoveredFlow(s.src, s.dst, w.own[0].SourceAlias(), w.own[0].TargetAlias(), settings)
	if !w.hasClearAliases() {
		return f
	}
	defined := FlowFromConnectors(f.Source, f.Target, w.own, mm2.Version{})
	f.Mode, f.SourceConnector, f.CheckpointConnector = mm2.ModeConnect, defined.SourceConnector, defined.CheckpointConnector
	f.FoundWorker = snapshot.FoundWorker{Cluster: f.Target, ConfigTopic: w.configs.Name, StatusTopic: w.statuses.Name, OffsetsTopic: w.offsets.Name}
	if w.isOnSource {
		f.FoundWorker.Cluster = f.Source
	}
	return f
}

func hasProvidedNaming(m MirrorConnector) bool {
	for key, value := range m.Properties {
		if namesTopics(key) && hasPlaceholder(value) {
			return true
		}
	}
	return false
}

// maxUnstoredWork is how much later than a worker's last trace its connectors may have written. It stores their offsets every
// minute by default.
const maxUnstoredWork = 5 * time.Minute

// hasMadeLastWrite reports whether a worker that is not seen to run the flow was the last to do so. If not, its topics or its
// connectors are left over, and the flow has moved to where mm2doctor cannot see.
func (s workerSearch) hasMadeLastWrite(ctx context.Context, w candidateWorker, f snapshot.Flow) bool {
	lastWrite, err := s.lastWriteOf(ctx, f)
	if err != nil {
		return false
	}
	since, states := lastWrite-maxUnstoredWork.Milliseconds(), statesOf(w.own)
	if lastWrite == 0 || slices.ContainsFunc(states, func(t snapshot.TaskStatus) bool { return t.Time >= since }) {
		return true
	}
	if !slices.ContainsFunc(states, func(t snapshot.TaskStatus) bool { return t.State == snapshot.Running }) {
		return false
	}
	var queries []wire.ListOffsetsQuery
	for partition := range w.offsets.LeaderEpochs {
		queries = append(queries, wire.ListOffsetsQuery{Topic: w.offsets.Name, Partition: partition, Timestamp: since})
	}
	return slices.ContainsFunc(w.configs.Client.ListOffsets(ctx, queries), func(o wire.ListedOffset) bool { return o.Err == nil && o.Offset >= 0 })
}

// lastWriteOf returns the time (ms) of the flow's newest checkpoint or offset sync, or 0 if it has none.
func (s workerSearch) lastWriteOf(ctx context.Context, f snapshot.Flow) (newest int64, _ error) {
	const tail = 8 // offsets; the last ones may be transaction markers
	for _, at := range []struct {
		client *wire.Client
		index  topicIndex
		topic  string
	}{
		{s.pair.Target, s.dst, f.CheckpointsTopic},
		{s.pair.Target, s.dst, mm2.OffsetSyncsTopic(f.Source, f.Policy.InternalSeparator)},
		{s.pair.Source, s.src, mm2.OffsetSyncsTopic(f.Target, f.Policy.InternalSeparator)},
	} {
		if at.client.IsLost() || !at.index.topics[at.topic] {
			continue
		}
		logs, err := topiccache.Topic{Client: at.client, Name: at.topic, LeaderEpochs: map[int32]int32{0: kafka.NoLeaderEpoch}}.ListOffsets(ctx)
		if err == nil {
			log := logs[0]
			_, err = at.client.ReadPartition(ctx, at.topic, 0, max(log.Start, log.End-tail), log.End, wire.ReadOptions{}, func(r *kafka.Record) error {
				newest = max(newest, r.Timestamp)
				return nil
			})
		}
		if err != nil {
			return 0, err
		}
	}
	return newest, nil
}

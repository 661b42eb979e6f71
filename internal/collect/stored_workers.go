package collect

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// storedWorker is a Connect cluster that has connectors of MirrorMaker 2, as its topics describe it.
type storedWorker struct {
	isOnSource                 bool
	configs, statuses, offsets topiccache.Topic // offsets has no name if none was found
	connectors                 []MirrorConnector
	members                    connectMembers
}

// unreadTopic is a topic that may be a worker's, and could not be read.
type unreadTopic struct {
	isOnSource bool
	name       string
	err        error
}

// storedWorkers is the result of a search. Its methods may run concurrently.
type storedWorkers struct {
	now    time.Time
	mu     sync.Mutex
	found  []storedWorker
	unread []unreadTopic
}

// searchCluster adds the Connect clusters whose topics are on one Kafka cluster.
func (w *storedWorkers) searchCluster(ctx context.Context, cache InternalTopics, topics []topiccache.Topic, isSource bool) {
	statuses, offsets := statusStorage.among(topics), offsetsStorage.among(topics)
	configs := likeliest(slices.DeleteFunc(configStorage.among(topics), func(t topiccache.Topic) bool {
		return len(t.LeaderEpochs) != 1 || len(statusStorage.inFamily(t.Name, statuses)) == 0
	}))
	var wg task.Group
	for _, config := range configs {
		wg.Go(func() {
			family := compactedAmong(ctx, slices.Concat([]topiccache.Topic{config},
				statusStorage.inFamily(config.Name, statuses), offsetsStorage.inFamily(config.Name, offsets)))
			if len(family) > 0 && family[0].Name == config.Name {
				w.readFamily(ctx, cache, storedWorker{isOnSource: isSource, configs: config}, family)
			}
		})
	}
	wg.Wait()
}

// readFamily reads a worker's config topic and, only if that has connectors of MirrorMaker 2, the others of its family.
func (w *storedWorkers) readFamily(ctx context.Context, cache InternalTopics, worker storedWorker, family []topiccache.Topic) {
	read := func(kind storageKind, t topiccache.Topic, add func(*kafka.Record) error) bool {
		err := cache.readCandidate(ctx, kind, t, add)
		if err != nil && !errors.Is(err, errNotOfConnect) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.unread = append(w.unread, unreadTopic{worker.isOnSource, t.Name, err})
		}
		return err == nil
	}
	configs, extent := configRecords{}, configExtent{}
	addConfig := func(r *kafka.Record) error {
		extent.add(r)
		return configs.addUnlessForeign(r)
	}
	if !read(configStorage, worker.configs, addConfig) {
		return
	}
	connectors := configs.mirrorConnectors()
	if len(connectors) == 0 {
		return
	}
	if offsets := offsetsStorage.inFamily(worker.configs.Name, family); len(offsets) == 1 && offsetsStorage.probe(ctx, offsets[0]) == nil {
		worker.offsets = offsets[0]
	}
	for _, worker.statuses = range statusStorage.inFamily(worker.configs.Name, family) {
		states := statusRecords{}
		if !read(statusStorage, worker.statuses, states.add) {
			continue
		}
		worker.connectors = withStates(slices.Clone(connectors), states)
		if slices.ContainsFunc(statesOf(worker.connectors), isOfDedicatedMode) {
			continue
		}
		worker.members = readConnectMembersFor(ctx, worker.configs.Client, worker.connectors, configs.seemAbandoned(w.now))
		if !extent.mayBeReadBy(worker.members.workerOf(worker.connectors)) {
			continue // the worker at that address has gone on with other topics
		}
		w.mu.Lock()
		w.found = append(w.found, worker)
		w.mu.Unlock()
	}
}

// isOfDedicatedMode recognizes a dedicated MirrorMaker 2 whose topics were renamed. Its worker_id ends with the flow.
func isOfDedicatedMode(t snapshot.TaskStatus) bool { return strings.Contains(t.Worker, "->") }

// unreadReason says which topic may have shown the flow's connectors, or returns nil. The read is optional, so the reason
// is never that of a failed request.
func (w *storedWorkers) unreadReason(f snapshot.Flow) *snapshot.UnknownReason {
	if len(w.unread) == 0 {
		return nil
	}
	first := slices.MinFunc(w.unread, func(a, b unreadTopic) int { return compareLikelihood(a.name, b.name) })
	alias := f.Target
	if first.isOnSource {
		alias = f.Source
	}
	reason := unknownReason(alias, "Fetch", first.name, first.err)
	reason.Code, reason.Why = snapshot.ReasonNotAsked, "this may be a topic of the Connect worker, but it was not read: "+reason.Why
	if errors.Is(first.err, errStorageTooLarge) {
		reason.Code = snapshot.ReasonTooLarge
	}
	return reason
}

// describedTopics returns the topics whose names may be a worker's.
func describedTopics(client *wire.Client, metadata wire.Metadata) (topics []topiccache.Topic) {
	for _, t := range metadata.Topics {
		if t.Err != nil || !mayBeStorage(t.Name) {
			continue
		}
		described := topiccache.Topic{Client: client, Name: t.Name, ID: t.ID, LeaderEpochs: map[int32]int32{}}
		for _, p := range t.Partitions {
			described.LeaderEpochs[p.ID] = p.Epoch
		}
		topics = append(topics, described)
	}
	return topics
}

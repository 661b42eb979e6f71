package wire

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// topicStorage says whether a topic has tiered storage (KIP-405).
type topicStorage int

const (
	storageNotAsked topicStorage = iota
	storageLocal
	storageTiered
	storageUnreadable // the topic's settings were refused, and its logs have not been looked at yet
	storageSeemsLocal // unreadable, and the logs that were looked at have no remote records
	storageSuspected  // unreadable, but a log has remote records, or a read has failed as a rejected remote read does
)

func (s topicStorage) mayBeTiered() bool { return s == storageTiered || s == storageSuspected }

const (
	topicStorageLifetime = 10 * time.Minute
	localStartLifetime   = time.Minute
)

// tierCache remembers which records are in tiered storage. It learns from every DescribeConfigs response, so a command
// that has read the topics' settings needs no further request. The zero value is ready.
type tierCache struct {
	mu          sync.Mutex
	topics      expiringMap[string, topicStorage]
	localStarts expiringMap[kafka.TopicPartition, int64] // negative if the broker did not say
}

func (t *tierCache) storageOf(topic string) topicStorage {
	t.mu.Lock()
	defer t.mu.Unlock()
	storage, _ := t.topics.get(topic)
	return storage
}

func (t *tierCache) noteConfig(topic string, config ConfigResult) {
	t.mu.Lock()
	defer t.mu.Unlock()
	enablesTiers := func(e ConfigEntry) bool { return e.Name == kafka.KeyRemoteStorage && stringOrEmpty(e.Value) == "true" }
	switch _, isKnown := t.topics.get(topic); {
	case slices.ContainsFunc(config.Entries, enablesTiers):
		t.topics.put(topic, storageTiered, topicStorageLifetime)
	case config.Err == nil:
		t.topics.put(topic, storageLocal, topicStorageLifetime)
	case !isKnown:
		t.topics.put(topic, storageUnreadable, topicStorageLifetime)
	}
}

// noteLog takes one partition's log as a sign for a topic whose settings are unreadable.
func (t *tierCache) noteLog(topic string, hasRemoteRecords bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if hasRemoteRecords {
		t.topics.put(topic, storageSuspected, topicStorageLifetime)
	} else if storage, _ := t.topics.get(topic); storage == storageUnreadable {
		t.topics.put(topic, storageSeemsLocal, topicStorageLifetime)
	}
}

func (t *tierCache) noteLocalStart(tp kafka.TopicPartition, offset int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.localStarts.put(tp, offset, localStartLifetime)
}

// noteRejection withdraws whatever made a read look local.
func (t *tierCache) noteRejection(tp kafka.TopicPartition) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.localStarts.entries, tp)
	if storage, _ := t.topics.get(tp.Topic); storage != storageTiered {
		t.topics.put(tp.Topic, storageSuspected, topicStorageLifetime)
	}
}

func (t *tierCache) lacksLocalStart(tp kafka.TopicPartition) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	storage, _ := t.topics.get(tp.Topic)
	_, isKnown := t.localStarts.get(tp)
	return storage.mayBeTiered() && !isKnown
}

// split divides queries into those that count as local, and those that may need tiered storage.
func (t *tierCache) split(queries []int, access func(i int) logAccess) (local, others []int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, i := range queries {
		if t.isLocal(access(i)) {
			local = append(local, i)
		} else {
			others = append(others, i)
		}
	}
	return local, others
}

func (t *tierCache) isLocal(a logAccess) bool {
	if a.kind == boundLookup {
		return true
	}
	if storage, _ := t.topics.get(a.Topic); !storage.mayBeTiered() {
		return storage == storageLocal || storage == storageSeemsLocal
	}
	start, isKnown := t.localStarts.get(a.TopicPartition)
	return a.kind == recordFetch && isKnown && start >= 0 && a.offset >= start
}

// expiringMap forgets each entry after its lifetime. The zero value is ready.
type expiringMap[K comparable, V any] struct {
	entries map[K]expiringValue[V]
	sweptAt time.Time
}

type expiringValue[V any] struct {
	value V
	until time.Time
}

func (m *expiringMap[K, V]) get(key K) (value V, isKnown bool) {
	if e, exists := m.entries[key]; exists && time.Until(e.until) > 0 {
		return e.value, true
	}
	return value, false
}

func (m *expiringMap[K, V]) put(key K, value V, lifetime time.Duration) {
	now := time.Now()
	if m.entries == nil {
		m.entries = map[K]expiringValue[V]{}
	}
	if now.Sub(m.sweptAt) > lifetime {
		maps.DeleteFunc(m.entries, func(_ K, e expiringValue[V]) bool { return now.After(e.until) })
		m.sweptAt = now
	}
	m.entries[key] = expiringValue[V]{value, now.Add(lifetime)}
}

package collect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// sourcePartition is the key of a MirrorSourceConnector source offset. Other connectors' keys have no cluster field.
type sourcePartition struct {
	Cluster   string `json:"cluster"`
	Partition *int32 `json:"partition"`
	Topic     string `json:"topic"`
}

type sourceOffset struct {
	Offset *int64 `json:"offset"`
}

// sourceOffsets holds the source connector's newest stored offset for each partition.
type sourceOffsets map[kafka.TopicPartition]snapshot.ConnectorOffset

func (ps sourceOffsets) put(source string, p sourcePartition, o *sourceOffset, time int64) {
	if p.Cluster != source || p.Topic == "" || p.Partition == nil {
		return
	}
	tp := kafka.TopicPartition{Topic: p.Topic, Partition: *p.Partition}
	if o == nil || o.Offset == nil { // the offset was reset (KIP-875)
		delete(ps, tp)
		return
	}
	ps[tp] = snapshot.ConnectorOffset{Topic: p.Topic, Partition: *p.Partition, Offset: *o.Offset, Time: time}
}

func (ps sourceOffsets) fact() snapshot.Fact[[]snapshot.ConnectorOffset] {
	out := slices.Collect(maps.Values(ps))
	slices.SortFunc(out, func(a, b snapshot.ConnectorOffset) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return snapshot.KnownFact(append([]snapshot.ConnectorOffset{}, out...))
}

// readSourceOffsets reads the source connector's offsets from the worker's offset storage topic.
func (c *collector) readSourceOffsets(ctx context.Context, f *snapshot.Flow) {
	byConnector, reason := c.readOffsetsTopic(ctx, f)
	setStoredOffsets(f, byConnector[storedConnectorName(f, "MirrorSourceConnector")], reason)
}

// setStoredOffsets takes offsets together with a reason if only the newest records were read.
func setStoredOffsets(f *snapshot.Flow, offsets sourceOffsets, reason *snapshot.UnknownReason) {
	if reason == nil {
		f.ConnectorOffsets = offsets.fact()
		return
	}
	f.ConnectorOffsets = snapshot.UnknownFact[[]snapshot.ConnectorOffset](reason)
	if len(offsets) > 0 {
		f.RecentConnectorOffsets = offsets.fact().OrZero()
	}
}

// readOffsetsTopic returns the offsets in the flow's source by the name of the connector. A key is
// ["MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}], a value {"offset":17}.
func (c *collector) readOffsetsTopic(ctx context.Context, f *snapshot.Flow) (map[string]sourceOffsets, *snapshot.UnknownReason) {
	type state struct {
		keys    map[string]*offsetKey // decoded keys, which recur with every commit; nil for those of other connectors
		offsets map[string]sourceOffsets
	}
	empty := func() state { return state{map[string]*offsetKey{}, map[string]sourceOffsets{}} }
	stored, reason := readWorkerTopic(ctx, c, f, mm2.OffsetStorageTopic, empty, func(s state, r *kafka.Record) error {
		key, isDecoded := s.keys[string(r.Key)]
		if !isDecoded {
			var err error
			if key, err = decodeOffsetKey(r.Key, f); err != nil {
				return err
			}
			s.keys[string(r.Key)] = key
		}
		if key == nil {
			return nil
		}
		var o *sourceOffset
		if r.Value != nil {
			if err := json.Unmarshal(r.Value, &o); err != nil {
				return err
			}
		}
		if s.offsets[key.connector] == nil {
			s.offsets[key.connector] = sourceOffsets{}
		}
		s.offsets[key.connector].put(f.Source, key.partition, o, r.Timestamp)
		return nil
	})
	return stored.offsets, reason
}

type offsetKey struct {
	connector string
	partition sourcePartition
}

// decodeOffsetKey decodes a key of the offset storage topic. It returns nil unless the key can be of the flow's source connector.
func decodeOffsetKey(data []byte, f *snapshot.Flow) (*offsetKey, error) {
	var key offsetKey
	if f.FoundWorker.Exists() { // any connector may write there, each with keys of its own form
		if json.Unmarshal(data, &[]any{&key.connector, &key.partition}) != nil || key.partition.Cluster != f.Source {
			return nil, nil
		}
		return &key, nil
	}
	var partition json.RawMessage
	if err := json.Unmarshal(data, &[]any{&key.connector, &partition}); err != nil || key.connector != storedConnectorName(f, "MirrorSourceConnector") {
		return nil, err
	}
	return &key, json.Unmarshal(partition, &key.partition)
}

// fetchSourceOffsets reads the offsets of all source connectors from the Connect REST API (KIP-875).
func (c *collector) fetchSourceOffsets(ctx context.Context, f *snapshot.Flow) {
	if f.SourceConnector == "" {
		setStoredOffsets(f, nil, noSourceConnector(f))
		return
	}
	byConnector := map[string]sourceOffsets{}
	for _, connector := range sourceConnectors(f) {
		own, reason := c.fetchOffsetsOf(ctx, f, connector.Name)
		if reason != nil {
			setStoredOffsets(f, nil, reason)
			return
		}
		byConnector[connector.Name] = own
	}
	setStoredOffsets(f, offsetsOfAll(f, byConnector), nil)
}

func noSourceConnector(f *snapshot.Flow) *snapshot.UnknownReason {
	return &snapshot.UnknownReason{Code: snapshot.ReasonNoOrigin, Why: "the Connect cluster has no MirrorSourceConnector for " + f.Name()}
}

// offsetsOfAll merges the offsets of the flow's source connectors.
func offsetsOfAll(f *snapshot.Flow, byConnector map[string]sourceOffsets) sourceOffsets {
	all, connectors := sourceOffsets{}, sourceConnectors(f)
	isReplicated := topicMatcher(connectors...)
	for _, connector := range connectors {
		isOwn := topicMatcher(connector)
		for partition, offset := range byConnector[connector.Name] {
			// Connect keeps the offsets of a topic that has since been given to another connector.
			isLeftOver := !isOwn(partition.Topic) && isReplicated(partition.Topic)
			if other, isShared := all[partition]; !isLeftOver && (!isShared || offset.Offset > other.Offset) {
				all[partition] = offset
			}
		}
	}
	return all
}

func (c *collector) fetchOffsetsOf(ctx context.Context, f *snapshot.Flow, connector string) (sourceOffsets, *snapshot.UnknownReason) {
	path := "/connectors/" + url.PathEscape(connector) + "/offsets"
	var answer struct {
		Offsets []struct {
			Partition sourcePartition `json:"partition"`
			Offset    *sourceOffset   `json:"offset"`
		} `json:"offsets"`
	}
	get := c.connectOf(f).get
	if mm2.LowestApacheReleaseOf(f.WorkerVersion).Before(3, 5, 0) {
		get = c.connectOf(f).getOnce // workers before 3.5 lack this endpoint, so retrying a 404 is pointless
	}
	if _, err := get(ctx, path, &answer); err != nil {
		unknown := &snapshot.UnknownReason{Code: snapshot.ReasonFailed, API: "Connect REST GET " + path, Why: err.Error()}
		var he *httpError
		if errors.As(err, &he) && he.status == http.StatusNotFound {
			unknown.Code, unknown.Why = snapshot.ReasonUnsupported, "Kafka Connect reports connector offsets from 3.5 on (KIP-875): "+err.Error()
		}
		return nil, unknown
	}
	ps := sourceOffsets{}
	for _, o := range answer.Offsets {
		ps.put(f.Source, o.Partition, o.Offset, 0)
	}
	return ps, nil
}

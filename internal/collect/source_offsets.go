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

// readSourceOffsets reads the source connector's offsets from the worker's offset storage topic. A key is
// ["MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}], a value {"offset":17}.
func (c *collector) readSourceOffsets(ctx context.Context, f *snapshot.Flow) {
	type state struct {
		keys    map[string]*sourcePartition // decoded keys, which recur with every commit; nil for those of other connectors
		offsets sourceOffsets
	}
	empty := func() state { return state{map[string]*sourcePartition{}, sourceOffsets{}} }
	stored, reason := readWorkerTopic(ctx, c, f, mm2.OffsetStorageTopic, empty, func(s state, r *kafka.Record) error {
		p, isDecoded := s.keys[string(r.Key)]
		if !isDecoded {
			var err error
			if p, err = decodeSourcePartition(r.Key, storedConnectorName(f, "MirrorSourceConnector")); err != nil {
				return err
			}
			s.keys[string(r.Key)] = p
		}
		if p == nil {
			return nil
		}
		var o *sourceOffset
		if r.Value != nil {
			if err := json.Unmarshal(r.Value, &o); err != nil {
				return err
			}
		}
		s.offsets.put(f.Source, *p, o, r.Timestamp)
		return nil
	})
	if reason = explainForStrimzi(f, reason); reason != nil {
		f.ConnectorOffsets = snapshot.UnknownFact[[]snapshot.ConnectorOffset](reason)
		if len(stored.offsets) > 0 {
			f.RecentConnectorOffsets = stored.offsets.fact().OrZero()
		}
		return
	}
	f.ConnectorOffsets = stored.offsets.fact()
}

// decodeSourcePartition decodes a key of the offset storage topic. It returns nil if the key belongs to another connector.
func decodeSourcePartition(data []byte, connector string) (*sourcePartition, error) {
	var key [2]json.RawMessage
	if err := json.Unmarshal(data, &key); err != nil {
		return nil, err
	}
	var name string
	if err := json.Unmarshal(key[0], &name); err != nil || name != connector {
		return nil, err
	}
	p := &sourcePartition{}
	return p, json.Unmarshal(key[1], p)
}

// fetchSourceOffsets reads the offsets of all source connectors from the Connect REST API (KIP-875).
func (c *collector) fetchSourceOffsets(ctx context.Context, f *snapshot.Flow) {
	if f.SourceConnector == "" {
		f.ConnectorOffsets = snapshot.UnknownFact[[]snapshot.ConnectorOffset](&snapshot.UnknownReason{Code: snapshot.ReasonNoOrigin, Why: "the Connect cluster has no MirrorSourceConnector for " + f.Name()})
		return
	}
	all, connectors := sourceOffsets{}, sourceConnectors(f)
	isReplicated := topicMatcher(connectors...)
	for _, connector := range connectors {
		own, reason := c.fetchOffsetsOf(ctx, f, connector.Name)
		if reason != nil {
			f.ConnectorOffsets = snapshot.UnknownFact[[]snapshot.ConnectorOffset](reason)
			return
		}
		isOwn := topicMatcher(connector)
		for partition, offset := range own {
			// Connect keeps the offsets of a topic that has since been given to another connector.
			isLeftOver := !isOwn(partition.Topic) && isReplicated(partition.Topic)
			if other, isShared := all[partition]; !isLeftOver && (!isShared || offset.Offset > other.Offset) {
				all[partition] = offset
			}
		}
	}
	f.ConnectorOffsets = all.fact()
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

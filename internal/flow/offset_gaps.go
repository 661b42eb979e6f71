package flow

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ToleratesErrors reports whether a source connector drops the records that it cannot convert or produce.
func (f *Flow) ToleratesErrors() bool {
	return *f.toleratesErrors.get(func() bool {
		return f.AnySourceConnectorHas(mm2.KeyErrorsTolerance, func(value string) bool { return strings.EqualFold(value, "all") })
	})
}

// HasTransforms reports whether a source connector is known to have transforms, which may drop records or send them elsewhere.
func (f *Flow) HasTransforms() bool {
	return *f.hasTransforms.get(func() bool {
		return f.AnySourceConnectorHas(mm2.KeyTransforms, func(value string) bool { return value != "" })
	})
}

// MayDropRecords reports whether the source connector may drop records, through a transform or errors.tolerance=all.
// Snapshots up to d471e32 lack both settings. They count as unset there, or missing records would no longer be reported.
func (f *Flow) MayDropRecords() bool {
	return f.Settings().UnknownReason != nil || f.HasTransforms() || f.ToleratesErrors()
}

// HasTransactions reports whether a transactional producer has ever used the cluster: the first one makes Kafka create
// __transaction_state. If that topic is not listed, it may just be hidden. So the answer is No only if the cluster has
// no authorizer and does list __consumer_offsets, another internal topic.
func (c *Cluster) HasTransactions() tristate.Value {
	switch {
	case c.Topic("__transaction_state") != nil:
		return tristate.Yes
	case c.Topic(ConsumerOffsetsTopic) != nil && c.Acls.Absent():
		return tristate.No
	}
	return tristate.Unknown
}

// IsSourceCompacted reports whether the source topic's cleanup.policy includes compact.
func (row GroupPartition) IsSourceCompacted() tristate.Value {
	return *row.partition.isSourceCompacted.get(func() tristate.Value { return row.Flow.Src.IsCompacted(row.Topic) })
}

// IsTargetCompacted reports whether the target topic's cleanup.policy includes compact.
func (row GroupPartition) IsTargetCompacted() tristate.Value {
	return row.Flow.Dst.IsCompacted(row.TargetTopicName)
}

// IsCompacted reports whether the topic's cleanup.policy includes compact.
func (c *Cluster) IsCompacted(topic string) tristate.Value {
	e, st := c.TopicSetting(topic, KeyCleanupPolicy).Get()
	if st != snapshot.Known {
		return tristate.Unknown
	}
	return tristate.Of(kafka.IsCompacted(e.Value))
}

// IsTiered reports whether the topic uses tiered storage (KIP-405).
func (c *Cluster) IsTiered(topic string) tristate.Value {
	setting := c.TopicSetting(topic, kafka.KeyRemoteStorage)
	if setting.Unknown() {
		return tristate.Unknown
	}
	return tristate.Of(setting.OrZero().Value == "true")
}

// HoleExcuse returns why a source offset may have no replica although no record is lost, as far as the settings show.
func (row GroupPartition) HoleExcuse() loss.Excuse {
	connector := row.SourceConnector()
	switch isCompacted := row.IsSourceCompacted(); {
	case connector.HasTransforms() && isCompacted == tristate.Yes:
		return loss.Unrelated
	case connector.HasTransforms():
		return loss.Transform
	case isCompacted == tristate.Yes:
		return loss.Compaction
	case isCompacted == tristate.Unknown:
		return loss.Aborts
	case row.Flow.Src.HasTransactions() == tristate.No:
		return loss.NoExcuse
	case connector.UsesReadCommitted() || connector.SourceConsumerSetting(mm2.KeyIsolation).Unknown():
		return loss.Aborts
	}
	return loss.Markers
}

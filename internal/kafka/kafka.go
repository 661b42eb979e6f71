// Package kafka defines value types for Kafka concepts: offsets, partitions, group states, error codes and records. It contains no client,
// I/O or MirrorMaker 2 logic.
package kafka

import (
	"cmp"
	"strconv"
)

// NoOffset is the broker's value for "no committed offset" and "no such offset".
const NoOffset int64 = -1

// NoLeaderEpoch means that there is no leader epoch. Zero is a valid epoch.
const NoLeaderEpoch int32 = -1

type TopicPartition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
}

func (tp TopicPartition) String() string {
	return tp.Topic + "-" + strconv.Itoa(int(tp.Partition))
}

func (tp TopicPartition) Compare(o TopicPartition) int {
	return cmp.Or(cmp.Compare(tp.Topic, o.Topic), cmp.Compare(tp.Partition, o.Partition))
}

// Header is one record header; Value may be nil.
type Header struct {
	Key   string
	Value []byte
}

// Record is one data record read from a partition. Key and Value may be nil. They may alias a read buffer and are valid only until the
// callback that received the record returns.
type Record struct {
	Partition   int32
	Offset      int64
	Timestamp   int64 // ms since the epoch; the batch's maximum under LogAppendTime
	LeaderEpoch int32 // leader epoch of the record's batch
	ProducerID  int64 // -1 if there is none
	Key, Value  []byte
	Headers     []Header
}

// KeyRemoteStorage is the topic setting that turns on tiered storage (KIP-405, 3.6).
const KeyRemoteStorage = "remote.storage.enable"

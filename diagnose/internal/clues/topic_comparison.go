package clues

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// TopicEffect is what a setting of the target topic does to records that the source topic accepts and keeps.
type TopicEffect int

const (
	DeletesSooner TopicEffect = iota
	CompactsSooner
	RefusesRecords
	ReplacesTimestamps
)

// SettingDifference is a setting with which the target topic treats records worse than the source topic.
type SettingDifference struct {
	Key      string // as the target names it
	OnSource string
	OnTarget string
	Effect   TopicEffect
}

// TopicComparison compares a source topic with its target topic. MirrorMaker 2 syncs only the settings that a topic
// sets itself, and not all of them, so two topics can differ in a flow that works as designed.
type TopicComparison struct {
	Source      TopicSettings
	Target      TopicSettings
	Differences []SettingDifference // without the harmless ones, such as a longer retention on the target
	// UnreadOn is the cluster on which the settings are unknown, or nil. UnreadReason is nil if they were not requested.
	UnreadOn     *flow.Cluster
	UnreadReason *snapshot.UnknownReason
}

// CompareTopic compares the settings of a source topic and of its target topic.
func CompareTopic(f *flow.Flow, topic string) TopicComparison {
	var c TopicComparison
	read := func(on *flow.Cluster, name string) TopicSettings {
		t := on.LookupTopic(name)
		config := snapshot.ConvertMissingFact[[]snapshot.ConfigEntry](t)
		if t.Known() {
			config = t.OrZero().Config
		}
		if config.Unknown() && c.UnreadReason == nil {
			c.UnreadOn, c.UnreadReason = on, config.Reason()
		}
		return config.OrZero()
	}
	c.Source, c.Target = read(f.Src, topic), read(f.Dst, f.TargetTopicName(topic))
	c.compareWhatIsKept()
	c.compareWhatIsAccepted()
	return c
}

// DifferencesWith returns the differences that have one of the effects.
func (c TopicComparison) DifferencesWith(effects ...TopicEffect) []SettingDifference {
	hasOtherEffect := func(d SettingDifference) bool { return !slices.Contains(effects, d.Effect) }
	return slices.DeleteFunc(slices.Clone(c.Differences), hasOtherEffect)
}

func (c *TopicComparison) add(effect TopicEffect, key string) {
	c.Differences = append(c.Differences, SettingDifference{key, c.Source.value(key), c.Target.value(key), effect})
}

func (c *TopicComparison) addIfLower(effect TopicEffect, keys ...string) {
	for _, key := range keys {
		onSource, hasSource := c.Source.limit(key)
		if onTarget, hasTarget := c.Target.limit(key); hasSource && hasTarget && onTarget < onSource {
			c.add(effect, key)
		}
	}
}

func (c *TopicComparison) compareWhatIsKept() {
	source, target := c.Source, c.Target
	if !source.has(flow.KeyCleanupPolicy) || !target.has(flow.KeyCleanupPolicy) {
		c.addIfLower(DeletesSooner, retentionKeys...)
		return
	}
	onlyTargetCompacts := target.compacts() && !source.compacts()
	switch {
	case onlyTargetCompacts:
		c.add(CompactsSooner, flow.KeyCleanupPolicy)
	case !source.deletes() && !target.neverExpires():
		c.add(DeletesSooner, flow.KeyCleanupPolicy)
	}
	// A target that only compacts ignores its retention, until it is given the source's cleanup.policy.
	if source.deletes() && (target.deletes() || onlyTargetCompacts) {
		c.addIfLower(DeletesSooner, retentionKeys...)
	}
	if source.compacts() && target.compacts() {
		c.addIfLower(CompactsSooner, "min.compaction.lag.ms", "delete.retention.ms")
	}
}

func (c *TopicComparison) compareWhatIsAccepted() {
	areDefaultSizes := c.Source.MaxMessageBytes() <= mm2.DefaultMaxMessageBytes &&
		c.Target.MaxMessageBytes() >= mm2.FormerDefaultMaxMessageBytes
	if !areDefaultSizes {
		c.addIfLower(RefusesRecords, flow.KeyMaxMessageBytes)
	}
	if c.Target.value(flow.KeyTimestampType) == "LogAppendTime" { // the broker then ignores its timestamp limits
		if c.Source.value(flow.KeyTimestampType) == "CreateTime" {
			c.add(ReplacesTimestamps, flow.KeyTimestampType)
		}
		return
	}
	c.compareTimestampLimit(mm2.KeyTimestampBefore, math.MaxInt64)
	c.compareTimestampLimit(mm2.KeyTimestampAfter, mm2.DefaultTimestampAfterMaxMs)
}

// compareTimestampLimit adds a difference if the target's limit is below both the source's and sufficientMs.
func (c *TopicComparison) compareTimestampLimit(key string, sufficientMs int64) {
	sourceKey, targetKey := c.Source.effectiveTimestampKey(key), c.Target.effectiveTimestampKey(key)
	onSource, hasSource := c.Source.limit(sourceKey)
	onTarget, hasTarget := c.Target.limit(targetKey)
	isListed := slices.ContainsFunc(c.Differences, func(d SettingDifference) bool { return d.Key == targetKey })
	if hasSource && hasTarget && onTarget < min(onSource, sufficientMs) && !isListed {
		c.Differences = append(c.Differences, SettingDifference{
			Key:      targetKey,
			OnSource: c.Source.value(sourceKey),
			OnTarget: c.Target.value(targetKey),
			Effect:   RefusesRecords,
		})
	}
}

// SumOverPartitions adds up a count of records over the partitions of a source topic.
func SumOverPartitions(f *flow.Flow, topic string, count func(flow.GroupPartition) int64) int64 {
	source := f.Src.Topic(topic)
	if source == nil {
		return 0
	}
	return lists.Sum(source.Partitions, func(p snapshot.Partition) int64 { return count(f.ResolveGroupPartition("", topic, p.ID)) })
}

var groupsByTopicCache flow.Cache[map[string]map[string]bool]

// HasUncommittedReader reports whether a group consumes the topic, but has no offset in this partition. With
// auto.offset.reset=earliest, it has yet to consume all that the source holds there.
func HasUncommittedReader(f *flow.Flow, topic string, partition int32) bool {
	readers := groupsByTopicCache.PerFlow(f, func(f *flow.Flow) map[string]map[string]bool {
		byTopic := map[string]map[string]bool{}
		for _, row := range f.GroupPartitions {
			if row.Part >= 0 && row.SourceOffset().Known() {
				if byTopic[row.Topic] == nil {
					byTopic[row.Topic] = map[string]bool{}
				}
				byTopic[row.Topic][row.Group] = true
			}
		}
		return byTopic
	})
	return len(f.GroupsOnPartition(topic, partition)) < len(readers[topic])
}

// TopicSettings are the effective settings of a topic. They are empty if they are unknown.
type TopicSettings []snapshot.ConfigEntry

var retentionKeys = []string{"retention.ms", "retention.bytes"}

func (s TopicSettings) has(key string) bool { return flow.FindConfigEntry(s, key) != nil }

func (s TopicSettings) value(key string) string {
	if e := flow.FindConfigEntry(s, key); e != nil {
		return strings.TrimSpace(e.Value)
	}
	return ""
}

// limit returns a numeric setting, with math.MaxInt64 for Kafka's -1, which means unlimited.
func (s TopicSettings) limit(key string) (n int64, ok bool) {
	n, err := strconv.ParseInt(s.value(key), 10, 64)
	if n < 0 {
		n = math.MaxInt64
	}
	return n, err == nil
}

func (s TopicSettings) compacts() bool {
	return kafka.IsCompacted(s.value(flow.KeyCleanupPolicy))
}
func (s TopicSettings) deletes() bool {
	return strings.Contains(s.value(flow.KeyCleanupPolicy), "delete")
}

func (s TopicSettings) neverExpires() bool {
	isLimited := func(key string) bool { n, _ := s.limit(key); return n < math.MaxInt64 }
	return !s.deletes() || !slices.ContainsFunc(retentionKeys, isLimited)
}

// KeepsEveryRecord reports whether the topic is known to have neither a retention limit nor compaction.
func (s TopicSettings) KeepsEveryRecord() bool {
	return s.has(flow.KeyCleanupPolicy) && s.neverExpires() && !s.compacts()
}

// MaxMessageBytes returns the size limit of a compressed batch, or 0 if it is unknown.
func (s TopicSettings) MaxMessageBytes() int64 {
	n, _ := s.limit(flow.KeyMaxMessageBytes)
	return n
}

// effectiveTimestampKey returns the setting that decides in place of a key of KIP-937 (3.6). Up to 3.9, the older
// message.timestamp.difference.max.ms applies unless that key has a limit.
func (s TopicSettings) effectiveTimestampKey(key string) string {
	const older = mm2.KeyTimestampDifference
	if n, ok := s.limit(key); ok && n < math.MaxInt64 || !s.has(older) {
		return key
	}
	return older
}

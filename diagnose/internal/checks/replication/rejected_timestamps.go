package replication

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// widenTimestampWindowFix lifts the limit that has refused the record, where that limit is set.
func widenTimestampWindowFix(r rejectedRecords) []repair.Fix {
	f, keys := r.flow, r.timestampLimits()
	const keepThem = "check that its retention.ms keeps records of that age."
	if topics, copied := r.withCopiedLimits(append(keys, mm2.KeyTimestampDifference)); len(topics) > 0 {
		text := "MirrorMaker 2 copies this limit from the source topic. Let the target topic accept these timestamps, and " + keepThem
		return fixThenRestart(f, text, liftCopiedLimitSteps(f, topics, copied)...)
	}
	steps := raiseTargetLimitSteps(r, unlimited("", keys), unlimited("log.", keys))
	return fixThenRestart(f, "Let the target accept these timestamps, and "+keepThem, steps...)
}

// timestampLimits returns the topic settings by which the target may have refused the record.
func (r rejectedRecords) timestampLimits() []string {
	if v := r.flow.Dst.BrokerRelease(); !v.IsZero() && v.Before(3, 6, 0) {
		return []string{mm2.KeyTimestampDifference}
	}
	switch mm2.IsRejectedAsTooOld(r.logged.Text) {
	case tristate.Yes:
		return []string{mm2.KeyTimestampBefore}
	case tristate.No:
		return []string{mm2.KeyTimestampAfter}
	}
	return []string{mm2.KeyTimestampBefore, mm2.KeyTimestampAfter}
}

// withCopiedLimits returns the suspected topics that set one of the limits themselves, and whose replicas have it too, and
// those limits. A broker's default does not override them.
func (r rejectedRecords) withCopiedLimits(keys []string) (topics, copied []string) {
	f := r.flow
	if !mayResetTopicSettings(f) {
		return nil, nil
	}
	for _, topic := range r.topics {
		for _, key := range keys {
			onSource, isKnown := f.Src.TopicSetting(topic, key).Value()
			onTarget := f.Dst.TopicSetting(f.TargetTopicName(topic), key).OrZero()
			isLimit := onSource.Value != strconv.FormatInt(math.MaxInt64, 10)
			if isKnown && isLimit && onSource.IsSetDynamically() && !onTarget.Default && onTarget.Value == onSource.Value {
				topics, copied = append(topics, topic), append(copied, key)
			}
		}
	}
	return sorted.Set(topics), sorted.Set(copied)
}

// liftCopiedLimitSteps waits between its two halves, since a connector with its old settings would copy the limit again.
func liftCopiedLimitSteps(f *flow.Flow, topics, keys []string) []repair.Step {
	steps := repair.WaitForNewSettings(repair.StopCopyingSettingsStep(f, topics[0], keys))
	for _, topic := range topics {
		replica := f.TargetTopicName(topic)
		text := fmt.Sprintf("set %s to %d for %s on %s", strings.Join(keys, " and "), int64(math.MaxInt64), replica, f.Target)
		steps = append(steps, repair.TopicConfigStep{Text: text, Cluster: f.Dst, Topic: replica, Values: unlimited("", keys)})
	}
	return steps
}

func unlimited(prefix string, keys []string) (settings finding.NamedValues) {
	for _, key := range keys {
		settings = append(settings, snapshot.NameValue{Name: prefix + key, Value: int64(math.MaxInt64)})
	}
	return settings
}

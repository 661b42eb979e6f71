package offsetbounds

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
)

// MayHaveExpired reports whether a group without a commit in a source partition may have consumed its records all the same.
func MayHaveExpired(f *flow.Flow, groupID string, tp kafka.TopicPartition) bool {
	group := flow.LookupGroup(f.Src, groupID).OrZero()
	kind, _ := group.EffectiveType()
	expiry := uncommitted.Expiry{
		IsSubscribed:    slices.Contains(group.Subscriptions, tp.Topic),
		ExpiresAsAWhole: kind == kafka.TypeClassic && group.ProtocolType != "" && !group.State.OrZero().Active(),
		RetentionMs:     f.Model.BrokerConfigInt(f.Src, "offsets.retention.minutes").OrZero() * time.Minute.Milliseconds(),
	}
	oldest := f.Src.Partition(tp.Topic, tp.Partition).OrZero().FirstRecordTime
	if written := f.Model.WriteTime(oldest.OrZero()); written > 0 {
		expiry.OldestRecordAgeMs = max(1, f.Model.SnapshotEndMs-written)
	}
	return expiry.IsPossible()
}

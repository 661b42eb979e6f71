package inventory

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A failover would create a group of unknown type as a classic group, which no share consumer can join.
func TestShareGroupWithoutStartOffsetKeepsItsTypeAndTopic(t *testing.T) {
	v := &saved.Inventory{Consumed: map[string][]string{}, Types: map[string]kafka.GroupType{}}
	unset := apply.LiveOffset{CommittedOffset: plan.CommittedOffset{Offset: -1}}
	addGroup(v, "pool", apply.LiveGroup{Type: kafka.TypeShare, Offsets: map[kafka.TopicPartition]apply.LiveOffset{{Topic: "orders"}: unset}})
	if v.Types["pool"] != kafka.TypeShare || !slices.Equal(v.Consumed["pool"], []string{"orders"}) {
		t.Errorf("%+v", v)
	}
}

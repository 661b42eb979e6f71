package flow

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// TestGroupTypesIncompatible: which types an empty group converts between, as observed on brokers 4.1 to 4.3.
func TestGroupTypesIncompatible(t *testing.T) {
	for _, c := range []struct {
		src, dst kafka.GroupType
		broker   string
		want     bool
	}{
		{kafka.TypeClassic, kafka.TypeClassic, "4.3", false},
		{kafka.TypeClassic, kafka.TypeConsumer, "4.3", false},
		{kafka.TypeConsumer, kafka.TypeClassic, "4.3", false},
		{kafka.TypeClassic, kafka.TypeStreams, "4.3", false},
		{kafka.TypeConsumer, kafka.TypeStreams, "4.3", true},
		{kafka.TypeStreams, kafka.TypeConsumer, "4.3", true},
		{kafka.TypeStreams, kafka.TypeClassic, "4.3", false},
		{kafka.TypeStreams, kafka.TypeClassic, "4.1", true},
		{kafka.TypeClassic, kafka.TypeStreams, "4.1", true}, // read in GroupMetadataManager.java
		{kafka.TypeClassic, kafka.TypeShare, "4.3", true},
		{kafka.TypeConsumer, kafka.TypeShare, "4.3", true},
		{kafka.TypeShare, kafka.TypeClassic, "4.3", true},
		{kafka.TypeShare, kafka.TypeShare, "4.3", false},
	} {
		if got := GroupTypesIncompatible(c.src, c.dst, c.broker); got != c.want {
			t.Errorf("%s to %s on %s: %v", c.src, c.dst, c.broker, got)
		}
	}
}

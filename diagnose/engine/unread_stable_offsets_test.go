package engine

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestUnreadLastStableOffsetsAreNamed(t *testing.T) {
	known := snapshot.KnownFact[int64](10)
	failed := snapshot.UnknownFact[int64](&snapshot.UnknownReason{Code: "timeout", Why: noAnswer})
	for _, tc := range []struct {
		name      string
		partition snapshot.Partition
		want      bool
	}{
		{"failed", snapshot.Partition{End: known, LastStable: failed}, true},
		{"read", snapshot.Partition{End: known, LastStable: known}, false},
		{"not requested", snapshot.Partition{End: known}, false},
		{"failed with the log end offset", snapshot.Partition{End: failed, LastStable: failed}, false},
	} {
		topics := snapshot.KnownFact([]snapshot.Topic{{Name: "a.orders", Partitions: []snapshot.Partition{tc.partition}}})
		r, _ := Run(&snapshot.Snapshot{Clusters: []snapshot.Cluster{{Alias: "b", Topics: topics}}}, Options{})
		if slices.Contains(r.Summary.NotRead, "last stable offsets on b") != tc.want {
			t.Errorf("%s: not read %q", tc.name, r.Summary.NotRead)
		}
	}
}

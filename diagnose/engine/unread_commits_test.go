package engine

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestUnreadCommitsAreNamedWithTheirReason(t *testing.T) {
	reason := &snapshot.UnknownReason{Code: "too-large", Cluster: "b", API: "Fetch __consumer_offsets", Why: "too large"}
	group := func(id string, committedAt int64) snapshot.Group {
		return snapshot.Group{
			ID:             id,
			Offsets:        snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "a.orders", Time: committedAt}}),
			RemovedOffsets: snapshot.UnknownFact[[]snapshot.OffsetTombstone](reason),
		}
	}
	groups := snapshot.KnownFact([]snapshot.Group{group("audit", 0), group("billing", 1000)})
	r, _ := Run(&snapshot.Snapshot{Clusters: []snapshot.Cluster{{Alias: "b", Groups: groups}}}, Options{})
	var got []string
	for _, n := range r.NotChecked {
		if n.Check == "MM2D-307" && n.IsDetail {
			got = append(got, n.Why)
		}
	}
	want := []string{
		"not read for audit: commit times, expired or deleted offsets (" + reason.String() + ")",
		"not read for billing: expired or deleted offsets (" + reason.String() + ")",
	}
	if !slices.Equal(got, want) || !slices.Contains(r.Summary.NotRead, "commit history on b") {
		t.Errorf("not checked %q, not read %q", got, r.Summary.NotRead)
	}
}

package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The fix for MM2D-303 has one command per group that sets the exact offset, unless MirrorMaker 2 would raise the offset again.
func TestTargetAheadFixSetsExactOffset(t *testing.T) {
	for _, tc := range []struct {
		name   string
		change func(*snapshot.Snapshot)
		want   []string
	}{
		{"one group", func(*snapshot.Snapshot) {}, []string{"mm2doctor translate mm2.properties --flow a:b --group billing --allow-rewind --apply"}},
		{"two groups, client properties, a name like a pattern", func(s *snapshot.Snapshot) {
			s.Clusters[1].CommandConfig = "b client.properties"
			for i := range s.Clusters {
				gs, _ := s.Clusters[i].Groups.Get()
				other := gs[0]
				other.ID = "x*"
				s.Clusters[i].Groups = snapshot.KnownFact(append(gs, other))
			}
			flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) {
				x := c.Newest[0]
				x.Group = "x*"
				c.Newest = append(c.Newest, x)
			})
			flows.EditFact(&s.Flows[0].AssignedGroups, func(a *snapshot.AssignedGroups) { a.Groups = append(a.Groups, "x*") })
		}, slices.Repeat([]string{ // both findings have the one command
			`mm2doctor translate mm2.properties --target-config 'b client.properties' --flow a:b --group billing --group '/x\*/' --allow-rewind --apply`,
		}, 2)},
		{"rewound on the source", func(s *snapshot.Snapshot) {
			flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Newest[0].Upstream, c.Newest[0].Downstream = 206, 205 })
		}, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := workingFlow(t)
			for i, sourceOffset := range []int64{150, 205} {
				gs, _ := s.Clusters[i].Groups.Get()
				os, _ := gs[0].Offsets.Get()
				os[0].Offset = sourceOffset
			}
			tc.change(s)
			r, _ := Run(s, Options{})
			if r.Findings[0].Code != 303 {
				t.Fatalf("%+v", r.Findings)
			}
			var got []string
			for _, f := range r.Findings {
				if f.Code != 303 {
					continue
				}
				for _, fix := range f.Fixes {
					for _, st := range fix.Steps {
						if st.SetsExactOffsets {
							got = append(got, st.Command)
						}
					}
				}
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(tc.want, "\n"))
			}
		})
	}
}

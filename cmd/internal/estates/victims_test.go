package estates

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

func TestVictimsOfDrawnEstates(t *testing.T) {
	for _, c := range []struct {
		rule         string
		seed         uint64
		cause, group string
		want         flows.Harm // at the first look
	}{
		{"a later restart does not excuse a missing checkpoints topic", 1100225, "the checkpoints topic is deleted", "billing", flows.NotRenewed},
		{"a group without a commit is no victim", 1100147, "the checkpoint connector loses its policy", "backfill-check", 0},
		{"a quota does not harm a group whose records get through", 1100026, "a quota lets a tenth of the traffic through", "on-call", 0},
	} {
		s := flows.DrawWithPast(c.seed)
		planting := slices.IndexFunc(s.Plantings, func(p flows.Planting) bool { return p.Name == c.cause })
		if got := s.Outcome().Victims[planting][0][c.group]; got != c.want {
			t.Errorf("%s: the harm is %q, want %q", c.rule, got, c.want)
		}
	}
}

package loss

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestLeftBehindExplainsAHoleAsFarAsItCoversIt(t *testing.T) {
	located := LeftRange{Source: proof.Range{Start: 966, End: 983}, TargetEnd: 966, Records: Exactly(17), IsLocated: true}
	vague := LeftRange{Source: proof.Range{Start: 981, End: 983}, TargetEnd: 966, Records: Count{1, 2}}
	replayed := located
	replayed.IsReplayed = true
	cases := map[string]struct {
		left      LeftRange
		excuse    Excuse
		next      syncstore.Sync // the offset sync after (963, 963)
		commit    int64
		missing   Count
		explained int64
	}{
		"among transactions":      {located, Aborts, syncstore.Sync{Upstream: 2537, Downstream: 2520}, 0, Exactly(17), 17},
		"a commit in the range":   {located, Aborts, syncstore.Sync{Upstream: 2537, Downstream: 2520}, 980, Exactly(3), 3},
		"a commit above it":       {located, NoExcuse, syncstore.Sync{Upstream: 2537, Downstream: 2520}, 2049, Count{}, 0},
		"three more are dropped":  {located, NoExcuse, syncstore.Sync{Upstream: 2540, Downstream: 2520}, 0, Exactly(20), 17},
		"only a part is known":    {vague, NoExcuse, syncstore.Sync{Upstream: 2537, Downstream: 2520}, 0, Exactly(17), 2},
		"replicated after all":    {located, NoExcuse, syncstore.Sync{Upstream: 966, Downstream: 2520}, 0, Count{}, 0},
		"replayed":                {replayed, NoExcuse, syncstore.Sync{Upstream: 2537, Downstream: 2520}, 0, Count{Max: 17}, 0},
		"replayed, three dropped": {replayed, NoExcuse, syncstore.Sync{Upstream: 2540, Downstream: 2520}, 0, Count{3, 20}, 0},
	}
	for name, c := range cases {
		holes := Find(Evidence{
			Source:     proof.Range{End: 4000},
			Target:     proof.Range{End: 4000},
			Syncs:      []syncstore.Sync{{}, {Upstream: 963, Downstream: 963}, c.next},
			LeftBehind: LeftBehind{c.left},
			Excuse:     c.excuse,
		})
		missing := holes.LeftBehind.WithoutReplayed(holes.MissingFrom(c.commit), c.commit)
		if explained := holes.LeftBehind.NotReplayed().Explain(missing, c.commit); missing != c.missing || explained != c.explained {
			t.Errorf("%s: %v are missing and %d explained, want %v and %d", name, missing, explained, c.missing, c.explained)
		}
	}
}

package search

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// The source has deleted the offsets below 2000. Below 500, the target has fewer records than the source had offsets, or more.
func TestCheckpointOfDeletedCommit(t *testing.T) {
	const refused = -1
	for name, c := range map[string]struct{ shift, commit, checkpoint, want int64 }{
		"after markers":               {-50, 1200, 1101, 1101},
		"after target-only records":   {50, 1200, 1201, refused},
		"past records that are there": {-50, 1200, 2001, refused},
		"the commit is not deleted":   {-50, 2200, 2101, refused},
	} {
		source := &syntheticLog{bounds: Bounds{2000, 3000, 3000}, record: plain, page: 500}
		target := &syntheticLog{bounds: Bounds{0, 3000 + c.shift, 3000 + c.shift}, page: 500, record: func(offset int64) Record {
			switch {
			case offset < 400:
				return plain(offset)
			case offset < 400+c.shift:
				return plain(offset + 1_000_000)
			}
			return plain(offset - c.shift)
		}}
		syncs := []syncstore.Sync{{}, {Upstream: 2900, Downstream: 2900 + c.shift}}
		l := NewLocator(source, target, syncs, Options{Isolation: align.ReadUncommitted})
		p, err := l.Propose(c.commit)
		if err == nil {
			p.Checkpoint = c.checkpoint
			err = l.Certify(p)
		}
		if err != nil {
			t.Fatal(err)
		}

		got := int64(refused)
		if at := p.AtCheckpoint; at != nil {
			got = at.Value()
			if want := proof.AssumeDeletedOriginsConsumed | proof.AssumeCheckpointRight; at.Grade().Assumptions != want {
				t.Errorf("%s: %+v", name, at.Grade())
			}
		}
		if got != c.want {
			t.Errorf("%s: got %d, want %d; %+v", name, got, c.want, p.Translation)
		}
	}
}

package cmd

import (
	"os"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// With --once the flows run in turn, so the opposite flow sees what was written from only one of the two homes.
func TestFollowOnceRemembersWhereAJobCameFrom(t *testing.T) {
	for home, standby := range map[string]string{"a": "b", "b": "a"} {
		for _, lost := range []string{"journal", "state"} {
			t.Run(home+" without "+lost, func(t *testing.T) {
				e := newTwoFlows(t)
				follow := []string{"follow", "--yes", "--once", "--group", "job", "--state-out", e.state, "--journal", e.journal}
				commit := func(offset int64) {
					fakekafka.Commit(t, e.admins[home], "job", fakekafka.Offset("orders", 0, offset))
				}
				commit(20)
				e.expect(1, "MM2D-318", follow...)
				commit(25)
				e.expect(0, "", follow...)
				e.expectOffsets(standby, "job", home+".orders=15")

				e.consumeAsMember(e.clusters[standby], "job", home+".orders")
				e.check(os.RemoveAll(map[string]string{"journal": e.journal, "state": e.state}[lost]))
				for range 2 {
					e.expect(1, "it may live on "+home+".*declare its home", follow...)
					e.expectOffsets(home, "job", "orders=25")
				}
			})
		}
	}
}

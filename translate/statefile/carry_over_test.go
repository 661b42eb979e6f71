package statefile

import (
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestCarryOverKeepsWhatAPlanCannotSee(t *testing.T) {
	now := 2 * Retention.Milliseconds()
	entry := func(group, topic string, offset, time int64) Entry {
		return Entry{Group: group, Topic: topic, Offset: offset, Time: time, Grade: proof.Grade{Level: proof.Proved}}
	}
	earlier := &State{
		Positions: []Entry{
			entry("away", "orders", 1, now-1), entry("deleted", "orders", 2, now-1), entry("old", "clicks", 3, 1),
			entry("renewed", "clicks", 4, now-1), entry("renewed", "orders", 5, now-1), entry("vanished", "orders", 6, now-1),
		},
		LogEnds:         []LogEnds{{Topic: "clicks", Target: 7, TargetEpoch: new(int32(0))}, {Topic: "orders", TargetEpoch: new(int32(0))}},
		Ledgers:         []Ledger{{LedgerKey: LedgerKey{Topic: "clicks"}}, {LedgerKey: LedgerKey{Topic: "orders"}, HasUnread: true}},
		UsedOnTarget:    []string{"away"},
		FailedOver:      []string{"away"},
		Vanished:        map[string]int64{"vanished": 8, "renewed": 9},
		Subscriptions:   map[string][]string{"renewed": {"orders"}},
		FirstPartitions: map[string]int32{"orders": 1},
		Syncs:           &StoredOffsetSyncs{},
	}
	s := &State{
		WrittenAt: now,
		Positions: []Entry{entry("renewed", "orders", 50, now)},
		LogEnds:   []LogEnds{{Topic: "orders", TargetEpoch: new(int32(1))}},
		Ledgers:   []Ledger{{LedgerKey: LedgerKey{Topic: "orders"}}},
	}
	s.CarryOver(earlier, func(_, topic string) bool { return topic == "orders" })

	var entries []string
	for _, e := range s.Positions {
		entries = append(entries, fmt.Sprint(e.Group, " ", e.Offset, " ", e.Level))
	}
	got := fmt.Sprintln(entries, s.UsedOnTarget, s.FailedOver, s.Vanished, s.Subscriptions, s.FirstPartitions,
		s.LogEnds[1].Target, len(s.Ledgers), s.Ledgers[1].HasUnread, s.Syncs != nil)
	want := "[renewed 50 proved away 1 assumed renewed 4 proved vanished 6 assumed] [away] [away] map[vanished:8] " +
		"map[renewed:[orders]] map[orders:1] 7 2 false true\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

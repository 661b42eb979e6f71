package mm2log

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestRebalancesThatFollowChanges(t *testing.T) {
	const minute = 60_000
	for _, c := range []struct {
		name, line              string
		count                   int
		lastLine, lastRebalance int64
		want                    bool
	}{
		{"new settings", "Connector x config updated", 14, 11, 11, true},
		{"stops and starts", "Connector x target state change", 28, 11, 11, true},
		{"tasks that reconfigure themselves", "Tasks [a->b.MirrorSourceConnector-0] configs updated", 28, 11, 11, false},
		{"too few changes", "Connector x config updated", 13, 11, 11, false},
		{"rebalances go on", "Connector x config updated", 28, 5, 11, false},
		{"changes never end", "Connector x config updated", 28, 56, 56, false},
	} {
		var events []snapshot.LogMessage
		if line := mm2.MatchBelowWarnLog(c.line); line != nil {
			events = append(events, snapshot.LogMessage{Kind: line.Kind, Count: c.count, LastSeen: c.lastLine * minute})
		}
		if got := followsChanges(snapshot.LogMessage{Count: 28, LastSeen: c.lastRebalance * minute}, events); got != c.want {
			t.Errorf("%s: %t, want %t", c.name, got, c.want)
		}
	}
}

package history

import (
	"testing"
	"time"
)

func TestEachMoveHasItsOwnExportFile(t *testing.T) {
	at := time.Date(2026, 1, 31, 8, 0, 0, 0, time.UTC)
	wave := &Wave{Name: "failover", Moves: []*Move{{Times: Times{Written: at}}, {Times: Times{Written: at}}}}
	ofNewHistory := &Wave{Name: "failover", Moves: []*Move{{Times: Times{Written: at.Add(time.Hour)}}}}
	for want, got := range map[string]string{
		"failover-1-lost-20260131T080000Z.jsonl": wave.ExportFile(wave.Moves[0]),
		"failover-2-lost-20260131T080000Z.jsonl": wave.ExportFile(wave.Moves[1]),
		"failover-1-lost-20260131T090000Z.jsonl": ofNewHistory.ExportFile(ofNewHistory.Moves[0]),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

package repair

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A watch that was started before the retirement still has the flows, and would advise a failover from the retired cluster.
func TestRetirementSaysToRestartTheServices(t *testing.T) {
	f := snapshot.Flow{Source: "old", Target: "new", Mode: mm2.ModeConnect, ConnectURL: "http://worker", SourceConnector: "old-new"}
	flows := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{f}}).Flows
	reminders := Retirement{Cluster: "old", Flows: flows, RecordCommand: "true"}.Fix().Reminders
	const want = `Take the flows of "old" out of all files that mm2doctor reads, and restart watch and follow.`
	if len(reminders) != 1 || !strings.HasPrefix(reminders[0], want) {
		t.Errorf("reminders %q, want one that begins with %q", reminders, want)
	}
}

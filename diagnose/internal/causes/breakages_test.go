package causes

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestPausedConnectorExplainsOnlyItsOwnTopics(t *testing.T) {
	for name, hasOrders := range map[string]bool{"a-b-extra": false, "a-b-source": true} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-409/near.json")
		s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: flow.SourceConnectorClass, Name: name, Task: -1, State: "PAUSED"}})
		model := flow.NewModel(s)
		found := detect.Run(model, []finding.Code{codes.SourceConnectorNotWorking}, lint.Expectations{}).Found
		orders := model.Flows[0].ResolveGroupPartition("", "orders", 0)
		if len(found) != 1 || found[0].Finding.Subject.Connector != name || concernsRow(found[0].Finding, orders) != hasOrders {
			t.Errorf("%s is paused: %+v", name, found)
		}
	}
}

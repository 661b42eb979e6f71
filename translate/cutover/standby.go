package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Standbys returns the flows along which groups could fail over, sorted.
func Standbys(model *flow.Model) (flows []mm2.FlowID) {
	for _, f := range nameset.Filter(model.Flows, leadsToStandby) {
		flows = append(flows, mm2.FlowID{Source: f.Source, Target: f.Target})
	}
	return flows
}

// FailoverWaveAlong returns a wave name for failovers along a flow.
func FailoverWaveAlong(id mm2.FlowID) string {
	return nameset.FileName(history.FailoverWave, id.Source, id.Target)
}

func leadsToStandby(f *flow.Flow) bool { return standing.Of(f).Role == standing.ToStandby }

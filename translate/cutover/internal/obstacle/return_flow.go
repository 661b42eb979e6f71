package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// ReturnFlow is for a failback whose new records no flow replicates back. It says how to set one up.
func ReturnFlow(s *situation.Situation, back situation.ReturnFlow) []cutover.Obstacle {
	if back.Fault == nil {
		return nil
	}
	o := OfFinding(back.Fault, "")
	o.NeedsReturnFlow = true
	o.Title = fmt.Sprintf("Records that were produced on %q must be replicated back", s.Previous.To)
	o.Topics = back.Topics
	if back.ToCreate != nil {
		o.FlowToCreate = describeNewFlow(*back.ToCreate)
	}
	if back.HasStartOffsets {
		o.Impact += advice.EarlyWritesWarning(s.Previous)
	}
	if len(back.GrownTopics) > 0 {
		o.Impact += fmt.Sprintf(" %s also grew on %q after the move; if those records were replicated, "+
			"they come back as duplicates.", flow.JoinTruncated(back.GrownTopics, 5), s.Previous.From)
	}
	return []cutover.Obstacle{o}
}

func describeNewFlow(f snapshot.Flow) *cutover.NewFlow {
	created := &cutover.NewFlow{Connector: f.SourceConnector}
	if f.Resource == nil {
		return created
	}
	created.Resource = f.Resource.Name
	if f.Resource.Live == nil {
		created.ExportCommand = repair.KubectlCommand(situation.ModelOf(f), "get", "-o yaml")
	}
	return created
}

package situation

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Intent is what the operator has asked for and declared. It does not change during a run.
type Intent struct {
	NamedFlow string // the value of --flow; may be empty
	IsReverse bool
	Drill     cutover.DrillStep
	// IsRehearsal is set if nothing will be written, and StandIn in the rehearsal of a failover that was given a configuration.
	IsRehearsal bool
	StandIn     *cutover.StandInTrial

	Accept []string // IDs of obstacles
	// AddedTopics are named with --topic in a failback: topics that the groups have written since their last move.
	AddedTopics []string
	StatePath   string // where the state file was read, unless that was a pipe

	// Ignored, Optional and Purposes come from .mm2doctor.yaml.
	Ignored  plan.IgnoreList
	Optional plan.OptionalGroups // see Situation.IsOptional
	Purposes mm2.DeclaredPurposes

	Tool finding.ToolInfo
	cutover.CommandLines
}

package request

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Request describes the move of a wave (a set of consumer groups that move together) to the other cluster.
type Request struct {
	Session   *session.Session // opened without filters for groups, topics or flows that would hide the wave's
	Store     history.Store
	Selection history.Selection
	Accept    []string // IDs of obstacles
	// AddedTopics are named with --topic in a failback: topics that the groups have written since their last move.
	AddedTopics []string

	// Planning gives the flow, the direction and the read budget. A wave that has moved before keeps the flow that is
	// recorded in its file.
	Planning    operations.Options
	PlanOptions plan.Options
	State       *statefile.State // the state file of watch or follow, used if the source is lost; may be nil
	StatePath   string           // where State was read, unless that was a pipe
	Diagnosis   diagnose.Options

	IsConsumersOnly bool // the producers keep running
	Drill           cutover.DrillStep
	IsRehearsal     bool // nothing will be written
	// StandIn is set in the rehearsal of a failover that was given a configuration.
	StandIn *cutover.StandInTrial

	cutover.CommandLines
	// KeptStateFile is the path of the state file that watch or follow should keep current, or "" if none is configured. Only the
	// status uses it.
	KeptStateFile string

	Now   func() time.Time
	Sleep func(context.Context, time.Duration) error
}

// RunOptions say how long a move waits, and whom it asks.
type RunOptions struct {
	Operator string

	Quiet        time.Duration // quiet period: how long all clients must be inactive before offsets are written
	Poll         time.Duration // pause between two observations
	NoWait       bool          // return once the offsets are written; running it again goes on from there
	NoComparison bool

	// Confirm, if not nil, is called before any offset is written. If it returns an error, no offset is written.
	Confirm     func(ctx context.Context, question string, to plan.Cluster) error
	BeforeWrite func()
}

package cutover

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Request describes the move of a wave (a set of consumer groups that move together) to the other cluster. It is the
// input of both Check and Run.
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
	Drill           DrillStep
	IsRehearsal     bool // nothing will be written
	// StandIn is set in the rehearsal of a failover that was given a configuration.
	StandIn *StandInTrial

	// These return command lines of cutover run, compare and diagnose for the same clusters.
	RunCommand      func(wave *history.Wave, flags ...string) string
	CompareCommand  func(flags ...string) string
	DiagnoseCommand func(flags ...string) string
	// CheckCommand returns the command line of cutover check along any flow of the deployment.
	CheckCommand func(mm2.FlowID) string

	// KeptStateFile is the path of the state file that watch or follow should keep current, or "" if none is configured.
	// WatchCommand and StatusCommand return command lines of watch and cutover status. Only the status uses them.
	KeptStateFile string
	WatchCommand  func(flags ...string) string
	StatusCommand func() string

	Now   func() time.Time
	Sleep func(context.Context, time.Duration) error
}

// isSourceLost reports whether the operator has given up the source, which is then never contacted.
func (q *Request) isSourceLost() bool { return q.Planning.SourceLost }

package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Obstacle is a reason not to move a wave (a set of consumer groups that move together) yet.
type Obstacle struct {
	ID        string      `json:"id"` // a finding's code, or a name such as SharedTopics; --accept takes it
	Title     string      `json:"title"`
	Cause     string      `json:"cause"`
	Impact    string      `json:"impact,omitempty"`
	Groups    []string    `json:"groups,omitempty"`
	Topics    []string    `json:"topics,omitempty"`
	Fix       finding.Fix `json:"fix,omitzero"`
	FixScript             // never set for an accepted obstacle
	// Alternative is set if the obstacle is a choice, of which Fix is the other side.
	Alternative string `json:"alternative,omitempty"`
	// IsAcceptable is set if --accept can override the obstacle. IsFailoverOnly is set if the obstacle concerns only
	// the group offsets that MirrorMaker 2 syncs, which a planned cutover does not rely on.
	IsAcceptable   bool `json:"acceptable"`
	IsFailoverOnly bool `json:"failoverOnly,omitempty"`
	// FeedDuplicates is the most records that a fix which changes a cluster's feed would bring to it a second time.
	FeedDuplicates *int64 `json:"feedDuplicates,omitempty"`
	IsUnknown      bool   `json:"unknown,omitempty"` // something could not be checked, which does not show that it is wrong
	// FixOffersAccept is set if the fix says when to use --accept.
	FixOffersAccept bool `json:"-"`

	// FlowToCreate is a flow that Fix deploys outside the input.
	FlowToCreate *NewFlow `json:"-"`
	// NeedsReturnFlow is set if Fix sets up the flow of a failback, and SetsUpFeed if it lets a flow take the place of another.
	NeedsReturnFlow bool `json:"-"`
	SetsUpFeed      bool `json:"-"`
}

// Record converts the obstacle to the form that is stored in the wave's history file.
func (o Obstacle) Record() history.Obstacle {
	return history.Obstacle{
		ID:             o.ID,
		Title:          o.Title,
		Cause:          o.Cause,
		Impact:         o.Impact,
		Groups:         o.Groups,
		Topics:         o.Topics,
		Fix:            o.Fix,
		IsAcceptable:   o.IsAcceptable,
		IsFailoverOnly: o.IsFailoverOnly,
		IsUnknown:      o.IsUnknown,
	}
}

// IsOfRehearsalOnly reports whether a real run would not raise the obstacle.
func (o Obstacle) IsOfRehearsalOnly() bool { return o.ID == StaleState || o.ID == NeedsConfiguration }

// FixScript says where the script of a fix is, or why it could not be written. It is zero if the fix needs none.
type FixScript struct {
	ScriptPath  string `json:"script,omitempty"`
	ScriptError string `json:"scriptError,omitempty"`
	// Commit is what to commit once the script has run. It is nil if the script changes nothing that a file deploys.
	Commit *finding.Commit `json:"commit,omitempty"`
}

// NewFlow identifies a flow that the operator is advised to deploy, so that the next run can be pointed at it.
type NewFlow struct {
	Connector     string // the name of its source connector
	Resource      string // the name of its KafkaMirrorMaker2 resource; empty without Strimzi
	ExportCommand string // prints that resource; empty if mm2doctor reads resources from Kubernetes itself
}

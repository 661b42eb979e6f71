package cutover

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Verdict is the result of a readiness check.
type Verdict string

const (
	Ready    Verdict = "ready"
	NotReady Verdict = "not-ready"
	Unknown  Verdict = "unknown"
)

// Readiness says whether a wave (a set of consumer groups that are cut over together) could move to the other cluster
// now, if its applications were stopped.
type Readiness struct {
	SchemaVersion int              `json:"schemaVersion"`
	Tool          finding.ToolInfo `json:"tool"`
	Command       string           `json:"command"`
	Time          time.Time        `json:"time"`
	Verdict       Verdict          `json:"verdict"`
	From          plan.Cluster     `json:"from"`
	To            plan.Cluster     `json:"to"`
	history.Set
	IsConsumersOnly bool `json:"consumersOnly,omitempty"`
	IsDrill         bool `json:"drill,omitempty"`
	// Residents are the groups that were left out because they live on the target, or on both clusters by design.
	Residents []string   `json:"residents,omitempty"`
	Obstacles []Obstacle `json:"obstacles"`
	Accepted  []Obstacle `json:"accepted,omitempty"`
	// Unavoidable are the obstacles that only a lost source could remove. They stop no failover, and nobody has
	// accepted them.
	Unavoidable []Obstacle    `json:"unavoidable,omitempty"`
	Notes       []string      `json:"notes"`
	LinkedSets  []history.Set `json:"linkedSets"` // groups that share topics, and so move together
	// UnconsumedTopics are the replicated topics that no group consumes. They belong to no wave unless --topic names
	// them.
	UnconsumedTopics []string `json:"unconsumedTopics,omitempty"`
	// Subscriptions says what the groups must consume on the target, if topics have other names there.
	Subscriptions []Subscription `json:"subscriptions,omitempty"`
	// Staying says what the groups must still consume on the source, for the third clusters from which they have come too.
	Staying  []Subscription        `json:"staying,omitempty"`
	Offsets  *history.Offsets      `json:"offsets,omitempty"`  // of a plan made now
	Failover *FailoverCost         `json:"failover,omitempty"` // nil unless the flow was diagnosed
	LastLag  *history.LastKnownLag `json:"lastKnownLag,omitempty"`
	// MissingACLs are the permissions that the applications have on the source, and lack on the target.
	MissingACLs      access.Gaps `json:"missingAcls,omitempty"`
	HasUncheckedACLs bool        `json:"uncheckedAcls,omitempty"` // a note says which

	Streams []history.StreamsApplication `json:"streams,omitempty"`

	FreeName string `json:"-"` // a name that no wave has yet

	// FlowToCreate is a flow that an obstacle's fix deploys outside the input. The next run must be given it too.
	FlowToCreate *NewFlow `json:"-"`
	// RefusedGroups are all those for which the plan sets no offsets. An obstacle names only the first ones.
	RefusedGroups []string `json:"-"`

	noteKinds map[string]NoteKind
}

// IsFailover reports whether the check is that of a real failover. That of a drill is made without the source too.
func (r *Readiness) IsFailover() bool {
	return history.KindOfNewMove(r.From.Lost, r.IsDrill) == history.Failover
}

// AwaitsFeed reports whether the check has ended at the flow, which must first take the place of another into the target.
func (r *Readiness) AwaitsFeed() bool {
	return slices.ContainsFunc(r.Obstacles, func(o Obstacle) bool { return o.SetsUpFeed })
}

// BlockedGroups returns the groups that keep a failover from moving the others, sorted. It returns nil if there are no
// others, or if an obstacle would remain without these groups.
func (r *Readiness) BlockedGroups() (blocked []string) {
	if !r.IsFailover() {
		return nil
	}
	for _, o := range r.Obstacles {
		if len(o.Groups) == 0 {
			return nil
		}
		blocked = append(blocked, o.Groups...)
	}
	blocked = nameset.Intersect(sorted.Set(append(blocked, r.RefusedGroups...)), r.Groups)
	if len(blocked) == len(r.Groups) {
		return nil
	}
	return blocked
}

// FailoverCost is what losing the source right now would cost, with only the offsets that are on the target already.
type FailoverCost struct {
	Text           string              `json:"text"`
	ResumingGroups int                 `json:"resumingGroups"`
	Duplicates     *finding.CountRange `json:"duplicates,omitempty"`
	Unreplicated   *finding.CountRange `json:"unreplicated,omitempty"`
	// Headline is Text without its reasons. It is empty if all groups would resume, or Text names a loss.
	Headline string `json:"-"`
}

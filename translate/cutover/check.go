package cutover

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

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
	Set
	Obstacles  []Obstacle `json:"obstacles"`
	Accepted   []Obstacle `json:"accepted,omitempty"`
	Notes      []string   `json:"notes,omitempty"`
	LinkedSets []Set      `json:"linkedSets"` // groups that share topics, and so move together
	// UnconsumedTopics are the replicated topics that no group consumes. They belong to no wave unless --topic selects
	// them.
	UnconsumedTopics []string      `json:"unconsumedTopics,omitempty"`
	Offsets          *Offsets      `json:"offsets,omitempty"`  // of a plan made now
	Failover         *FailoverCost `json:"failover,omitempty"` // nil unless the flow was diagnosed
	LastLag          *LastKnownLag `json:"lastKnownLag,omitempty"`

	FreeName string `json:"-"` // a name that no wave has yet

	// FlowToCreate is a flow that an obstacle's fix deploys outside the input. The next run must be given it too.
	FlowToCreate *NewFlow `json:"-"`

	plan           *plan.Plan
	usesReturnFlow bool
}

// FailoverCost is what losing the source right now would cost, with only the offsets that are on the target already.
type FailoverCost struct {
	Text           string              `json:"text"`
	ResumingGroups int                 `json:"resumingGroups"`
	Duplicates     *finding.CountRange `json:"duplicates,omitempty"`
	Unreplicated   *finding.CountRange `json:"unreplicated,omitempty"`
}

// Check reports whether the selected groups could move. It writes nothing. A cluster that cannot be read makes the verdict Unknown.
func Check(ctx context.Context, q Request) (*Readiness, error) {
	others, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}
	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	r, err := newRoute(reading, &q, &Wave{Selection: q.Selection}, others)
	var ready *Readiness
	if err == nil {
		ready, err = r.check(reading)
	}
	if r == nil || ctx.Err() != nil || problem.KindOf(err) != problem.Incomplete {
		return ready, err
	}
	cause := operations.ToCodedError(err)
	ready = r.newReadiness()
	ready.setVerdict([]Obstacle{{ID: cause.Code.String(), Title: "A cluster could not be read", Cause: cause.Cause.Error(),
		Fix: textFix("%s", cause.Advice), IsUnknown: true}}, nil)
	return ready, nil
}

// newReadiness returns the report of "cutover check" with only its header filled in: the tool, the time and the two
// clusters. It has no groups, topics or verdict yet. Its FreeName is the first of wave-1, wave-2, ... that no other
// wave (a set of groups that are moved together) has, ignoring case.
func (r *route) newReadiness() *Readiness {
	name := ""
	for n := 1; name == "" || slices.ContainsFunc(r.others, func(w *Wave) bool { return strings.EqualFold(w.Name, name) }); n++ {
		name = fmt.Sprintf("wave-%d", n)
	}
	return &Readiness{FreeName: name, SchemaVersion: SchemaVersion, Tool: r.Planning.Tool, Command: "cutover check", Time: r.Now().UTC(),
		From: r.fromInfo, To: r.toInfo,
		Set: Set{[]string{}, []string{}}, LinkedSets: []Set{}}
}

func (x *Readiness) setVerdict(obstacles []Obstacle, accept []string) {
	x.Obstacles, x.Accepted = splitAccepted(obstacles, accept)
	for _, o := range x.Obstacles {
		x.FlowToCreate = cmp.Or(x.FlowToCreate, o.flowToCreate)
	}
	switch {
	case len(x.Obstacles) == 0:
		x.Verdict = Ready
	case x.Obstacles[0].IsUnknown:
		x.Verdict = Unknown
	default:
		x.Verdict = NotReady
	}
}

func (r *route) check(ctx context.Context) (*Readiness, error) {
	if r.from == nil {
		return r.checkWithoutSource(ctx)
	}
	x := r.newReadiness()
	v, err := r.from.inventory(ctx)
	if err != nil {
		return nil, err
	}
	if x.Set, err = r.selectSet(v, r.wave.Selection); err != nil {
		return nil, err
	}
	x.LinkedSets = v.linkedSets(x.Groups)
	returnFlow, isUsed, err := r.checkReturnFlow(ctx, x.Topics)
	if err != nil {
		return nil, err
	}
	x.usesReturnFlow = isUsed
	loops, err := r.loopObstacles(ctx)
	if err != nil {
		return nil, err
	}
	// If the flow that replicates records back is missing, go no further: other obstacles would be its consequences.
	if len(returnFlow) > 0 {
		x.setVerdict(slices.Concat(r.pausedResourceObstacles(), withoutIDsOf(returnFlow, loops), returnFlow), r.Accept)
		return x, nil
	}
	diagnosed, err := r.diagnose(ctx, x, v)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(r.pausedResourceObstacles(), loops, withoutIDsOf(loops, diagnosed))
	if x.plan, err = r.plan(ctx, x.Set, false); err != nil {
		return nil, err
	}
	obstacles = append(obstacles, x.addPlan()...)
	if isUsed {
		obstacles = explainByReturnLag(obstacles, x.plan)
	}
	obstacles = append(obstacles, unreplicatedTopicsObstacle(x.Topics, x.plan, obstacles)...)
	obstacles = append(obstacles, r.accessObstacles(ctx, x)...)
	if err := r.noteMissingProducerTopics(ctx, x); err != nil {
		return nil, err
	}
	obstacles = append(obstacles, sharedTopicsObstacle(v.sharedWithOthers(x.Set, r.isElsewhere()), x, r.previous != nil)...)
	x.setVerdict(obstacles, r.Accept)
	return x, nil
}

// noteMissingProducerTopics adds a note for the topics that producers will not find on the target. MirrorMaker 2
// creates the prefixed topic there (a.orders), but not the one that producers write to (orders). This is not an
// obstacle, because the producers may use other topics, and the brokers may create topics on first use.
func (r *route) noteMissingProducerTopics(ctx context.Context, x *Readiness) error {
	if r.previous != nil {
		return nil
	}
	existing, err := r.to.topics(ctx)
	var missing []string
	for _, t := range topicMoves(x.plan) {
		if len(t.TargetTopic) > len(t.Topic) && !sortedContains(existing, t.Topic) {
			missing = append(missing, t.Topic)
		}
	}
	if len(missing) > 0 {
		x.Notes = append(x.Notes, fmt.Sprintf("Before producers move, create their topics on %q, with the partitions and settings that they "+
			"have on %q. MirrorMaker 2 has created only the renamed ones. Missing: %s", r.toInfo.Alias, r.fromInfo.Alias,
			flow.JoinTruncated(missing, 20)))
	}
	return err
}

func (r *route) selectSet(v *inventory, sel Selection) (set Set, err error) {
	if r.previous != nil {
		from, to := r.previous.topicNames()
		return v.setOf(r.previous.groupIDs(), slices.Concat(from, to)), nil
	}
	if set, err = v.selectSet(sel, r.waveNameByGroup()); err != nil {
		return set, err
	}
	return set, r.refuseOverlap(set.Groups)
}

// isElsewhere returns a function that reports whether a group runs on another cluster than the one that this wave
// leaves, judging by the moves recorded so far. Such a group may still have offsets on the cluster being left.
func (r *route) isElsewhere() func(string) bool {
	location := map[string]string{}
	for _, w := range r.others {
		for _, m := range w.Moves {
			for _, g := range m.Groups {
				if m.IsWritten() {
					location[g.ID] = m.To.Alias
				}
			}
		}
	}
	home := r.wave.Moves
	return func(id string) bool {
		if location[id] == "" { // it has never moved
			return r.previous != nil && home[0].From.Alias != r.fromInfo.Alias
		}
		return location[id] != r.fromInfo.Alias
	}
}

// returnFlowCodes are the diagnostic checks that apply to a return flow, which replicates records back for a failback.
// Such a flow starts in the middle of its topics and syncs no group offsets.
var returnFlowCodes = []finding.Code{codes.ClusterUnreachable, codes.AuthenticationFailed, codes.EvidenceDenied, codes.SourceConnectorNotWorking, codes.RecordsRejected, codes.AbortedRecordsReplicated, codes.SameCluster, codes.FailbackReinjects}

// diagnose runs the checks of the diagnose command on the flow that replicates the wave's records to its target, and
// returns the findings that are obstacles. It adds the notes and the cost of a failover to x.
func (r *route) diagnose(ctx context.Context, x *Readiness, v *inventory) ([]Obstacle, error) {
	s := r.sessionFor(x.Groups)
	defer s.Close()
	isFirst := r.previous == nil
	if !keepOnlyFlow(s, r.direction().String()) || !isFirst && !x.usesReturnFlow {
		return nil, nil
	}
	s.Request.AllReplicatedTopics = true
	o := r.Diagnosis
	o.LoadEngineOptions = func() (engine.Options, error) {
		options, err := r.Diagnosis.LoadEngineOptions()
		if options.MeasureLag = true; !isFirst {
			options.OnlyCodes = returnFlowCodes
		}
		return options, err
	}
	result, err := diagnose.Run(ctx, s, o)
	if err != nil {
		return nil, err
	}
	obstacles, notes := diagnosisObstacles(result.Report, isFirst)
	if x.Notes = notes; isFirst {
		sum := result.Report.Summary
		x.Failover = &FailoverCost{sum.Text, sum.ResumingGroups, sum.Duplicates, sum.Unreplicated}
		consumed := v.setOf(slices.Collect(maps.Keys(v.topicsOf)), x.Topics).Topics
		for _, t := range result.Report.LagByTopic() {
			if !sortedContains(consumed, t.Topic) && !r.isInOtherWave(t.Topic) {
				x.UnconsumedTopics = append(x.UnconsumedTopics, t.Topic)
			}
		}
		slices.Sort(x.UnconsumedTopics)
	}
	return obstacles, nil
}

func (r *route) isInOtherWave(topic string) bool {
	return slices.ContainsFunc(r.others, func(w *Wave) bool {
		return slices.ContainsFunc(w.Moves[0].Topics, func(t TopicMove) bool { return t.Topic == topic })
	})
}

// addPlan copies the notes, offset totals and last known lag of x.plan into x, and returns the plan's obstacles.
func (x *Readiness) addPlan() []Obstacle {
	obstacles, notes := planObstacles(x.plan)
	x.Notes, x.Offsets, x.LastLag = append(x.Notes, notes...), totalOffsets(x.plan), lastKnownLag(x.plan)
	return obstacles
}

// checkWithoutSource checks a failover from a lost source. It takes the groups from the state file and from MirrorMaker
// 2's checkpoints, and does not diagnose replication.
func (r *route) checkWithoutSource(ctx context.Context) (*Readiness, error) {
	x := r.newReadiness()
	s := r.Session.Fork()
	defer s.Close()
	all, err := r.planWith(ctx, s, plan.Selection{}, false)
	if err != nil {
		return nil, err
	}
	v := &inventory{alias: r.fromInfo.Alias + " that the state file or the checkpoints record", topicsOf: map[string][]string{}}
	for g, row := range all.Rows() {
		v.topicsOf[g.Group], v.topics = sortedSet(append(v.topicsOf[g.Group], row.Topic)), append(v.topics, row.Topic)
	}
	if x.plan = all; len(v.topicsOf) > 0 {
		v.topics = sortedSet(v.topics)
		sel := r.wave.Selection
		// The state file and the checkpoints list only topics that a group consumes, so --topic might match nothing.
		if len(sel.Groups) > 0 {
			sel.Topics = nil
		}
		if x.Set, err = r.selectSet(v, sel); err != nil {
			return nil, err
		}
		if x.plan, err = r.plan(ctx, x.Set, false); err != nil {
			return nil, err
		}
		// Only the plan for all groups has the caveat about groups that may be missing from the state file and the
		// checkpoints.
		_, x.Notes = planObstacles(&plan.Plan{Caveats: all.Caveats})
	}
	x.LinkedSets = v.linkedSets(x.Groups)
	obstacles := append(x.addPlan(), r.accessObstacles(ctx, x)...)
	if err := r.noteMissingProducerTopics(ctx, x); err != nil {
		return nil, err
	}
	x.Notes = sortedSet(x.Notes)
	x.setVerdict(obstacles, r.acceptedObstacleIDs())
	return x, nil
}

// acceptedObstacleIDs returns the IDs given with --accept. If the source is lost, it adds the obstacles that could only
// be fixed on the source.
func (r *route) acceptedObstacleIDs() []string {
	if r.from == nil {
		return append(slices.Clip(r.Accept), NoCommittedOffset, MissingRecords)
	}
	return r.Accept
}

package cutover

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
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
	history.Set
	IsConsumersOnly bool `json:"consumersOnly,omitempty"`
	// Residents are the groups that were left out because they live on the target, or on both clusters by design.
	Residents []string   `json:"residents,omitempty"`
	Obstacles []Obstacle `json:"obstacles"`
	Accepted  []Obstacle `json:"accepted,omitempty"`
	// Unavoidable are the obstacles that only a lost source could remove. They stop no failover, and nobody has accepted them.
	Unavoidable []Obstacle    `json:"unavoidable,omitempty"`
	Notes       []string      `json:"notes"`
	LinkedSets  []history.Set `json:"linkedSets"` // groups that share topics, and so move together
	// UnconsumedTopics are the replicated topics that no group consumes. They belong to no wave unless --topic selects
	// them.
	UnconsumedTopics []string `json:"unconsumedTopics,omitempty"`
	// Subscriptions says what the groups must consume on the target, if topics have other names there.
	Subscriptions []Subscription        `json:"subscriptions,omitempty"`
	Offsets       *history.Offsets      `json:"offsets,omitempty"`  // of a plan made now
	Failover      *FailoverCost         `json:"failover,omitempty"` // nil unless the flow was diagnosed
	LastLag       *history.LastKnownLag `json:"lastKnownLag,omitempty"`
	// MissingACLs are the permissions that the applications have on the source, and lack on the target.
	MissingACLs      access.Gaps `json:"missingAcls,omitempty"`
	HasUncheckedACLs bool        `json:"uncheckedAcls,omitempty"` // a note says which

	Streams []history.StreamsApplication `json:"streams,omitempty"`

	FreeName string `json:"-"` // a name that no wave has yet

	// FlowToCreate is a flow that an obstacle's fix deploys outside the input. The next run must be given it too.
	FlowToCreate *NewFlow `json:"-"`

	plan           *plan.Plan
	inventory      *saved.Inventory // nil if the source is lost
	usesReturnFlow bool
}

// IsFailover reports whether the check was made without the source.
func (x *Readiness) IsFailover() bool { return x.From.Lost }

// FailoverCost is what losing the source right now would cost, with only the offsets that are on the target already.
type FailoverCost struct {
	Text           string              `json:"text"`
	ResumingGroups int                 `json:"resumingGroups"`
	Duplicates     *finding.CountRange `json:"duplicates,omitempty"`
	Unreplicated   *finding.CountRange `json:"unreplicated,omitempty"`
	// Headline is Text without its reasons. It is empty if all groups would resume, or Text names a loss.
	Headline string `json:"-"`
}

// Check reports whether the selected groups could move. It writes nothing. A cluster that cannot be read makes the verdict Unknown.
func Check(ctx context.Context, q Request) (*Readiness, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}
	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	r, err := newRoute(reading, &q, &history.Wave{Selection: q.Selection, IsConsumersOnly: q.IsConsumersOnly}, waves)
	var ready *Readiness
	if err == nil {
		ready, err = r.check(reading)
	}
	if r == nil || ctx.Err() != nil || problem.KindOf(err) != problem.Incomplete {
		return ready, err
	}
	cause := operations.ToCodedError(err)
	ready = r.newReadiness()
	unread := Obstacle{
		ID:        cause.Code.String(),
		Title:     "A cluster could not be read",
		Cause:     cause.Cause.Error(),
		Fix:       textFix("%s", cause.Advice),
		IsUnknown: true,
	}
	if command := r.failoverAfter(err); command != "" {
		text := repair.Failover{Source: strconv.Quote(r.fromInfo.Alias)}.Condition()
		unread.Fix.Steps = []finding.FixStep{{Text: text, Command: command}}
	}
	ready.setVerdict([]Obstacle{unread}, nil)
	return ready, nil
}

// failoverAfter returns the command line of a failover, if err says that the source could not be read. One that
// is too old has answered, so it is not lost.
func (r *route) failoverAfter(err error) string {
	if unreadableCluster(err) != r.fromInfo.Alias || operations.ToCodedError(err).Code == codes.APIUnsupported {
		return ""
	}
	return r.failoverCommand(r.toInfo.Alias)
}

// newReadiness returns the report of "cutover check" with only its header filled in. It has no groups, topics or
// verdict yet.
func (r *route) newReadiness() *Readiness {
	return &Readiness{
		SchemaVersion: SchemaVersion,
		Tool:          r.Planning.Tool,
		Command:       "cutover check",
		Time:          r.Now().UTC(),
		From:          r.fromInfo,
		To:            r.toInfo,
		Set:           history.Set{Groups: []string{}, Topics: []string{}},
		LinkedSets:    []history.Set{},
		FreeName:      r.freeName("wave"),

		IsConsumersOnly: r.wave.IsConsumersOnly,
	}
}

func (x *Readiness) setVerdict(obstacles []Obstacle, accept []string) {
	x.Obstacles, x.Accepted = splitAccepted(obstacles, accept)
	if x.IsFailover() {
		x.Obstacles, x.Unavoidable = splitAccepted(x.Obstacles, []string{MissingRecords, UnreplicatedTopics})
	}
	x.Notes = append([]string{}, x.Notes...)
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
	r.readPair(ctx)
	x := r.newReadiness()
	obstacles, err := r.findObstacles(ctx, x)
	if err != nil {
		return nil, err
	}
	x.setVerdict(obstacles, r.acceptedIDs())
	return x, nil
}

// findObstacles selects the wave, and fills in x.
func (r *route) findObstacles(ctx context.Context, x *Readiness) (obstacles []Obstacle, _ error) {
	v, err := r.readInventory(ctx, x)
	if err != nil {
		return nil, err
	}
	if isNothingKnown := r.isSourceLost() && len(v.inventory.Consumed)+len(r.followingTopics()) == 0; isNothingKnown {
		x.Notes = nil // the plan has them, and says where offsets could come from
		return r.addPlan(ctx, x), nil
	}
	if x.Set, err = r.selectSet(v); err == nil {
		err = r.addLackingTopics(ctx, x, v)
	}
	if err != nil {
		return nil, err
	}
	if !x.IsConsumersOnly {
		x.LinkedSets = v.linkedSets(x.Groups)
	}
	if r.isSourceLost() {
		obstacles, err = r.checkFailover(ctx, x, v)
	} else {
		obstacles, err = r.checkReplication(ctx, x, v)
	}
	if err != nil || x.plan == nil {
		return obstacles, err
	}
	return r.checkApplications(ctx, x, v, obstacles)
}

// readInventory also sets r.sourceTopics.
func (r *route) readInventory(ctx context.Context, x *Readiness) (*sourceView, error) {
	if r.isSourceLost() {
		return r.recallInventory(ctx, x)
	}
	started := r.Now()
	known, err := r.from.inventory(ctx)
	if err != nil {
		return nil, err
	}
	inventory.NewReader(r.from.client).AddPipelines(ctx, known, nil)
	known.ReadAt, r.sourceTopics, x.inventory = started.UnixMilli(), known.Consumed, known
	return newSourceView(r.from.alias, known), nil
}

// checkReplication finds what keeps the wave's records and offsets from the target. It sets x.plan, unless a flow must
// be set up or repaired first.
func (r *route) checkReplication(ctx context.Context, x *Readiness, v *sourceView) ([]Obstacle, error) {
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
		unapplied := r.unappliedSpecObstacles()
		if len(unapplied) > 0 && !r.isAccepted(unapplied[0].ID) {
			// The steps follow from the spec. If its exclusion is not in effect, they could start a loop.
			returnFlow = nil
			x.Notes = append(x.Notes, "This move also needs a return flow. Its steps are shown once the resource is applied.")
		}
		return slices.Concat(unapplied, withoutIDsOf(returnFlow, loops), returnFlow), nil
	}
	diagnosed, err := r.diagnose(ctx, x, v)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(r.unappliedSpecObstacles(), loops, withoutIDsOf(loops, diagnosed))
	// The same holds for a flow that does not run.
	if down := codes.SourceConnectorNotWorking.String(); isUsed && hasObstacle(obstacles, down) && !r.isAccepted(down) {
		return obstacles, nil
	}
	if x.plan, err = r.plan(ctx, x.Set, false); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(x.plan.Groups, func(g plan.Group) bool { return g.Persistence.IsPrevented }) {
		// The operator has switched off the sync for these groups, as the fix of MM2D-710 says.
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.IsFailoverOnly })
	}
	obstacles = append(obstacles, r.addPlan(ctx, x)...)
	if isUsed && !r.isActiveActive() {
		if obstacles, err = r.withReturnLag(ctx, obstacles, x.plan); err != nil {
			return nil, err
		}
	} else if remaining, _ := splitAccepted(obstacles, r.acceptedIDs()); len(remaining) == 0 { // otherwise not worth the wait
		standing, err := r.arrivalObstacles(ctx, x.plan)
		if err != nil {
			return nil, err
		}
		obstacles = append(obstacles, standing...)
	}
	return obstacles, nil
}

// checkApplications adds what the groups would lack on the target, and what other groups would lose.
func (r *route) checkApplications(ctx context.Context, x *Readiness, v *sourceView, obstacles []Obstacle) ([]Obstacle, error) {
	obstacles = append(obstacles, unreplicatedTopicsObstacle(r.outgoingTopics(x.Topics), x.plan, obstacles)...)
	obstacles = append(obstacles, r.accessObstacles(ctx, x, v)...)
	moving := history.Set{Groups: x.Groups, Topics: r.movingTopics(x.Topics)}
	r.noteResidents(x, v)
	x.Streams = streamsApplications(x.plan, v, r.history.CameByFailover)
	x.Notes = slices.Concat(x.Notes, externalOffsetsNotes(x.Groups, v.inventory.Uncommitted), pipelineNotes(v.inventory, moving))
	if r.isSourceLost() { // no producer can stay, and no other group is worse off for this move
		return obstacles, nil
	}
	if r.isActiveActive() && !x.IsConsumersOnly && len(x.Groups) > 0 {
		x.Notes = append(x.Notes, "Records are replicated in both directions, so the producers need not move. To leave them running, add --consumers-only.")
	}
	unsubscribed, err := r.unsubscribedObstacle(ctx, moving.Topics)
	return slices.Concat(obstacles, sharedTopicsObstacle(v.sharedWithOthers(moving, r.isUnaffected), x, r.wave.HasWritten()), unsubscribed), err
}

func hasObstacle(obstacles []Obstacle, id string) bool {
	return slices.ContainsFunc(obstacles, func(o Obstacle) bool { return o.ID == id })
}

// isUnaffected reports whether a group outside the wave loses nothing if the producers of a topic move. One that lives on
// the other cluster may still have offsets on the cluster being left.
func (r *route) isUnaffected(group, topic string) bool {
	isPlacedByHistory := r.history.HasMoved(group) || r.previous != nil && !r.pair.isTwoWay
	isElsewhere := isPlacedByHistory && r.history.Location(group) != r.fromInfo.Alias
	producers := r.history.ProducersOf(topic)
	haveStayedOnTarget := !r.pair.isTwoWay && producers.Cluster == r.toInfo.Alias && slices.Contains(producers.Readers, group)
	return isElsewhere || haveStayedOnTarget || r.isResident(group) || r.getsRecordsOfTarget(group, topic)
}

// returnFlowCodes are the diagnostic checks that apply to a return flow, which replicates records back for a failback.
// Such a flow starts in the middle of its topics and syncs no group offsets.
var returnFlowCodes = []finding.Code{codes.ClusterUnreachable, codes.AuthenticationFailed, codes.EvidenceDenied, codes.SourceConnectorNotWorking, codes.RecordsRejected, codes.AbortedRecordsReplicated, codes.SameCluster, codes.FailbackReinjects}

// diagnose runs the checks of the diagnose command on the flow that replicates the wave's records to its target, and
// returns the findings that are obstacles. It adds the notes and the cost of a failover to x.
func (r *route) diagnose(ctx context.Context, x *Readiness, v *sourceView) ([]Obstacle, error) {
	s := r.sessionFor(x.Groups)
	defer s.Close()
	isFirst := r.previous == nil && len(x.Groups) > 0
	if needsFlow := r.previous == nil || x.usesReturnFlow; !needsFlow || !r.selectOwnFlow(s) {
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
	if len(r.wave.Selection.Groups) > 0 { // naming a group says where it lives
		result.Report.Findings = slices.DeleteFunc(result.Report.Findings, func(f finding.Finding) bool { return f.Code == codes.GroupHomeUnknown })
	}
	obstacles, notes := diagnosisObstacles(result.Report, isFirst)
	if !isFirst { // a return flow that is starting looks like that, and the plan shows whether records are missing
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.ID == codes.NoKnownCause.String() })
	}
	if x.Notes = append(x.Notes, notes...); isFirst {
		sum := result.Report.Summary
		x.Failover = &FailoverCost{
			Text:           sum.Text,
			ResumingGroups: sum.ResumingGroups,
			Duplicates:     sum.Duplicates,
			Unreplicated:   sum.Unreplicated,
		}
		namesLoss := sum.Outcome == finding.OutcomeSkipsRecords || sum.Outcome == finding.OutcomeRecordsMissing
		if !namesLoss && (sum.ResumingGroups == 0 || sum.ResumingGroups < sum.ExpectedGroups) {
			x.Failover.Headline = sum.Headline
		}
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
	return slices.ContainsFunc(r.waves, func(w *history.Wave) bool {
		_, found := slices.BinarySearchFunc(w.Moves[0].Topics, topic, func(t history.TopicMove, name string) int { return cmp.Compare(t.Topic, name) })
		return found && w != r.wave
	})
}

// addPlan copies the notes, offset totals, subscriptions and last known lag of x.plan into x, and returns the plan's
// obstacles.
func (r *route) addPlan(ctx context.Context, x *Readiness) []Obstacle {
	obstacles, notes := r.obstaclesOfPlan(ctx, x.plan)
	x.Notes, x.Offsets, x.LastLag = append(x.Notes, notes...), totalOffsets(x.plan), lastKnownLag(x.plan)
	if topics := topicsToRead(x.plan); history.RenamesTopics(topicMoves(x.plan)) {
		x.Subscriptions = subscriptionsOf(x.Groups, func(id string) []string { return topics[id] })
	}
	return obstacles
}

func (r *route) obstaclesOfPlan(ctx context.Context, p *plan.Plan) (obstacles []Obstacle, notes []string) {
	obstacles, notes = planObstacles(p)
	return append(r.withOverwriteFix(ctx, obstacles), r.missingTopicsObstacle(ctx, p)...), notes
}

// pipelineNotes names the groups that write topics of the wave, or whose output the wave takes along.
func pipelineNotes(v *saved.Inventory, wave history.Set) (notes []string) {
	if v.IsOffsetsTopicHidden {
		notes = append(notes, fmt.Sprintf("mm2doctor could not check whether one application produces what another "+
			"consumes, because %v. Move such applications together.", v.PipelinesError))
	} else if v.PipelinesError != "" {
		notes = append(notes, "mm2doctor could not fully check whether one application produces what another "+
			"consumes: "+v.PipelinesError)
	}
	for _, p := range v.Pipelines {
		verb, outputs := "writes", flow.JoinTruncated(p.Outputs, 5)
		if !p.IsCertain {
			verb = "may write"
		}
		switch {
		case sortedContains(wave.Groups, p.Group):
			notes = append(notes, fmt.Sprintf("%s %s %s in its transactions. Move the consumers of that output "+
				"together with this group, or earlier.", p.Group, verb, outputs))
		case overlaps(p.Outputs, wave.Topics):
			notes = append(notes, fmt.Sprintf("%s is not in this move, but %s %s. During the move, this group has to stop "+
				"with the producers, and then restart on the same cluster.",
				p.Group, verb, outputs))
		}
	}
	return notes
}

// externalOffsetsNotes names the consumers that may not use the offsets that a move sets.
func externalOffsetsNotes(groups, uncommitted []string) (notes []string) {
	sinks := slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return !strings.HasPrefix(id, "connect-") })
	if len(sinks) > 0 {
		notes = append(notes, "A Connect sink that keeps its offsets in its own system (HDFS, S3 with "+
			"exactly-once, Snowflake, Iceberg) ignores the offsets that cutover sets. Check whether these groups "+
			"are such sinks: "+flow.JoinTruncated(sinks, 5))
	}
	if len(uncommitted) > 0 {
		notes = append(notes, "Cutover does not move groups that run without committed offsets. The application or "+
			"auto.offset.reset decides where these groups start: "+flow.JoinTruncated(sortedSet(uncommitted), 5))
	}
	return notes
}

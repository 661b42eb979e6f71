package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Obstacle is a reason not to move a wave yet.
type Obstacle struct {
	ID        string      `json:"id"` // a finding's code, or one of the constants below; --accept takes it
	Title     string      `json:"title"`
	Cause     string      `json:"cause"`
	Impact    string      `json:"impact,omitempty"`
	Groups    []string    `json:"groups,omitempty"`
	Topics    []string    `json:"topics,omitempty"`
	Fix       finding.Fix `json:"fix,omitzero"`
	FixScript             // never set for an accepted obstacle
	// IsAcceptable is set if --accept can override the obstacle. IsFailoverOnly is set if the obstacle concerns only
	// the group offsets that MirrorMaker 2 syncs, which a planned cutover does not rely on.
	IsAcceptable   bool `json:"acceptable"`
	IsFailoverOnly bool `json:"failoverOnly,omitempty"`
	IsUnknown      bool `json:"unknown,omitempty"` // something could not be checked, which does not show that it is wrong

	flowToCreate    *NewFlow // a flow that Fix deploys outside the input
	needsReturnFlow bool
}

// Record returns the obstacle as a wave's file keeps it.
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

func recorded(obstacles []Obstacle) (records []history.Obstacle) {
	for _, o := range obstacles {
		records = append(records, o.Record())
	}
	return records
}

// The IDs of the obstacles that have no finding code.
const (
	SharedTopics       = "shared-topics"
	UnreplicatedTopics = "unreplicated-topics"
	MissingTopics      = "missing-topics"
	LostOffsets        = "lost-offsets"
	MissingRecords     = "missing-records"
	SuspectRecords     = "suspect-records"
	UnknownReplication = "unknown-replication"
	CommitDenied       = "commit-denied"
	ApplicationACLs    = "application-acls"
	NeedsConfiguration = "needs-configuration"
	AcceptLag          = "lag"            // do not wait for unreplicated records
	AcceptTargetWrites = "target-records" // do not wait for the target logs to stand still
	AcceptStartAtEnd   = "start-at-end"   // a partition without a commit starts after its present records
	AcceptKeepOffsets  = "keep-offsets"   // the groups have consumed up to their offsets on the target
	AcceptResumed      = "resumed"        // do not wait for groups that cannot be seen running on the target
)

var namedObstacles = []string{SharedTopics, UnreplicatedTopics, MissingTopics, LostOffsets, MissingRecords,
	UnknownReplication, CommitDenied, ApplicationACLs, AcceptLag, AcceptTargetWrites, AcceptStartAtEnd, AcceptKeepOffsets, AcceptResumed,
	SuspectRecords, NeedsConfiguration, plan.AcceptOriginsDeleted, plan.AcceptStaleEpoch}

// formerObstacle is no obstacle any more, since such partitions get an offset. Scripts may still accept it.
const formerObstacle = "no-committed-offset"

// statements are what the operator says with --accept about things that cannot be observed, as the report records them.
var statements = []history.Obstacle{
	{ID: AcceptStartAtEnd, Title: "Partitions without a commit start at the end", Cause: "the operator chose so", IsAcceptable: true},
	{ID: AcceptKeepOffsets, Title: "The groups have consumed up to their offsets on the target", Cause: "the operator said so", IsAcceptable: true},
	{ID: plan.AcceptOriginsDeleted, Title: "Records that the source has deleted need no proof", Cause: "the operator chose so", IsAcceptable: true},
	{ID: plan.AcceptStaleEpoch, Title: "The consumers commit stale leader epochs", Cause: "the operator said so", IsAcceptable: true},
	{ID: AcceptResumed, Title: "The groups run on the target", Cause: "the operator said so", IsAcceptable: true},
}

// ParseObstacleID returns the ID for a value of --accept, which may be a code without its prefix.
func ParseObstacleID(text string) (string, error) {
	if name := strings.ToLower(text); slices.Contains(namedObstacles, name) || name == formerObstacle {
		return name, nil
	}
	for _, c := range finding.Codes {
		if id := c.Code.String(); strings.EqualFold(text, id) || "MM2D-"+text == id {
			return id, nil
		}
	}
	return "", fmt.Errorf("must be the code of an obstacle, such as MM2D-120, or one of %s", strings.Join(namedObstacles, ", "))
}

// diagnosisObstacles converts the findings of a diagnosis into obstacles and notes. Every error is an obstacle, so that
// a flow that diagnose reports as BROKEN is never ready. So are the warnings about records, excluded groups and
// connections.
func diagnosisObstacles(r *finding.Report, ranAllChecks bool) (obstacles []Obstacle, notes []string) {
	lacksRecords := slices.ContainsFunc(r.Partitions, func(p finding.PartitionResult) bool { return p.Outcome == finding.OutcomeRecordsMissing })
	for _, f := range r.Findings {
		isAboutRecords := f.Stage == finding.StageReplication || slices.Contains([]finding.Code{
			codes.GroupTopicFilteredOut, codes.ACLMissing, codes.TargetRetentionShorter, codes.TargetKeepsLess,
		}, f.Code) || f.Slug == slugs.NoStandbyOffset && lacksRecords || slices.ContainsFunc(f.Consequences, isReplicationProblem)
		switch {
		case f.Severity == finding.Info:
		case f.Slug == slugs.NoStandbyOffset && !isAboutRecords: // the move sets these offsets
		case f.Slug == slugs.GroupAwayFromHome: // noteResidents names these groups, also for a move that is not diagnosed
		case f.Code == codes.ApplicationACLMissing: // accessObstacles makes the same comparison, for the wave
		case f.Severity == finding.Error || isAboutRecords || f.Code == codes.GroupFilteredOut || finding.IsConnectionCode(f.Code):
			o := obstacleOf(&f, modeOf(r))
			o.IsAcceptable, o.IsFailoverOnly = true, !isAboutRecords && (f.Stage == finding.StageCheckpoints || f.Stage == finding.StageCommit)
			obstacles = append(obstacles, o)
		default:
			notes = append(notes, f.CodeText+": "+f.Cause)
		}
	}
	for _, s := range r.Stages {
		if ranAllChecks && s.Stage == finding.StageReplication && s.Status == "unknown" && len(obstacles) == 0 {
			obstacles = append(obstacles, Obstacle{
				ID:           UnknownReplication,
				Title:        "Replication could not be checked",
				Cause:        "it is unknown whether all records are being replicated, although " + s.Text,
				Fix:          textFix("If MirrorMaker 2 has just started, try again in a minute. Otherwise mm2doctor diagnose -v shows what is unknown."),
				IsAcceptable: true,
				IsUnknown:    true,
			})
		}
	}
	return obstacles, notes
}

// isReplicationProblem reports whether a finding that is listed under its cause warns about the replication of records.
func isReplicationProblem(effect finding.RelatedFinding) bool {
	info := finding.LookupSlug(effect.Slug)
	return effect.Severity >= finding.Warning && info != nil && info.Stage == finding.StageReplication
}

func modeOf(r *finding.Report) mm2.DeploymentMode {
	if len(r.Flows) == 0 {
		return ""
	}
	return r.Flows[0].Mode
}

func textFix(format string, args ...any) finding.Fix {
	return finding.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf(format, args...)}
}

// obstacleOf converts a finding into an obstacle. It uses the finding's first fix that suits the deployment mode of
// MirrorMaker 2.
func obstacleOf(f *finding.Finding, mode mm2.DeploymentMode) Obstacle {
	o := Obstacle{ID: f.Code.String(), Cause: f.Cause, Impact: f.Consequence, IsUnknown: f.IsInconclusive()}
	if info := finding.LookupCode(f.Code); info != nil {
		o.Title = info.Title
	}
	for _, s := range append(slices.Clone(f.Subjects), f.Subject) {
		o.Groups, o.Topics = append(o.Groups, s.Group), append(o.Topics, s.Topic)
	}
	isEmpty := func(name string) bool { return name == "" }
	o.Groups, o.Topics = sortedSet(slices.DeleteFunc(o.Groups, isEmpty)), sortedSet(slices.DeleteFunc(o.Topics, isEmpty))
	if len(f.Fixes) > 0 {
		o.Fix = f.Fixes[max(0, slices.IndexFunc(f.Fixes, func(x finding.Fix) bool {
			return x.Mode == mode || x.Mode == mm2.ModeKafka || x.Mode == ""
		}))]
	}
	return o
}

// passesOverNewerCheckpoint reports whether a failover would rewind a group to the state file's offset, although its
// checkpoint is newer. The planner does so if a release up to 3.4.0, whose checkpoints can skip, may have written it.
func passesOverNewerCheckpoint(p *plan.Plan) bool {
	for _, r := range p.Rows() {
		if r.RefusalCode == codes.PlanWouldRewind && r.SourceOrigin == plan.FromCheckpoint && r.Basis == plan.ByState {
			return true
		}
	}
	return false
}

// planObstacles converts a plan's refusals and warnings into obstacles and notes. --accept cannot override a refusal,
// because only the flags that the refusal names change the plan.
func planObstacles(p *plan.Plan) (obstacles []Obstacle, notes []string) {
	for _, f := range p.Findings {
		o := obstacleOf(&f, "")
		o.Fix.Text = withCommandOfFlags(o.Fix.Text)
		switch {
		case f.Code == codes.WillBeOverwritten:
			o.IsAcceptable = true
			if f.Slug == slugs.MayNotHold {
				o.Title = "MirrorMaker 2 may overwrite the offset that is set"
			}
			o.Groups = overwrittenGroups(p)
		case f.Code == codes.PlanWouldRewind && f.Severity == finding.Error:
			o.Fix = textFix("If these groups really consumed up to their current offsets on %q, add --accept %s. "+
				"If a failover drill or MirrorMaker 2 committed the offsets, or you are unsure, add "+
				"--allow-rewind. A rewind skips no records.", p.To.Alias, AcceptKeepOffsets)
			if rewound := p.StandbyRewinds(); len(rewound.Groups) > 0 && rewound.IsAll {
				o.Fix = textFix("Add --max-duplicates %d. These groups have had no members on %q, and their offsets there "+
					"cannot be verified without the source. The lower ones only cause duplicates.", rewound.MaxDistance, p.To.Alias)
			}
			if passesOverNewerCheckpoint(p) {
				o.Fix.Text = "MirrorMaker 2's checkpoints are newer than the state file. They are used if you add " +
					"--mm2-version with your version, and that is 3.4.1 or newer. " + o.Fix.Text
			}
		case f.Slug == slugs.RecordsMissing && p.Absent().Min > 0, f.Slug == slugs.ForeignRecords:
			o.ID, o.Title, o.IsAcceptable = MissingRecords, "Consumers would not get every record", true
		case f.Slug == slugs.SuspectRecords && !isFailoverPlan(p): // a failover cannot wait, and gets a note
			o.ID, o.Title, o.IsAcceptable = SuspectRecords, "Consumers may skip records of other producers", true
		case f.Code == codes.WrongCluster && p.To.ID == "": // only a warning in a plan, but the write would be refused
			o.Fix = textFix("Connect through an address that reports the cluster id. Or export the offsets with " +
				"mm2doctor translate -o csv, and set them with kafka-consumer-groups.sh.")
		case f.Slug == slugs.ReplicationBehind: // not an obstacle: the cutover waits for replication
			continue
		case f.Slug == slugs.SourceTruncated, f.Code == codes.APIUnsupported:
			notes = append(notes, f.Cause+"; "+o.Fix.Text)
			continue
		case f.Severity < finding.Error:
			notes = append(notes, f.Cause)
			continue
		}
		obstacles = append(obstacles, o)
	}
	for _, c := range p.Caveats {
		switch c.Kind {
		case plan.CaveatUncommittedPartitions:
			if c.Subjects[0].Records != nil && !startsAtEnd(p) {
				c.Message += ". To skip these records, add --accept " + AcceptStartAtEnd
			}
			notes = append(notes, c.Message)
		case plan.CaveatExcludedGroups, plan.CaveatUnknownGroups, plan.CaveatExcludedTopics, plan.CaveatUnreadRanges, plan.CaveatUnusedState,
			plan.CaveatDeletedGroups, plan.CaveatStateAge:
			notes = append(notes, withCommandOfFlags(c.Text()))
		}
	}
	return obstacles, notes
}

func startsAtEnd(p *plan.Plan) bool {
	for _, row := range p.Rows() {
		if row.SourceOrigin == plan.FromLogEnd {
			return true
		}
	}
	return false
}

// overwrittenGroups returns all groups whose offsets MirrorMaker 2 may overwrite. A finding names only the first ones.
func overwrittenGroups(p *plan.Plan) (groups []string) {
	for _, g := range p.Groups {
		if g.Persistence.MayBeOverwritten() {
			groups = append(groups, g.Group)
		}
	}
	return groups
}

// withOverwriteFix gives the obstacle MM2D-710 a fix after which it is gone. Replication must go on during a planned
// move, so that fix excludes the groups. Without its source, MirrorMaker 2 takes no new setting, and is stopped instead.
func (r *route) withOverwriteFix(ctx context.Context, obstacles []Obstacle) []Obstacle {
	for i := range obstacles {
		o := &obstacles[i]
		if o.ID != codes.WillBeOverwritten.String() {
			continue
		}
		switch f := r.readFlows(ctx)[r.fromInfo.Alias]; {
		case f == nil:
			o.Fix = textFix("Stop the group offset sync of %s, then accept this obstacle with --accept.", r.direction())
		case r.isSourceLost():
			o.Fix = stopFix(f)
			o.Fix.Text = "Stop " + f.Name() + ", and keep it stopped. If it is stopped already, add " +
				"--accept " + codes.WillBeOverwritten.String() + "."
		default:
			o.Fix = renderFix(f, repair.ExcludeGroupsFix(f, o.Groups, "Add the groups to groups.exclude (needed "+
				"after the move anyway)"))
		}
	}
	return obstacles
}

// sharedTopicsObstacle returns an obstacle if groups outside the wave consume its topics. shared lists those groups and
// topics.
func sharedTopicsObstacle(shared history.Set, x *Readiness, hasMoved bool) []Obstacle {
	if len(shared.Groups) == 0 {
		return nil
	}
	from, to, remedy := x.From.Alias, x.To.Alias, "Add these groups to this move with --group."
	if hasMoved { // groups cannot be added to a wave that has already moved
		remedy = "Move all groups together: run cutover with a new wave name and without --group."
	}
	if x.IsConsumersOnly {
		return []Obstacle{{
			ID:           SharedTopics,
			Title:        "Groups outside this move consume its output",
			Groups:       shared.Groups,
			Topics:       shared.Topics,
			Cause:        fmt.Sprintf("these groups stay on %q, and the moving groups will write these topics on %q", from, to),
			Impact:       "These groups get no more records from the moving groups.",
			Fix:          textFix("Move these groups first, or in the same wave."),
			IsAcceptable: true,
		}}
	}
	return []Obstacle{{ID: SharedTopics, Title: "Groups outside this move consume the same topics",
		Groups: shared.Groups, Topics: shared.Topics,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("these groups stay on %q", from),
		Impact:       fmt.Sprintf("These groups get no more records once the producers write to %q.", to),
		Fix:          textFix("%s Or leave the producers on %q with --consumers-only.", remedy, from)}}
}

// unreplicatedTopicsObstacle names the topics that have no target topic, unless another obstacle already does.
func unreplicatedTopicsObstacle(topics []string, p *plan.Plan, others []Obstacle) []Obstacle {
	moved, _ := history.TopicNames(topicMoves(p))
	for _, row := range p.Rows() {
		if row.SourceCommit != nil && (history.TopicMove{Topic: row.Topic, TargetTopic: row.TargetTopic}).IsFromReplica() {
			moved = append(moved, row.Topic) // its records came from the target
		}
	}
	moved = sortedSet(append(moved, p.EmptyTopics...))
	topics = slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return sortedContains(moved, topic) || slices.ContainsFunc(others, func(o Obstacle) bool { return sortedContains(o.Topics, topic) })
	})
	if len(topics) == 0 {
		return nil
	}
	return []Obstacle{{ID: UnreplicatedTopics, Title: "Topics in this move are not replicated",
		Topics: topics, IsAcceptable: true,
		Cause: fmt.Sprintf("no target topic was found on %q", p.To.Alias),
		Fix: textFix("Add these topics to MirrorMaker 2's topic filter. mm2doctor diagnose --topic %s shows why "+
			"that topic is not replicated.", topics[0])}}
}

// unknownEndsObstacle names the partitions with records for which the plan cannot tell whether the last ones are replicated.
func unknownEndsObstacle(p *plan.Plan, sourceEnds map[string][]int64) []Obstacle {
	isKnown := map[kafka.TopicPartition]bool{}
	for _, e := range p.LogEnds {
		isKnown[e.From] = e.IsKnown
	}
	var topics, partitions []string
	for topic, ends := range sourceEnds {
		for id, end := range ends {
			if tp := (kafka.TopicPartition{Topic: topic, Partition: int32(id)}); end > 0 && !isKnown[tp] {
				topics, partitions = append(topics, topic), append(partitions, tp.String())
			}
		}
	}
	if len(topics) == 0 {
		return nil
	}
	topics = sortedSet(topics)
	return []Obstacle{{
		ID:           UnknownReplication,
		Title:        "It is unknown whether the last records are replicated",
		Topics:       topics,
		IsAcceptable: true,
		IsUnknown:    true,
		Cause:        fmt.Sprintf("neither offset syncs nor records show where %s end on %q", flow.JoinTruncated(sortedSet(partitions), 5), p.To.Alias),
		Fix:          textFix("mm2doctor compare --topic %s shows whether records are missing.", topics[0]),
	}}
}

// lostOffsetsObstacle names the groups that had committed offsets when the cutover was first checked, but lack some of
// them in plan p. A broker may expire the old offsets of a group on the new consumer protocol (KIP-848) as soon as the
// group is empty.
func lostOffsetsObstacle(saved *statefile.State, savedPath string, p *plan.Plan) []Obstacle {
	type key struct {
		group, topic string
		partition    int32
	}
	planned := map[key]bool{}
	for g, r := range p.Rows() {
		if r.SourceOrigin == plan.FromCommit {
			planned[key{g.Group, r.Topic, r.Partition}] = true
		}
	}
	var groups []string
	for _, x := range saved.Positions {
		if !planned[key{x.Group, x.Topic, x.Partition}] {
			groups = append(groups, x.Group)
		}
	}
	if groups = sortedSet(groups); len(groups) == 0 {
		return nil
	}
	return []Obstacle{{
		ID:           LostOffsets,
		Title:        "Groups have lost committed offsets since the check",
		Groups:       groups,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("their offsets on %q have expired or were deleted", p.From.Alias),
		Fix: textFix("The check saved the offsets. Set them with mm2doctor translate --source-lost --state %s "+
			"--group GROUP --apply, then accept this obstacle.",
			finding.ShellQuote(savedPath)),
	}}
}

// topicMoves returns the plan's topics that have a target topic.
func topicMoves(p *plan.Plan) []history.TopicMove {
	out := []history.TopicMove{}
	for _, e := range p.LogEnds { // sorted by topic
		if len(out) == 0 || out[len(out)-1].Topic != e.From.Topic {
			out = append(out, history.TopicMove{Topic: e.From.Topic, TargetTopic: e.To.Topic})
		}
	}
	return out
}

// splitAccepted separates the obstacles that the operator has accepted (ids) from those that remain. Among the
// remaining ones, those with IsUnknown set are sorted last.
func splitAccepted(all []Obstacle, ids []string) (remaining, accepted []Obstacle) {
	remaining = []Obstacle{}
	for _, o := range all {
		if o.IsAcceptable && slices.Contains(ids, o.ID) {
			accepted = append(accepted, o)
		} else {
			remaining = append(remaining, o)
		}
	}
	rank := map[bool]int{true: 1}
	slices.SortStableFunc(remaining, func(a, b Obstacle) int {
		return cmp.Or(rank[a.IsUnknown]-rank[b.IsUnknown], rank[a.IsFailoverOnly]-rank[b.IsFailoverOnly])
	})
	return remaining, accepted
}

package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// ActionDeleteOffset is the rollback action for a partition that had no committed offset before.
const ActionDeleteOffset plan.Action = "remove"

// rollbackCommand is the Plan.Command of a plan that undoes a journal. Such a plan restores offsets, leader epochs and metadata exactly.
const rollbackCommand = "rollback"

// groupJob tracks one consumer group of a plan while its offsets are checked, committed and read back.
type groupJob struct {
	plan         *plan.Group
	group        string
	groupType    kafka.GroupType // type of the source group
	rows         []*partitionJob
	shouldDelete bool // rollback: the group did not exist before, so delete it once it has no offsets
	existed      bool // the group existed on the target when it was last read

	refusal          *Refusal
	members          []string
	remarks          []string
	sourceMoved      bool // the group was refused because a source offset changed after planning
	isOvertaken      bool // the group was refused because group offset sync may have passed a planned offset
	refusalJournaled bool
	deleted          bool
	deleteErr        error
}

// partitionJob tracks a group's offset in one target partition while it is checked, committed and read back.
type partitionJob struct {
	plan       *plan.Row
	tp         kafka.TopicPartition
	want       *plan.CommittedOffset // nil: the offset is to be deleted
	before     *plan.CommittedOffset // the group's target offset before the write; initially from the plan, updated by each read
	journaled  *partitionHistory     // what the journal being resumed says about this partition, or nil
	needsWrite bool
	state      State
	found      *plan.CommittedOffset
	lag        *int64 // a share group's lag, from the same response as the found field
	code       finding.Code
	why        string
	remark     string
	mm2Remark  string // about a commit of MirrorMaker 2 that the write replaces
	moved      bool   // someone else changed the offset after the interrupted apply wrote it
	writeErr   error
}

func (j *groupJob) isShareGroup() bool { return j.groupType == kafka.TypeShare }

// sameCommit reports whether two commits are equal. For a share group it compares only start offsets, and treats a negative offset as nil.
func (j *groupJob) sameCommit(a, b *plan.CommittedOffset) bool {
	if j.isShareGroup() {
		return shareStartOffset(a) == shareStartOffset(b)
	}
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}

func shareStartOffset(c *plan.CommittedOffset) int64 {
	if c == nil || c.Offset < 0 {
		return -1
	}
	return c.Offset
}

func (j *groupJob) partitionsToWrite() []*partitionJob {
	if j.refusal != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(j.rows), func(p *partitionJob) bool { return !p.needsWrite })
}

func (j *groupJob) needsDelete() bool { return j.shouldDelete && j.existed && j.refusal == nil }

func jobsToSend(js []*groupJob) []*groupJob {
	return lists.Filter(js, func(j *groupJob) bool { return j.needsDelete() || len(j.partitionsToWrite()) > 0 })
}

func (j *groupJob) plannedWrites() []JournalPartition {
	rows := j.partitionsToWrite()
	out := make([]JournalPartition, len(rows))
	for i, p := range rows {
		out[i] = JournalPartition{Topic: p.tp.Topic, Partition: p.tp.Partition, Before: p.before, To: p.want}
	}
	return out
}

// refuse marks the group so that none of its offsets are written. If it is already refused, the first reason is kept.
func (j *groupJob) refuse(code finding.Code, because, next string) {
	if j.refusal == nil {
		j.refusal = &Refusal{Code: code, Reason: because, Fix: next}
	}
}

// plannedCommit returns the offset, leader epoch and metadata to commit for one partition of a plan, or nil if it has no target offset.
func plannedCommit(p *plan.Plan, g *plan.Group, r *plan.Row) *plan.CommittedOffset {
	if r.TargetOffset == nil {
		return nil
	}
	c := plan.CommittedOffset{Offset: *r.TargetOffset, LeaderEpoch: kafka.NoLeaderEpoch}
	if kafka.GroupType(g.Type) == kafka.TypeShare {
		return &c
	}
	if r.SourceCommit != nil {
		c.Metadata = r.SourceCommit.Metadata
	}
	if p.Options.TagMetadata && c.Metadata == "" {
		c.Metadata = "mm2doctor " + p.Flow + " " + p.CreatedAt
	}
	// Omit the leader epoch if a retention time is set: no OffsetCommit version has both fields.
	if p.Command == rollbackCommand || p.Options.CommitLeaderEpoch && p.Options.RetentionMs <= 0 {
		c.LeaderEpoch = r.CommitEpoch
	}
	return &c
}

// newJobs returns one job per group of the plan. If l is not nil, their progress is restored from that journal.
func newJobs(p *plan.Plan, l *JournalContents) []*groupJob {
	var out []*groupJob
	for i := range p.Groups {
		g := &p.Groups[i]
		j := &groupJob{plan: g, group: cmp.Or(g.TargetGroup, g.Group), groupType: kafka.GroupType(g.Type)}
		var tr *groupHistory
		if l != nil {
			tr = l.history[j.group]
		}
		rows := make([]partitionJob, len(g.Rows))
		j.rows = make([]*partitionJob, 0, len(rows))
		for k := range g.Rows {
			pr, r := &g.Rows[k], &rows[k]
			*r = partitionJob{
				plan:   pr,
				tp:     pr.TargetPartition(),
				before: pr.CurrentCommit,
				state:  StateUntouched,
			}
			switch pr.Action {
			case plan.ActionCommit, ActionDeleteOffset, plan.ActionAlreadyCorrect:
				r.want = plannedCommit(p, g, pr)
			case plan.ActionRefused:
				r.state, r.code, r.why = StateRefused, pr.RefusalCode, pr.Reason
			default:
				r.why = pr.Reason
			}
			if tr != nil {
				if r.journaled = tr.rows[r.tp]; r.journaled != nil {
					r.want, r.before = r.journaled.to, r.journaled.before
				}
			}
			j.rows = append(j.rows, r)
		}
		switch g.Action {
		case plan.ActionRefused:
			because, next := g.Reason, g.Fix
			if p.Command != rollbackCommand {
				because = "when the plan was created: " + because
			}
			if namesFlagOfTranslate := strings.Contains(next, "--allow-"); namesFlagOfTranslate {
				next += ". This is a flag of translate: create a new plan with it"
			}
			j.refuse(g.RefusalCode, because, next)
		case plan.ActionLeaveUnchanged:
			for _, r := range j.rows {
				if r.state != StateRefused {
					r.plan, r.state = withLeaveAction(r.plan), StateUntouched
				}
			}
		}
		out = append(out, j)
	}
	if l != nil {
		markForDeletion(out, l.Header.DeleteGroups)
	}
	return out
}

func markForDeletion(js []*groupJob, groups []string) {
	groups = slices.Sorted(slices.Values(groups))
	for _, j := range js {
		_, j.shouldDelete = slices.BinarySearch(groups, j.group)
	}
}

func withLeaveAction(r *plan.Row) *plan.Row {
	c := *r
	c.Action = plan.ActionLeaveUnchanged
	return &c
}

// hasPlannedOffset reports whether the plan commits or deletes the offset of this partition, or found it already
// correct.
func (p *partitionJob) hasPlannedOffset() bool {
	return p.plan.Action == plan.ActionCommit || p.plan.Action == ActionDeleteOffset || p.plan.Action == plan.ActionAlreadyCorrect
}

// clonePlan copies the parts of a plan that applying it may modify: the groups and their partitions.
func clonePlan(p *plan.Plan) *plan.Plan {
	c := *p
	c.Groups = slices.Clone(p.Groups)
	for i := range c.Groups {
		c.Groups[i].Rows = slices.Clone(p.Groups[i].Rows)
	}
	return &c
}

// authorOf says who may have made a commit that the plan did not expect. A plan has MirrorMaker 2's translation, but
// not its later checkpoints.
func (p *partitionJob) authorOf(commit plan.CommittedOffset, g LiveGroup) committer.Author {
	// The checkpoint that was due when the plan was made may have been committed, and replaced in its topic, since.
	sync := committer.GroupOffsetSync{Checkpoints: slices.Clone(p.plan.DueCheckpoints)}
	if p.plan.MM2Offset != nil {
		sync.Checkpoints = append(sync.Checkpoints, *p.plan.MM2Offset)
	}
	return g.AuthorOf(commit, sync)
}

package follow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file stops the writes for a group if neither a run of mm2doctor nor a checkpoint explains one of its commits on the
// target. A consumer that uses assign() and commits no leader epoch leaves no other trace, and its offset may be production's.
// The stop is not saved: a new process finds the same commit, and cannot explain it either.

// Runs connects a Follower with the other runs of mm2doctor. Each field is optional.
type Runs struct {
	JournalDir string // of follow itself
	// NotJournaled returns those of the commits on the target that no journal of another command has. With an error, it has
	// searched only the readable journals.
	NotJournaled func([]journal.Commit) ([]journal.Commit, error)
	// TranslateCommand returns the command that sets a group to its translated offsets, also if that rewinds it.
	TranslateCommand func(group string) string
}

// ConnectRuns must precede the first round.
func (f *Follower) ConnectRuns(r Runs) {
	f.runs, f.lastWrites = r, journal.LastWrites{Dir: r.JournalDir, To: f.target.identity()}
}

// foreignCommit is a commit on the target that this process has not made, and has not explained so far.
type foreignCommit struct {
	offset        int64
	isNew         bool // it was made while follow was watching the group
	isOfConsumers bool // it has a leader epoch, or the group may have had members at the time
}

// noteForeignCommit takes a commit that is new to follow.
func (g *group) noteForeignCommit(o wire.CommittedOffset, author committer.Author, isNew bool) {
	tp := kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}
	if author.Is(committer.MirrorMaker) {
		// Group offset sync overwrites a consumer that uses assign(), which does not show that the consumer has gone.
		if earlier := g.foreign[tp]; !earlier.isNew || earlier.isOfConsumers {
			delete(g.foreign, tp)
		}
		return
	}
	if g.foreign == nil {
		g.foreign = map[kafka.TopicPartition]foreignCommit{}
	}
	isOfConsumers := author.Is(committer.Consumer) || author.MayBe(committer.Member)
	g.foreign[tp] = foreignCommit{offset: o.Offset, isNew: isNew, isOfConsumers: isOfConsumers}
}

// explainCommits must precede evaluate, which replaces the earlier translations. It tries the cheapest explanations first.
func (f *Follower) explainCommits(ctx context.Context, due []*group, p *plan.Plan) error {
	open := map[journal.Commit]*group{}
	var searchesCheckpoints bool
	for _, g := range due {
		planned := groupIn(p, g.id)
		if planned == nil || f.config.IsStateOnly {
			continue
		}
		for i := range planned.Rows {
			r := &planned.Rows[i]
			c, isForeign := g.foreign[r.TargetPartition()]
			switch {
			case !isForeign:
			case r.CurrentCommit == nil, g.wouldHaveSet(r), g.isCheckpointed(r.TargetPartition(), c.offset), f.isExcused(g, c):
				delete(g.foreign, r.TargetPartition())
			case g.isWritten():
				open[journal.Commit{Group: g.targetID, TopicPartition: r.TargetPartition(), Offset: r.CurrentCommit.Offset}] = g
				searchesCheckpoints = searchesCheckpoints || !g.isStopped && (f.mm2.mayCommit || !c.isNew)
			}
		}
	}
	f.explainByJournals(open)
	if searchesCheckpoints && len(open) > 0 {
		return f.explainByOldCheckpoints(ctx, open)
	}
	return nil
}

// wouldHaveSet reports whether the group has its present translation or the one before, which may be from the state file.
func (g *group) wouldHaveSet(r *plan.Row) bool {
	current := r.CurrentCommit.Offset
	if earlier := g.translationFor(r.Topic, r.Partition); earlier != nil && earlier.Target == current {
		return true
	}
	to := r.TranslatedOffset()
	return to != nil && *to == current || r.Action == plan.ActionAlreadyCorrect
}

func (g *group) isCheckpointed(tp kafka.TopicPartition, offset int64) bool {
	return slices.Contains(g.recentCheckpoints[tp], offset)
}

// isExcused reports whether the operator has placed the group on the source, and the commit may be from its stay on the
// target. isBackOnSource then decides when the writes resume.
func (f *Follower) isExcused(g *group, c foreignCommit) bool {
	assigned := g.residence.Assigned
	if assigned.Home != standing.OnSource || assigned.By == standing.Drill {
		return false
	}
	isOnFormerHome := assigned.By == standing.History && f.pair.Moves != nil && f.pair.Moves.IsReturnFlow
	return c.isOfConsumers || isOnFormerHome && !c.isNew
}

// explainByJournals removes from open the commits that it explains.
func (f *Follower) explainByJournals(open map[journal.Commit]*group) {
	unexplained := slices.DeleteFunc(slices.Collect(maps.Keys(open)), f.lastWrites.Has)
	if f.runs.NotJournaled != nil && len(unexplained) > 0 {
		unexplained, f.journalsErr = f.runs.NotJournaled(unexplained)
	}
	explained := maps.Clone(open)
	for _, c := range unexplained {
		delete(explained, c)
	}
	for c, g := range explained {
		delete(g.foreign, c.TopicPartition)
		delete(open, c)
	}
}

// explainByOldCheckpoints reads the whole checkpoints topic, also if group offset sync has been turned off since.
func (f *Follower) explainByOldCheckpoints(ctx context.Context, open map[journal.Commit]*group) error {
	byTargetID := map[string]*group{}
	for c, g := range open {
		byTargetID[c.Group] = g
	}
	err := f.mm2.readAllCheckpoints(ctx, f.target.client, func(id string, tp kafka.TopicPartition, offset int64) {
		if g := byTargetID[id]; g != nil && g.foreign[tp].offset == offset {
			delete(g.foreign, tp)
		}
	})
	// Without group offset sync, nothing else needs that topic. A lasting denial must stop only these groups.
	if failed, ok := errors.AsType[*wire.RequestError](err); ok && failed.Code.IsAuthorizationFailure() && !f.mm2.mayCommit {
		return nil
	}
	return err
}

// unexplainedStatus returns the status of a group with an unexplained commit in one of the rows, or the zero value.
func (f *Follower) unexplainedStatus(g *group, rows []plan.Row) GroupStatus {
	i := slices.IndexFunc(rows, func(r plan.Row) bool {
		_, isForeign := g.foreign[r.TargetPartition()]
		return isForeign
	})
	if i < 0 || !g.isWritten() || f.config.IsStateOnly {
		return GroupStatus{}
	}
	tp := rows[i].TargetPartition()
	because := fmt.Sprintf("neither mm2doctor nor a checkpoint explains offset %d of %v on %s, so follow has stopped writing for this group",
		g.foreign[tp].offset, tp, f.target.base.Alias)
	if err := cmp.Or(f.lastWrites.Err(), f.journalsErr); err != nil {
		because += fmt.Sprintf(" (not all journals could be read: %v)", err)
	}
	command := "mm2doctor translate --allow-rewind --apply"
	if f.runs.TranslateCommand != nil {
		command = f.runs.TranslateCommand(g.id)
	}
	// translate refuses a group whose offsets on the source change while it runs.
	steps := "stop whatever commits there, such as a drill, pause the group's consumers on the source for a minute, and resume with: "
	resume := gate.Advise(steps+command, f.gateFacts(), gate.OnGroups(gate.Rewind, f.target.base.Alias, g.targetID)...)
	return GroupStatus{StateStopped, codes.CommitsWithoutMembers, because, adviceIfMoved(g.residence) + "; " + resume}
}

// withStop adds a stop to a status. A graver state leads, and the step that resumes comes last.
func (s GroupStatus) withStop(stop GroupStatus) GroupStatus {
	switch {
	case stop.State == "":
		return s
	case s.State.rank() < stop.State.rank():
		return stop
	}
	s.Reason, s.Fix = s.Reason+". Also: "+stop.Reason, s.Fix+". Also: "+stop.Fix
	return s
}

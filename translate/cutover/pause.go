package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/failover"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// switchOffsets waits until everything stands still, and writes the offsets. Every attempt, also after a kill, starts with a new quiet
// period and a new plan; offsets that an earlier attempt has written are then already correct.
func (r *runner) switchOffsets(ctx, waiting context.Context) error {
	h := r.newHistory()
	for {
		p, err := r.awaitQuiet(waiting, h)
		if err != nil {
			return err
		}
		if r.addTopics(p) {
			continue
		}
		if err := r.checkFinalPlan(p, h.last); err != nil {
			return err
		}
		r.move.LastLag = lastKnownLag(p)
		r.report(Event{Kind: EventQuiet, Offsets: totalOffsets(p)})
		if isWritten, err := r.write(ctx, waiting, p, h); isWritten || err != nil {
			return err
		}
	}
}

// addTopics adds the topics that have joined the wave since its check, as with a pattern subscription. They need a quiet period too.
func (r *runner) addTopics(p *plan.Plan) (hasAdded bool) {
	known, _ := r.move.topicNames()
	for _, t := range topicMoves(p) {
		if !has(known, t.Topic) {
			r.move.Topics, hasAdded = append(r.move.Topics, t), true
		}
	}
	slices.SortFunc(r.move.Topics, func(a, b TopicMove) int { return cmp.Compare(a.Topic, b.Topic) })
	return hasAdded
}

func (r *runner) newHistory() *history {
	return newHistory(r.Quiet, r.from == nil || r.isAccepted(AcceptTargetWrites))
}

// isAccepted reports whether this run or an earlier one of the move has accepted an obstacle.
func (r *runner) isAccepted(id string) bool { return slices.Contains(r.acceptedIDs(), id) }

func (r *runner) acceptedIDs() []string {
	ids := slices.Clone(r.accepted())
	for _, o := range r.move.Accepted {
		ids = append(ids, o.ID)
	}
	return ids
}

// observe adds an observation of both clusters to the history.
func (r *runner) observe(ctx context.Context, h *history) (isStill bool, _ error) {
	o, groups := &observation{time: r.Now().UTC()}, r.move.groupIDs()
	previous := cmp.Or(h.last, o).time
	from, to := r.move.topicNames()
	var fromErr, toErr error
	var wg sync.WaitGroup
	wg.Go(func() { o.from, fromErr = r.from.observe(ctx, groups, from, previous) })
	o.to, toErr = r.to.observe(ctx, groups, to, previous)
	if wg.Wait(); fromErr != nil || toErr != nil {
		return false, cmp.Or(fromErr, toErr)
	}
	isStill = h.add(o)
	times := &r.move.Times
	times.LastRecord, times.LastConsumer = later(times.LastRecord, latest(h.grew)), later(times.LastConsumer, latest(h.active))
	for i := range r.move.Groups {
		g := &r.move.Groups[i]
		g.LastActive = later(g.LastActive, h.active[g.ID])
	}
	return isStill, nil
}

// candidate is a plan that is applied if nothing changes for the quiet period after its start.
type candidate struct {
	plan    *plan.Plan
	started time.Time
	lag     Wait
}

// awaitQuiet returns a plan that was made at the start of a quiet period, so that planning adds no downtime. The period also shows that
// nobody commits on the target: the plan holds the offsets that the groups had there, and applying it reads them again.
func (r *runner) awaitQuiet(ctx context.Context, h *history) (*plan.Plan, error) {
	var c *candidate
	for {
		isFirst := h.last == nil
		isStill, err := r.observe(ctx, h)
		switch {
		case !isStill:
			c = nil
		case c == nil, c.lag.Records > 0 && h.last.time.Sub(c.started) >= r.Quiet:
			c, err = r.newCandidate(ctx)
		case h.last.time.Sub(c.started) >= r.Quiet:
			r.move.Times.Replicated, r.move.QuietMs = c.started, h.last.time.Sub(c.started).Milliseconds()
			return c.plan, nil
		}
		var waits []Wait
		pause := r.Poll
		switch {
		case ctx.Err() != nil:
			return nil, problem.Wrap(problem.Incomplete, context.Cause(ctx))
		case problem.KindOf(err) == problem.Incomplete && !errors.Is(err, ErrUnknown):
			waits = []Wait{unreadable(err)}
		case err != nil:
			return nil, err
		case isFirst: // it cannot show producers yet, and they are to be stopped first
		case c == nil:
			waits = h.waits()
		case c.lag.Records > 0:
			waits = append(h.waits(), c.lag)
		default:
			waits, pause = []Wait{{Kind: WaitQuiet}}, max(0, min(pause, c.started.Add(r.Quiet).Sub(r.Now())))
		}
		r.report(Event{Kind: EventWaiting, Waits: waits})
		if err := r.pause(ctx, pause); err != nil {
			return nil, err
		}
	}
}

func unreadable(err error) Wait {
	w := Wait{Kind: WaitCluster, Detail: finding.MaskURLPasswords(err.Error())}
	if alias := unreadableCluster(err); alias != "" {
		w.Names = []string{alias}
	}
	return w
}

func (r *runner) newCandidate(ctx context.Context) (*candidate, error) {
	c := &candidate{started: r.Now().UTC()}
	topics, _ := r.move.topicNames()
	if r.previous != nil && r.from != nil { // producers may have begun to write to a topic that had no target topic at the check
		written, _ := r.previous.topicNames()
		existing, err := r.from.topics(ctx)
		if err != nil {
			return nil, err
		}
		topics = sortedSet(append(topics, slices.DeleteFunc(written, func(t string) bool { return !has(existing, t) })...))
	}
	returnFlow, isUsed, err := r.checkReturnFlow(ctx, topics) // the first new record may have come after the check
	if r.move.UsesReturnFlow = r.move.UsesReturnFlow || isUsed; err != nil || len(returnFlow) > 0 {
		return nil, cmp.Or(err, r.blockOn(returnFlow, nil))
	}
	if c.plan, err = r.plan(ctx, Set{r.move.groupIDs(), topics}, true); err != nil {
		return nil, err
	}
	if c.plan.HasConnectionErrors() {
		return nil, problem.Errorf(problem.Incomplete, "%s", c.plan.Findings[0].Cause)
	}
	if !r.isAccepted(AcceptLag) {
		c.lag = unreplicated(c.plan)
	}
	return c, nil
}

func (r *runner) blockOn(obstacles []Obstacle, notes []string) error {
	x := r.newReadiness()
	x.Groups, x.Notes = r.move.groupIDs(), notes
	x.Topics, _ = r.move.topicNames()
	x.conclude(obstacles, r.acceptedIDs())
	r.move.accept(x.Accepted...)
	return r.block(x)
}

func (r *runner) checkFinalPlan(p *plan.Plan, o *observation) error {
	obstacles, notes := planObstacles(p)
	if r.from != nil {
		lost, err := r.lostOffsets(p)
		if err != nil {
			return err
		}
		var consumed []string
		for _, g := range o.from.groups {
			consumed = append(consumed, committedTopics(g)...)
		}
		obstacles = slices.Concat(obstacles, unknownEndsObstacle(p, o.from.ends), lost,
			unreplicatedTopicsObstacle(sortedSet(consumed), p, slices.Concat(obstacles, r.move.Accepted)))
	}
	r.move.Notes = sortedSet(append(r.move.Notes, notes...))
	return r.blockOn(obstacles, notes)
}

func (r *runner) lostOffsets(p *plan.Plan) ([]Obstacle, error) {
	path := r.Store.movePath(r.wave, stateSuffix)
	saved, err := readFile(path, plan.ReadState)
	if err != nil {
		return nil, problem.Usagef("%s: %v; restore the file, or delete %s and start again", path, err, r.Store.WavePath(r.Name))
	}
	return lostOffsetsObstacle(saved, path, p), nil
}

var errActiveAgain = errors.New("the wave is no longer quiet")

// write applies the plan. It returns false, without an error, if something changed just before and the move must wait again.
func (r *runner) write(ctx, waiting context.Context, p *plan.Plan, h *history) (isWritten bool, _ error) {
	s := r.sessionFor(r.move.groupIDs())
	defer s.Close()
	p.SetDigest()
	if p.Summary.ToCommit == 0 { // applying it would read nothing, and miss a commit during the quiet period
		v, err := r.verify(waiting, p, nil)
		if err != nil {
			return false, err
		}
		if groups, reason := r.changedOffsets(p, v, nil); len(groups) > 0 {
			r.report(Event{Kind: EventWaiting, Waits: []Wait{{Kind: WaitRefusal, Names: sortedSet(groups), Detail: reason}}})
			return false, nil
		}
	}
	e := failover.Executor{Session: s, JournalPath: r.freeJournalPath(), BeforeWrite: r.BeforeWrite,
		Options: apply.Options{Tool: r.Planning.Tool, IdleCheckDuration: -1, Now: r.Now, Sleep: r.Sleep, Progress: s.Progress}}
	e.Confirm = func(_ context.Context, question string, to plan.Cluster) error {
		if err := r.confirm(waiting, question, to, h); err != nil {
			return err
		}
		r.move.Journals = append(r.move.Journals, filepath.Base(e.JournalPath)) // before the write, so that a kill cannot lose it
		return r.save()
	}
	if err := disk.WriteAtomic(r.Store.movePath(r.wave, planSuffix), p.Write); err != nil {
		return false, problem.Errorf(problem.WriteRefused, "saving the plan: %w; free some space, then run the same command again", err)
	}
	r.move.Times.Confirmed = r.Now().UTC()
	result, err := e.Apply(ctx, p)
	r.move.Journals = slices.DeleteFunc(r.move.Journals, func(name string) bool {
		info, err := os.Stat(filepath.Join(r.Store.Dir, name))
		return errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0
	})
	switch {
	case errors.Is(err, errActiveAgain):
		return false, nil
	case result == nil || result.Outcome == nil:
		return false, problem.Wrap(cmp.Or(problem.KindOf(err), problem.Incomplete), err)
	case result.Outcome.Result == apply.ResultDone && err == nil:
		r.recordWrite(p, h.last)
		return true, r.save()
	}
	if changed, ok := changedGroups(result.Outcome); ok {
		r.report(Event{Kind: EventWaiting, Waits: []Wait{changed}})
		return false, nil
	}
	r.report(Event{Kind: EventRefused, Outcome: result.Outcome})
	if result.Outcome.Wrote {
		return false, problem.Errorf(problem.PartialWrite, "only some offsets were written; do not start the consumers on %q yet", r.toInfo.Alias)
	}
	return false, problem.Errorf(problem.WriteRefused, "no offset was written")
}

// confirm asks the operator, who may take minutes, and so observes the wave once more afterwards.
func (r *runner) confirm(ctx context.Context, question string, to plan.Cluster, h *history) error {
	if r.Confirm == nil {
		return nil
	}
	if err := r.Confirm(ctx, question, to); err != nil {
		return err
	}
	r.move.Times.Confirmed = r.Now().UTC()
	if isStill, _ := r.observe(ctx, h); !isStill { // the next observation reports a failed read
		return errActiveAgain
	}
	return nil
}

func (r *runner) freeJournalPath() string {
	path := r.Store.movePath(r.wave, "journal")
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return path
		}
		path = r.Store.movePath(r.wave, fmt.Sprintf("%d.journal", n))
	}
}

// changedGroups returns the groups that apply refused because they changed after the plan was made, if that is all that went wrong.
func changedGroups(out *apply.Outcome) (_ Wait, ok bool) {
	w := Wait{Kind: WaitRefusal}
	for _, g := range out.Groups {
		switch g.Code {
		case plan.CodeGroupActiveOnTarget, plan.CodePlanStale, plan.CodeCommitsWithoutMembers:
			w.Names, w.Detail = append(w.Names, g.Group), cmp.Or(w.Detail, g.Reason)
		case 0, plan.CodePartlyApplied:
		default:
			return w, false
		}
	}
	return w, len(w.Names) > 0 && !out.Wrote
}

func (r *runner) recordWrite(p *plan.Plan, o *observation) {
	m := r.move
	m.Times.Written, m.PlanDigest, m.Offsets = r.Now().UTC(), p.Digest, totalOffsets(p)
	m.MayMissEarlyWrites = r.from == nil || r.isAccepted(AcceptTargetWrites)
	if lag := unreplicated(p); lag.Records > 0 {
		m.accept(Obstacle{ID: AcceptLag, Title: "Records were not replicated", Topics: lag.Names, IsAcceptable: true,
			Cause: finding.CountWithNoun(int(lag.Records), "record") + " had not reached the target"})
	}
	if r.from != nil && m.MayMissEarlyWrites {
		m.accept(Obstacle{ID: AcceptTargetWrites, Title: "The target logs need not stand still", Cause: "they were not watched", IsAcceptable: true})
	}
	for i := range m.Topics {
		t := &m.Topics[i]
		t.SourceEnds, t.TargetEnds = o.from.ends[t.Topic], o.to.ends[t.TargetTopic]
	}
	for _, g := range p.Groups {
		if i, found := m.findGroup(g.Group); found {
			m.Groups[i].Offsets = sumOffsets(g)
		}
	}
}

// rehearse reports what the move would wait for right now.
func (r *runner) rehearse(ctx context.Context) error {
	if r.move.IsWritten() {
		return nil
	}
	h := r.newHistory()
	_, err := r.observe(ctx, h)
	if err = cmp.Or(err, r.Sleep(ctx, r.Poll)); err != nil {
		return err
	}
	if _, err = r.observe(ctx, h); err == nil {
		r.report(Event{Kind: EventWaiting, Waits: h.waits()})
	}
	return err
}

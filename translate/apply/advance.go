package apply

import (
	"context"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

type GroupOffsetChange struct {
	Group      string
	Existed    bool
	Partitions []JournalPartition // the old and new offset of each partition
}

// CommitWithoutVerifying commits a plan's offsets without reading them back. The caller must check that the groups are
// idle, and verify the commits. Groups that changed since planning are refused. Share groups are not supported.
//
// The note callback must write the intended changes to a journal; if it fails, nothing is committed. The results are
// the committed changes, and the refusals by target group ID.
func CommitWithoutVerifying(ctx context.Context, p *plan.Plan, t Target, note func([]GroupOffsetChange) error) ([]GroupOffsetChange, map[string]*Refusal, error) {
	// Allow overwriting any commit that could be MirrorMaker 2's: one without a leader epoch, at or below the planned offset.
	overtaken := func(string, plan.Row, plan.CommittedOffset) string {
		return "changed in the meantime, but not beyond the planned offset"
	}
	// Commit concurrently: a coordinator delays each commit a few milliseconds for batching, and serves one request per connection at a
	// time. The follow command reuses its connections, so it can afford more of them than the apply command.
	const groupsEach, most = 4, 50
	e := &engine{
		plan:   p,
		target: t,
		opts:   Options{ExplainMM2Commit: overtaken, Parallel: min(1+len(p.Groups)/groupsEach, most)},
		jobs:   newJobs(p, nil),
	}
	var intended []GroupOffsetChange
	sent, err := e.checkJournalAndSend(ctx, e.jobs, func(js []*groupJob) error {
		if len(js) == 0 {
			return nil
		}
		intended = make([]GroupOffsetChange, len(js))
		for i, j := range js {
			intended[i] = j.offsetChange()
		}
		return note(intended)
	})
	if err != nil {
		return nil, nil, err
	}
	var written []GroupOffsetChange
	for i, j := range sent {
		if c := j.keepConfirmedCommits(intended[i]); len(c.Partitions) > 0 {
			written = append(written, c)
		}
	}
	refused := map[string]*Refusal{}
	for _, j := range e.jobs {
		if j.refusal != nil {
			refused[j.group] = j.refusal
		}
	}
	return written, refused, nil
}

// PlannedChanges returns what CommitWithoutVerifying would commit if the target has not changed since the plan was made.
func PlannedChanges(p *plan.Plan) (out []GroupOffsetChange) {
	for _, j := range newJobs(p, nil) {
		for _, r := range j.rows {
			r.needsWrite = r.hasPlannedOffset()
		}
		out = append(out, j.offsetChange())
	}
	return out
}

func (j *groupJob) offsetChange() GroupOffsetChange {
	return GroupOffsetChange{Group: j.group, Existed: j.existed, Partitions: j.plannedWrites()}
}

// keepConfirmedCommits returns c with only the partitions whose commit succeeded. If any commit failed, it marks the group as refused.
func (j *groupJob) keepConfirmedCommits(c GroupOffsetChange) GroupOffsetChange {
	taken := c.Partitions[:0]
	for i, p := range j.partitionsToWrite() {
		if p.writeErr == nil {
			taken = append(taken, c.Partitions[i])
		} else {
			j.refuse(findingCodeForWriteError(p.writeErr), "the commit failed: "+p.writeErr.Error(), adviceFor(findingCodeForWriteError(p.writeErr)))
		}
	}
	c.Partitions = taken
	return c
}

// JournalContentsFromChanges converts commits from the follow command's journal into the JournalContents that Rollback takes. p must list the clusters
// and the changed groups and partitions.
func JournalContentsFromChanges(path string, p *plan.Plan, changes []GroupOffsetChange) (*JournalContents, error) {
	j := &JournalContents{Path: path, Header: JournalHeader{Plan: p}, history: map[string]*groupHistory{}}
	for _, c := range changes {
		if err := j.add(JournalEntry{Kind: KindIntent, Group: c.Group, Existed: c.Existed, Partitions: c.Partitions}); err != nil {
			return nil, err
		}
	}
	return j, j.add(JournalEntry{Kind: KindEnd})
}

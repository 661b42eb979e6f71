package apply

import (
	"context"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkJournalAndSend is the only path by which offsets are written. It checks the groups again, calls note to journal those that pass, and commits their
// offsets. It returns the groups for which it sent a request, or the error from note.
func (e *engine) checkJournalAndSend(ctx context.Context, js []*groupJob, note func([]*groupJob) error) ([]*groupJob, error) {
	now := e.target.Groups(ctx, targetGroupIDs(js))
	if ctx.Err() != nil {
		e.refuseRemaining(js)
		return nil, nil
	}
	for _, j := range js {
		e.checkGroup(j, now[j.group])
	}
	e.enforceAllOrNothing()
	todo := jobsToSend(js)
	if err := note(todo); err != nil {
		e.refuseRemaining(todo)
		return nil, err
	}
	return e.sendRequests(ctx, todo), nil
}

// sendRequests writes the groups concurrently and returns those that were sent. On cancellation it starts no more groups but waits for the
// requests in flight.
func (e *engine) sendRequests(ctx context.Context, js []*groupJob) []*groupJob {
	var mu sync.Mutex
	sent := 0
	next := func() *groupJob {
		mu.Lock()
		defer mu.Unlock()
		if sent == len(js) || ctx.Err() != nil {
			return nil
		}
		sent++
		return js[sent-1]
	}
	work := func() {
		for j := next(); j != nil; j = next() {
			e.sendRequest(context.WithoutCancel(ctx), j)
		}
	}
	var helpers task.Group
	for range e.opts.parallelism(len(e.jobs)) - 1 {
		helpers.Go(work)
	}
	work()
	helpers.Wait()
	e.refuseRemaining(js[sent:])
	return js[:sent]
}

// sendRequest commits a group's offsets. A rollback may need a second request to delete offsets that did not exist before.
func (e *engine) sendRequest(ctx context.Context, j *groupJob) {
	rows := j.partitionsToWrite()
	values := make([]PartitionCommit, 0, len(rows))
	var none []kafka.TopicPartition
	for _, p := range rows {
		if p.want == nil {
			none = append(none, p.tp)
		} else {
			values = append(values, PartitionCommit{p.tp, *p.want})
		}
	}
	if j.isShareGroup() {
		e.sendShareRequest(ctx, j, values, none)
		return
	}
	var committed, removed WriteResult
	if len(values) > 0 {
		committed = e.target.Commit(ctx, j.group, values, e.plan.Options.RetentionMs)
	}
	if len(none) > 0 {
		removed = e.target.Delete(ctx, j.group, none)
	}
	for _, p := range rows {
		if p.want == nil {
			p.writeErr = removed.errorFor(p.tp)
		} else {
			p.writeErr = committed.errorFor(p.tp)
		}
	}
}

// sendShareRequest sets or deletes a share group's start offsets. Kafka deletes only whole topics, so one partition is cleared with -1.
func (e *engine) sendShareRequest(ctx context.Context, j *groupJob, values []PartitionCommit, none []kafka.TopicPartition) {
	kept := map[string]bool{}
	for _, p := range j.rows {
		if p.want != nil && p.hasPlannedOffset() {
			kept[p.tp.Topic] = true
		}
	}
	var topics []string
	for _, tp := range none {
		if kept[tp.Topic] {
			values = append(values, PartitionCommit{tp, plan.CommittedOffset{Offset: kafka.NoOffset, LeaderEpoch: kafka.NoLeaderEpoch}})
		} else if !slices.Contains(topics, tp.Topic) {
			topics = append(topics, tp.Topic)
		}
	}
	var altered, removed WriteResult
	if len(values) > 0 {
		altered = e.target.AlterShare(ctx, j.group, values)
	}
	if len(topics) > 0 {
		removed = e.target.DeleteShare(ctx, j.group, topics)
	}
	for _, p := range j.partitionsToWrite() {
		if slices.Contains(topics, p.tp.Topic) {
			p.writeErr = removed.errorFor(kafka.TopicPartition{Topic: p.tp.Topic, Partition: -1})
		} else {
			p.writeErr = altered.errorFor(p.tp)
		}
	}
}

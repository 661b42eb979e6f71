package journal

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// GroupReader returns the current state and offsets of groups on the target.
type GroupReader func(ctx context.Context, groups []string) map[string]apply.LiveGroup

// history merges the journaled commits of one group, from a point in time on, into one offset change per partition.
type history struct {
	created  bool
	now      apply.LiveGroup
	rows     map[kafka.TopicPartition]*apply.JournalPartition
	topicIDs map[string]string // topic IDs by name, as of each topic's first write
}

// WritesSince returns the commits journaled at or after moment, merged per partition. Passing the result to apply.Rollback restores the
// offsets from before the first of them. The zero time selects all commits.
func (j *Journal) WritesSince(ctx context.Context, moment time.Time, read GroupReader) (*apply.JournalContents, error) {
	files, err := j.filesSince(moment)
	if err != nil {
		return nil, err
	}
	groups := map[string]*history{}
	for _, f := range files {
		_, err := j.read(f, func(r round) error {
			// After the first round within the rollback period, include all later rounds: the clock may have been set back.
			if r.Time >= moment.UnixMilli() || len(groups) > 0 {
				mergeRound(ctx, groups, r, read)
			}
			return ctx.Err()
		})
		if err != nil {
			return nil, err
		}
	}
	return j.journalContentsOf(groups)
}

// filesSince returns the files with writes at or after moment. It fails if any of them is missing or truncated.
func (j *Journal) filesSince(moment time.Time) ([]file, error) {
	for i := len(j.files) - 1; ; i-- {
		h, err := j.read(j.files[i], nil)
		if err != nil || h.FirstWriteMs <= moment.UnixMilli() || j.files[i].number == 1 {
			return j.files[i:], err
		}
		var why string
		switch before := (file{number: j.files[i].number - 1}); {
		case i == 0:
			why = j.path(before) + " and older files no longer exist, as happens when --journal-size is exceeded"
		case j.files[i-1].number != before.number:
			why = j.path(before) + " is missing"
		case j.files[i-1].size < h.PreviousFileSize:
			why = fmt.Sprintf("%s was truncated to %d of its %d bytes", j.path(before), j.files[i-1].size, h.PreviousFileSize)
		default:
			continue
		}
		earliest := time.UnixMilli(h.FirstWriteMs).UTC().Format(time.RFC3339Nano)
		return nil, fmt.Errorf("the journal %s does not go back that far: %s; the earliest possible time is --to %s", j.dir, why, earliest)
	}
}

func mergeRound(ctx context.Context, groups map[string]*history, r round, read GroupReader) {
	var unread []string
	for _, w := range r.Writes {
		if groups[w.Group] == nil {
			groups[w.Group] = &history{
				created:  w.Created,
				rows:     map[kafka.TopicPartition]*apply.JournalPartition{},
				topicIDs: map[string]string{},
			}
			unread = append(unread, w.Group)
		}
	}
	if len(unread) > 0 {
		for id, now := range read(ctx, unread) {
			groups[id].now = now
		}
	}
	for _, w := range r.Writes {
		h := groups[w.Group]
		if h.topicIDs[w.Topic] == "" {
			h.topicIDs[w.Topic] = r.TopicIDs[w.Topic]
		}
		for _, row := range w.rows() {
			h.add(row)
		}
	}
}

// add merges a later commit into the partition's history: offset changes 10->20 and 20->30 become 10->30. If the group's offset is 20 now,
// the history stays 10->20, because the later commit may have failed or been rolled back.
func (h *history) add(r apply.JournalPartition) {
	tp := kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}
	sum := h.rows[tp]
	if sum == nil {
		h.rows[tp] = new(r)
		return
	}
	now, has := h.now.Offsets[tp]
	if stands := has && sum.To != nil && *sum.To == now.CommittedOffset; !stands {
		sum.To = r.To
	}
}

func (j *Journal) journalContentsOf(groups map[string]*history) (*apply.JournalContents, error) {
	head, err := j.NewestHeader()
	if err != nil {
		return nil, err
	}
	p := head.EmptyPlan()
	var changes []apply.GroupOffsetChange
	for _, id := range slices.Sorted(maps.Keys(groups)) {
		h := groups[id]
		g, c := plan.Group{Group: id, TargetGroup: id, Type: string(kafka.TypeClassic)}, apply.GroupOffsetChange{Group: id, Existed: !h.created}
		for _, tp := range slices.SortedFunc(maps.Keys(h.rows), kafka.TopicPartition.Compare) {
			g.Rows = append(g.Rows, plan.Row{
				Topic:         tp.Topic,
				TargetTopic:   tp.Topic,
				Partition:     tp.Partition,
				TargetTopicID: h.topicIDs[tp.Topic],
			})
			c.Partitions = append(c.Partitions, *h.rows[tp])
		}
		p.Groups, changes = append(p.Groups, g), append(changes, c)
	}
	return apply.JournalContentsFromChanges(j.dir, p, changes)
}

func (h Header) EmptyPlan() *plan.Plan {
	return &plan.Plan{Flow: h.Flow, Direction: "forward", From: h.From, To: h.To}
}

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

// Reader tells what groups of the target hold.
type Reader func(ctx context.Context, groups []string) map[string]apply.GroupNow

// history is what was written to one group since a moment, as one write.
type history struct {
	created bool
	now     apply.GroupNow
	rows    map[kafka.TopicPartition]*apply.EntryRow
	ids     map[string]string // of topics, at their first write
}

// Since sums up the writes at and after a moment for apply.Rollback: each partition goes from what it had before the first of them.
// The zero moment is before all writes.
func (j *Journal) Since(ctx context.Context, moment time.Time, read Reader) (*apply.Log, error) {
	files, err := j.filesSince(moment)
	if err != nil {
		return nil, err
	}
	groups := map[string]*history{}
	for _, f := range files {
		err := j.rounds(f, func(r round) error {
			// Once the moment is passed, the order of the lines counts: a clock may be set back.
			if r.Time >= moment.UnixMilli() || len(groups) > 0 {
				sumUp(ctx, groups, r, read)
			}
			return ctx.Err()
		})
		if err != nil {
			return nil, err
		}
	}
	return j.logOf(groups)
}

// filesSince refuses a moment of which not all later writes are kept.
func (j *Journal) filesSince(moment time.Time) ([]file, error) {
	for i := len(j.files) - 1; ; i-- {
		h, _, err := j.open(j.files[i])
		if err != nil || h.Since <= moment.UnixMilli() || j.files[i].number == 1 {
			return j.files[i:], err
		}
		var why string
		switch before := (file{number: j.files[i].number - 1}); {
		case i == 0:
			why = j.path(before) + " and older files are gone, as happens beyond --journal-size"
		case j.files[i-1].number != before.number:
			why = j.path(before) + " is missing"
		case j.files[i-1].size < h.SizeBefore:
			why = fmt.Sprintf("%s was cut to %d of its %d bytes", j.path(before), j.files[i-1].size, h.SizeBefore)
		default:
			continue
		}
		earliest := time.UnixMilli(h.Since).UTC().Format(time.RFC3339Nano)
		return nil, fmt.Errorf("the journal %s does not go back that far: %s; the earliest moment is --to %s", j.dir, why, earliest)
	}
}

func sumUp(ctx context.Context, groups map[string]*history, r round, read Reader) {
	var unread []string
	for _, w := range r.Writes {
		if groups[w.Group] == nil {
			groups[w.Group] = &history{created: w.Created, rows: map[kafka.TopicPartition]*apply.EntryRow{}, ids: map[string]string{}}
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
		if h.ids[w.Topic] == "" {
			h.ids[w.Topic] = r.TopicIDs[w.Topic]
		}
		for _, row := range w.rows() {
			h.add(row)
		}
	}
}

// add keeps the first value before, and the value written that stands now: the newest may have failed, or been taken back already.
func (h *history) add(r apply.EntryRow) {
	tp := kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}
	sum := h.rows[tp]
	if sum == nil {
		h.rows[tp] = new(r)
		return
	}
	now, has := h.now.Offsets[tp]
	if stands := has && sum.To != nil && *sum.To == now.Committed; !stands {
		sum.To = r.To
	}
}

func (j *Journal) logOf(groups map[string]*history) (*apply.Log, error) {
	head, err := j.Header()
	if err != nil {
		return nil, err
	}
	p := head.Plan()
	var changes []apply.Change
	for _, id := range slices.Sorted(maps.Keys(groups)) {
		h := groups[id]
		g, c := plan.Group{Group: id, TargetGroup: id, Type: string(kafka.TypeClassic)}, apply.Change{Group: id, Existed: !h.created}
		for _, tp := range slices.SortedFunc(maps.Keys(h.rows), kafka.TopicPartition.Compare) {
			g.Rows = append(g.Rows, plan.Row{Topic: tp.Topic, TargetTopic: tp.Topic, Partition: tp.Partition, TargetTopicID: h.ids[tp.Topic]})
			c.Rows = append(c.Rows, *h.rows[tp])
		}
		p.Groups, changes = append(p.Groups, g), append(changes, c)
	}
	return apply.LogOf(j.dir, p, changes)
}

// Plan names the flow and its clusters, and no group.
func (h Header) Plan() *plan.Plan {
	return &plan.Plan{Flow: h.Flow, Direction: "forward", From: h.From, To: h.To}
}

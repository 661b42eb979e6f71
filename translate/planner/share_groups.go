package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// addShareGroupRows adds the partitions of a share group (KIP-932). The source offset is that of the first unacknowledged record or,
// failing that, the start offset. All partitions of each topic are added, since an omitted one would start at share.auto.offset.reset.
func (p *drafter) addShareGroupRows(w *groupDraft, g *snapshot.Group) {
	if g.SharePositions.Unknown() {
		w.refusals = append(w.refusals, refusalForUnknown(codes.Untranslatable, fmt.Sprintf("the progress of share group %s on %s", g.ID, p.from.Alias), cmp.Or(g.SharePositions.Reason(), notAsked)))
		return
	}
	have := map[string]map[int32]bool{}
	var order []string
	for _, o := range g.SharePositions.ValueOr(nil) {
		if p.excludesTopic(g.ID, o.Topic) {
			continue
		}
		if have[o.Topic] == nil {
			have[o.Topic] = map[int32]bool{}
			order = append(order, o.Topic)
		}
		have[o.Topic][o.Partition] = true
		p.addShareRow(w, o)
	}
	if len(order) == 0 && len(w.rows) == 0 {
		p.exclude("groups without committed offsets", g.ID)
	}
	for _, topic := range order {
		f := p.from.LookupTopic(topic)
		t, st := f.Get()
		if st != snapshot.Known {
			w.refusals = append(w.refusals, refusalForUnknown(codes.Untranslatable, "how many partitions "+topic+" has", f.Reason()))
			continue
		}
		for _, part := range t.Partitions {
			if !have[topic][part.ID] {
				p.addShareRow(w, snapshot.SharePosition{Topic: topic, Partition: part.ID, Start: -1, Lag: -1, End: -1})
			}
		}
	}
	if len(w.rows) > 0 {
		w.group.Remarks = append(w.group.Remarks, "share group: acknowledged records after the first unacknowledged one, and rejected records, are delivered again; delivery counts restart at 1, and delivery order is not preserved; a rollback restores only start offsets, not acknowledgements")
	}
}

func (p *drafter) addShareRow(w *groupDraft, o snapshot.SharePosition) {
	f := p.from.Partition(o.Topic, o.Partition)
	log, st := f.Get()
	end := o.End
	if end < 0 && st == snapshot.Known {
		end = log.End.ValueOr(-1)
	}
	low, high := o.Start, end
	why := "the broker does not report the lag"
	switch {
	case o.FirstUnacknowledged != nil:
		low, high, why = *o.FirstUnacknowledged, *o.FirstUnacknowledged, "the first unacknowledged record"
	case o.Start < 0:
		low, why = log.Start.ValueOr(-1), "the group never consumed this partition: its log start offset"
	case o.Lag == 0 && end >= 0:
		low, high, why = end, end, "all records are acknowledged"
	case o.Lag > 0 && end >= 0:
		high = max(low, end-o.Lag)
		why = fmt.Sprintf("no later than the first of %s", finding.CountWithNoun(int(o.Lag), "unacknowledged record"))
	}
	if low < 0 || end < 0 {
		if x := p.addRow(w, o.Topic, o.Partition, nil, plan.FromCommit, 0); x != nil && x.refusal == nil {
			x.lookupIndex = -1
			x.refusal = refusalForUnknown(codes.Untranslatable, fmt.Sprintf("the log start and end offsets of %s-%d on %s", o.Topic, o.Partition, p.from.Alias), cmp.Or(f.Reason(), log.Start.Reason(), log.End.Reason(), notAsked))
		}
		return
	}
	if x := p.addRow(w, o.Topic, o.Partition, &plan.CommittedOffset{Offset: low, LeaderEpoch: -1}, plan.FromCommit, 0); x != nil {
		x.sourceBounds = &[2]int64{low, high}
		x.row.Reason = cmp.Or(x.row.Reason, why)
	}
}

// setShareProgress records a share group's start offset on the target and an upper bound of its progress. Resetting the start offset
// redelivers the acknowledged records between the two.
func (p *drafter) setShareProgress(g *groupDraft, w *rowDraft) {
	if g.target == nil {
		return
	}
	r := w.row
	if g.target.SharePositions.Unknown() {
		if len(g.refusals) == 0 {
			w.refusal = refusalForUnknown(codes.PlanWouldRewind, fmt.Sprintf("the progress of share group %s in %s-%d on %s", g.group.TargetGroup, r.TargetTopic, r.Partition, p.to.Alias), cmp.Or(g.target.SharePositions.Reason(), notAsked))
		}
		return
	}
	for _, o := range g.target.SharePositions.ValueOr(nil) {
		if o.Topic != r.TargetTopic || o.Partition != r.Partition || o.Start < 0 {
			continue
		}
		r.CurrentCommit = &plan.CommittedOffset{Offset: o.Start, LeaderEpoch: -1}
		come := o.Start
		if o.Lag >= 0 {
			lag := o.Lag
			r.CurrentShareLag = &lag
			come = max(come, o.End-o.Lag)
		}
		if o.FirstUnacknowledged != nil {
			come = max(o.Start, *o.FirstUnacknowledged)
		}
		w.shareProgress = &come
	}
}

package accuracy

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var replicatedBack = check.Check{Code: codes.FailbackReinjects}.OnFlow(findReplicatedBack)

// findReplicatedBack reports the replicas that a change of direction has appended to their originals. Nothing can remove them, so
// this is only an info. What a group may skip because of it is a finding of that group.
func findReplicatedBack(f *flow.Flow) check.Problem {
	if !f.MayHaveReversals() || loops.Of(f).Exists() {
		return nil
	}
	p := recordsReplicatedBack{flow: f, records: finding.CountBetween(0, 0)}
	for _, syncs := range f.Syncs.OrZero().Partitions {
		row := f.ResolveGroupPartition("", syncs.Topic, syncs.Partition)
		r := row.Reversal()
		if r == nil || r.ReplicatedBack == nil || r.ReplicatedBack.Min == 0 {
			continue
		}
		if hasOriginals := row.TargetPartition().OrZero().Start.OrZero() < r.First.Downstream; hasOriginals {
			p.topics = append(p.topics, syncs.Topic)
			p.records.Add(r.ReplicatedBack)
		}
	}
	if len(p.topics) == 0 {
		return nil
	}
	return p
}

type recordsReplicatedBack struct {
	check.NoFixes
	flow    *flow.Flow
	topics  []string
	records *finding.CountRange
}

func (p recordsReplicatedBack) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug:        slugs.ReplicatedBack,
		Severity:    finding.Info,
		Kind:        check.KindHarmless,
		Title:       "Records were replicated back to their origin",
		Cause:       offsetbounds.DescribeReplicatedBack(f, flow.JoinTruncated(sorted.Set(p.topics), 3), p.records),
		Consequence: "A consumer that reads these topics on " + f.Target + " from the start gets those records twice.",
	}
	isNamedByGroup := slices.ContainsFunc(f.GroupPartitions, func(row flow.GroupPartition) bool {
		obstacle := outcome.Predict(row).Obstacle
		return obstacle != nil && obstacle.Kind == offsetbounds.LeftByOppositeFlow
	})
	if !isNamedByGroup || len(p.topics) > 1 {
		fd.Notice = fd.Cause
	}
	return fd
}

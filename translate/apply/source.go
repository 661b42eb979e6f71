package apply

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// probeSource fetches one group's offsets to detect an unreachable source before waiting for Options.IdleCheckDuration. checkSourceOffsets
// reads all source offsets after that wait, as late as possible.
func (e *engine) probeSource(ctx context.Context, js []*groupJob) error {
	i := slices.IndexFunc(js, func(j *groupJob) bool { return slices.ContainsFunc(j.rows, hasSourceCommit) })
	if i < 0 || e.source == nil || e.isRollback || e.plan.From.Lost || e.opts.SourceLost {
		return nil
	}
	if err := connectionError(e.source.Offsets(ctx, []string{js[i].plan.Group})); err != nil {
		return &SourceUnreachableError{Cluster: e.plan.From.Alias, PlanCreatedAt: e.plan.CreatedAt, Err: err}
	}
	return nil
}

// checkSourceOffsets refuses groups whose source offsets have changed since the plan was made. It fails if the source is unreachable.
func (e *engine) checkSourceOffsets(ctx context.Context, js []*groupJob) error {
	if e.isRollback || e.plan.From.Lost || e.source == nil && !e.opts.SourceLost {
		return nil
	}
	var ask []string
	var topics []string
	for _, j := range js {
		if j.refusal == nil && slices.ContainsFunc(j.rows, hasSourceCommit) {
			ask = append(ask, j.plan.Group)
			for _, p := range j.rows {
				topics = append(topics, p.plan.Topic)
			}
		}
	}
	if len(ask) == 0 {
		return nil
	}
	if e.opts.SourceLost {
		e.out.Remarks = append(e.out.Remarks, LostSourceRemark(e.plan))
		return nil
	}
	slices.Sort(topics)
	now := e.source.Offsets(ctx, ask)
	if err := connectionError(now); err != nil {
		return &SourceUnreachableError{Cluster: e.plan.From.Alias, PlanCreatedAt: e.plan.CreatedAt, Err: err}
	}
	ids := e.source.TopicIDs(ctx, slices.Compact(topics))
	for _, j := range js {
		g, asked := now[j.plan.Group]
		if j.refusal != nil || !asked {
			continue
		}
		if j.isShareGroup() {
			j.remarks = append(j.remarks, "a share group's progress is not rechecked on the source: its stored start offset does not reflect its progress")
			continue
		}
		for _, p := range j.rows {
			if j.refusal == nil && p.needsWrite && hasSourceCommit(p) {
				e.checkSourceOffset(j, p, g, ids[p.plan.Topic])
			}
		}
	}
	return nil
}

type SourceUnreachableError struct {
	Cluster       string
	PlanCreatedAt string
	Err           error
}

func (u *SourceUnreachableError) Error() string {
	return fmt.Sprintf("source cluster %s is unreachable, so it is unknown whether the plan's source offsets have changed since %s (%v)", u.Cluster, u.PlanCreatedAt, u.Err)
}

func (u *SourceUnreachableError) Unwrap() error { return u.Err }

// connectionError returns the first group's error if no broker responded for any group, and nil otherwise.
func connectionError(now map[string]LiveGroup) error {
	var first error
	for _, id := range slices.Sorted(maps.Keys(now)) {
		if err := now[id].Err; err == nil || kafkaErrorCodeOf(err) != 0 {
			return nil
		} else if first == nil {
			first = err
		}
	}
	return first
}

func hasSourceCommit(p *partitionJob) bool {
	return p.hasPlannedOffset() && p.plan.SourceCommit != nil && p.plan.SourceOrigin == "committed"
}

func (e *engine) checkSourceOffset(j *groupJob, p *partitionJob, g LiveGroup, id string) {
	tp := kafka.TopicPartition{Topic: p.plan.Topic, Partition: p.plan.Partition}
	o, ok := g.Offsets[tp]
	err := cmp.Or(g.Err, o.Err)
	switch {
	case err != nil:
		j.refuse(findingCodeForReadError(err), fmt.Sprintf("its committed offset of %s on %s cannot be rechecked: %v", tp, e.plan.From.Alias, err), "restore read access, or use --source-lost if that cluster is permanently lost")
	case id != "" && p.plan.TopicID != "" && id != p.plan.TopicID:
		j.refuse(codes.OffsetFromEarlierTopic, fmt.Sprintf("topic %s on %s was recreated after the plan was created", tp.Topic, e.plan.From.Alias), adviceReplan)
	case !ok:
		j.sourceMoved = true
		j.refuse(codes.PlanStale, fmt.Sprintf("its committed offset of %s on %s was %d when the plan was created and no longer exists", tp, e.plan.From.Alias, p.plan.SourceCommit.Offset), adviceReplan)
	case o.Offset != p.plan.SourceCommit.Offset:
		j.sourceMoved = true
		reason := fmt.Sprintf("its committed offset of %s on %s was %d when the plan was created and is now %d",
			tp, e.plan.From.Alias, p.plan.SourceCommit.Offset, o.Offset)
		advice := "stop its consumers there, then " + adviceReplan
		if e.opts.Replan == nil {
			advice += "; if they have stopped since, --refresh does that"
		}
		j.refuse(codes.PlanStale, reason, advice)
	}
}

// LostSourceRemark says what is at risk if a plan that was made with its source is applied without it.
func LostSourceRemark(p *plan.Plan) string {
	return fmt.Sprintf("--source-lost: the source offsets are those that %s had at %s, and were not rechecked. "+
		"Records consumed there since then will be duplicates on %s. Not checked: that no group was rewound there since then, "+
		"which would skip records, and that its topics are still the same", p.From.Alias, p.CreatedAt, p.To.Alias)
}

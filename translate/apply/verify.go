package apply

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Verdict says whether a planned offset is still committed on the target and, if not, who changed it.
type Verdict string

const (
	VerdictAsPlanned            Verdict = "holds"
	VerdictTakenOverByConsumers Verdict = "taken-over" // the group has members, or consumers advanced the offset
	VerdictOverwrittenByMM2     Verdict = "moved-by-mm2"
	VerdictChangedByOtherClient Verdict = "differs" // changed by an unidentified client
	VerdictOffsetMissing        Verdict = "gone"    // the committed offset expired or was deleted, or the topic was deleted
	VerdictUnreadable           Verdict = "unknown"
)

// Verification reports whether each offset of a plan is still committed on the target. The JSON field names are stable.
type Verification struct {
	SchemaVersion int                 `json:"schemaVersion"`
	Tool          finding.ToolInfo    `json:"tool"`
	Command       string              `json:"command"` // always "verify"
	Flow          string              `json:"flow"`
	Cluster       plan.Cluster        `json:"cluster"`
	PlanDigest    string              `json:"planDigest"`
	VerifiedAt    string              `json:"read"` // RFC 3339, UTC
	Refusal       *Refusal            `json:"refusal,omitempty"`
	Summary       VerdictCounts       `json:"summary"` // counts partitions, not groups
	Groups        []GroupVerification `json:"groups"`
}

// VerdictCounts counts partitions by Verdict. NotSet counts those for which the plan sets no offset.
type VerdictCounts struct {
	AsPlanned        int `json:"holds"`
	TakenOver        int `json:"takenOver"`
	OverwrittenByMM2 int `json:"movedByMm2"`
	Differs          int `json:"differs"`
	OffsetMissing    int `json:"gone"`
	Unreadable       int `json:"unknown"`
	NotSet           int `json:"notSet"`
}

// AllOK reports whether every planned offset is unchanged or has been taken over by consumers.
func (v VerdictCounts) AllOK() bool {
	return v.Differs+v.OffsetMissing+v.Unreadable+v.OverwrittenByMM2 == 0
}

type GroupVerification struct {
	Group       string                  `json:"group"`
	TargetGroup string                  `json:"targetGroup"`
	State       kafka.GroupState        `json:"state"`
	Type        kafka.GroupType         `json:"type,omitempty"`
	Members     []string                `json:"holders,omitempty"`
	Partitions  []PartitionVerification `json:"partitions"`
}

type PartitionVerification struct {
	Topic     string                `json:"topic"`
	Partition int32                 `json:"partition"`
	Verdict   Verdict               `json:"verdict"`
	Planned   *plan.CommittedOffset `json:"planned"` // null: no offset is expected
	Found     *plan.CommittedOffset `json:"found"`   // null: no offset, or not read
	Code      finding.Code          `json:"code,omitempty"`
	Reason    string                `json:"because,omitempty"`
}

// Verify compares a plan with the offsets now on the target, without writing. It accepts a plan of any age, but refuses one that is invalid
// or was made for another cluster.
func Verify(ctx context.Context, p *plan.Plan, t Target, o Options) (*Verification, error) {
	o.setDefaults()
	v := &Verification{
		SchemaVersion: SchemaVersion,
		Tool:          o.Tool,
		Command:       "verify",
		Flow:          p.Flow,
		Cluster:       p.To,
		PlanDigest:    p.Digest,
		VerifiedAt:    o.timestamp(),
		Groups:        []GroupVerification{},
	}
	e := &engine{plan: clonePlan(p), target: t, opts: o, isRollback: p.Command == rollbackCommand}
	e.opts.MaxPlanAge = 1<<63 - 1
	ref, err := e.checkPlan(ctx)
	if err != nil {
		return nil, err
	}
	if ref != nil {
		v.Refusal = ref
		return v, nil
	}
	var js []*groupJob
	for _, j := range newJobs(e.plan, nil) {
		if j.refusal == nil {
			js = append(js, j)
			continue
		}
		v.Summary.NotSet += len(j.rows)
	}
	now := t.Groups(ctx, targetGroupIDs(js))
	topics := t.Topics(ctx, plannedTargetTopics(js))
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	ends := e.fetchEpochEnds(ctx, js, now)
	for _, j := range js {
		g := now[j.group]
		out := GroupVerification{
			Group:       j.plan.Group,
			TargetGroup: j.group,
			State:       g.State,
			Type:        g.Type,
			Members:     g.Members,
			Partitions:  []PartitionVerification{},
		}
		for _, r := range j.rows {
			if !r.hasPlannedOffset() {
				v.Summary.NotSet++
				continue
			}
			pv := e.verifyPartition(j, r, g, topics[r.tp.Topic], ends)
			v.Summary.add(pv.Verdict)
			out.Partitions = append(out.Partitions, pv)
		}
		if len(out.Partitions) > 0 {
			v.Groups = append(v.Groups, out)
		}
	}
	return v, nil
}

func (v *VerdictCounts) add(d Verdict) {
	switch d {
	case VerdictAsPlanned:
		v.AsPlanned++
	case VerdictTakenOverByConsumers:
		v.TakenOver++
	case VerdictOverwrittenByMM2:
		v.OverwrittenByMM2++
	case VerdictChangedByOtherClient:
		v.Differs++
	case VerdictOffsetMissing:
		v.OffsetMissing++
	default:
		v.Unreadable++
	}
}

func (e *engine) fetchEpochEnds(ctx context.Context, js []*groupJob, now map[string]LiveGroup) map[EpochQuery]EpochEnd {
	seen := map[EpochQuery]bool{}
	var qs []EpochQuery
	for _, j := range js {
		for _, p := range j.rows {
			q := EpochQuery{p.tp, now[j.group].Offsets[p.tp].LeaderEpoch}
			if _, ok := now[j.group].Offsets[p.tp]; ok && q.Epoch >= 0 && !j.isShareGroup() && p.hasPlannedOffset() && !seen[q] {
				seen[q] = true
				qs = append(qs, q)
			}
		}
	}
	out := map[EpochQuery]EpochEnd{}
	if len(qs) == 0 {
		return out
	}
	for i, a := range e.target.Epochs(ctx, qs) {
		out[qs[i]] = a
	}
	return out
}

func (e *engine) verifyPartition(j *groupJob, p *partitionJob, g LiveGroup, t LiveTopic, ends map[EpochQuery]EpochEnd) PartitionVerification {
	o, ok := g.Offsets[p.tp]
	out := PartitionVerification{Topic: p.tp.Topic, Partition: p.tp.Partition, Planned: p.want}
	say := func(v Verdict, code finding.Code, format string, a ...any) PartitionVerification {
		out.Verdict, out.Code, out.Reason = v, code, fmt.Sprintf(format, a...)
		return out
	}
	switch {
	case g.Err != nil:
		return say(VerdictUnreadable, findingCodeForReadError(g.Err), "%v", g.Err)
	case o.Err != nil:
		return say(VerdictUnreadable, findingCodeForReadError(o.Err), "%v", o.Err)
	}
	if ok && !(j.isShareGroup() && o.Offset < 0) {
		out.Found = &o.CommittedOffset
	}
	now := out.Found
	same := j.sameCommit(now, p.want)
	if now != nil && p.want != nil && now.Offset == p.want.Offset {
		// Ignore the leader epoch, which applying the plan may have added. Ignore the metadata too if no commit was needed.
		like := *p.want
		if like.LeaderEpoch = now.LeaderEpoch; p.plan.Action == plan.ActionAlreadyCorrect {
			like.Metadata = now.Metadata
		}
		same = same || (p.plan.Action == plan.ActionAlreadyCorrect || e.plan.Options.CommitLeaderEpoch) && *now == like
	}
	switch {
	case same && now != nil && now.LeaderEpoch >= 0 && !j.isShareGroup():
		a := ends[EpochQuery{p.tp, now.LeaderEpoch}]
		if a.Err == nil && a.End < now.Offset {
			return say(VerdictChangedByOtherClient, codes.TargetLeaderEpochWrong, "the offset matches, but its leader epoch %d ends at %d: consumers will start there", now.LeaderEpoch, a.End)
		}
		if a.Err != nil {
			return say(VerdictAsPlanned, 0, "the end offset of its leader epoch %d could not be read: %v", now.LeaderEpoch, a.Err)
		}
		return say(VerdictAsPlanned, 0, "")
	case same && len(g.Members) > 0:
		return say(VerdictAsPlanned, 0, "the group has members and has not committed a different offset yet")
	case same:
		return say(VerdictAsPlanned, 0, "")
	case now == nil:
		if kafkaErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition {
			return say(VerdictOffsetMissing, codes.OffsetFromEarlierTopic, "the topic no longer exists on this cluster, and its committed offsets were deleted with it")
		}
		if p.plan.TargetTopicID != "" && t.ID != "" && p.plan.TargetTopicID != t.ID {
			return say(VerdictOffsetMissing, codes.OffsetFromEarlierTopic, "the topic was recreated, and its committed offsets were deleted with the old topic")
		}
		if !g.Exists {
			return say(VerdictOffsetMissing, codes.VerifyMismatch, "the group does not exist on this cluster: it was never written, it was deleted, or its offsets expired (offsets.retention.minutes)")
		}
		return say(VerdictOffsetMissing, codes.VerifyMismatch, "the group has no committed offset in this partition: it was never written, it was deleted, or it expired (offsets.retention.minutes)")
	case len(g.Members) > 0:
		if p.want != nil && now.Offset < p.want.Offset {
			return say(VerdictTakenOverByConsumers, 0, "the group has members (%s), and is now below the planned offset", formatMembers(g.Members))
		}
		return say(VerdictTakenOverByConsumers, 0, "the group has members (%s)", formatMembers(g.Members))
	}
	p.found = now
	// After a rewind, a consumer comes past the earlier offset again. Its leader epoch may tell the two commits apart.
	if b := p.plan.CurrentCommit; b != nil && b.Offset == now.Offset && now.LeaderEpoch <= b.LeaderEpoch {
		why := "this is the offset from before the plan: the plan was never applied, or was rolled back"
		if mayBeRestored := j.plan.Persistence.Status != plan.StatusHolds && e.explainOverwrite(j, p) != ""; mayBeRestored {
			why += ". Or MirrorMaker 2 has restored it; then stop its group offset sync first"
		}
		return say(VerdictChangedByOtherClient, codes.VerifyMismatch, "%s", why)
	}
	if why := e.explainOverwrite(j, p); why != "" {
		return say(VerdictOverwrittenByMM2, codes.WillBeOverwritten, "%s", why)
	}
	switch author := p.authorOf(*now, g); {
	case p.want == nil:
		return say(VerdictChangedByOtherClient, codes.VerifyMismatch, "no offset was expected here")
	case now.Offset > p.want.Offset && author.Is(committer.Consumer):
		return say(VerdictTakenOverByConsumers, 0, "the offset advanced and has a leader epoch, as consumer commits do; the group has no members now")
	case now.Offset == p.want.Offset && author.Is(committer.Consumer):
		return say(VerdictTakenOverByConsumers, 0, "a consumer committed the same offset, with its leader epoch")
	case now.Offset > p.want.Offset && author.MayBe(committer.Member):
		// The author is unknown. A mismatch would invite the operator to apply the plan again, over the group's progress.
		return say(VerdictTakenOverByConsumers, 0, "the offset advanced and the group has had consumers on this cluster; "+
			"it has no members now, and without a leader epoch the commit may also be a tool's")
	}
	return say(VerdictChangedByOtherClient, codes.VerifyMismatch, "the planned offset was %s; the group has no members and this is not MirrorMaker 2's translation, so another client committed it", formatCommit(p.want))
}

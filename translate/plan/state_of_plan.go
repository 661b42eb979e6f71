package plan

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// StateFromPlan returns a plan's committed source offsets and their translations, to be saved in case the source is lost.
func StateFromPlan(p *Plan) *statefile.State {
	at := int64(0)
	if t, err := time.Parse(time.RFC3339, p.CreatedAt); err == nil {
		at = t.UnixMilli()
	}
	s := &statefile.State{
		Tool:      p.Tool.Name + " " + p.Tool.Version,
		Flow:      p.Flow,
		SourceID:  p.From.ID,
		TargetID:  p.To.ID,
		WrittenAt: at,
		Positions: []statefile.Entry{},
	}
	hasEnds := map[kafka.TopicPartition]bool{}
	for _, g := range p.GroupsWithOmitted() {
		for _, r := range g.Rows {
			if r.SourceCommit == nil || r.SourceOrigin != FromCommit {
				continue
			}
			x := statefile.Entry{
				Group:         g.Group,
				Topic:         r.Topic,
				TargetTopic:   r.TargetTopic,
				Partition:     r.Partition,
				TopicID:       r.TopicID,
				TargetTopicID: r.TargetTopicID,
				Offset:        r.SourceOffset(),
				Metadata:      r.SourceCommit.Metadata,
				Target:        -1,
				Time:          at,
			}
			r.StoreTranslation(&x)
			if r.ResumeAt != nil {
				x.TruncatedCommit = r.SourceCommit.Offset
			}
			if tp := (kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}); !hasEnds[tp] && r.SourceEnd >= 0 && r.TargetLogEnd >= 0 {
				s.LogEnds, hasEnds[tp] = append(s.LogEnds, statefile.LogEnds{
					Topic:       r.Topic,
					Partition:   r.Partition,
					Source:      r.SourceEnd,
					Target:      r.TargetLogEnd,
					Time:        at,
					TargetEpoch: r.TargetLeaderEpoch,
				}), true
			}
			switch {
			case r.TargetOffset != nil:
				x.Target = *r.TargetOffset
			case x.Obstacle != "":
				x.Target = r.Bound[0]
			case r.Bound != nil && r.Bound[0] == r.Bound[1]: // no offset to commit, but the translation is exact
				x.Target = r.Bound[0]
			}
			s.Positions = append(s.Positions, x)
		}
	}
	for _, g := range p.ExcludedGroups {
		s.ExcludedGroups = append(s.ExcludedGroups, g.ID)
		if kind, _ := g.EffectiveType(); kind == kafka.TypeStreams { // omit its offsets: state files would restore it as a classic group
			continue
		}
		for _, o := range g.Offsets.ValueOr(nil) {
			s.Positions = append(s.Positions, statefile.Entry{
				Group:     g.ID,
				Topic:     o.Topic,
				Partition: o.Partition,
				Offset:    o.Offset,
				Metadata:  o.Metadata,
				Target:    -1,
				Time:      at,
			})
		}
	}
	return s
}

// StoreTranslation copies what the row says about its translation into an entry for the state file.
func (r *Row) StoreTranslation(p *statefile.Entry) {
	p.Verdict, p.Unreplicated, p.MaxDuplicates = r.Verdict, r.Unreplicated, r.MaxDuplicates
	// Grade.AssumedRange, the target offsets that the assumptions concern, is left out: it differs for each partition,
	// and would make up most of the file. Without it, the assumptions count for the whole target log below the
	// translated offset.
	p.Grade = proof.Grade{Level: r.Level, Assumptions: r.Assumptions, SampleSpacing: r.SampleSpacing}
	p.IsCertified, p.Obstacle = r.WithDefaultLevel().Level != proof.Unverified, ""
	p.Harm = r.harm()
	if r.Obstacle != nil && p.IsCertified {
		p.Obstacle, p.Harm.Hold = r.Obstacle.Kind, *r.Obstacle
	}
	if r.IsSkippedUnknown() {
		p.Harm.Doubt = r.Unknown["skipped"]
	}
}

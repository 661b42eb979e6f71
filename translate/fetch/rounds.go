package fetch

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/match"
)

// RoundOptions are the options of a caller that translates offsets round after round.
type RoundOptions struct {
	Options
	LogIdentity func(source, target kafka.TopicPartition) LogIdentity
	// LastServed returns when all of a group's offsets were last translated within the read budget.
	LastServed func(group string) time.Time
}

// LogIdentity changes whenever a source or target log may have been truncated or recreated. The zero value means that this is unknown.
type LogIdentity struct {
	SourceTopicID, TargetTopicID string
	SourceEpoch, TargetEpoch     int32 // leader epochs
}

type verifiedPartition struct {
	match.VerifiedRanges
	logs LogIdentity
}

// verifiedRanges returns what earlier rounds proved about the same two logs, or nil if nothing may be kept for them.
func (si *SyncIndex) verifiedRanges(p *partitionPair, logs LogIdentity) *match.VerifiedRanges {
	tp := p.from.TopicPartition
	if logs == (LogIdentity{}) || p.syncs.IsFailback {
		si.ForgetVerified(tp)
		return nil
	}
	if si.verified == nil {
		si.verified = map[kafka.TopicPartition]*verifiedPartition{}
	}
	if v := si.verified[tp]; v == nil || v.logs != logs {
		si.verified[tp] = &verifiedPartition{logs: logs}
	}
	return &si.verified[tp].VerifiedRanges
}

// ForgetVerified makes the next translation in a source partition compare its records again.
func (si *SyncIndex) ForgetVerified(tp kafka.TopicPartition) { delete(si.verified, tp) }

// orderByWait puts the partitions of the group that was served longest ago first. If the read budget ends a round early, the next one
// then serves other groups.
func (l *locator) orderByWait(lastServed func(group string) time.Time) {
	type turn struct {
		served time.Time
		group  string
	}
	compare := func(a, b turn) int { return cmp.Or(a.served.Compare(b.served), cmp.Compare(a.group, b.group)) }
	turns := make(map[*partitionPair]turn, len(l.pairs))
	for _, p := range l.pairs {
		for n, i := range p.indexes {
			if t := (turn{lastServed(l.positions[i].Group), l.positions[i].Group}); n == 0 || compare(t, turns[p]) < 0 {
				turns[p] = t
			}
		}
	}
	slices.SortFunc(l.pairs, func(a, b *partitionPair) int {
		return cmp.Or(compare(turns[a], turns[b]), comparePartitions(a.from, b.from))
	})
}

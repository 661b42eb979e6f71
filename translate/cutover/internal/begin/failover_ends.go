package begin

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// failoverEnds brackets, by target topic and partition, the offset at which the replicated records ended in an earlier failover.
type failoverEnds struct {
	// lowest is where the return flow starts. If it is too low, old records come back as duplicates.
	lowest map[string][]int64
	// highest limits where a failback looks for the records that the failover left behind.
	highest map[string][]int64
}

// findEndsAtFailover reads the ends of renamed topics, which only MirrorMaker 2 writes. Under the same name, the producers' records
// follow, so it translates the source's log end offset: that stops before the first record which only the target has.
func findEndsAtFailover(ctx context.Context, in *read.Reader, s *situation.Situation, found *check.Result) (ends failoverEnds, _ error) {
	var shared, renamed []string
	for _, t := range ofplan.TopicMoves(found.Plan) {
		if t.Topic == t.TargetTopic {
			shared = append(shared, t.Topic)
		} else {
			renamed = append(renamed, t.TargetTopic)
		}
	}
	present, targetErr := in.Target.EndsOfExisting(ctx, slices.Concat(shared, renamed))
	sourceEnds, sourceErr := in.Source.EndsOfExisting(ctx, nameset.Filter(shared, func(topic string) bool { return present[topic] != nil }))
	ends = failoverEnds{lowest: maps.Clone(present), highest: present}
	if err := cmp.Or(targetErr, sourceErr); err != nil || len(sourceEnds) == 0 {
		return ends, err
	}
	for topic := range sourceEnds {
		ends.lowest[topic] = make([]int64, len(present[topic])) // a partition without a translation returns from its start
	}
	p, err := in.TranslateLogEnds(ctx, s, sourceEnds)
	if err != nil {
		return ends, err
	}
	topics := map[ofplan.EndQuality][]string{}
	for _, row := range p.Rows() {
		if int(row.Partition) >= len(present[row.Topic]) {
			continue
		}
		end, quality := ofplan.EndOfReplicas(row)
		ends.lowest[row.Topic][row.Partition], topics[quality] = end, append(topics[quality], row.Topic)
		if quality != ofplan.LowerBound {
			ends.highest[row.Topic][row.Partition] = end
		}
	}
	if names := sorted.Set(topics[ofplan.LowerBound]); len(names) > 0 {
		found.AddNotef("In %s, records from before the failover may be replicated back, as duplicates.", flow.JoinTruncated(names, 5))
	}
	if names := sorted.Set(topics[ofplan.AssumedEnd]); len(names) > 0 {
		found.AddNotef("In %s, not all records could be compared. If MirrorMaker 2 has replicated there since the producers "+
			"started on %q, some of their records may not be replicated back.", flow.JoinTruncated(names, 5), s.To.Alias)
	}
	return ends, nil
}

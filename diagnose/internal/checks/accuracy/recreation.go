package accuracy

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// describeRecreation sets the finding's cause and evidence.
func describeRecreation(fd *finding.Finding, row flow.GroupPartition, r flow.Recreation) {
	f := row.Flow
	var causes []string
	if r.SourceID != nil {
		causes = append(causes, describeChangedID(fd, r.SourceID, row.Topic, f.Source))
	}
	if r.TargetID != nil {
		causes = append(causes, describeChangedID(fd, r.TargetID, row.TargetTopicName, f.Target))
	}
	const beyondEnd = "%s. An offset sync refers to offset %d of %s-%d, but " +
		"that partition ends at %d on %s"
	if b := r.BeyondSourceEnd; b != nil {
		causes = append(causes,
			fmt.Sprintf(beyondEnd, "the source topic was recreated or truncated", b.Sync.Upstream, row.Topic, row.Part, b.End, f.Source))
		fd.AddEvidence("sync", formatSyncWithOffset(b.Sync))
		fd.AddEvidence("end on "+f.Source, b.End)
	}
	if b := r.BeyondTargetEnd; b != nil {
		causes = append(causes, fmt.Sprintf(beyondEnd,
			targetCause(row, r), b.Sync.Downstream, row.TargetTopicName, row.Part, b.End, f.Target))
		fd.AddEvidence("sync", formatSyncWithOffset(b.Sync))
		fd.AddEvidence("end of the copy", b.End)
	}
	if w := r.DownstreamRewind; w != nil {
		causes = append(causes, fmt.Sprintf("the target topic was recreated or truncated. Between two offset syncs, "+
			"the source offset rose from %d to %d, but the target offset dropped from %d to %d",
			w.Before.Upstream, w.After.Upstream, w.Before.Downstream, w.After.Downstream))
		fd.AddEvidence("syncs", flow.FormatSyncOffsets(w.Before)+", then "+flow.FormatSyncOffsets(w.After))
	}
	if c := r.CheckpointBeforeFirstTargetRecord; c != nil {
		causes = append(causes, fmt.Sprintf("the target topic was recreated. The checkpoint %d -> %d is older than "+
			"the first record of %s-%d (offset sync %d -> 0)",
			c.Upstream, c.Downstream, row.TargetTopicName, row.Part, row.SyncSummary().OrZero().Oldest.Upstream))
	}
	fd.Cause = strings.Join(causes, "; ")
}

func targetCause(row flow.GroupPartition, r flow.Recreation) string {
	if r.MayBeRerouted || r.TargetID == nil && row.Flow.Settings().IsUnknown() {
		return "the target topic was recreated, or a transform sends its records elsewhere"
	}
	return "the target topic was recreated or truncated"
}

// describeChangedID adds both topic IDs to the finding's evidence, and returns the text for its cause.
func describeChangedID(fd *finding.Finding, c *flow.ChangedTopicID, topic, cluster string) string {
	fd.AddEvidence("topic id on "+cluster, c.Before+", now "+c.Now)
	return fmt.Sprintf("the ID of topic %s on %s has changed since the previous snapshot: it was deleted and recreated",
		topic, cluster)
}

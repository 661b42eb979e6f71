package replication

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// noteQuotas adds the client quotas on replication to a finding of lag. mm2doctor does not know the size of the
// records, so it cannot show that a quota is exhausted.
func noteQuotas(f *flow.Flow, fd *finding.Finding) {
	for _, q := range activity.ReplicationQuotas(f) {
		fd.Cause += fmt.Sprintf(". A quota on %s may be the cause: %s is %d for %s",
			q.Cluster.Alias, q.Key, q.BytesPerSecond, quotaEntityText(q.Entity))
		fd.AddEvidence(q.Key+" on "+q.Cluster.Alias, q.BytesPerSecond)
	}
}

func quotaEntityText(q snapshot.ClientQuota) string {
	var parts []string
	if q.IsDefaultUser {
		parts = append(parts, "the default user")
	} else if q.Principal != "" {
		parts = append(parts, q.Principal)
	}
	if q.IsDefaultClientID {
		parts = append(parts, "the default client ID")
	} else if q.ClientID != "" {
		parts = append(parts, "client ID "+q.ClientID)
	}
	return strings.Join(parts, " with ")
}

// raiseQuotasFix returns nothing if no quota is known to apply. It has no command that changes one: the rate that a
// cluster can spare is its operator's decision.
func raiseQuotasFix(f *flow.Flow) []repair.Fix {
	var steps []repair.Step
	for _, q := range activity.ReplicationQuotas(f) {
		steps = append(steps, repair.ManualStep{
			Text: fmt.Sprintf("give MirrorMaker 2 a higher %s on %s (kafka-configs.sh, or spec.quotas of its KafkaUser)",
				q.Key, q.Cluster.Alias),
			Undo: fmt.Sprintf("set it back to %d", q.BytesPerSecond),
		})
	}
	if len(steps) == 0 {
		return nil
	}
	text := "Raise the quota if MirrorMaker 2's metric fetch-throttle-time-avg or produce-throttle-time-avg is above 0."
	return repair.KafkaFix(text, activity.ReplicationDeadlines(f).FaultMs, steps...)
}

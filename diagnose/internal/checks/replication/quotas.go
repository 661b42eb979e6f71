package replication

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// noteQuotas adds the client quotas on replication to a finding of lag. mm2doctor does not know the size of the
// records, so it cannot prove that a quota is exhausted. One that is far above the throughput is only evidence.
func noteQuotas(f *flow.Flow, fd *finding.Finding) {
	if quotas := activity.ExhaustedQuotas(f); len(quotas) > 0 {
		q := quotas[0]
		fd.Cause += fmt.Sprintf(". A quota on %s may be the cause: %s is %d for %s",
			q.Cluster.Alias, q.Key, q.BytesPerSecond, quotaEntityText(q.Entity))
		if len(quotas) > 1 {
			fd.Cause += ", beside " + finding.CountWithNoun(len(quotas)-1, "further quota")
		}
	}
	for _, q := range activity.ReplicationQuotas(f) {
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

// raiseQuotasFix returns nothing if no quota can explain the lag.
func raiseQuotasFix(f *flow.Flow) []repair.Fix {
	quotas, factor := activity.ExhaustedQuotas(f), quotaFactor(activity.LoadOf(f).Rates)
	steps := lists.Map(quotas, func(q activity.ReplicationQuota) repair.Step { return repair.LiftQuotaStep(q, factor) })
	if len(steps) == 0 {
		return nil
	}
	text := "Raise the quota or remove it; MirrorMaker 2 needs no restart. If a KafkaUser sets it, change spec.quotas there instead."
	isOfOneClient := func(q activity.ReplicationQuota) bool { return q.Entity.ClientID != "" }
	if !activity.IsSourceConnectorNameKnown(f) && slices.ContainsFunc(quotas, isOfOneClient) {
		text = "Go on only if that client ID has the name of MirrorMaker 2's source connector. " + text
	}
	// A broker first lets a throttled client sit out its delay, and the backlog remains to be replicated.
	return repair.KafkaFix(text, 2*activity.ReplicationDeadlines(f).FaultMs, steps...)
}

// quotaFactor returns by how much to raise a quota. It is generous, since the rates are estimates and the backlog must shrink too.
func quotaFactor(r lag.Rates) int64 {
	const headroom, maxShortfall = 10, 100
	if r.Replicated <= 0 {
		return headroom
	}
	return headroom * int64(math.Ceil(min(max(r.Produced/r.Replicated, 1), maxShortfall)))
}

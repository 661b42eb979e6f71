package activity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReplicationQuota is a client quota that limits a task's consumer or producer.
type ReplicationQuota struct {
	Cluster        *flow.Cluster
	Key            string // consumer_byte_rate or producer_byte_rate
	BytesPerSecond int64  // on each broker
	Entity         snapshot.ClientQuota
	// HasFallback is set if the quota of a wider entity would apply without this one.
	HasFallback bool
}

func (q ReplicationQuota) String() string {
	return fmt.Sprintf("a quota on %s: %s is %d", q.Cluster.Alias, q.Key, q.BytesPerSecond)
}

// ReplicationQuotas returns the quotas on fetching from the source and on producing to the target, as far as they are
// known. If MirrorMaker 2's principal is unknown, only a quota that names no user can be found.
func ReplicationQuotas(f *flow.Flow) []ReplicationQuota {
	return quotasOfTask(f, flow.SourceConnectorClass, f.Src)
}

// ExhaustedQuotas returns those of ReplicationQuotas that can explain the flow's backlog. If its course is unknown, any can.
func ExhaustedQuotas(f *flow.Flow) []ReplicationQuota {
	load := LoadOf(f)
	return slices.DeleteFunc(ReplicationQuotas(f), func(q ReplicationQuota) bool {
		return load.DurationMs > 0 && !load.MayExhaust(q.BytesPerSecond)
	})
}

// CheckpointQuotas returns the quotas on reading the offset syncs and on writing the checkpoints.
func CheckpointQuotas(f *flow.Flow) []ReplicationQuota {
	return quotasOfTask(f, flow.CheckpointConnectorClass, f.OffsetSyncsCluster())
}

func quotasOfTask(f *flow.Flow, class string, fetchesFrom *flow.Cluster) (quotas []ReplicationQuota) {
	add := func(c *flow.Cluster, key, clientIDPart string, rate func(snapshot.ClientQuota) int64) {
		principal := f.Principal.Target
		if c == f.Src {
			principal = f.Principal.Source
		}
		applying := slices.DeleteFunc(slices.Clone(c.Quotas.OrZero()), func(q snapshot.ClientQuota) bool {
			isOfOtherUser := q.Principal != "" && q.Principal != principal
			isOfOtherClient := q.ClientID != "" && !strings.Contains(q.ClientID, clientIDPart)
			return rate(q) == 0 || isOfOtherUser || isOfOtherClient
		})
		for _, q := range applying {
			// Each task has its own client ID, so several quotas may share the highest rank.
			if !slices.ContainsFunc(applying, func(other snapshot.ClientQuota) bool { return precedence(other) > precedence(q) }) {
				hasFallback := slices.ContainsFunc(applying, func(other snapshot.ClientQuota) bool { return precedence(other) < precedence(q) })
				quotas = append(quotas, ReplicationQuota{Cluster: c, Key: key, BytesPerSecond: rate(q), Entity: q, HasFallback: hasFallback})
			}
		}
	}
	// Unless they are configured, the client IDs of a task contain the connector's name and the task's number. The
	// consumer's does so since 3.5 (KAFKA-14838).
	task := f.ConnectorName(class) + "-"
	if class == flow.SourceConnectorClass && !IsSourceConnectorNameKnown(f) {
		task = ""
	}
	add(fetchesFrom, "consumer_byte_rate", "|"+task,
		func(q snapshot.ClientQuota) int64 { return q.ConsumerByteRate })
	add(f.Dst, "producer_byte_rate", "connector-producer-"+task,
		func(q snapshot.ClientQuota) int64 { return q.ProducerByteRate })
	return quotas
}

// IsSourceConnectorNameKnown is false if no settings of the flow were read. The quota of any connector's task may then be its own.
func IsSourceConnectorNameKnown(f *flow.Flow) bool {
	return f.SourceConnector != "" || f.Mode == mm2.ModeDedicated || !f.Settings().IsUnknown()
}

// precedence ranks the quotas that match a client as the broker does (KIP-55): by user, then by client ID, and for
// each a name before the default before none. Only the highest applies.
func precedence(q snapshot.ClientQuota) int {
	rank := func(name string, isDefault bool) int {
		switch {
		case name != "":
			return 2
		case isDefault:
			return 1
		}
		return 0
	}
	return 3*rank(q.Principal, q.IsDefaultUser) + rank(q.ClientID, q.IsDefaultClientID)
}

package clues

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReplicationQuota is a client quota that limits the source connector's consumer or producer.
type ReplicationQuota struct {
	Cluster        *flow.Cluster
	Key            string // consumer_byte_rate or producer_byte_rate
	BytesPerSecond int64  // on each broker
	Entity         snapshot.ClientQuota
}

// ReplicationQuotas returns the quotas on fetching from the source and on producing to the target, as far as they are
// known. If MirrorMaker 2's principal is unknown, only a quota that names no user can be found.
func ReplicationQuotas(f *flow.Flow) (quotas []ReplicationQuota) {
	add := func(c *flow.Cluster, key, principal, clientIDPart string, rate func(snapshot.ClientQuota) int64) {
		applying := slices.DeleteFunc(slices.Clone(c.Quotas.OrZero()), func(q snapshot.ClientQuota) bool {
			isOfOtherUser := q.Principal != "" && q.Principal != principal
			isOfOtherClient := q.ClientID != "" && !strings.Contains(q.ClientID, clientIDPart)
			return rate(q) == 0 || isOfOtherUser || isOfOtherClient
		})
		if len(applying) > 0 {
			q := slices.MaxFunc(applying, func(a, b snapshot.ClientQuota) int { return precedence(a) - precedence(b) })
			quotas = append(quotas, ReplicationQuota{Cluster: c, Key: key, BytesPerSecond: rate(q), Entity: q})
		}
	}
	// Unless they are configured, the client IDs of a task contain the connector's name and the task's number. The
	// consumer's does so since 3.5 (KAFKA-14838).
	task := f.ConnectorName(flow.SourceConnectorClass) + "-"
	add(f.Src, "consumer_byte_rate", f.Principal.Source, "|"+task,
		func(q snapshot.ClientQuota) int64 { return q.ConsumerByteRate })
	add(f.Dst, "producer_byte_rate", f.Principal.Target, "connector-producer-"+task,
		func(q snapshot.ClientQuota) int64 { return q.ProducerByteRate })
	return quotas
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

package wire

import (
	"cmp"
	"context"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ClientQuota holds the quotas of one entity.
type ClientQuota struct {
	Entity map[string]*string // names by type, such as "user" or "client-id"; nil stands for the default entity
	Values map[string]float64 // by key, such as "producer_byte_rate"
}

// DescribeClientQuotas lists all client quotas (KIP-546, 2.6). It needs DescribeConfigs on the cluster.
func (c *Client) DescribeClientQuotas(ctx context.Context) (quotas []ClientQuota, _ error) {
	const api = "DescribeClientQuotas"
	err := c.retry(ctx, func(try int) error {
		n := c.anyNode(try)
		r, err := c.request(ctx, n, kmsg.NewPtrDescribeClientQuotasRequest())
		if err != nil {
			return c.wrapError(api, n, err)
		}
		resp := r.(*kmsg.DescribeClientQuotasResponse)
		if err := c.codeError(api, n, resp.ErrorCode, resp.ErrorMessage); err != nil {
			return err
		}
		for _, entry := range resp.Entries {
			quota := ClientQuota{Entity: map[string]*string{}, Values: map[string]float64{}}
			for _, e := range entry.Entity {
				quota.Entity[e.Type] = e.Name
			}
			for _, v := range entry.Values {
				quota.Values[v.Key] = v.Value
			}
			quotas = append(quotas, quota)
		}
		return nil
	})
	return quotas, err
}

// ownByteRate returns the consumer_byte_rate that applies to a client if it is set for that client ID, and otherwise 0. If
// the principal is "", that must be so for every user to whom a quota applies.
func ownByteRate(quotas []ClientQuota, principal, clientID string) (lowest int64) {
	users := []string{strings.TrimPrefix(principal, "User:")} // "" stands for a user whom no quota names
	for _, q := range quotas {
		if name := q.Entity["user"]; name != nil && principal == "" {
			users = append(users, *name)
		}
	}
	for _, user := range users {
		q, hasQuota := consumerQuotaOf(quotas, user, clientID)
		if !hasQuota {
			continue
		}
		if q.Entity["client-id"] == nil {
			return 0
		}
		rate := int64(min(q.Values[consumerByteRate], 1<<60))
		lowest = min(cmp.Or(lowest, rate), rate)
	}
	return lowest
}

const consumerByteRate = "consumer_byte_rate"

// consumerQuotaOf returns the one quota that a broker applies (KIP-55, 0.10.1). It ranks them by user, then by client ID.
func consumerQuotaOf(quotas []ClientQuota, user, clientID string) (applied ClientQuota, isFound bool) {
	highest := 0
	for _, q := range quotas {
		userRank, matchesUser := q.rankOf("user", user)
		clientRank, matchesClient := q.rankOf("client-id", clientID)
		if rank := 3*userRank + clientRank; matchesUser && matchesClient && q.Values[consumerByteRate] > 0 && rank > highest {
			applied, highest = q, rank
		}
	}
	return applied, highest > 0
}

// rankOf is 2 if the quota has a name for this type of entity, 1 if it is the default, and 0 if it does not mention the type.
func (q ClientQuota) rankOf(entityType, name string) (rank int, matches bool) {
	switch given, isMentioned := q.Entity[entityType]; {
	case given != nil:
		return 2, *given == name
	case isMentioned:
		return 1, true
	}
	return 0, true
}

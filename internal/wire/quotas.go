package wire

import (
	"context"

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

package wire

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestALostClientFailsEachRequestAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, ctx, began := NewLostClient("a"), t.Context(), time.Now()
		defer c.Close()
		_, metadataErr := c.Metadata(ctx, nil)
		_, quotasErr := c.DescribeClientQuotas(ctx)
		_, groupsErr := c.ListGroups(ctx)
		for name, err := range map[string]error{
			"Connect": c.Connect(ctx), "Metadata": metadataErr, "DescribeClientQuotas": quotasErr, "ListGroups": groupsErr,
			"ListOffsets":     c.ListOffsets(ctx, []ListOffsetsQuery{{Topic: "orders", Timestamp: LatestTimestamp}})[0].Err,
			"DescribeConfigs": c.DescribeTopicConfigs(ctx, []string{"orders"})["orders"].Err,
			"Fetch":           c.FetchPage(ctx, PageQuery{Topic: "orders"}, func(*PageRecord) error { return nil }).Err,
		} {
			if lost, isLost := errors.AsType[*LostError](err); !isLost || lost.Alias != "a" {
				t.Errorf("%s: %v, want a LostError", name, err)
			}
		}
		if took := time.Since(began); took != 0 {
			t.Errorf("the requests took %s", took)
		}
	})
}

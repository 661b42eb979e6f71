package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// readUnselected reads what a flow that --flow leaves out may do to the selected ones: what it replicates, and which
// groups it commits. That is all on its target, so no further cluster is contacted.
func (c *collector) readUnselected(ctx context.Context, f *snapshot.Flow) {
	if c.byAlias[f.Target] == nil {
		return
	}
	c.readCheckpoints(ctx, f)
	c.readWorker(ctx, f)
}

// readSyncsOfReturnedTopics follows the reading of the source's groups. A selected group that consumes "a.orders" on b
// resumes in "orders" on a, and only the offset syncs of a->b say where.
func (c *collector) readSyncsOfReturnedTopics(ctx context.Context, unselected *snapshot.Flow) {
	origin, holder := c.byAlias[unselected.Source], c.byAlias[unselected.Target]
	if origin == nil || holder == nil || !holder.isSource {
		return
	}
	if unselected.HasConsumerOfRemoteTopic(holder.out.Groups.OrZero()) {
		c.readSyncs(ctx, unselected)
	}
}

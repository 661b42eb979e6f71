package collect

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// minCheckpointGapMs is how far checkpoints must trail for client quotas to be worth a request. They come every 60 s by default.
const minCheckpointGapMs = 90_000

// readQuotas reads the client quotas on both clusters of each flow that has replication lag at nowMs, or whose
// checkpoints trail its offset syncs.
func (c *collector) readQuotas(ctx context.Context, flows []snapshot.Flow, backlogsByFlow [][]backlog, nowMs int64) {
	isOld := func(r snapshot.RecordTime) bool { return nowMs-r.Time >= lag.MinBacklogAgeMs }
	isLarge := func(b backlog) bool { return b.offsets > lag.MinUndatedBacklog } // its timestamps may be out of order
	hasLag := map[string]bool{}
	for i := range flows {
		f := &flows[i]
		checkpointed := f.CheckpointSummary.OrZero().LastRecordTime
		trailsSyncs := checkpointed > 0 && f.Syncs.OrZero().LastRecordTime-checkpointed > minCheckpointGapMs
		if trailsSyncs || slices.ContainsFunc(f.FirstUnreplicated, isOld) || slices.ContainsFunc(backlogsByFlow[i], isLarge) {
			hasLag[f.Source], hasLag[f.Target] = true, true
		}
	}
	c.eachCluster(func(cl *cluster) {
		if hasLag[cl.Alias] {
			cl.out.Quotas = cl.byteRateQuotas(ctx)
		}
	})
}

func (cl *cluster) byteRateQuotas(ctx context.Context) snapshot.Fact[[]snapshot.ClientQuota] {
	all, err := cl.Client.DescribeClientQuotas(ctx)
	if err != nil {
		return snapshot.UnknownFact[[]snapshot.ClientQuota](unknownReason(cl.Alias, "DescribeClientQuotas", "", err))
	}
	quotas := []snapshot.ClientQuota{}
	for _, q := range all {
		user, hasUser := q.Entity["user"]
		clientID, hasClientID := q.Entity["client-id"]
		quota := snapshot.ClientQuota{
			IsDefaultUser:     hasUser && user == nil,
			IsDefaultClientID: hasClientID && clientID == nil,
			ProducerByteRate:  int64(q.Values["producer_byte_rate"]),
			ConsumerByteRate:  int64(q.Values["consumer_byte_rate"]),
		}
		if user != nil {
			quota.Principal = "User:" + *user
		}
		if clientID != nil {
			quota.ClientID = *clientID
		}
		if quota.ProducerByteRate > 0 || quota.ConsumerByteRate > 0 {
			quotas = append(quotas, quota)
		}
	}
	slices.SortFunc(quotas, func(a, b snapshot.ClientQuota) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return snapshot.KnownFact(quotas)
}

package wire

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// fetchTurn is the right to send one Fetch of users' records, with those of the queries that the limits allow.
type fetchTurn struct {
	admission
	permit fetchPermit
}

// awaitTurn waits for the rate limit, the broker's quota and its tiered storage. None of this is part of a request, so it
// never counts as a broker's silence. Its only error is the cause of ctx.
func (r *pageRead) awaitTurn(ctx context.Context, n node, wave []int) (fetchTurn, error) {
	defer r.c.waits.begin()()
	wanted := lists.Sum(wave, func(i int) int64 { return int64(r.queries[i].MaxBytes) })
	endWait := r.c.heldBack.begin()
	r.c.reviewQuotaIfThrottled(ctx, n.id)
	permit, err := r.c.pacer.awaitPermit(ctx, n.id, userFetch, wanted)
	endWait()
	if err != nil {
		return fetchTurn{}, err
	}
	fitting := r.countFitting(wave, permit.bytes)
	admitted, err := r.c.admitRemoteReads(ctx, n, wave[:fitting], r.access)
	if err != nil {
		r.c.pacer.settle(permit, fetchCost{})
		return fetchTurn{}, err
	}
	admitted.later = slices.Concat(admitted.later, wave[fitting:])
	return fetchTurn{admitted, permit}, nil
}

// countFitting returns how many of the first queries fit into a fetch of this size, and at least 1. Fewer whole pages
// waste less than many short ones, each of which ends in a truncated batch.
func (r *pageRead) countFitting(wave []int, bytes int64) int {
	for count, i := range wave {
		if bytes -= int64(r.queries[i].MaxBytes); bytes < 0 {
			return max(count, 1)
		}
	}
	return len(wave)
}

func (r *pageRead) access(i int) logAccess {
	return logAccess{TopicPartition: r.tp(i), kind: recordFetch, offset: r.queries[i].From}
}

// exchange sends the Fetch of a turn and ends the turn. buf is reused for the response's body.
func (r *pageRead) exchange(ctx context.Context, n node, turn fetchTurn, buf []byte) (body []byte, version int16, err error) {
	defer turn.release()
	wait := int32(0)
	if slices.ContainsFunc(turn.now, func(i int) bool { return r.empty[i] }) {
		wait = 500 // fetch.max.wait.ms; the last fetch was empty although records exist, so allow for slow storage
	}
	req := multiFetchRequest(r.queries, turn.now, wait)
	req.MaxBytes = min(req.MaxBytes, int32(turn.permit.bytes))
	body, cost, err := r.c.sendFetch(ctx, n, req, buf)
	r.c.pacer.settle(turn.permit, cost)
	return body, req.Version, err
}

// fetchInternal is sendFetch for an internal topic. It lowers req.MaxBytes to what the pacer allows, and also returns how
// long it has waited for that.
func (c *Client) fetchInternal(ctx context.Context, n node, kind fetchKind, req *kmsg.FetchRequest, buf []byte) ([]byte, time.Duration, error) {
	begun, endWait := time.Now(), c.waits.begin()
	if kind != firstInternalFetch {
		c.reviewQuotaIfThrottled(ctx, n.id)
	}
	permit, err := c.pacer.awaitPermit(ctx, n.id, kind, int64(req.MaxBytes))
	endWait()
	waited := time.Since(begun)
	if err != nil {
		return nil, waited, err
	}
	req.MaxBytes = int32(permit.bytes)
	body, cost, err := c.sendFetch(ctx, n, req, buf)
	c.pacer.settle(permit, cost)
	return body, waited, err
}

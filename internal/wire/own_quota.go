package wire

import (
	"context"
	"math"
	"time"
)

const (
	// quotaReviewInterval is how soon a throttled reader asks for the quotas again, since an operator may change them.
	quotaReviewInterval = time.Minute
	// quotaReviewTimeout is short, because reading can go on without the answer.
	quotaReviewTimeout = 3 * time.Second

	anonymousPrincipal = "User:ANONYMOUS"
)

// ownQuota is what is known about a consumer_byte_rate that is set for mm2doctor's client ID. A broker measures it for that
// client ID alone (KIP-55, 0.10.1), so using all of it takes nothing from MirrorMaker 2.
type ownQuota struct {
	bytesPerSecond int64 // on each broker; 0 unless the quota that applies is known to be such a one
	principal      string
	askedAt        time.Time
	isDenied       bool
}

// SetPrincipal says as whom the cluster's clients log in, such as "User:mm2". It is "" if that is unknown.
func (p *Pacer) SetPrincipal(principal string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.quota.principal = principal
}

// ReviewQuota asks whether the quota that applies is mm2doctor's own, unless that was just asked. Without an answer, the
// quota counts as shared.
func (c *Client) ReviewQuota(ctx context.Context) {
	principal, isDue := c.pacer.beginQuotaReview()
	if !isDue {
		return
	}
	if c.isAnonymous() {
		principal = anonymousPrincipal
	}
	ctx, cancel := context.WithTimeout(ctx, quotaReviewTimeout)
	defer cancel()
	quotas, err := c.DescribeClientQuotas(ctx)
	c.pacer.endQuotaReview(ownByteRate(quotas, principal, c.cfg.ClientID), ErrorCodeOf(err).IsAuthorizationFailure())
}

// reviewQuotaIfThrottled is called before a fetch. It waits for the end of the throttle time, during which the broker
// reads nothing from the connection (KIP-219, 2.0).
func (c *Client) reviewQuotaIfThrottled(ctx context.Context, broker int32) {
	pause, isDue := c.pacer.pauseBeforeQuotaReview(broker)
	if isDue && c.pacer.wait(ctx, &c.pacer.throttleWaits, pause) == nil {
		c.ReviewQuota(ctx)
	}
}

func (c *Client) isAnonymous() bool {
	config, _, _ := c.cfg.Credentials()
	hasCertificate := config != nil && (len(config.Certificates) > 0 || config.GetClientCertificate != nil)
	return c.cfg.SASL == nil && !hasCertificate
}

func (q *ownQuota) isReviewDue(now time.Time) bool {
	return !q.isDenied && now.Sub(q.askedAt) >= quotaReviewInterval
}

func (p *Pacer) pauseBeforeQuotaReview(broker int32) (_ time.Duration, isDue bool) {
	b := p.broker(broker)
	p.mu.Lock()
	defer p.mu.Unlock()
	now, pausedUntil := time.Now(), b.slowdown.pausedUntil
	wasThrottledSince := pausedUntil.After(p.quota.askedAt)
	return pausedUntil.Sub(now), wasThrottledSince && p.quota.isReviewDue(now)
}

func (p *Pacer) beginQuotaReview() (principal string, isDue bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if isDue = p.quota.isReviewDue(now); isDue {
		p.quota.askedAt = now
	}
	return p.quota.principal, isDue
}

func (p *Pacer) endQuotaReview(ownRate int64, isDenied bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.quota.bytesPerSecond, p.quota.isDenied = ownRate, isDenied
	if ownRate > 0 {
		for _, b := range p.brokers {
			b.slowdown.end()
		}
	}
}

// fetchBytes returns the size of the largest fetch that suits the quota. A broker refuses a whole fetch that does not fit
// into what is left of its window, so a larger one would leave more of it unused.
func (q *ownQuota) fetchBytes() int64 {
	if q.bytesPerSecond == 0 {
		return anyFetchBytes
	}
	return max(q.bytesPerSecond, minPacedFetchBytes)
}

// Throttled returns how long the cluster's fetches have waited for a quota so far.
func (c *Client) Throttled() time.Duration { return c.pacer.throttleWaits.total() }

// OwnQuotaWithin returns how much mm2doctor's own quota allows within a time from now, on the brokers that it has read from.
// It is math.MaxInt64 if there is no such quota.
func (c *Client) OwnQuotaWithin(d time.Duration) int64 {
	p := c.pacer
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.quota.bytesPerSecond == 0 {
		return math.MaxInt64
	}
	return int64(min(float64(p.quota.bytesPerSecond)*float64(max(1, len(p.brokers)))*d.Seconds(), 1<<60))
}

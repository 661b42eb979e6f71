package operations

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// factsReader reads what the state file keeps of a flow and its source, beside the offsets.
type factsReader struct {
	session *session.Session
	flow    mm2.FlowID
	source  *inventory.Reader // nil for a stored snapshot
}

// factsTimeout keeps a slow broker or worker from holding up the saving of offsets.
const factsTimeout = 20 * time.Second

// FactsReader returns a function that brings earlier facts up to date. If the source cannot be read, they stay.
func FactsReader(s *session.Session, id mm2.FlowID) func(context.Context, statefile.Facts) statefile.Facts {
	r := &factsReader{session: s.Fork(), flow: id} // it opens no client, so it need not be closed
	for _, c := range s.Request.Clusters {
		if c.Alias == id.Source && !c.Client.IsLost() {
			r.source = inventory.NewReader(c.Client)
		}
	}
	return r.read
}

func (r *factsReader) read(ctx context.Context, facts statefile.Facts) statefile.Facts {
	if r.source == nil {
		return facts
	}
	ctx, cancel := context.WithTimeout(ctx, factsTimeout)
	defer cancel()
	started := r.session.Request.Now()
	if v, _ := r.source.Groups(ctx); v != nil && ctx.Err() == nil { // it names the groups that it could not read
		v.ReadAt, v.Access = started.UnixMilli(), r.readAccess(ctx, facts.Inventory)
		v.MayLackGroups = r.source.MayMissGroups(ctx, !v.Access.Acls.Absent())
		r.source.AddPipelines(ctx, v, facts.Inventory)
		facts.Inventory = v
	}
	r.session.RefreshRunningSettings(ctx)
	facts.Deployment = r.session.Describe(r.flow)
	return facts
}

func (r *factsReader) readAccess(ctx context.Context, earlier *saved.Inventory) *snapshot.Cluster {
	c := r.session.ReadACLs(ctx, r.flow.Source).Clusters[0]
	if c.Acls.Unknown() && earlier != nil && earlier.Access != nil {
		return earlier.Access
	}
	return &snapshot.Cluster{Alias: c.Alias, Principal: c.Principal, Acls: c.Acls, Settings: c.Settings}
}

// factsMinAge is how soon the facts are refreshed after groups have changed.
const factsMinAge = 30 * time.Second

// factsKeeper adds the facts to each state that a follower saves.
type factsKeeper struct {
	read     func(context.Context, statefile.Facts) statefile.Facts
	facts    statefile.Facts
	readAt   time.Time
	consumed int                           // countConsumed at that time
	next     *task.Future[statefile.Facts] // nil unless they are being read
}

// addTo waits only for the first reading. Later ones run in the background, so that they delay no save and no commit.
func (k *factsKeeper) addTo(ctx context.Context, s *statefile.State) {
	if k.next != nil && k.next.IsDone() {
		k.facts, k.next = k.next.Wait(), nil
	}
	now, consumed := time.UnixMilli(s.WrittenAt), countConsumed(s)
	age, isOutdated := now.Sub(k.readAt), consumed != k.consumed || k.facts.Inventory == nil
	switch isDue := age >= statefile.FactsMaxAge || age >= factsMinAge && isOutdated; {
	case k.readAt.IsZero():
		k.facts, k.readAt, k.consumed = k.read(ctx, k.facts), now, consumed
	case isDue && k.next == nil:
		earlier := k.facts
		k.readAt, k.consumed = now, consumed
		k.next = task.Start(func() statefile.Facts { return k.read(ctx, earlier) })
	}
	s.Facts = k.facts
}

// countConsumed counts the pairs of a group and a topic.
func countConsumed(s *statefile.State) (n int) {
	var group, topic string
	for i := range s.PackedGroups {
		if g := &s.PackedGroups[i]; g.Group != group || g.Topic != topic {
			n, group, topic = n+1, g.Group, g.Topic
		}
	}
	return n
}

// Package inventory reads which groups a cluster has, and what each of them consumes and writes. A planned move uses the
// result at once, and the state file keeps it for a failover.
package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// Reader reads one cluster. It remembers which producers it has looked up, so that reading again is cheap.
type Reader struct {
	client    *wire.Client
	lookedUp  map[int64]bool
	committed map[groupProducer]bool
}

func NewReader(client *wire.Client) *Reader {
	return &Reader{client: client, committed: map[groupProducer]bool{}}
}

// Topics returns the names of all visible topics but Kafka's internal ones, sorted.
func (r *Reader) Topics(ctx context.Context) (names []string, _ error) {
	metadata, err := r.client.Metadata(ctx, nil)
	if err != nil {
		return nil, err
	}
	for _, t := range metadata.Topics {
		if !t.Internal {
			names = append(names, t.Name)
		}
	}
	return sorted.Set(names), nil
}

// Groups returns an inventory without pipelines. If only some groups cannot be read, it returns that and an error.
func (r *Reader) Groups(ctx context.Context) (*saved.Inventory, error) {
	topics, err := r.Topics(ctx)
	if err != nil {
		return nil, err
	}
	listed, err := r.client.ListGroups(ctx)
	if err = cmp.Or(err, listed.Err()); err != nil {
		return nil, err
	}
	var ids []string
	for _, g := range listed.Groups {
		if kafka.IsApplicationGroup(g.ID, g.ProtocolType) {
			ids = append(ids, g.ID)
		}
	}
	v := &saved.Inventory{Topics: topics, Consumed: map[string][]string{}, Types: map[string]kafka.GroupType{}}
	groups := apply.NewTarget(r.client).Groups(ctx, ids)
	for _, id := range sorted.Set(ids) {
		if unread := groups[id].ReadError(); unread != nil {
			v.Unread, err = append(v.Unread, id), cmp.Or(err, fmt.Errorf("group %s: %w", id, unread))
		} else {
			addGroup(v, id, groups[id])
		}
	}
	return v, err
}

// MayMissGroups reports whether ListGroups may leave out groups without an error. It does so for a principal without
// Describe on the cluster. hasAuthorizer decides if the broker does not report that permission (KIP-430).
func (r *Reader) MayMissGroups(ctx context.Context, hasAuthorizer bool) bool {
	permitted, isKnown, err := r.client.AuthorizedClusterOperations(ctx)
	if err != nil || !isKnown {
		return hasAuthorizer
	}
	return !permitted.Has(wire.ACLOperationDescribe)
}

func addGroup(v *saved.Inventory, id string, g apply.LiveGroup) {
	if g.Type != "" && g.Type != kafka.TypeClassic {
		v.Types[id] = g.Type
	}
	committed := g.CommittedTopics()
	if g.Type == kafka.TypeShare { // a partition has no start offset until the group has fetched from it
		committed = sorted.Set(lists.Map(slices.Collect(maps.Keys(g.Offsets)), func(tp kafka.TopicPartition) string { return tp.Topic }))
	}
	if len(committed) == 0 {
		if g.IsRunning() {
			v.Uncommitted = append(v.Uncommitted, id)
		}
		return
	}
	v.Consumed[id] = sorted.Set(append(committed, existing(v, g.SubscribedTopics)...))
}

// AddPipelines completes an inventory. A broker forgets an idle producer (producer.id.expiration.ms), so the certain
// outputs of an earlier inventory are kept while their group and topic exist. earlier may be nil.
func (r *Reader) AddPipelines(ctx context.Context, v, earlier *saved.Inventory) {
	found, err := r.pipelines(ctx, slices.Sorted(maps.Keys(v.Consumed)), v.Topics)
	if err != nil {
		v.PipelinesError, v.IsOffsetsTopicHidden = err.Error(), errors.Is(err, errOffsetsTopicHidden)
	}
	certain, possible := map[string][]string{}, map[string][]string{}
	for _, p := range slices.Concat(found, cmp.Or(earlier, &saved.Inventory{}).Pipelines) {
		if p.IsCertain {
			certain[p.Group] = sorted.Set(append(certain[p.Group], existing(v, p.Outputs)...))
		}
	}
	for _, p := range found {
		possible[p.Group] = append(possible[p.Group], topicsNotIn(p.Outputs, certain[p.Group])...)
	}
	for _, id := range sorted.Set(slices.AppendSeq(slices.Clone(v.Unread), maps.Keys(v.Consumed))) {
		if len(certain[id]) > 0 {
			v.Pipelines = append(v.Pipelines, saved.Pipeline{Group: id, Outputs: certain[id], IsCertain: true})
		}
		if len(possible[id]) > 0 {
			v.Pipelines = append(v.Pipelines, saved.Pipeline{Group: id, Outputs: possible[id]})
		}
	}
}

func existing(v *saved.Inventory, topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		_, exists := slices.BinarySearch(v.Topics, topic)
		return !exists
	})
}

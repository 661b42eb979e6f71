package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

func configEntries(es []wire.ConfigEntry) []snapshot.ConfigEntry {
	out := make([]snapshot.ConfigEntry, 0, len(es))
	for _, e := range es {
		c := snapshot.ConfigEntry{Key: e.Name, Default: e.Default, Hidden: e.Value == nil && !e.Default}
		if e.Value != nil {
			c.Value = *e.Value
		} else if e.Default {
			continue // the config is not set and its default is null
		}
		out = append(out, c)
	}
	return out
}

// offlineBrokers returns the brokers that hold replicas, and that Metadata omits because they are stopped or fenced.
func offlineBrokers(md *wire.Metadata) []int32 {
	isOffline := map[int32]bool{}
	for _, t := range md.Topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				isOffline[id] = true
			}
		}
	}
	for _, b := range md.Brokers {
		delete(isOffline, b.ID)
	}
	return slices.Sorted(maps.Keys(isOffline))
}

// readBrokerConfigs reads the configs of one broker, assuming that they are the same on all brokers.
func (cl *cluster) readBrokerConfigs(ctx context.Context) {
	r := cl.Client.DescribeOneBrokerConfigs(ctx, collected.Broker.Keys()...)
	if r.Err != nil {
		cl.out.Settings = snapshot.UnknownFact[[]snapshot.ConfigEntry](unknownReason(cl.Alias, "DescribeConfigs", "broker", r.Err))
		return
	}
	cl.out.Settings = snapshot.KnownFact(configEntries(r.Entries))
}

// readACLs records those of the cluster's ACLs that are wanted.
func (cl *cluster) readACLs(ctx context.Context, isWanted func(wire.Acl) bool) {
	as, err := cl.Client.DescribeAcls(ctx)
	switch {
	case wire.ErrorCodeOf(err) == kafka.SecurityDisabled:
		cl.out.Acls = snapshot.AbsentFact[[]snapshot.Acl]()
		return
	case err != nil:
		cl.out.Acls = snapshot.UnknownFact[[]snapshot.Acl](unknownReason(cl.Alias, "DescribeAcls", "", err))
		return
	}
	out := []snapshot.Acl{}
	for _, a := range as {
		if isWanted(a) {
			out = append(out, snapshot.Acl{
				Principal:  a.Principal,
				Host:       a.Host,
				Resource:   a.Resource,
				Name:       a.Name,
				Pattern:    a.Pattern,
				Operation:  a.Operation,
				Permission: a.Permission,
			})
		}
	}
	slices.SortFunc(out, func(a, b snapshot.Acl) int {
		return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Pattern, b.Pattern), cmp.Compare(a.Principal, b.Principal),
			cmp.Compare(a.Host, b.Host), cmp.Compare(a.Operation, b.Operation), cmp.Compare(a.Permission, b.Permission))
	})
	cl.out.Acls = snapshot.KnownFact(out)
}

// ReadACLs returns a snapshot of nothing but the clusters' authorizer settings and all their ACLs.
func ReadACLs(ctx context.Context, clusters []Cluster) *snapshot.Snapshot {
	s := &snapshot.Snapshot{CollectedSettings: collected.Record()}
	for _, c := range clusters {
		cl := newCluster(c)
		cl.readBrokerConfigs(ctx)
		cl.readACLs(ctx, func(wire.Acl) bool { return true })
		s.Clusters = append(s.Clusters, cl.out)
	}
	return s
}

// aclResources holds the sorted names of the topics and groups that the flows use, including those that do not exist yet.
type aclResources struct{ topics, groups []string }

func (r aclResources) isAffectedBy(a wire.Acl) bool {
	switch a.Resource {
	case "TOPIC":
		return aclMatchesAny(a, r.topics)
	case "GROUP":
		return aclMatchesAny(a, r.groups)
	}
	return a.Resource == "CLUSTER" || a.Resource == "TRANSACTIONAL_ID"
}

// aclMatchesAny reports whether the ACL's resource pattern matches one of the sorted names.
func aclMatchesAny(a wire.Acl, names []string) bool {
	if a.Pattern == "LITERAL" && a.Name == "*" {
		return true
	}
	i, found := slices.BinarySearch(names, a.Name)
	if a.Pattern == "PREFIXED" {
		return i < len(names) && strings.HasPrefix(names[i], a.Name)
	}
	return found
}

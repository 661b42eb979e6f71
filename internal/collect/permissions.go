package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// usedResources are the names on one cluster for which MirrorMaker 2 needs ACLs.
type usedResources struct{ topics, groups, transactionalIDs []string }

// resourcesUsedOn adds the groups and transactional ids to the topics, and what the filters list by name.
func resourcesUsedOn(alias string, flows []snapshot.Flow, topics []string) usedResources {
	used := usedResources{topics: slices.Clone(topics)}
	for i := range flows {
		f := &flows[i]
		for _, w := range f.Workers {
			if w.Cluster != alias {
				continue
			}
			used.groups = append(used.groups, resources.OfWorker(w, steps.WorkerGroup, ""))
			used.transactionalIDs = append(used.transactionalIDs,
				resources.OfWorker(w, steps.LeaderTransactionalID, ""),
				resources.OfWorker(w, steps.TaskTransactionalID, cmp.Or(f.SourceConnector, "MirrorSourceConnector")),
				resources.OfWorker(w, steps.TaskTransactionalID, cmp.Or(f.CheckpointConnector, "MirrorCheckpointConnector")))
		}
		if f.Source == alias {
			used.topics = append(used.topics, resources.ListedNames(f.EffectiveConfigs().Source, mm2.KeyTopics)...)
			used.groups = append(used.groups, resources.ListedNames(f.EffectiveConfigs().Checkpoint, mm2.KeyGroups)...)
		}
		if f.Target == alias {
			used.groups = append(used.groups, checkpointedGroups(flows[i:i+1], f.Source)...)
		}
	}
	return usedResources{distinctNames(used.topics), distinctNames(used.groups), distinctNames(used.transactionalIDs)}
}

func distinctNames(names []string) []string {
	return slices.DeleteFunc(sorted.Set(names), func(name string) bool { return name == "" })
}

// readPermissions records what mm2doctor may do with the resources, without trying it. What a failed request leaves
// open counts as neither allowed nor denied.
func (cl *cluster) readPermissions(ctx context.Context, used usedResources) {
	var topics, groups map[string]wire.ACLOperations
	var hiddenIDs []string
	var wg task.Group
	wg.Go(func() { topics, _ = cl.Client.AuthorizedTopicOperations(ctx, used.topics) })
	if len(used.groups) > 0 {
		wg.Go(func() { groups, _ = cl.Client.AuthorizedGroupOperations(ctx, used.groups) })
	}
	if len(used.transactionalIDs) > 0 {
		wg.Go(func() { hiddenIDs, _ = cl.Client.TransactionalIDsWithoutDescribe(ctx, used.transactionalIDs) })
	}
	wg.Wait()

	if cl.clusterOperations != nil {
		cl.addPermission("CLUSTER", "", *cl.clusterOperations, "CREATE")
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		cl.addPermission("GROUP", name, groups[name], "DESCRIBE", "READ")
	}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		operations := topics[name]
		cl.addPermission("TOPIC", name, operations, "DESCRIBE", "READ", "WRITE", "CREATE", "ALTER", "DESCRIBE_CONFIGS")
		if t := cl.topics[name]; t != nil && operations.Has(wire.ACLOperationDescribe) {
			t.IsReadDenied = !operations.Has(wire.ACLOperationRead)
			t.IsWriteDenied = !operations.Has(wire.ACLOperationWrite)
		}
	}
	for _, id := range hiddenIDs {
		cl.addPermission("TRANSACTIONAL_ID", id, wire.NotDescribable)
	}
}

func (cl *cluster) addPermission(resource, name string, authorized wire.ACLOperations, operations ...string) {
	switch {
	case authorized == wire.NotDescribable:
		operations = []string{"DESCRIBE"}
	case resource != "CLUSTER" && !authorized.Has(wire.ACLOperationDescribe):
		return // it was just described, so the broker does not implement KIP-430
	}
	p := snapshot.Permission{Resource: resource, Name: name}
	for _, operation := range operations {
		if authorized.HasNamed(operation) {
			p.Allowed = append(p.Allowed, operation)
		} else {
			p.Denied = append(p.Denied, operation)
		}
	}
	cl.out.Permissions = append(cl.out.Permissions, p)
}

package collect

import (
	"context"
	"net/url"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// connectMembers are the live workers of all Connect clusters that use one Kafka cluster. No topic names a worker's group,
// but its worker_id is the host and port that it advertises there.
type connectMembers struct {
	byWorkerID map[string]connectMember
	// isComplete is false if a group may be hidden, or is rebalancing: its members then have no addresses.
	isComplete bool
}

type connectMember struct {
	group, url   string
	configOffset int64 // as in wire.GroupDescription
}

func readConnectMembers(ctx context.Context, client *wire.Client) connectMembers {
	members := connectMembers{byWorkerID: map[string]connectMember{}}
	listed, err := client.ListGroups(ctx)
	if err != nil {
		return members
	}
	var groups []wire.GroupIDAndType
	for _, g := range listed.Groups {
		if g.ProtocolType == kafka.ConnectProtocol {
			groups = append(groups, wire.GroupIDAndType{ID: g.ID, Type: g.Type})
		}
	}
	members.isComplete = listed.Err() == nil
	for id, g := range client.DescribeGroups(ctx, groups) {
		// A dedicated MirrorMaker 2 is stable without an address.
		isRebalancing := len(g.Members) > 0 && g.State != kafka.StateStable
		members.isComplete = members.isComplete && g.Err == nil && !isRebalancing
		for _, advertised := range g.WorkerURLs {
			if address, err := url.Parse(advertised); err == nil {
				members.byWorkerID[address.Host] = connectMember{id, advertised, g.ConfigOffset}
			}
		}
	}
	return members
}

// readConnectMembersFor returns the members as far as they say something about the connectors of a config topic.
func readConnectMembersFor(ctx context.Context, client *wire.Client, connectors []MirrorConnector, isTopicAbandoned bool) connectMembers {
	members := readConnectMembers(ctx, client)
	if isTopicAbandoned && members.workerOf(connectors) != (connectMember{}) {
		return connectMembers{} // a worker at the same address may use other topics now
	}
	isMissing := func(t snapshot.TaskStatus) bool { return members.has(t.Worker) == tristate.No }
	if slices.ContainsFunc(statesOf(connectors), isMissing) { // without Describe on the cluster, groups are omitted silently
		operations, areKnown, _ := client.AuthorizedClusterOperations(ctx)
		members.isComplete = areKnown && operations.Has(wire.ACLOperationDescribe)
	}
	return members
}

func (m connectMembers) has(workerID string) tristate.Value {
	if _, isMember := m.byWorkerID[workerID]; isMember {
		return tristate.Yes
	}
	if m.isComplete {
		return tristate.No
	}
	return tristate.Unknown
}

// haveLeft reports whether the connectors have had workers, and all of those are gone.
func (m connectMembers) haveLeft(connectors []MirrorConnector) bool {
	states := statesOf(connectors)
	return len(states) > 0 && !slices.ContainsFunc(states, func(t snapshot.TaskStatus) bool { return m.has(t.Worker) != tristate.No })
}

// workerOf returns a live worker that has one of the connectors or tasks.
func (m connectMembers) workerOf(connectors []MirrorConnector) connectMember {
	for _, t := range statesOf(connectors) {
		if member, isMember := m.byWorkerID[t.Worker]; isMember {
			return member
		}
	}
	return connectMember{}
}

// correct returns what a stored state means now. A worker that is killed leaves RUNNING behind, and one that shuts down
// leaves UNASSIGNED even for a paused connector. asked is the connector's target state.
func (m connectMembers) correct(t snapshot.TaskStatus, asked snapshot.ConnectorState) snapshot.TaskStatus {
	isAtRest := asked == snapshot.Paused || asked == snapshot.Stopped
	switch isAlive := m.has(t.Worker); {
	case isAlive != tristate.No:
		t.IsConfirmed = isAlive == tristate.Yes
	case isAtRest && t.Task < 0 && t.State != asked:
		t.State, t.Time = asked, 0
	case t.State == snapshot.Running:
		t.State, t.Time = snapshot.Unassigned, 0 // nothing shows when the worker left
	}
	return t
}

func statesOf(connectors []MirrorConnector) []snapshot.TaskStatus {
	return lists.FlatMap(connectors, func(m MirrorConnector) []snapshot.TaskStatus { return m.Status })
}

package walk

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// connection is never met: that mm2doctor reaches a broker says nothing about MirrorMaker 2's host.
func (t *test) connection() State {
	for _, c := range t.flow.OddClients {
		if t.isDoneBy(c) {
			return t.suspect("MirrorMaker 2's %s client for %s has a value of %s that mm2doctor did not connect with", c.Type, c.Cluster, c.DiffersIn.Key())
		}
	}
	isFirstContact := t.Step.ID == steps.CreateStorage || t.Step.ID == steps.ListTopics && t.flow.Syncs.Absent()
	if file := t.Cluster.CommandConfig; isFirstContact && file != "" && PrincipalOn(t.flow, t.Cluster) != "" {
		return t.suspect("MirrorMaker 2's own credentials for %s, which mm2doctor tries if you leave out %s", t.Cluster.Alias, file)
	}
	return Untested
}

// isDoneBy reports whether a client of the source connector has the need. In dedicated mode, all connectors share its settings.
func (t *test) isDoneBy(c snapshot.OddClient) bool {
	id, client := t.Step.ID, snapshot.AdminClient
	switch {
	case id >= steps.CreateCheckpointsTopic && t.flow.Mode != mm2.ModeDedicated:
		return false
	case id == steps.WriteSyncs && t.Cluster == t.flow.Dst:
		return false // that is not the producer of the records
	case id == steps.Fetch, id == steps.ReadSyncs:
		client = snapshot.Consumer
	case id == steps.Produce, id == steps.WriteSyncs, t.Client == steps.TaskProducer:
		client = snapshot.Producer
	}
	return c.Type == client && c.Cluster == t.Cluster.Alias
}

// ownLogin reports whether the step's client has credentials of its own. Their principal may be unknown.
func (t *test) ownLogin() (principal string, hasOwn bool) {
	for _, c := range t.flow.OddClients {
		if t.isDoneBy(c) && c.DiffersIn == snapshot.AspectLogin && t.Client != steps.Worker {
			return c.Principal, true
		}
	}
	return "", false
}

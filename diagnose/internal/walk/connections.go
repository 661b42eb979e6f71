package walk

import (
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
	isFirstContact := t.Step.ID == steps.CreateStorage || t.Step.ID == steps.ListTopics && t.flow.Syncs().Absent()
	if file := t.Cluster.CommandConfig; isFirstContact && file != "" && PrincipalOn(t.flow, t.Cluster) != "" {
		return t.suspect("MirrorMaker 2's own credentials for %s, which mm2doctor tries if you leave out %s", t.Cluster.Alias, file)
	}
	return Untested
}

func (t *test) isDoneBy(c snapshot.OddClient) bool {
	client := snapshot.AdminClient
	switch t.Step.ID {
	case steps.Fetch, steps.ReadSyncs:
		client = snapshot.Consumer
	case steps.Produce, steps.WriteSyncs:
		client = snapshot.Producer
	}
	writesSyncsOnTarget := t.Step.ID == steps.WriteSyncs && t.Cluster == t.flow.Dst // not with the producer of the records
	return c.Type == client && c.Cluster == t.Cluster.Alias && !writesSyncsOnTarget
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

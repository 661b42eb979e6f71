package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ConnectGroups returns the cluster's groups of Connect workers. They do not show which connectors those run.
func (c *Cluster) ConnectGroups() (groups []*snapshot.Group) {
	listed := c.Groups().OrZero()
	for i := range listed {
		if listed[i].ProtocolType == kafka.ConnectProtocol {
			groups = append(groups, &listed[i])
		}
	}
	return groups
}

// AdvertisedConnectURLs returns one REST address for each Connect cluster whose workers use this Kafka cluster.
func (c *Cluster) AdvertisedConnectURLs() (urls []string) {
	for _, g := range c.ConnectGroups() {
		if g.ConnectURL != "" {
			urls = append(urls, g.ConnectURL)
		}
	}
	return urls
}

// LacksConnectURL reports whether the flow's tasks are unknown because no Connect worker was asked. A flow that was
// discovered without the topics of a dedicated MirrorMaker 2 probably runs on Connect.
func (f *Flow) LacksConnectURL() bool {
	mayHaveRESTAPI := f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeDiscovered
	wasNotAsked := f.Tasks.Unknown() && !f.Tasks.Reason().IsRequestFailure()
	return mayHaveRESTAPI && wasNotAsked && !f.Model.IsFromPaste()
}

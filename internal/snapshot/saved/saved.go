// Package saved has what a move needs to know of a cluster and its flows, in the form in which the state file keeps it
// for the day that they are lost. Like a snapshot, it holds no secret.
package saved

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Deployment stands in for the configuration of a flow, which is lost with its Connect worker or Kubernetes API.
type Deployment struct {
	Source Endpoint `json:"source"`
	Target Endpoint `json:"target"`
	// Flows has the flow, and the opposite one if there is one. Each has only its names and settings.
	Flows      []snapshot.Flow `json:"flows"`
	MM2Version string          `json:"mm2Version,omitempty"` // as declared
}

// Endpoint says how a cluster was reached.
type Endpoint struct {
	Alias           string   `json:"alias"`
	Bootstrap       []string `json:"bootstrap"`
	NeedsClientFile bool     `json:"needsClientFile,omitempty"` // it was reached with TLS or SASL
}

// Inventory lists the topics and the applications of a cluster. All lists are sorted.
type Inventory struct {
	ReadAt int64    `json:"read"` // ms, before the first request
	Topics []string `json:"topics"`
	// Consumed has, for each group with committed offsets, their topics and those that it subscribes to.
	Consumed    map[string][]string        `json:"consumed"`
	Types       map[string]kafka.GroupType `json:"types,omitempty"`       // of the groups that are not classic
	Uncommitted []string                   `json:"uncommitted,omitempty"` // groups with members, but no offset in Kafka
	Unread      []string                   `json:"unread,omitempty"`      // groups that are listed, but could not be read
	// MayLackGroups is set if ACLs may have hidden groups from the reader.
	MayLackGroups bool `json:"mayLackGroups,omitempty"`

	Pipelines []Pipeline `json:"pipelines,omitempty"`
	// PipelinesError says why there may be more of them. IsOffsetsTopicHidden is set if none can be found at all.
	PipelinesError       string `json:"pipelinesError,omitempty"`
	IsOffsetsTopicHidden bool   `json:"offsetsTopicHidden,omitempty"`

	// Access has only the cluster's ACLs and broker settings. It is nil if they were not read.
	Access *snapshot.Cluster `json:"access,omitempty"`
}

// Pipeline is a group that commits its offsets in the transactions in which it writes Outputs.
type Pipeline struct {
	Group   string   `json:"group"`
	Outputs []string `json:"outputs"` // includes the changelog and repartition topics of Kafka Streams
	// IsCertain is true if a commit of the group carries the id of the producer that writes Outputs. Otherwise that
	// producer only wrote to the group's partition of __consumer_offsets, perhaps for another group.
	IsCertain bool `json:"certain,omitempty"`
}

// Release returns MirrorMaker 2's release as it was declared, or as the flow's worker reported it. d may be nil.
func (d *Deployment) Release() string {
	if d == nil {
		return ""
	}
	for i := range d.Flows {
		if f := &d.Flows[i]; f.Source == d.Source.Alias {
			return cmp.Or(d.MM2Version, f.WorkerVersion)
		}
	}
	return d.MM2Version
}

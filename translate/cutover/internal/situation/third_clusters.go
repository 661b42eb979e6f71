package situation

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// ThirdClusters is what a move knows of the deployment beyond its own two clusters.
type ThirdClusters struct {
	Lineage planner.Lineage
	Parts   planner.Parts
	Hosts   map[string]string // by group: the third cluster to which it has moved from the source
	// SameNameFlows lead from third clusters to the source, and keep the topic names.
	SameNameFlows []*flow.Flow
}

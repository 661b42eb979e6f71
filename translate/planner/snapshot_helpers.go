package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

var notAsked = &snapshot.UnknownReason{Code: "not-asked", Why: "not requested"}

func clusterInfo(c *flow.Cluster, lost bool) plan.Cluster {
	return plan.Cluster{Alias: c.Alias, ID: c.ID.ValueOr(""), Bootstrap: slices.Clone(c.Bootstrap), Lost: lost}
}

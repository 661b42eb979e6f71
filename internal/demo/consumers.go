package demo

import (
	"context"
	"fmt"
)

// SideOf returns the cluster that has this alias in the demo's configuration.
func SideOf(alias string) Side {
	if alias == targetAlias {
		return Target
	}
	return Source
}

// HasConsumers reports whether a group has members.
func (p *ClusterPair) HasConsumers(ctx context.Context, side Side, id string) (bool, error) {
	members, err := p.clusters[side].members(ctx, id)
	if err != nil {
		return false, fmt.Errorf("demo: members of group %s: %w", id, err)
	}
	return len(members) > 0, nil
}

package demo

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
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
	request := kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{id}}
	response, err := request.RequestWith(ctx, p.clusters[side].client)
	if err != nil {
		return false, fmt.Errorf("demo: members of group %s: %w", id, err)
	}
	return len(response.Groups[0].Members) > 0, nil
}

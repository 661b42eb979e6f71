package demo

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// CreateOffsetsTopics adds __consumer_offsets, which the embedded brokers lack. cutover asks for its producers to find the
// applications that commit in transactions. The topic stays empty.
func (p *ClusterPair) CreateOffsetsTopics() error {
	for _, c := range p.clusters {
		if err := c.CreateTopic("__consumer_offsets", 1, map[string]string{"cleanup.policy": "compact"}); err != nil {
			return fmt.Errorf("demo: creating __consumer_offsets: %w", err)
		}
	}
	return nil
}

// ExcludeAllGroups adds the source's groups to groups.exclude, in mm2.properties and in the worker's config topic. The
// tasks keep their start time, so nobody has to wait for a restart.
func (p *ClusterPair) ExcludeAllGroups(ctx context.Context) error {
	w := p.simulation
	groups := slices.Sorted(maps.Keys(w.source.groups))
	w.props.set("a->b.groups.exclude", mm2.DefaultGroupsExclude+", "+strings.Join(groups, ", "))
	if err := os.WriteFile(p.PropertiesPath, []byte(w.props.String()), 0o600); err != nil {
		return fmt.Errorf("demo: %w", err)
	}
	if err := w.addWorkerTopics(strings.Join(p.SourceAddrs, ","), strings.Join(p.TargetAddrs, ",")); err != nil {
		return err
	}
	configs := w.target.topics[configsTopic].partitions[0].records
	if err := p.clusters[Target].client.newProducer(configsTopic, 0).write(ctx, configs...); err != nil {
		return fmt.Errorf("demo: writing to %s: %w", configsTopic, err)
	}
	return nil
}

package lint

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// findCheckpointsOfTarget reports a checkpoint connector that has the target's address as its source, while the source connector
// has another. Addresses that merely differ prove nothing, since a cluster may have several.
func findCheckpointsOfTarget(s *setup) (found problems) {
	for _, f := range s.flows {
		if !f.runs() || !f.hasSeparateConfigs() || !f.HasComponent(conf.SourceConnector) || !f.HasComponent(conf.CheckpointConnector) {
			continue
		}
		address := func(component conf.Component, side string) conf.EffectiveSetting {
			return connection{flow: f, component: component, side: side}.clusterSetting("bootstrap.servers")
		}
		source, target := address(conf.SourceConnector, "source."), address(conf.SourceConnector, "target.")
		own := address(conf.CheckpointConnector, "source.")
		isWrittenOut := loader.FindPlaceholder(own.Value) == "" && source.Value != ""
		if isWrittenOut && shareAddress(own.Value, target.Value) && !shareAddress(source.Value, target.Value) {
			found = append(found, checkpointsOfTarget{f, own, source.Value})
		}
	}
	return found
}

type checkpointsOfTarget struct {
	flow          *flow
	address       conf.EffectiveSetting
	sourceAddress string
}

func (p checkpointsOfTarget) describe() draft {
	return draft{
		slug:        slugs.SameCluster,
		severity:    finding.Error,
		at:          settingLocation(p.address),
		flow:        p.flow.Name(),
		cause:       fmt.Sprintf("The checkpoint connector has the target's address, %s, as its source.", displayValue(p.address.Value)),
		consequence: "It reads the groups of the target, so the offsets of the source's groups are not translated.",
		fixes:       p.flow.setup.textOnlyFix("Give it the source connector's source.cluster.bootstrap.servers, %s.", displayValue(p.sourceAddress)),
	}
}

package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// TopicNamingSettings holds the settings that determine a flow's topic names.
type TopicNamingSettings struct {
	Source, Target           string
	PolicyClass              string
	Separator                string
	SeparatorSet             bool
	InternalSeparatorEnabled bool
	OffsetSyncsLocation      string // the checkpoint connector's offset-syncs.topic.location
	Version                  mm2.Version
}

func NewFlow(s TopicNamingSettings) snapshot.Flow {
	p := mm2.NewPolicy(mm2.PolicyConfig{
		Class:                    s.PolicyClass,
		Separator:                s.Separator,
		SeparatorSet:             s.SeparatorSet,
		InternalSeparatorEnabled: s.InternalSeparatorEnabled,
		SourceAlias:              s.Source,
	}, s.Version)
	loc := mm2.OnSource
	if s.OffsetSyncsLocation == string(mm2.OnTarget) {
		loc = mm2.OnTarget
	}
	n := mm2.InternalTopicsOf(p, s.Source, s.Target, loc, s.Version)
	return snapshot.Flow{
		Source:           s.Source,
		Target:           s.Target,
		SyncsTopic:       n.OffsetSyncs,
		SyncsCluster:     n.OffsetSyncsCluster,
		CheckpointsTopic: n.Checkpoints,
		HeartbeatsTopic:  n.Heartbeats,
		Policy:           snapshot.Policy{Class: p.Class, Separator: p.Separator, InternalSeparator: p.InternalSeparator},
	}
}

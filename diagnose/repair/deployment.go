package repair

import (
	"net/url"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// deployment writes the instructions for one way of running MirrorMaker 2.
type deployment interface {
	set(changes []settingChange) action
	restart(connectors []string) action
	// stop ends all writes of the connectors. Pausing is not enough: a paused checkpoint task keeps committing group
	// offsets.
	stop(connectors []string) action
	start(connectors []string) action
	resume(connector string) action
	upgrade(to mm2.Version) finding.FixStep
	// deleteSourceOffsets deletes what a stopped source connector has stored for these partitions.
	deleteSourceOffsets(partitions []sourcePartition) finding.FixStep

	// stopsByDeleting reports whether this version has no way to stop a connector but to delete it.
	stopsByDeleting() bool
	// stopped returns the conditions under which stop has taken effect. It returns none if a command cannot tell.
	stopped(connectors []string) []condition
}

func newDeployment(mode mm2.DeploymentMode, m *flowModel) deployment {
	switch mode {
	case mm2.ModeConnect:
		return connect{m}
	case mm2.ModeMSKConnect:
		return mskConnect{m}
	case mm2.ModeStrimzi:
		return strimzi{m}
	}
	return dedicated{m}
}

// DeploymentMode returns the flow's deployment mode. It assumes dedicated mode if mm2doctor was given only bootstrap
// servers.
func DeploymentMode(f *flow.Flow) mm2.DeploymentMode {
	if f == nil || !f.RunsOnConnect() {
		return mm2.ModeDedicated
	}
	return f.Mode
}

// DeploymentPhrases holds the parts of a fix's text that depend on how MirrorMaker 2 is deployed.
type DeploymentPhrases struct {
	LogLocation        string // where errors are logged
	WhatToRestart      string // "MirrorMaker 2" or "the connector"
	WhatToRestartShort string // for a second mention in a sentence: "MirrorMaker 2" or "the connector"
	WhatToUpgrade      string
	ApplyConfigHint    string // such as ", then restart MirrorMaker 2"; empty if changed settings apply automatically
}

func DeploymentPhrasesFor(f *flow.Flow) DeploymentPhrases {
	switch DeploymentMode(f) {
	case mm2.ModeConnect:
		return connectorPhrases("the workers' log")
	case mm2.ModeMSKConnect:
		return connectorPhrases("the connector's log")
	case mm2.ModeStrimzi:
		return connectorPhrases("the pod logs")
	}
	return DeploymentPhrases{
		LogLocation:        "MirrorMaker 2's log",
		WhatToRestart:      "MirrorMaker 2",
		WhatToRestartShort: "MirrorMaker 2",
		WhatToUpgrade:      "MirrorMaker 2",
		ApplyConfigHint:    ", then restart MirrorMaker 2",
	}
}

func connectorPhrases(log string) DeploymentPhrases {
	return DeploymentPhrases{
		LogLocation:        log,
		WhatToRestart:      "the connector",
		WhatToRestartShort: "the connector",
		WhatToUpgrade:      "the Connect workers",
	}
}

// operatorNote returns the note if the flow runs on Strimzi, whose operators may also manage the Kafka cluster.
func (m *flowModel) operatorNote(note string) string {
	if _, isStrimzi := m.deployment.(strimzi); !isStrimzi {
		return ""
	}
	return note
}

func connectorNames(f *flow.Flow, connectors []string) []string {
	names := make([]string, len(connectors))
	for i, connector := range connectors {
		names[i] = f.ConnectorName(connector)
		if connector == flow.WorkerComponent {
			names[i] = "all connectors of the worker"
		}
	}
	return names
}

func forEachConnector(connectors []string, instruction func(connector string) finding.FixStep) []finding.FixStep {
	out := make([]finding.FixStep, len(connectors))
	for i, connector := range connectors {
		out[i] = instruction(connector)
	}
	return out
}

// workerAtLeast reports whether the Connect worker has at least the given version. If the worker's version is unknown,
// as with Strimzi, the version of MirrorMaker 2 is used.
func workerAtLeast(f *flow.Flow, major, minor, patch int) tristate.Value {
	v, err := mm2.ParseVersion(f.WorkerVersion)
	if f.WorkerVersion == "" || err != nil {
		v = f.PossibleReleases().Version
	}
	switch {
	case v.IsZero():
		return tristate.Unknown
	case v.AtLeast(major, minor, patch):
		return tristate.Yes
	}
	return tristate.No
}

// backupFile names the file in which a connector is saved while it is deleted.
func backupFile(f *flow.Flow, connector string) string {
	if len(f.EffectiveConfigs().SeveralOf(connector)) > 0 {
		connector = url.PathEscape(f.ConnectorName(connector))
	}
	return "saved-" + url.PathEscape(f.Source+"-"+f.Target) + "-" + connector + ".json"
}

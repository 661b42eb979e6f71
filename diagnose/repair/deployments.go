package repair

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// deployment implements the steps of a fix for one deployment mode of MirrorMaker 2.
type deployment struct {
	DeploymentPhrases
	set func(f *flow.Flow, on []string, values finding.NamedValues) []finding.FixStep
	// stop must end all writes by the connectors; pausing them is not enough. start undoes stop.
	restart, stop, start func(f *flow.Flow, connectors []string) []finding.FixStep
	resume               func(f *flow.Flow, connector string) []finding.FixStep
	upgrade              func(f *flow.Flow, to mm2.Version) finding.FixStep
	// deleteSourceOffsets deletes a stopped source connector's stored offsets. keys holds the Connect source partitions, as JSON.
	deleteSourceOffsets func(f *flow.Flow, keys []string) finding.FixStep
	// aclNote and topicNote warn that a Kubernetes operator would revert a manual ACL or topic change. They are appended to the fix.
	aclNote, topicNote string
}

// DeploymentPhrases holds the parts of a fix's text that depend on how MirrorMaker 2 is deployed.
type DeploymentPhrases struct {
	LogLocation        string // where errors are logged
	WhatToRestart      string // "MirrorMaker 2" or "the connector"
	WhatToRestartShort string // for a second mention in a sentence: "it" or "the connector"
	WhatToUpgrade      string
	ApplyConfigHint    string // such as ", then restart MirrorMaker 2"; empty if changed settings apply automatically
}

func connectorPhrases(log string) DeploymentPhrases {
	return DeploymentPhrases{
		LogLocation:        log,
		WhatToRestart:      "the connector",
		WhatToRestartShort: "the connector",
		WhatToUpgrade:      "the Connect workers",
	}
}

func DeploymentPhrasesFor(f *flow.Flow) DeploymentPhrases { return deploymentOf(f).DeploymentPhrases }

func (w DeploymentPhrases) appliesByItself() bool { return w.ApplyConfigHint == "" }

var deployments = map[mm2.DeploymentMode]*deployment{
	mm2.ModeDedicated: {
		DeploymentPhrases: DeploymentPhrases{
			LogLocation:        "MirrorMaker 2's log",
			WhatToRestart:      "MirrorMaker 2",
			WhatToRestartShort: "it",
			WhatToUpgrade:      "MirrorMaker 2",
			ApplyConfigHint:    ", then restart MirrorMaker 2",
		},
		set:                 setInFile,
		restart:             restartProcess,
		stop:                stopProcess,
		start:               startProcess,
		resume:              resumeProcess,
		upgrade:             upgradeProcess,
		deleteSourceOffsets: deleteOffsetsByTombstone,
	},
	mm2.ModeConnect: {
		DeploymentPhrases:   connectorPhrases("the workers' log"),
		set:                 setByREST,
		restart:             restartByREST,
		stop:                stopByREST,
		start:               startByREST,
		resume:              resumeByREST,
		upgrade:             upgradeWorkers,
		deleteSourceOffsets: deleteOffsetsByREST,
	},
	mm2.ModeMSKConnect: {
		DeploymentPhrases:   connectorPhrases("the connector's log"),
		set:                 setByMSK,
		restart:             restartByMSK,
		stop:                stopByMSK,
		start:               startByMSK,
		resume:              resumeByMSK,
		upgrade:             upgradeByMSK,
		deleteSourceOffsets: deleteOffsetsByTombstone,
	},
	mm2.ModeStrimzi: {
		DeploymentPhrases:   connectorPhrases("the pod logs"),
		set:                 setInResource,
		restart:             restartByOperator,
		stop:                stopByOperator,
		start:               startByOperator,
		resume:              resumeByOperator,
		upgrade:             upgradeInResource,
		deleteSourceOffsets: deleteOffsetsByTombstone,
		aclNote:             " If the principal is a KafkaUser, add the ACL to its spec.authorization.acls instead: the User Operator removes ACLs that it does not manage.",
		topicNote:           " If the topic is a KafkaTopic, change that resource instead: the Topic Operator reverts other changes.",
	},
}

// DeploymentMode returns the flow's deployment mode. It assumes dedicated mode if mm2doctor was given only bootstrap servers.
func DeploymentMode(f *flow.Flow) mm2.DeploymentMode {
	if f == nil || deployments[f.Mode] == nil {
		return mm2.ModeDedicated
	}
	return f.Mode
}

func deploymentOf(f *flow.Flow) *deployment { return deployments[DeploymentMode(f)] }

// undoText returns instructions for restoring the current values of settings, or "" if a value is unknown.
func undoText(f *flow.Flow, connector string, values finding.NamedValues) string {
	var out []string
	for _, v := range values {
		e, st := f.Setting(connector, v.Name).Get()
		what := "it"
		if len(values) > 1 {
			what = v.Name
		}
		switch {
		case st == snapshot.Unknown:
			return ""
		case !e.Default && e.Value != "":
			out = append(out, fmt.Sprintf("set %s back to %q", what, e.Value))
		case len(values) > 1:
			out = append(out, "remove "+what)
		default:
			out = append(out, "remove the setting")
		}
	}
	return strings.Join(out, ", ")
}

func connectorNames(f *flow.Flow, connectors []string) []string {
	out := make([]string, 0, len(connectors))
	for _, c := range connectors {
		if c == flow.WorkerComponent {
			out = append(out, "all connectors of the worker")
			continue
		}
		out = append(out, f.ConnectorName(c))
	}
	return out
}

// The following steps are for dedicated mode, where all connectors share one process and one properties file.

func restartProcess(*flow.Flow, []string) []finding.FixStep {
	return []finding.FixStep{{Text: "restart MirrorMaker 2", Interrupts: []string{"replication of all flows in that process, during the restart"}}}
}

func stopProcess(*flow.Flow, []string) []finding.FixStep {
	return []finding.FixStep{{
		Text:       "stop MirrorMaker 2",
		Interrupts: []string{"replication of all flows in that process"},
		Undo:       "start it again",
	}}
}

func startProcess(*flow.Flow, []string) []finding.FixStep {
	return []finding.FixStep{{Text: "start MirrorMaker 2"}}
}

func upgradeProcess(_ *flow.Flow, to mm2.Version) finding.FixStep {
	return finding.FixStep{Text: "upgrade MirrorMaker 2 to " + to.String() + " or newer", Interrupts: []string{"replication of all flows in that process, during the restart"}}
}

// resumeProcess writes the connector's target state directly to the config topic, because dedicated mode has no REST API. A restart would
// not clear a pause stored there. state.v2 was added in 3.5 (KIP-875).
func resumeProcess(f *flow.Flow, connector string) []finding.FixStep {
	record := "target-state-" + connector + `|{"state":"STARTED","state.v2":"STARTED"}`
	return []finding.FixStep{{
		Text:    "resume the connector by writing a record to the worker's config topic, because dedicated mode has no REST API; a restart alone does not resume it",
		Undo:    "write the same record with PAUSED instead of STARTED",
		Command: "echo " + finding.ShellQuote(record) + " | kafka-console-producer.sh --bootstrap-server " + BootstrapArgsWithConfigFlag(f.Dst, "--producer.config") + " --topic " + finding.ShellQuote(WorkerStorageTopic(f, "config")) + " --property parse.key=true --property 'key.separator=|'",
	}}
}

// setInFile returns a step that adds settings to mm2.properties. Connector settings get the prefix "source->target.", which has the highest
// precedence; worker settings get the target's alias.
func setInFile(f *flow.Flow, on []string, values finding.NamedValues) []finding.FixStep {
	step := finding.FixStep{Text: "set it for the flow", File: PropertiesFilePath(f), Undo: undoText(f, on[0], values)}
	prefix := f.Name()
	if len(on) == 1 && on[0] == flow.WorkerComponent {
		step.Text, prefix = "set it for the worker of all flows into "+f.Target, f.Target
	}
	for _, v := range values {
		step.Properties = append(step.Properties, snapshot.NameValue{Name: prefix + "." + v.Name, Value: EscapePropertyValue(v.Value)})
	}
	return []finding.FixStep{step}
}

func PropertiesFilePath(f *flow.Flow) string { return cmp.Or(f.File, "mm2.properties") }

func EscapePropertyValue(value any) string { return strings.ReplaceAll(fmt.Sprint(value), `\`, `\\`) }

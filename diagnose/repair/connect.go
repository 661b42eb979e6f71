package repair

import (
	"cmp"
	"fmt"
	"net/url"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ShellQuotedConnectorURL returns the URL of a connector's REST resource. The name is escaped, because newer workers
// (Jetty 12) answer 400 to the ">" in a name such as a->b.MirrorSourceConnector.
func ShellQuotedConnectorURL(f *flow.Flow, class, path string) string {
	name := url.PathEscape(f.ConnectorName(class))
	return finding.ShellQuote(cmp.Or(f.ConnectURL, "http://CONNECT:8083") + "/connectors/" + name + path)
}

// workerAtLeast reports whether the Connect worker has at least the given version. If the worker's version is unknown, as with Strimzi, the
// MirrorMaker 2 version is used.
func workerAtLeast(f *flow.Flow, major, minor int) (yes, known bool) {
	v, err := mm2.ParseVersion(f.WorkerVersion)
	if f.WorkerVersion == "" || err != nil {
		v = f.PossibleReleases().Version
	}
	return !v.IsZero() && v.AtLeast(major, minor, 0), !v.IsZero()
}

func stepPerConnector(connectors []string, step func(connector string) finding.FixStep) []finding.FixStep {
	out := make([]finding.FixStep, len(connectors))
	for i, c := range connectors {
		out[i] = step(c)
	}
	return out
}

// restartByREST restarts connectors with their tasks: in one call since Connect 3.0 (KIP-745), task by task before that.
func restartByREST(f *flow.Flow, connectors []string) []finding.FixStep {
	return stepPerConnector(connectors, func(c string) finding.FixStep {
		st := finding.FixStep{
			Text:       "restart the connector and its tasks",
			Interrupts: connectorNames(f, []string{c}),
			Command:    "curl -fsS -X POST " + ShellQuotedConnectorURL(f, c, "/restart?includeTasks=true"),
		}
		if yes, known := workerAtLeast(f, 3, 0); yes || !known {
			return st
		}
		st.Command = "curl -fsS -X POST " + ShellQuotedConnectorURL(f, c, "/restart")
		for _, t := range f.Tasks().ValueOr(nil) {
			if t.Connector == c && t.Task >= 0 {
				st.Command += " && curl -fsS -X POST " + ShellQuotedConnectorURL(f, c, fmt.Sprintf("/tasks/%d/restart", t.Task))
			}
		}
		return st
	})
}

// stopByREST stops connectors with PUT /stop (Connect 3.5+, KIP-875), or saves and deletes them on older workers. Pausing is not enough: a
// paused checkpoint task keeps committing group offsets.
func stopByREST(f *flow.Flow, connectors []string) []finding.FixStep {
	return stepPerConnector(connectors, func(c string) finding.FixStep {
		st := finding.FixStep{
			Text:       "stop the connector and wait until its status is STOPPED",
			Interrupts: connectorNames(f, []string{c}),
			Undo:       "resume it",
			Command:    "curl -fsS -X PUT " + ShellQuotedConnectorURL(f, c, "/stop"),
		}
		yes, known := workerAtLeast(f, 3, 5)
		switch {
		case !known:
			st.Text += " (requires Connect 3.5 or newer; older versions return 404 or 405: in that case save its configuration with GET /config and delete it; pausing is not enough)"
		case yes: // PUT /stop returns before the tasks have stopped, so poll until they are gone
			st.Command += " && for i in $(seq 60); do sleep 1; curl -fsS " + ShellQuotedConnectorURL(f, c, "/status") + ` | grep -q '"tasks":\[]' && break; done`
		default:
			st.Text = "save the connector's configuration and delete the connector: Connect before 3.5 cannot stop connectors, and a paused task keeps committing group offsets"
			st.Command = "curl -fsS " + ShellQuotedConnectorURL(f, c, "/config") + " > " + backupFile(c) + " && curl -fsS -X DELETE " + ShellQuotedConnectorURL(f, c, "")
			st.Undo = "recreate it from " + backupFile(c)
		}
		return st
	})
}

func backupFile(connector string) string { return connector + ".json" }

func startByREST(f *flow.Flow, connectors []string) []finding.FixStep {
	return stepPerConnector(connectors, func(c string) finding.FixStep {
		if yes, known := workerAtLeast(f, 3, 5); known && !yes {
			return finding.FixStep{Text: "recreate the connector", Command: "curl -fsS -X PUT -H 'Content-Type: application/json' -d @" + backupFile(c) + " " + ShellQuotedConnectorURL(f, c, "/config")}
		}
		return resumeByREST(f, c)[0]
	})
}

func resumeByREST(f *flow.Flow, connector string) []finding.FixStep {
	return []finding.FixStep{{Text: "resume the connector", Command: "curl -fsS -X PUT " + ShellQuotedConnectorURL(f, connector, "/resume")}}
}

func upgradeWorkers(_ *flow.Flow, to mm2.Version) finding.FixStep {
	return finding.FixStep{Text: "upgrade the Connect workers to " + to.String() + " or newer, one at a time", Interrupts: []string{"each worker's tasks while it restarts"}}
}

// setByREST changes settings with PATCH /config (Connect 3.8+, KIP-477), or with GET and PUT on older workers.
func setByREST(f *flow.Flow, on []string, values finding.NamedValues) []finding.FixStep {
	asMap := map[string]string{}
	for _, v := range values {
		asMap[v.Name] = fmt.Sprint(v.Value)
	}
	change := finding.JSONText(asMap)
	return stepPerConnector(on, func(c string) finding.FixStep {
		if c == flow.WorkerComponent {
			return finding.FixStep{
				Text:       "set it in the properties file of every Connect worker, then restart the workers one at a time",
				File:       "properties file of each worker",
				Properties: values,
				Interrupts: []string{"each worker's tasks while it restarts"},
				Undo:       undoText(f, c, values),
			}
		}
		st := finding.FixStep{
			Text:       "set it in the configuration of " + f.ConnectorName(c),
			Properties: values,
			Interrupts: []string{"the connector while it restarts automatically"},
			Undo:       undoText(f, c, values),
		}
		if st.File = fileOf(f, c); st.File != "" {
			st.Text += ", and in its file"
		}
		if yes, _ := workerAtLeast(f, 3, 8); yes {
			st.Command = "curl -fsS -X PATCH -H 'Content-Type: application/json' -d " + finding.ShellQuote(change) + " " + ShellQuotedConnectorURL(f, c, "/config")
		} else {
			st.Command = "curl -fsS " + ShellQuotedConnectorURL(f, c, "/config") + " | jq " + finding.ShellQuote(". + "+change) + " | curl -fsS -X PUT -H 'Content-Type: application/json' -d @- " + ShellQuotedConnectorURL(f, c, "/config")
		}
		return st
	})
}

// fileOf returns the file that defines a connector. A REST change must also be made there, or resubmitting the file would undo it.
func fileOf(f *flow.Flow, connector string) string {
	for _, e := range flow.ConnectorConfig(f.Settings().Configured, connector) {
		if e.File != "" {
			return e.File
		}
	}
	return ""
}

// MSKConnectorARNFlag returns the AWS CLI's --connector-arn argument for a connector. MSK Connect does not expose the Connect REST API.
func MSKConnectorARNFlag(f *flow.Flow, connector string) string {
	return `--connector-arn "$(aws kafkaconnect list-connectors --connector-name-prefix ` + finding.ShellQuote(f.ConnectorName(connector)) + ` --query 'connectors[0].connectorArn' --output text)"`
}

func restartByMSK(f *flow.Flow, connectors []string) []finding.FixStep {
	return stepPerConnector(connectors, func(c string) finding.FixStep {
		return finding.FixStep{
			Text:       "restart the connector and its tasks",
			Interrupts: connectorNames(f, []string{c}),
			Command:    "aws kafkaconnect restart-connector " + MSKConnectorARNFlag(f, c),
		}
	})
}

func resumeByMSK(f *flow.Flow, connector string) []finding.FixStep {
	return restartByMSK(f, []string{connector})
}

func stopByMSK(f *flow.Flow, connectors []string) []finding.FixStep {
	return stepPerConnector(connectors, func(c string) finding.FixStep {
		return finding.FixStep{
			Text:       "save the connector's description, then delete the connector: MSK Connect cannot stop connectors",
			Interrupts: connectorNames(f, []string{c}),
			Undo:       "recreate it from " + backupFile(c),
			Command:    "aws kafkaconnect describe-connector " + MSKConnectorARNFlag(f, c) + " > " + backupFile(c) + " && aws kafkaconnect delete-connector " + MSKConnectorARNFlag(f, c),
		}
	})
}

func startByMSK(f *flow.Flow, connectors []string) []finding.FixStep {
	return stepPerConnector(connectors, func(c string) finding.FixStep { return finding.FixStep(RecreateMSKConnectorStep(f, c, "")) })
}

// RecreateMSKConnectorStep returns a step that recreates a deleted MSK Connect connector from its saved description.
func RecreateMSKConnectorStep(f *flow.Flow, connector, with string) ManualStep {
	return ManualStep{Text: "recreate " + f.ConnectorName(connector) + " with the settings in " + backupFile(connector) + with + " (aws kafkaconnect create-connector)"}
}

func upgradeByMSK(f *flow.Flow, to mm2.Version) finding.FixStep {
	return finding.FixStep{Text: "upgrade the Connect workers to " + to.String() + " or newer: recreate the connectors with that kafkaConnectVersion", Interrupts: connectorNames(f, flow.SourceAndCheckpointConnectors)}
}

func setByMSK(f *flow.Flow, on []string, values finding.NamedValues) []finding.FixStep {
	return stepPerConnector(on, func(c string) finding.FixStep {
		text := "set it in the configuration of " + f.ConnectorName(c) + " (aws kafkaconnect update-connector takes the complete configuration; if the update is rejected, delete and recreate the connector)"
		if c == flow.WorkerComponent {
			text = "set it in a new worker configuration and recreate the connectors with it: MSK Connect cannot change the worker configuration of an existing connector"
		}
		return finding.FixStep{Text: text, Properties: values, Interrupts: connectorNames(f, []string{c}), Undo: undoText(f, c, values)}
	})
}

package session

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
)

func logsOf(texts []assemble.LabeledFile) (out []*logs.FileSummary) {
	for _, t := range texts {
		if t.Log != nil {
			out = append(out, t.Log)
		}
	}
	return out
}

// isOffline reports whether the snapshot is built from files alone. Addresses found in pasted text are never dialled.
func (o *Config) isOffline(inputs *input.LoadedFiles) bool {
	hasAddresses := len(o.Source)+len(o.Target)+len(o.ConnectURL) > 0
	hasOnlyEvidence := !inputs.HasConfiguration() && (inputs.HasKafkaToolOutput() || hasTroubleInLog(inputs))
	return o.Offline || inputs.ConfiguredByPaste || !hasAddresses && hasOnlyEvidence
}

func hasTroubleInLog(inputs *input.LoadedFiles) bool {
	hasTrouble := func(log *logs.FileSummary) bool { return len(log.Problems)+len(log.Errors) > 0 }
	return slices.ContainsFunc(logsOf(inputs.Pasted), hasTrouble)
}

// snapshotFromPasted builds a snapshot from pasted text and logs, without connecting to any cluster.
func (o *Config) snapshotFromPasted(inputs *input.LoadedFiles) (*snapshot.Snapshot, error) {
	holdsFacts := func(t assemble.LabeledFile) bool { return len(t.Outputs)+len(t.Documents) > 0 || t.Log != nil }
	if len(inputs.Pasted) > 0 && !inputs.HasConfiguration() && !slices.ContainsFunc(inputs.Pasted, holdsFacts) {
		return nil, problem.Usagef("%s: no log line, configuration or output of Kafka's tools was found in it; mm2doctor explain inputs lists what "+
			"can be read, and mm2doctor explain WORDS searches by symptom", inputs.Pasted[0].File)
	}
	if len(inputs.Pasted) == 0 {
		return nil, problem.Usagef("--offline needs a snapshot from mm2doctor capture, a log, or output of Kafka's tools, but none was given; " +
			"mm2doctor explain inputs lists the commands, and mm2doctor check checks a configuration on its own")
	}
	now := o.Now().UnixMilli()
	s := &snapshot.Snapshot{SchemaVersion: snapshot.SchemaVersion, Tool: o.Tool, StartedAt: now, TakenAt: now, Scope: o.selectionFlags(inputs)}
	s.CollectedSettings = collected.RecordOfPaste()
	s.MM2Version, s.MM2VersionFrom = o.declaredVersion(inputs)
	if err := o.addFlowsAndClusters(s, inputs); err != nil || len(s.UnresolvedFlows) > 0 {
		return s, err
	}
	if err := assemble.BuildSnapshot(s, inputs.Pasted, inputs.Version); err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	addLogs(s, inputs.Pasted)
	if f := &s.Flows[0]; inputs.Version.IsZero() {
		inputs.Version = mm2.LowestApacheReleaseOf(cmp.Or(f.WorkerVersion, f.Log.ValueOr(snapshot.LogSummary{}).Version))
	}
	s.LintFindings = o.lintFiles(inputs)
	return s, nil
}

func (o *Config) addFlowsAndClusters(s *snapshot.Snapshot, inputs *input.LoadedFiles) error {
	servers := map[string]string{}
	if inputs.Deployment != nil {
		flows, unresolved, err := inputs.SelectedFlows()
		if unresolved != nil {
			s.UnresolvedFlows = []snapshot.UnresolvedFlow{*unresolved}
		}
		if len(flows) == 0 {
			return err
		}
		for _, f := range flows {
			s.Flows = append(s.Flows, o.flowFromConfig(inputs, f))
			s.Flows[len(s.Flows)-1].Principal = collect.Principals(inputs.Deployment, f)
		}
		s.UnselectedFlows = snapshot.AdjacentFlows(s.Flows, o.unselectedFlows(inputs, flows))
		for _, c := range inputs.Deployment.Clusters {
			entries, _ := inputs.Deployment.AdminClientSettings(c.Alias)
			at := slices.IndexFunc(entries, func(e conf.EffectiveSetting) bool { return e.Key == "bootstrap.servers" })
			if servers[c.Alias] = ""; at >= 0 {
				servers[c.Alias] = entries[at].Value
			}
		}
	} else {
		selected, others := flowsFromConnectors(inputs, inputs.Connectors)
		for _, f := range selected {
			f.FileConfig = connectorConfigsFromFiles(inputs, &f)
			s.Flows = append(s.Flows, f)
		}
		s.UnselectedFlows = snapshot.AdjacentFlows(s.Flows, others)
		for _, m := range inputs.Connectors {
			servers[m.SourceAlias()] = cmp.Or(servers[m.SourceAlias()], m.Properties["source.cluster.bootstrap.servers"])
			servers[m.TargetAlias()] = cmp.Or(servers[m.TargetAlias()], m.Properties["target.cluster.bootstrap.servers"])
		}
	}
	return o.addClusters(s, inputs, servers)
}

// addClusters adds the clusters to s. The first flow's source and target come first, with any addresses from --source and --target.
func (o *Config) addClusters(s *snapshot.Snapshot, inputs *input.LoadedFiles, servers map[string]string) error {
	var ends [2]string
	if len(s.Flows) > 0 {
		ends = [2]string{s.Flows[0].Source, s.Flows[0].Target}
	} else if len(inputs.Flows) > 0 {
		id := mm2.ParseFlowID(inputs.Flows[0])
		ends[0], ends[1] = id.Source, id.Target
	}
	if len(s.Flows) > 1 && len(o.Source)+len(o.Target) > 0 {
		return problem.Usagef("--source and --target with %s require a single flow: add --flow", inputs.MainFileName)
	}
	listed := func(alias string) []string {
		return strings.Fields(strings.ReplaceAll(secret.MaskLoginsOfServers(servers[alias]), ",", " "))
	}
	for i, flag := range []string{"--source", "--target"} {
		alias, given, err := input.ParseAddresses(flag, [][]string{o.Source, o.Target}[i])
		if err != nil {
			return err
		}
		s.Clusters = append(s.Clusters, snapshot.Cluster{Alias: cmp.Or(ends[i], alias), Bootstrap: append(given, listed(ends[i])...)})
	}
	for _, alias := range slices.Sorted(maps.Keys(servers)) {
		if !slices.Contains(ends[:], alias) {
			s.Clusters = append(s.Clusters, snapshot.Cluster{Alias: alias, Bootstrap: listed(alias)})
		}
	}
	return nil
}

// mergePasted supplements a snapshot with data from pasted text and logs. The snapshot's own data takes precedence.
func mergePasted(snap *snapshot.Snapshot, texts []assemble.LabeledFile) {
	texts = slices.Clone(texts)
	for i := range texts {
		own := *texts[i].ParsedFile // work on a copy, or each new snapshot would add its notes to the file again
		own.Notes = slices.Clone(own.Notes)
		texts[i].ParsedFile = &own
	}
	holdsFacts := func(t assemble.LabeledFile) bool { return len(t.Outputs)+len(t.Documents) > 0 }
	first := slices.IndexFunc(texts, func(t assemble.LabeledFile) bool { return holdsFacts(t) && !isConfigurationWithStatus(t) })
	if first < 0 {
		first = slices.IndexFunc(texts, holdsFacts)
	}
	if first >= 0 && len(snap.Flows) > 0 {
		pasted := &snapshot.Snapshot{Flows: slices.Clone(snap.Flows), Clusters: slices.Clone(snap.Clusters)}
		if err := assemble.BuildSnapshot(pasted, texts, mm2.LowestApacheReleaseOf(snap.MM2Version)); err != nil {
			texts[first].AddNote(1, "not used: "+err.Error())
		}
		added, differ := assemble.MergeIntoLive(snap, pasted)
		for _, note := range mergeNotes(texts[first], added, differ) {
			texts[first].AddNote(1, note)
		}
	}
	addLogs(snap, slices.DeleteFunc(texts, func(t assemble.LabeledFile) bool { return isConfigurationWithStatus(t) && len(t.Notes) == 0 }))
}

// isConfigurationWithStatus reports whether a file is a resource or a connector with its status, and nothing else.
func isConfigurationWithStatus(t assemble.LabeledFile) bool {
	return len(t.Documents) == 1 && t.Documents[0].IsConfig && len(t.Outputs) == 0 && t.Log == nil
}

// mergeNotes says what a file has added to the live data, and where the two differ.
func mergeNotes(t assemble.LabeledFile, added, differ []string) []string {
	switch {
	case t.IsLive: // the user's files come first, so the user pasted no output
		return nil
	case isConfigurationWithStatus(t) && len(added) == 0:
		return nil
	case isConfigurationWithStatus(t):
		return []string{"taken from the status in this file: " + strings.Join(added, ", ")}
	}
	note := "data from the live clusters takes precedence; add --offline to diagnose only the pasted output"
	if len(added) > 0 {
		note = "taken from the pasted output: " + strings.Join(added, ", ") + "; otherwise " + note
	}
	return append([]string{note}, differ...)
}

// addLogs attaches the relevant log messages to each flow, and records the list of input files in the snapshot.
func addLogs(snap *snapshot.Snapshot, texts []assemble.LabeledFile) {
	for i := range snap.Flows {
		f := &snap.Flows[i]
		if inputs, ok := logs.SummarizeForFlow(logsOf(texts), f.Name(), f.NamesOfConnectors()...); ok {
			f.Log = snapshot.KnownFact(inputs)
		}
		if at, none := logs.CheckpointConnectorFoundNoGroups(f.Log.ValueOr(snapshot.LogSummary{})); none && snap.PastedInputs.IsOffline() && f.AssignedGroups.Unknown() && !f.CheckpointSummary.Known() {
			f.AssignedGroups = snapshot.KnownFact(snapshot.AssignedGroups{Groups: []string{}, Time: at})
		}
	}
	for _, t := range texts {
		snap.PastedInputs = cmp.Or(snap.PastedInputs, &snapshot.PastedInputs{})
		snap.PastedInputs.Files = append(snap.PastedInputs.Files, t.ParsedFile.InputFile)
	}
}

package session

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// fromConnect derives the flows and clusters from connector configurations, read from the Connect REST API or JSON files.
func (o *Config) fromConnect(ctx context.Context, s *Session, inputs *input.LoadedFiles) error {
	ms := inputs.Connectors
	var worker collect.ConnectWorker
	if len(o.ConnectURL) > 0 {
		if err := o.surveyWorkers(ctx, s); err != nil {
			return err
		}
		err := s.survey.Err()
		worker, ms = s.survey.FirstWorker(), s.survey.Connectors()
		// The files and the clusters can show why a worker has not come as far as running connectors.
		hasAllFiles := len(inputs.Workers) == 1 && len(inputs.Connectors) > 0
		isSilent := collect.IsWorkerSilent(err)
		if isSilent || hasAllFiles {
			worker.URL = cmp.Or(worker.URL, strings.TrimRight(o.ConnectURL[0].WithoutLogin(), "/"))
		}
		// A diagnosis reports a silent worker. A command that writes must not go on with less than it was told to check.
		canGoOn := collect.IsTransientConnectError(err) || isSilent && o.AllowPasted
		switch runsNothing := err == nil && len(ms) == 0 || isSilent; {
		case hasAllFiles && runsNothing:
			ms = inputs.Connectors
		case err == nil:
		case canGoOn && len(inputs.Connectors) > 0:
			ms = inputs.Connectors
		case canGoOn && len(o.Source) > 0 && len(o.Target) > 0:
			return o.inferConnectFlows(ctx, s, inputs, worker)
		case len(inputs.Workers) == 1 && isSilent:
			return problem.Errorf(problem.Incomplete, "%w. To find out why it does not start, add the connectors' JSON", err)
		case canGoOn:
			return problem.Errorf(problem.Incomplete, "%w. For a report without it, add the connectors' JSON, or --source and --target "+
				"with the bootstrap servers of the flow's two clusters, also if its source is lost", err)
		default:
			return problem.Wrap(problem.Incomplete, err)
		}
	}
	if o.Linter != nil && len(inputs.Configs) == len(inputs.Workers) {
		s.lintFindings = snapshot.KnownFact(o.lintConnectors(s, inputs, ms, worker))
	}
	r := &s.Request
	if r.Flows, r.UnselectedFlows = flowsFromConnectors(inputs, ms); len(r.Flows) == 0 {
		p, err := explainMissingFlows(inputs, ms, worker)
		r.UnresolvedFlows = []snapshot.UnresolvedFlow{p}
		return err
	}
	for _, flows := range [][]snapshot.Flow{r.Flows, r.UnselectedFlows} {
		for i := range flows {
			o.describeWorker(s, &flows[i], worker)
			addSettingsFromFiles(&flows[i], inputs, ms, worker)
		}
	}
	return o.openConnectorClusters(s, inputs, ms)
}

// addSettingsFromFiles adds what the connectors' JSON and the worker's properties say. Of several Connect clusters, the
// latter are taken to describe the first.
func addSettingsFromFiles(f *snapshot.Flow, inputs *input.LoadedFiles, ms []collect.MirrorConnector, first collect.ConnectWorker) {
	isInFiles := slices.ContainsFunc(inputs.Connectors, func(m collect.MirrorConnector) bool { return m.FlowName() == f.Name() })
	isOnFirst := f.ConnectURL == first.URL
	hasWorkerFile := isOnFirst && len(inputs.Workers) == 1
	if isInFiles || hasWorkerFile || isOnFirst && len(inputs.Connectors) > 0 {
		f.FileConfig = connectorConfigsFromFiles(inputs, f)
	}
	if hasWorkerFile {
		f.Workers = []snapshot.Worker{collect.WorkerFromFile(inputs.Workers[0].Name, inputs.Workers[0].Bytes, f, ms)}
	}
}

// openConnectorClusters opens the clusters of the selected flows.
func (o *Config) openConnectorClusters(s *Session, inputs *input.LoadedFiles, ms []collect.MirrorConnector) error {
	clusters := map[string]bool{}
	for i, f := range s.Request.Flows {
		for _, end := range []struct {
			alias, prefix, flag string
			given               []string
		}{{f.Source, "source.cluster.", "--source", o.Source}, {f.Target, "target.cluster.", "--target", o.Target}} {
			if clusters[end.alias] {
				continue
			}
			clusters[end.alias] = true
			file := o.clientFileOf(end.alias, s.Request.Flows)
			if isSameSide := file.flag == end.flag+"-config"; !isSameSide && len(o.Source)+len(o.Target) > 0 {
				return problem.Usagef("--source and --target are ambiguous, since a return flow makes %q both a source and a "+
					"target; name their direction with --flow SOURCE:TARGET", end.alias)
			}
			cl, err := o.openConnectorCluster(s, inputs, ms, f, end.alias, end.prefix, end.flag, file.path, end.given)
			if err != nil {
				return err
			}
			s.Request.Clusters = append(s.Request.Clusters, cl)
		}
		for _, m := range ms {
			if m.Class == conf.SourceConnector.String() && m.Name == f.SourceConnector {
				s.addOddClients(&s.Request.Flows[i], m.Properties, nil)
			}
		}
	}
	return nil
}

// inferConnectFlows infers the flows from topic names when the Connect worker cannot list its connectors. The flows
// keep the worker's URL, and each snapshot asks the worker again.
func (o *Config) inferConnectFlows(ctx context.Context, s *Session, inputs *input.LoadedFiles, w collect.ConnectWorker) error {
	err := o.fromAddresses(ctx, s, inputs)
	for i := range s.Request.Flows {
		f := &s.Request.Flows[i]
		if f.FoundWorker.Exists() { // its source is lost too, and the target has the worker's topics
			s.Request.Connect, s.Request.ConnectByFlow = nil, nil
			o.note(s.survey.Err().Error())
			continue
		}
		f.Mode = mm2.ModeConnect
		o.describeWorker(s, f, w)
	}
	if err == nil && len(s.Request.Flows) == 0 { // the report mentions a worker only with its flows
		o.note(s.survey.Err().Error())
	}
	return err
}

func connectorConfigsFromFiles(inputs *input.LoadedFiles, f *snapshot.Flow) snapshot.Fact[snapshot.ConnectorConfigs] {
	cs := collect.ConfigsFromConnectorFiles(f, inputs.Connectors, inputs.Version)
	cs.Enabled = true
	if len(inputs.Workers) == 1 { // with several worker files, it is unknown which one runs the flow
		cs.Worker = collect.WorkerSettings(inputs.Workers[0].Name, inputs.Workers[0].Bytes)
	}
	return snapshot.KnownFact(cs)
}

// flowsFromConnectors returns the flows that the connectors define: those that --flow selects, and the others.
func flowsFromConnectors(inputs *input.LoadedFiles, ms []collect.MirrorConnector) (selected, others []snapshot.Flow) {
	for _, m := range ms {
		name := m.FlowName()
		if name == "" || hasFlow(selected, name) || hasFlow(others, name) {
			continue
		}
		f := collect.FlowFromConnectors(m.SourceAlias(), m.TargetAlias(), ms, inputs.Version)
		f.File = inputs.MainFileName
		if len(inputs.Flows) == 0 || slices.Contains(inputs.Flows, name) {
			selected = append(selected, f)
		} else {
			others = append(others, f)
		}
	}
	return selected, others
}

// explainMissingFlows explains why the connectors define no flow. It returns a usage error if --flow matches no connector, and otherwise an
// UnresolvedFlow for the report.
func explainMissingFlows(inputs *input.LoadedFiles, ms []collect.MirrorConnector, w collect.ConnectWorker) (snapshot.UnresolvedFlow, error) {
	where := "the given JSON"
	if w.URL != "" {
		where = "the Connect cluster at " + w.URL
	}
	if len(ms) == 0 || len(inputs.Flows) == 0 {
		return snapshot.UnresolvedFlow{
			Code:  int(codes.FlowNotFound),
			Slug:  slugs.FlowNotFound,
			Mode:  mm2.ModeConnect,
			Cause: where + " has no MirrorMaker 2 connector",
			Fix:   "Specify the Connect cluster that runs MirrorSourceConnector and MirrorCheckpointConnector.",
		}, nil
	}
	names := lists.Map(ms, func(m collect.MirrorConnector) string { return m.SourceAlias() + "->" + m.TargetAlias() })
	return snapshot.UnresolvedFlow{}, input.NewUnknownFlowError(strings.Join(inputs.Flows, ", "), where, names)
}

// openConnectorCluster opens a flow's source or target with the connectors' source.cluster.* or target.cluster.* settings.
func (o *Config) openConnectorCluster(s *Session, inputs *input.LoadedFiles, ms []collect.MirrorConnector, f snapshot.Flow, alias, prefix, flag, config string, given []string) (collect.Cluster, error) {
	_, addrs, err := input.ParseAddresses(flag, given)
	if err != nil {
		return collect.Cluster{}, err
	}
	var writtenKey func(string) string
	if len(addrs) == 0 {
		writtenKey = func(key string) string { return prefix + key }
	}
	var props []security.Property
	for _, m := range withMalformedLoginsLast(withSourceConnectorsFirst(ms), prefix) {
		if m.SourceAlias() != f.Source || m.TargetAlias() != f.Target {
			continue
		}
		for k, v := range m.Properties {
			key, ok := strings.CutPrefix(k, prefix)
			switch {
			case !ok:
			case key == "bootstrap.servers" && len(addrs) == 0:
				if v, err = o.Secrets.ResolvePlaceholders(security.Property{Key: k, Value: v}); err == nil {
					addrs, err = input.ParseBootstrapServers(v)
				}
				if err != nil {
					return collect.Cluster{}, problem.Usagef("%sbootstrap.servers of %s: %v", prefix, f.Name(), err)
				}
			default:
				props = append(props, security.Property{Key: key, Value: v, Origin: "connector " + m.Name + ", " + k})
			}
		}
		if len(addrs) > 0 {
			break
		}
	}
	if len(addrs) == 0 {
		return collect.Cluster{}, problem.Usagef("no connector of %s has %sbootstrap.servers; specify the address with %s HOST:PORT", f.Name(), prefix, flag)
	}
	cluster, err := o.openCluster(s, inputs, alias, addrs, mm2Client{props, writtenKey}, config)
	if failure := malformedLoginFailure(alias, props, err); failure != nil && config == "" && o.AllowPasted {
		return collect.Cluster{Alias: alias, Bootstrap: addrs, UsesMM2Credentials: true,
			Client: wire.NewLostClient(alias), ConnectFailure: failure}, nil
	}
	return cluster, err
}

// withSourceConnectorsFirst lets the connectors that replicate the records say where a flow's clusters are.
func withSourceConnectorsFirst(ms []collect.MirrorConnector) []collect.MirrorConnector {
	isSource := func(m collect.MirrorConnector) bool { return m.Class == conf.SourceConnector.String() }
	isOther := func(m collect.MirrorConnector) bool { return !isSource(m) }
	return append(slices.DeleteFunc(slices.Clone(ms), isOther), slices.DeleteFunc(slices.Clone(ms), isSource)...)
}

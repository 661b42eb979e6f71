package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// surveyWorkers asks the workers of --connect-url which flows they run. It fails only if the flags are invalid.
func (o *Config) surveyWorkers(ctx context.Context, s *Session) (err error) {
	if s.Request.Connect, err = o.newConnectClient(); err != nil {
		return err
	}
	ctx, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	s.survey = s.Request.Connect.Survey(ctx).WithSilentClusters(o.EarlierSurvey)
	s.Request.ConnectByFlow = map[string]*collect.ConnectClient{}
	for _, m := range s.survey.Connectors() {
		if cluster, isFound := s.survey.ClusterOf(m.FlowName()); isFound {
			s.Request.ConnectByFlow[m.FlowName()] = cluster.Client
		}
	}
	if s.survey.Err() == nil {
		for _, failure := range s.survey.Failures {
			if isUncreatedReturnWorker(s, failure) {
				continue
			}
			o.note("a flow that runs only on this worker's Connect cluster is not known: " + failure.Err.Error())
		}
	}
	return nil
}

// isUncreatedReturnWorker reports whether a URL has failed because it names the Service of a KafkaMirrorMaker2 that only a
// failback will create. Once the input has that resource, a failure is news.
func isUncreatedReturnWorker(s *Session, failure collect.WorkerFailure) bool {
	lookup, isLookup := errors.AsType[*net.DNSError](failure.Err)
	if !isLookup || !lookup.IsNotFound {
		return false
	}
	resource, _, isStrimzi := strings.Cut(lookup.Name, "-mirrormaker2-api")
	isKnown := func(f snapshot.Flow) bool { return f.Resource != nil && f.Resource.Name == resource }
	return isStrimzi && strings.HasSuffix(resource, mm2.ReturnName("")) && !slices.ContainsFunc(s.AllFlows(), isKnown)
}

// Survey returns what the Connect workers ran when the session was opened.
func (s *Session) Survey() collect.ConnectSurvey { return s.survey }

// describeWorker records in a flow where its connectors run. fallback stands in if no worker has listed them.
func (o *Config) describeWorker(s *Session, f *snapshot.Flow, fallback collect.ConnectWorker) {
	cluster, _ := s.survey.ClusterOf(f.Name())
	w := cmp.Or(cluster.Worker, fallback)
	f.ConnectURL, f.WorkerVersion, f.WorkerCluster, f.ConnectAccess = w.URL, w.Version, w.ClusterID, o.connectAccess(w)
}

// addWorkersOfResources completes Strimzi resources with what the workers of --connect-url run. An exported resource does
// not show a return flow that was created later, but that flow's worker does.
func (o *Config) addWorkersOfResources(ctx context.Context, s *Session, inputs *input.LoadedFiles) error {
	if err := o.surveyWorkers(ctx, s); err != nil {
		return err
	}
	known := s.AllFlows()
	for _, f := range known {
		_, isFound := s.survey.ClusterOf(f.Name())
		isOnOtherWorker := len(s.survey.Connectors()) > 0 || hasFlow(s.oppositeFlows, f.Name())
		if !isFound && isOnOtherWorker {
			s.Request.ConnectByFlow[f.Name()] = nil // its worker's topics are read instead
		}
	}
	selected, others := flowsFromConnectors(inputs, s.survey.Connectors())
	for _, f := range slices.Concat(selected, others) {
		if hasFlow(known, f.Name()) || inputs.FindStrimziFlow(f.Name()) != nil {
			continue
		}
		f.File = ""
		o.describeWorker(s, &f, collect.ConnectWorker{})
		s.Request.UnselectedFlows = append(s.Request.UnselectedFlows, f)
		if isOpposite := hasFlow(s.Request.Flows, mm2.ParseFlowID(f.Name()).Reversed().String()); isOpposite {
			s.oppositeFlows = append(s.oppositeFlows, f)
		}
		o.note(fmt.Sprintf("the Connect worker at %s runs %s, which %s lacks; add its KafkaMirrorMaker2 resource to the input, "+
			"since the operator reverts a fix that is made through the REST API", f.ConnectURL, f.Name(), inputs.MainFileName))
	}
	return nil
}

// haveConnectorsChanged reports whether a worker has a new or changed connector, or has removed a return flow. Any other
// flow that is gone stays in the session, so that its absence is reported.
func (s *Session) haveConnectorsChanged(ctx context.Context) bool {
	if s.Request.Connect == nil {
		return false
	}
	now := s.Request.Connect.Survey(ctx).WithSilentClusters(s.survey)
	before := s.survey.Connectors()
	isNew := func(m collect.MirrorConnector) bool {
		return !slices.ContainsFunc(before, func(old collect.MirrorConnector) bool { return maps.Equal(old.Properties, m.Properties) })
	}
	isRemovedReturnFlow := func(f *flow.Flow) bool {
		_, wasRun := s.survey.ClusterOf(f.Name())
		_, isRun := now.ClusterOf(f.Name())
		return wasRun && !isRun && f.ReverseFlow() != nil && standing.PairOf(f).Return != tristate.No
	}
	configured := flow.NewModel(&snapshot.Snapshot{Flows: s.AllFlows()}).Flows
	return slices.ContainsFunc(now.Connectors(), isNew) || slices.ContainsFunc(configured, isRemovedReturnFlow)
}

func (o *Config) connectAccess(w collect.ConnectWorker) snapshot.ConnectAccess {
	usesTLS := strings.HasPrefix(strings.ToLower(w.URL), "https:")
	return snapshot.ConnectAccess{NeedsLogin: w.HasLogin, NeedsTLSSettings: usesTLS && o.ConnectTLSFile != ""}
}

func (o *Config) newConnectClient() (*collect.ConnectClient, error) {
	hc, err := o.newConnectHTTPClient()
	if err != nil {
		return nil, err
	}
	return &collect.ConnectClient{URLs: o.ConnectURL, HTTP: hc}, nil
}

// newConnectHTTPClient validates the --connect-url values and returns an HTTP client that uses --connect-config and --timeout.
func (o *Config) newConnectHTTPClient() (*http.Client, error) {
	for _, worker := range o.ConnectURL {
		u, err := url.Parse(worker.WithoutLogin())
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return nil, problem.Usagef("--connect-url: not a valid Connect worker URL; use http://HOST:8083 or https://HOST:8443")
		}
	}
	timeout := min(o.Timeout, collect.RESTTimeout)
	if o.ConnectTLSFile == "" {
		return &http.Client{Timeout: timeout}, nil
	}
	props, err := readClientProperties(o.ConnectTLSFile)
	if err != nil {
		return nil, err
	}
	cfg, err := security.TLSConfigFromProperties(props, o.Secrets)
	if err != nil {
		return nil, problem.Usagef("--connect-config: %w", err)
	}
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.TLSClientConfig = cfg
	return &http.Client{Transport: t, Timeout: timeout}, nil
}

package collect

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const RESTTimeout = 15 * time.Second

// ConnectClient is a client for the REST API of one Kafka Connect cluster. The worker URLs are tried in order.
type ConnectClient struct {
	URLs []secret.URL
	HTTP *http.Client // if nil, a client with RESTTimeout and the system's CA certificates is used

	unidentified   []secret.URL // those of URLs that may belong to another Connect cluster
	kafkaClusterID string       // by which a worker of this cluster is recognized

	mu           sync.Mutex    // guards the fields below, since flows are read concurrently
	waited       time.Duration // retry time used so far
	lastGoodURL  secret.URL    // tried first, so that a hanging worker times out only once
	herderHungAt time.Time     // zero once it has answered again
	allHungAt    time.Time     // when no worker answered the survey in time; likewise
}

// ConnectWorker is a worker's response to GET /.
type ConnectWorker struct {
	URL       string `json:"-"` // without credentials
	HasLogin  bool   `json:"-"` // the URL was given with a user
	Version   string `json:"version"`
	ClusterID string `json:"kafka_cluster_id"` // the worker's Kafka cluster, which should be the flow's target
}

// MirrorConnector is one MirrorMaker 2 connector's configuration and status. Properties may contain secrets.
type MirrorConnector struct {
	Name       string
	Class      string // without the Java package, such as MirrorSourceConnector
	Properties map[string]string
	Status     []snapshot.TaskStatus
	Groups     []string                                  // groups assigned to the checkpoint tasks, sorted
	Partitions snapshot.Fact[[]snapshot.TopicPartitions] // partitions assigned to the source tasks
	TaskCount  int
	// StatusUnknown is set if Status could not be read, and TasksUnknown if Groups and TaskCount could not be read.
	StatusUnknown, TasksUnknown *snapshot.UnknownReason
	PropertyPositions           map[string]FilePosition // file position of each property, if read from a file
	IsMSKConnect                bool                    // run by MSK Connect, which does not expose the Connect REST API
	ARN                         string                  // set if the connector was read from MSK Connect's description of it

	task map[string]string // the settings of one task of a running connector
	// configuredAt and assignedAt are when its settings and its groups last changed (ms). Only a config topic shows that.
	configuredAt, assignedAt int64
}

func (m MirrorConnector) SourceAlias() string { return m.Properties["source.cluster.alias"] }

// TargetAlias returns the alias of the target cluster. As in MirrorMaker 2, the default is "target".
func (m MirrorConnector) TargetAlias() string {
	return cmp.Or(m.Properties["target.cluster.alias"], "target")
}

// FlowName returns the flow that the connector defines, such as "a->b". A heartbeat connector defines none.
func (m MirrorConnector) FlowName() string {
	if m.Class == conf.HeartbeatConnector.String() || m.SourceAlias() == "" {
		return ""
	}
	return mm2.FlowID{Source: m.SourceAlias(), Target: m.TargetAlias()}.String()
}

// retryBudget returns how long all requests of one snapshot may together spend on retries: a third of the timeout, 5s by default.
func (c *ConnectClient) retryBudget() time.Duration { return c.client().Timeout / 3 }

// spendRetryBudget adds d to the retry time used, and reports whether the total is still within the budget.
func (c *ConnectClient) spendRetryBudget(d time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waited += d
	return c.waited <= c.retryBudget()
}

func (c *ConnectClient) client() *http.Client {
	return cmp.Or(c.HTTP, &http.Client{Timeout: RESTTimeout})
}

// transientStatuses are returned by a worker that is rebalancing (409), is starting or has not yet seen a connector (404), or is waiting
// for its leader (500), and by a proxy in front of it (502 to 504).
var transientStatuses = []int{http.StatusNotFound, http.StatusConflict, http.StatusInternalServerError, http.StatusBadGateway,
	http.StatusServiceUnavailable, http.StatusGatewayTimeout}

func IsTransientConnectError(err error) bool {
	var answer *httpError
	return errors.As(err, &answer) && slices.Contains(transientStatuses, answer.status)
}

// IsWorkerSilent reports whether a worker's REST port refused the connection, or did not answer in time.
func IsWorkerSilent(err error) bool {
	failed, isOfNetwork := errors.AsType[*net.OpError](err)
	return isOfNetwork && failed.Op == "dial" || errors.Is(err, context.DeadlineExceeded)
}

// get decodes the response to a GET of path, retrying transient failures within the retry budget. It returns the URL of
// the worker that answered.
func (c *ConnectClient) get(ctx context.Context, path string, into any) (secret.URL, error) {
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		began := time.Now()
		worker, err := c.getOnce(ctx, path, into)
		if !IsTransientConnectError(err) || !c.spendRetryBudget(time.Since(began)+pause) {
			return worker, err
		}
		select {
		case <-ctx.Done():
			return worker, err
		case <-time.After(pause):
		}
	}
}

// tryWorkers tries each worker until one succeeds. The error names every failed worker and never contains credentials.
func (c *ConnectClient) tryWorkers(ctx context.Context, hc *http.Client, path string, into any) (secret.URL, error) {
	var errs []error
	c.mu.Lock()
	lastGood := c.lastGoodURL
	c.mu.Unlock()
	urls := slices.Clone(c.URLs)
	slices.SortStableFunc(urls, func(a, b secret.URL) int {
		switch lastGood {
		case a:
			return -1
		case b:
			return 1
		}
		return 0
	})
	for _, base := range urls {
		err := c.checkMembership(ctx, base)
		if err == nil {
			err = c.getFrom(ctx, hc, base, path, into)
		}
		if err == nil {
			c.mu.Lock()
			c.lastGoodURL = base
			c.mu.Unlock()
			return base, nil
		}
		errs = append(errs, err)
	}
	return secret.URL{}, errors.Join(errs...)
}

// workerAddress returns a worker's URL without its login. It keeps the path, which a proxy in front of it may need.
func workerAddress(worker secret.URL) string { return strings.TrimRight(worker.WithoutLogin(), "/") }

func (c *ConnectClient) getFrom(ctx context.Context, hc *http.Client, worker secret.URL, path string, into any) error {
	shown := workerAddress(worker)
	user, password := worker.Login()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, shown+path, nil)
	if err != nil {
		return fmt.Errorf("the Connect worker at %s: %w; use http://HOST:8083", shown, err)
	}
	req.Header.Set("Accept", "application/json")
	if user != "" {
		req.SetBasicAuth(user, password.Reveal())
	}
	resp, err := hc.Do(req)
	if err != nil {
		if ue, ok := errors.AsType[*url.Error](err); ok {
			err = ue.Err
		}
		return fmt.Errorf("the Connect worker at %s: GET %s: %w; %s", shown, path, err, connectionHint(err))
	}
	defer resp.Body.Close()
	body, err := limit.ConnectResponse.ReadAll("", limit.WithSize(resp.Body, resp.ContentLength))
	_, tooLarge := errors.AsType[*limit.Error](err)
	switch {
	case tooLarge:
		return fmt.Errorf("the Connect worker at %s: GET %s: %w", shown, path, err)
	case err != nil:
		return fmt.Errorf("the Connect worker at %s: GET %s: %w; %s", shown, path, err, connectionHint(err))
	case (resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden) && user != "":
		return fmt.Errorf("the Connect worker at %s: GET %s: %s; the worker rejected user %s with the password from --connect-url: "+
			"correct the credentials, or allow the user to read connectors", shown, path, resp.Status, user)
	case resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden:
		return fmt.Errorf("the Connect worker at %s: GET %s: %s; put the user and password in the URL: http://USER:PASSWORD@HOST:8083", shown, path, resp.Status)
	case resp.StatusCode != http.StatusOK:
		// A proxy's error page may echo the request, with the password in plain text or in its Authorization header.
		for _, echo := range []string{strings.TrimPrefix(req.Header.Get("Authorization"), "Basic "), password.Reveal()} {
			if echo != "" {
				body = bytes.ReplaceAll(body, []byte(echo), []byte(secret.Mask))
			}
		}
		return &httpError{resp.StatusCode, fmt.Sprintf("the Connect worker at %s: GET %s: %s: %s; %s", shown, path, resp.Status, errorMessage(body), statusHint(resp.StatusCode))}
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("the Connect worker at %s: GET %s: the response is not Kafka Connect JSON (%w); is that the REST port?", shown, path, err)
	}
	if string(bytes.TrimSpace(body)) == "null" {
		return fmt.Errorf("the Connect worker at %s: GET %s: the response is empty (null), which Kafka Connect never returns; is that the REST port?", shown, path)
	}
	return nil
}

func connectionHint(err error) string {
	var cert *tls.CertificateVerificationError
	switch text := err.Error(); {
	case errors.As(err, &cert):
		return "set the CA certificate in a client properties file (ssl.truststore.location=FILE) and pass the file with --connect-config"
	case strings.Contains(text, "tls: certificate required"), strings.Contains(text, "tls: bad certificate"):
		return "the worker requires a client certificate: set ssl.keystore.location=FILE and ssl.keystore.password in the --connect-config file"
	case strings.Contains(text, "connection reset by peer"):
		return "check that the worker is running; if the port uses TLS, use https://HOST:8443"
	case strings.Contains(text, "malformed HTTP response"):
		return "if the port uses TLS, use https://HOST:8443"
	case strings.Contains(text, "does not look like a TLS handshake"), strings.Contains(text, "server gave HTTP response to HTTPS client"):
		return "the port does not use TLS: use http://HOST:8083"
	case errors.Is(err, context.DeadlineExceeded):
		return "the worker is hung or slow: check its log, specify another worker with --connect-url, or increase --timeout"
	}
	return "check the address and that the worker is running"
}

func statusHint(status int) string {
	switch {
	case status == http.StatusNotFound:
		return "check the address (is it the REST port of a Connect worker?); if connectors are being changed, try again"
	case status >= 500, status == http.StatusConflict:
		return "the worker is not ready, or its group is rebalancing: try again in a minute, or specify another worker with --connect-url"
	}
	return "check the address and the path before /connectors"
}

type httpError struct {
	status int
	text   string
}

func (e *httpError) Error() string { return e.text }

func errorMessage(body []byte) string {
	var e struct {
		Message string `json:"message"`
	}
	if json.Unmarshal(body, &e) == nil && e.Message != "" {
		return mm2.RedactMessage(e.Message)
	}
	return mm2.RedactMessage(strings.Join(strings.Fields(string(body[:min(len(body), 200)])), " "))
}

func (c *ConnectClient) Worker(ctx context.Context) (ConnectWorker, error) {
	var w ConnectWorker
	answered, err := c.get(ctx, "/", &w)
	user, _ := answered.Login()
	w.URL, w.HasLogin = workerAddress(answered), user != ""
	if err == nil && w.Version == "" {
		err = fmt.Errorf("the Connect worker at %s: GET /: the response has no version, which every Connect worker reports; is that the REST port?", w.URL)
	}
	return w, err
}

// expandedConnector is one entry of GET /connectors?expand=info&expand=status (Kafka 2.3+).
type expandedConnector struct {
	Info struct {
		Name   string            `json:"name"`
		Config map[string]string `json:"config"`
	} `json:"info"`
	Status struct {
		Connector restState   `json:"connector"`
		Tasks     []restState `json:"tasks"`
	} `json:"status"`
}

type restState struct {
	ID       int    `json:"id"`
	State    string `json:"state"`
	WorkerID string `json:"worker_id"`
	Trace    string `json:"trace"`
	Version  string `json:"version"` // from 4.1 on (KIP-891)
}

// restTask is one entry of GET /connectors/NAME/tasks.
type restTask struct {
	Config map[string]string `json:"config"`
}

// ListMirrorConnectors lists the MirrorMaker 2 connectors with their status (without timestamps) and the groups and partitions of their tasks.
func (c *ConnectClient) ListMirrorConnectors(ctx context.Context) ([]MirrorConnector, error) {
	c.mu.Lock()
	c.waited = 0
	c.mu.Unlock()
	all, err := c.everyConnector(ctx)
	if err != nil {
		return nil, err
	}
	var out []MirrorConnector
	for _, name := range slices.Sorted(maps.Keys(all)) {
		e := all[name]
		reader, ours := conf.ComponentForClass(e.Info.Config["connector.class"])
		if !ours {
			continue
		}
		m := MirrorConnector{Name: name, Class: reader.String(), Properties: e.Info.Config, TaskCount: len(e.Status.Tasks)}
		if e.Status.Connector.State == "" {
			m.StatusUnknown = restFailureReason(fmt.Errorf("connector %s exists but has no status: no worker has started it yet, "+
				"or its record in the Connect status topic is gone; try again in a minute, or restart it", name))
		}
		m.Status = append(m.Status, taskStatus(m.Class, -1, e.Status.Connector))
		for _, t := range e.Status.Tasks {
			m.Status = append(m.Status, taskStatus(m.Class, t.ID, t))
		}
		if reader != conf.HeartbeatConnector {
			c.readTasks(ctx, &m)
		}
		out = append(out, m)
	}
	return out, nil
}

// everyConnector lists all connectors, including those without a status record, which GET /connectors?expand=... omits.
func (c *ConnectClient) everyConnector(ctx context.Context) (map[string]expandedConnector, error) {
	var all map[string]expandedConnector
	if _, err := c.get(ctx, "/connectors?expand=info&expand=status", &all); err != nil {
		return nil, err
	}
	var names []string
	if _, err := c.get(ctx, "/connectors", &names); err != nil {
		return nil, err
	}
	for _, name := range names {
		e, listed := all[name]
		if listed {
			continue
		}
		if _, err := c.get(ctx, "/connectors/"+url.PathEscape(name)+"/config", &e.Info.Config); err == nil {
			all[name] = e
		} else if !c.isDeleted(ctx, name) {
			return nil, err // do not skip an unreadable connector: it may be one of MirrorMaker 2's
		}
	}
	return all, nil
}

func (c *ConnectClient) isDeleted(ctx context.Context, name string) bool {
	var names []string
	_, err := c.get(ctx, "/connectors", &names)
	return err == nil && !slices.Contains(names, name)
}

func (c *ConnectClient) readTasks(ctx context.Context, m *MirrorConnector) {
	var tasks []restTask
	if _, err := c.get(ctx, "/connectors/"+url.PathEscape(m.Name)+"/tasks", &tasks); err != nil {
		m.TasksUnknown = restFailureReason(err)
		return
	}
	m.TaskCount = len(tasks)
	if len(tasks) > 0 {
		m.task = tasks[0].Config
	}
	var partitions []string
	for _, t := range tasks {
		partitions = append(partitions, t.Config[keyAssignedPartitions])
		m.Groups = append(m.Groups, strings.FieldsFunc(t.Config["task.assigned.groups"], func(r rune) bool { return r == ',' })...)
	}
	slices.Sort(m.Groups)
	m.Partitions = parseTaskPartitions(partitions)
}

func restFailureReason(err error) *snapshot.UnknownReason {
	reason := &snapshot.UnknownReason{Code: snapshot.ReasonFailed, API: snapshot.ConnectAPI, Why: err.Error()}
	if IsWorkerSilent(err) {
		reason.Code = snapshot.ReasonTimeout // ReasonUnreachable is for a Kafka cluster
	}
	return reason
}

func taskStatus(class string, task int, s restState) snapshot.TaskStatus {
	return snapshot.TaskStatus{
		Connector: class,
		Task:      task,
		State:     snapshot.ConnectorState(s.State),
		Worker:    s.WorkerID,
		Version:   s.Version,
		Trace:     shortTrace(s.Trace),
	}
}

// FlowFromConnectors builds a flow from the connectors with the given aliases. It does not check that their settings agree.
func FlowFromConnectors(source, target string, ms []MirrorConnector, v mm2.Version) snapshot.Flow {
	var cs snapshot.ConnectorConfigs
	var tasks []snapshot.TaskStatus
	var arns map[string]string
	assigned := snapshot.UnknownFact[snapshot.AssignedGroups](&snapshot.UnknownReason{Code: snapshot.ReasonNoOrigin, Why: "the Connect cluster has no MirrorCheckpointConnector for " + source + "->" + target})
	props := map[string]string{}
	var names [2]string
	var sources, checkpoints []MirrorConnector
	var noStatus *snapshot.UnknownReason
	managed := false
	ms = connectorsOfFlow(source, target, ms)
	for _, m := range ms {
		cs.Enabled, cs.Time = true, max(cs.Time, m.configuredAt)
		tasks, noStatus = append(tasks, m.Status...), cmp.Or(noStatus, m.StatusUnknown)
		managed = managed || m.IsMSKConnect
		if m.ARN != "" {
			if arns == nil {
				arns = map[string]string{}
			}
			arns[m.Class] = m.ARN
		}
		es := m.withPositions(NonSecretSettings(m.Class, m.settingsInEffect(), v))
		if m.isOneOfSeveral(ms) {
			cs.Several = append(cs.Several, snapshot.NamedConnector{Class: m.Class, Name: m.Name, Settings: es})
			for i := len(tasks) - len(m.Status); i < len(tasks); i++ {
				tasks[i].Name = m.Name
			}
			if m.ARN != "" {
				arns[m.Name] = m.ARN
			}
		}
		switch m.Class {
		case "MirrorSourceConnector":
			cs.Source = es
			names[0], sources = m.Name, append(sources, m)
			if len(cs.Checkpoint) == 0 {
				props = m.Properties
			}
		case "MirrorCheckpointConnector":
			cs.Checkpoint = es
			props = m.Properties
			names[1], checkpoints = m.Name, append(checkpoints, m)
		default:
			cs.Heartbeat = es
		}
	}
	s := TopicNamingSettings{
		Source:              source,
		Target:              target,
		PolicyClass:         props["replication.policy.class"],
		OffsetSyncsLocation: props["offset-syncs.topic.location"],
		Version:             v,
	}
	s.Separator, s.SeparatorSet = props["replication.policy.separator"]
	s.InternalSeparatorEnabled = true
	if b, err := strconv.ParseBool(props["replication.policy.internal.topic.separator.enabled"]); err == nil {
		s.InternalSeparatorEnabled = b
	}
	f := NewFlow(s)
	f.Mode = mm2.ModeConnect
	if managed {
		f.Mode = mm2.ModeMSKConnect
	}
	f.SourceConnector, f.CheckpointConnector, f.ConnectorARNs = names[0], names[1], arns
	f.RunningConfig, f.Tasks, f.AssignedGroups = snapshot.KnownFact(cs), snapshot.KnownFact(tasks), assigned
	if len(sources) > 0 {
		f.AssignedPartitions = partitionsOfAll(sources)
	}
	if len(checkpoints) > 0 {
		f.AssignedGroups = groupsOfAll(checkpoints)
	}
	if noStatus != nil {
		f.Tasks = snapshot.UnknownFact[[]snapshot.TaskStatus](noStatus)
	}
	f.Principal = principalsOf(props)
	return f
}

// noStartTimes is the reason why task start times are unknown in Connect mode.
var noStartTimes = &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, API: snapshot.ConnectAPI, Why: "the Kafka Connect REST API does not report " +
	"when tasks started"}

// readConnect refreshes the flow's connectors, tasks and source offsets from the Connect REST API.
func (c *collector) readConnect(ctx context.Context, f *snapshot.Flow) {
	f.CheckpointTaskStarts = snapshot.UnknownFact[[]int64](noStartTimes)
	f.AssignedPartitions = snapshot.Fact[[]snapshot.TopicPartitions]{}
	ms, err := c.connectOf(f).ListMirrorConnectors(ctx)
	if err != nil {
		c.fetchSourceOffsets(ctx, f) // of the connectors that were last known
		unknown := restFailureReason(err)
		f.RunningConfig, f.AssignedGroups, f.Tasks = snapshot.UnknownFact[snapshot.ConnectorConfigs](unknown), snapshot.UnknownFact[snapshot.AssignedGroups](unknown), snapshot.UnknownFact[[]snapshot.TaskStatus](unknown)
		return
	}
	for _, m := range ms {
		c.Passwords.AddSettings(m.Properties)
	}
	c.setConnectors(f, connectorsOfFlow(f.Source, f.Target, ms))
	c.fetchSourceOffsets(ctx, f)
}

// setConnectors records in a flow what its connectors on a Connect cluster are now.
func (c *collector) setConnectors(f *snapshot.Flow, own []MirrorConnector) {
	v := mm2.LowestApacheReleaseOf(c.MM2Version)
	n := FlowFromConnectors(f.Source, f.Target, own, v)
	f.RunningConfig, f.AssignedGroups, f.AssignedPartitions, f.Tasks = n.RunningConfig, n.AssignedGroups, n.AssignedPartitions, n.Tasks
	f.DifferingSettings = c.Files.differencesFrom(f, own, v)
	f.SourceConnector, f.CheckpointConnector = cmp.Or(n.SourceConnector, f.SourceConnector), cmp.Or(n.CheckpointConnector, f.CheckpointConnector)
	f.Principal = cmp.Or(f.Principal, n.Principal)
}

// Package session opens clients for Kafka clusters and Connect workers, finds their flows, and takes snapshots within a deadline. A stored
// snapshot or pasted text can replace the clusters. The package contains no diagnosis, output or command-line parsing.
package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// Config says where the clusters are and what to read from them. Error messages name its fields by their command-line flags.
type Config struct {
	input.Options
	Source, Target             []string     // [ALIAS=]HOST:PORT
	SourceConfig, TargetConfig string       // files of Kafka client properties
	ConnectURL                 []secret.URL // Connect workers, of one Connect cluster or of several
	ConnectTLSFile             string       // file of TLS properties for the Connect workers
	Secrets                    security.CredentialOptions

	// ClientFiles has client properties files by cluster alias. SourceConfig and TargetConfig take precedence.
	ClientFiles map[string]string
	// AssignedClientFiles is Session.ClientFiles of an earlier session. Each of those clusters keeps its file, whichever
	// flows have been added since.
	AssignedClientFiles map[string]string
	// EarlierSurvey is Session.Survey of an earlier session. It supplies the flows of a Connect cluster that is down.
	EarlierSurvey collect.ConnectSurvey

	Groups, Topics []string      // names, globs or /java regex/; empty for all
	MaxDuplicates  int64         // duplicates tolerated per partition; 0 for the default
	Timeout        time.Duration // a request fails after this long without progress; must be positive
	SilenceLimit   time.Duration // gives up sooner on a cluster that has never sent anything; 0 for Timeout
	Deadline       time.Duration // time limit for all reads together; 0 for none
	AllowPasted    bool          // accept pasted CLI output and anonymized snapshots instead of live clusters
	// MayLackSource lets the target alone show the flow, if only addresses are given and the source is unreachable. That
	// is a guess, which a long-running command should not keep.
	MayLackSource bool
	// IsSourceLost is for a failover. The target then stands in for the source, and for a Connect worker that does not answer.
	IsSourceLost bool
	// AllowsPlannedFlow lets OpenForFailback take a flow that does not exist yet, if other flows have both its clusters.
	AllowsPlannedFlow bool
	// ReadsConnectTopics looks for the topics of a Connect worker. With only addresses, they show the connectors; beside
	// ConnectURL, they date the tasks. A diagnosis needs that, and a command that sets offsets should not wait for it.
	ReadsConnectTopics bool
	// KeepsSeveralFlows takes every live flow between two addresses. A command that works on one pair of logs leaves it off, and
	// then treats the addresses as any two clusters.
	KeepsSeveralFlows bool

	ReadLimit wire.RateLimit // for each cluster
	Pacers    *wire.Pacers   // shared by the sessions of a process; if nil, ReadLimit does not apply

	Dial wire.DialFunc // opens the connections to brokers that are not reached through Kubernetes; default: plain TCP

	Homes    snapshot.DeclaredHomes
	Purposes mm2.DeclaredPurposes

	Linter   Linter            // may be nil
	Tool     string            // mm2doctor's name and version, recorded in each snapshot
	Now      func() time.Time  // default: time.Now
	Progress func(step string) // may be nil
	Note     func(text string) // receives security settings that are ignored or differ from Java; may be nil
}

// Session is the source of a command's snapshots. It either holds a stored snapshot, or reads the live clusters on each TakeSnapshot.
type Session struct {
	deadline
	StoredSnapshot *snapshot.Snapshot // loaded from a file or assembled from pasted text; nil for live clusters
	Request        collect.Request    // what TakeSnapshot reads; callers may adjust it first
	Progress       func(string)
	Clients        []*wire.Client
	ClientConfigs  map[string]wire.Config // client settings by cluster alias, for opening more clients
	// AddMoves, if not nil, adds the history of cutover to each snapshot.
	AddMoves func(*snapshot.Snapshot)
	// AddressesOnly is set if no file was given and the flows were discovered from the clusters' topics.
	AddressesOnly bool
	// IsFromSavedDeployment is set if a state file or the history stands in for the configuration.
	IsFromSavedDeployment bool
	// ReadPodLogs makes each snapshot include the KafkaMirrorMaker2 resource's status and the logs of its pods. It
	// applies only if the resource was read from Kubernetes (the argument kmm2/NAME).
	ReadPodLogs     bool
	runInputs       *snapshot.RunInputs // nil if the session holds a snapshot from a file
	configFiles     []loader.File
	lacksSecret     bool
	isFork          bool                     // made by Fork; borrowedClients cannot show that, because it may be 0
	borrowedClients int                      // in a fork: how many of the first Clients belong to the original session
	dialers         map[string]wire.DialFunc // by cluster alias; none for Config.Dial
	connections     map[string]connection    // mm2doctor's own, by cluster alias
	clientFiles     []clientFile
	kubernetes      *kubernetesAccess     // nil unless the configuration is kmm2/NAME
	deployment      *deployment           // nil unless the configuration is an mm2.properties or a Strimzi resource
	oppositeFlows   []snapshot.Flow       // those of other Strimzi resources; also in Request.UnselectedFlows
	survey          collect.ConnectSurvey // what the workers of --connect-url ran when the session was opened
	pasted          []assemble.LabeledFile
	lintFindings    snapshot.Fact[[]snapshot.LintFinding]
}

// RecordArguments adds the flags with which the session was opened to its snapshots, for the commands in their fixes.
// Those commands omit impliedFiles, which the settings file names. A snapshot from a file keeps the arguments of the run
// that captured it.
func (s *Session) RecordArguments(flags, impliedFiles []string) {
	if run := s.runInputs; run != nil {
		isImplied := func(file string) bool { return slices.Contains(impliedFiles, file) }
		run.Flags, run.Files, run.PastedFiles = flags, slices.DeleteFunc(run.Files, isImplied), slices.DeleteFunc(run.PastedFiles, isImplied)
	}
}

func (s *Session) IsLive() bool { return s.StoredSnapshot == nil }

// CheckReachable returns the error of the first unreachable cluster, which may explain why no flow was found.
func (s *Session) CheckReachable(ctx context.Context) error {
	ctx, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	for _, c := range s.Request.Clusters {
		if c.Client.IsLost() {
			continue
		}
		if err := c.Client.Connect(ctx); err != nil {
			return problem.Wrap(problem.Incomplete, err)
		}
	}
	return nil
}

// TakeSnapshot takes a snapshot. What cannot be read is recorded in it as unknown; the only error is the cancellation of ctx.
func (s *Session) TakeSnapshot(ctx context.Context) (_ *snapshot.Snapshot, err error) {
	snap := s.StoredSnapshot
	if snap == nil {
		snap, err = s.readClusters(ctx)
	}
	if s.AddMoves != nil {
		s.AddMoves(snap)
	}
	return snap, err
}

func (s *Session) readClusters(ctx context.Context) (*snapshot.Snapshot, error) {
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	awaitEvidence := s.startReadingEvidence(reading)
	snap := collectTimed(reading, s.Request)
	evidence := awaitEvidence()
	evidence.AddPods(snap.Flows)
	mergePasted(snap, slices.Concat(s.pasted, evidence.Files))
	s.addListedClusters(reading, snap)
	s.maskPasswords(snap)
	snap.LintFindings, snap.Inputs = s.lintFindings, s.runInputs
	return snap, ctx.Err()
}

// collectTimed takes a snapshot and records in Snapshot.Timings when each collection step began.
func collectTimed(ctx context.Context, request collect.Request) *snapshot.Snapshot {
	var mu sync.Mutex
	var timings []snapshot.CollectionStepTime
	start, show := time.Now(), request.Progress
	request.Progress = func(step string) {
		mu.Lock()
		defer mu.Unlock()
		timings = append(timings, snapshot.CollectionStepTime{Step: step, After: time.Since(start).Milliseconds()})
		show(step)
	}
	snap := collect.TakeSnapshot(ctx, request)
	snap.Timings = timings
	return snap
}

// RejectAnonymousOrPasted rejects a snapshot that is anonymous or assembled from pasted text, because offsets must not be set from one.
func RejectAnonymousOrPasted(file string, s *snapshot.Snapshot) error {
	if s.Anonymous || s.PastedInputs.IsOffline() {
		return problem.Usagef("%s is anonymized or was created from pasted output: it can be diagnosed, but not used to set offsets; capture the live clusters instead", file)
	}
	return nil
}

// TakeSnapshotWithPrevious takes a new snapshot with Previous set to before, so that checks can tell what changed. If --deadline expires
// meanwhile, it returns the earlier snapshot instead, with a note.
func (s *Session) TakeSnapshotWithPrevious(ctx context.Context, before *snapshot.Snapshot) (*snapshot.Snapshot, error) {
	snap, err := s.TakeSnapshot(ctx)
	switch {
	case err != nil:
		return nil, err
	case s.DeadlineErr() != nil: // the complete earlier snapshot is more useful than a partial new one
		return s.withDeadlineNote(before), nil
	}
	snap.Previous = before.WithoutPrevious()
	return snap, nil
}

func (s *Session) Close() {
	for _, c := range s.Clients[s.borrowedClients:] {
		c.Close()
	}
	if !s.isFork {
		s.kubernetes.close()
	}
}

func (o *Config) note(text string) {
	if o.Note != nil {
		o.Note(text)
	}
}

func (o *Config) newSession() (*Session, error) {
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	d, err := deadlineIn(o.Deadline)
	s := &Session{deadline: d, Progress: o.Progress}
	s.Request.InternalTopics, s.Request.SlowReads = collect.NewInternalTopics(o.Now), new(collect.SlowReads)
	return s, err
}

// load validates the configuration and reads its files. The time spent counts towards the deadline.
func (o *Config) load(ctx context.Context) (*Session, *input.LoadedFiles, error) {
	if _, err := input.ParseMM2Version(o.MM2Version); err != nil {
		return nil, nil, err
	}
	if o.Timeout <= 0 {
		return nil, nil, problem.Usagef("--timeout %s: must be greater than zero", o.Timeout)
	}
	s, err := o.newSession()
	if err != nil {
		return nil, nil, err
	}
	o.Kubernetes.Timeout = min(o.Timeout, cmp.Or(o.Deadline, o.Timeout))
	inputs, err := input.Load(ctx, o.Options)
	if err != nil {
		return nil, nil, err
	}
	s.Request.Passwords = inputs.Passwords()
	for _, url := range o.ConnectURL {
		_, password := url.Login()
		s.Request.Passwords.Add(password)
	}
	return s, inputs, nil
}

// Open loads the files and finds the flows and their clusters. The caller closes the session.
func Open(ctx context.Context, o Config) (*Session, error) {
	s, inputs, err := o.load(ctx)
	if err != nil {
		return nil, err
	}
	if s.Request.GroupFilter, err = CompileNameFilter("--group", o.Groups); err != nil {
		return nil, err
	}
	if _, err := CompileNameFilter("--topic", o.Topics); err != nil {
		return nil, err
	}
	if inputs.Snapshot != nil {
		if len(o.Source)+len(o.Target) > 0 {
			return nil, problem.Usagef("%s is a snapshot: omit --source and --target", inputs.MainFileName)
		}
		if err := RejectAnonymousOrPasted(inputs.MainFileName, inputs.Snapshot); err != nil && !o.AllowPasted {
			return nil, err
		}
		if s.StoredSnapshot, err = o.applyScopeFlags(inputs); err != nil {
			return nil, err
		}
		s.StoredSnapshot.Flows = slices.Clone(s.StoredSnapshot.Flows)
		mergePasted(s.StoredSnapshot, inputs.Pasted)
		s.maskPasswords(s.StoredSnapshot)
		return s, nil
	}
	if o.AllowPasted && o.isOffline(inputs) {
		return o.openOffline(ctx, s, inputs)
	}
	err = o.openWithFittingClientFiles(ctx, s, inputs)
	// A worker that failed to start lists no connectors, and only they name the clusters. Its log says why it failed.
	isWorkerSilent := len(o.ConnectURL) > 0 && len(s.Request.Flows) == 0 && problem.KindOf(err) != problem.Usage
	if o.AllowPasted && isWorkerSilent && ctx.Err() == nil && hasTroubleInLog(inputs) {
		why := cmp.Or(err, errors.New("the Connect worker lists no MirrorMaker 2 connector"))
		o.note("only the log is diagnosed: " + why.Error())
		return o.openOffline(ctx, s, inputs)
	}
	if o.AllowPasted { // only commands that diagnose accept pasted output
		s.CoverWholeDeployment()
	}
	return s.closeOnError(err)
}

func (o *Config) openOffline(ctx context.Context, s *Session, inputs *input.LoadedFiles) (_ *Session, err error) {
	evidence := input.ReadKubernetesEvidence(ctx, inputs.Resources)
	s.runInputs = o.runInputs(inputs)
	inputs.Pasted = append(inputs.Pasted, evidence.Files...)
	if s.StoredSnapshot, err = o.snapshotFromPasted(inputs); err == nil {
		evidence.AddPods(s.StoredSnapshot.Flows)
		s.StoredSnapshot.Inputs = s.runInputs
		s.maskPasswords(s.StoredSnapshot)
	}
	return s, err
}

func (o *Config) runInputs(inputs *input.LoadedFiles) *snapshot.RunInputs {
	run := inputs.RunInputs(o.Files)
	run.HasConfiguration = run.HasConfiguration || len(o.ConnectURL) > 0
	return run
}

// closeOnError returns the session if err is nil. Otherwise it closes the clients opened so far, since no caller closes after an error.
func (s *Session) closeOnError(err error) (*Session, error) {
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (o *Config) findFlowsAndClusters(ctx context.Context, s *Session, inputs *input.LoadedFiles) (err error) {
	s.pasted, s.configFiles, s.ReadPodLogs = inputs.Pasted, inputs.Configs, o.AllowPasted
	s.lintFindings, s.runInputs = o.lintFiles(inputs), o.runInputs(inputs)
	s.Request = collect.Request{GroupFilter: s.Request.GroupFilter, Tool: o.Tool, Now: o.Now, Progress: s.Progress,
		Scope: o.selectionFlags(inputs), NamedGroups: NamesWithoutWildcards(o.Groups), Passwords: s.Request.Passwords,
		InternalTopics: s.Request.InternalTopics, SlowReads: s.Request.SlowReads, DatesConnectTasks: o.ReadsConnectTopics}
	s.Request.MM2Version, s.Request.MM2VersionFrom = o.declaredVersion(inputs)
	s.Request.Files = collect.ConfigFiles{Deployment: inputs.Deployment, Connectors: inputs.Connectors}
	if !o.AllowPasted && (inputs.ConfiguredByPaste || inputs.HasKafkaToolOutput()) {
		return problem.Usagef("only diagnose and capture accept pasted output; this command reads the clusters, so pass the configuration as a separate file")
	}
	if err := o.checkConnectFlags(); err != nil {
		return err
	}
	switch {
	case len(inputs.Strimzi) > 0 && len(inputs.Connectors) > 0:
		return problem.Usagef("%s: specify the KafkaMirrorMaker2 resource or connector JSON, not both: the operator creates the connectors from the resource", inputs.MainFileName)
	case len(inputs.Strimzi) > 0:
		if err = o.fromDeployment(ctx, s, inputs); err == nil && len(o.ConnectURL) > 0 {
			err = o.addWorkersOfResources(ctx, s, inputs)
		}
	case len(inputs.Workers) > 0 && (inputs.Deployment != nil || len(o.ConnectURL)+len(inputs.Connectors) == 0):
		return problem.Usagef("%s is a Connect worker configuration, which defines no flow: add the JSON of its connectors, or --connect-url", inputs.Workers[0].Name)
	case inputs.Deployment != nil && len(o.ConnectURL)+len(inputs.Connectors) > 0:
		return newDedicatedModeError(inputs)
	case inputs.Deployment != nil:
		err = o.fromDeployment(ctx, s, inputs)
	case len(o.ConnectURL)+len(inputs.Connectors) > 0:
		err = o.fromConnect(ctx, s, inputs)
	default:
		err = o.fromAddresses(ctx, s, inputs)
	}
	return err
}

// declaredVersion returns the MirrorMaker 2 version from --mm2-version or the Strimzi resource. from names the resource, if used.
func (o *Config) declaredVersion(inputs *input.LoadedFiles) (version, from string) {
	if inputs.MM2Version == "" && inputs.Deployment != nil && inputs.Deployment.DeclaredVersion != "" {
		return inputs.Deployment.DeclaredVersion, "the resource in " + inputs.MainFileName
	}
	return inputs.MM2Version, ""
}

// ReadACLs returns a snapshot of nothing but the clusters' ACLs. Each alias must have a client.
func (s *Session) ReadACLs(ctx context.Context, aliases ...string) *snapshot.Snapshot {
	clusters := slices.DeleteFunc(slices.Clone(s.Request.Clusters), func(c collect.Cluster) bool { return !slices.Contains(aliases, c.Alias) })
	return collect.ReadACLs(ctx, clusters)
}

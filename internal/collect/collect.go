// Package collect reads live clusters into a snapshot. It reads target group offsets, checkpoints, offset syncs, source group offsets and
// log end offsets in that order, so that no value is newer than the data that MirrorMaker 2 derived it from.
//
// The package never writes and makes no diagnosis. Anything that could not be read is recorded as unknown, never as absent.
package collect

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// Cluster is one cluster to read. If its Client is a lost one, ConnectFailure gives the reason.
type Cluster struct {
	Alias              string
	Bootstrap          []string
	CommandConfig      string
	Principal          string // the client's principal ("User:ops"); empty if unknown
	UsesMM2Credentials bool
	HasPlaintextConfig bool
	Client             *wire.Client
	ConnectFailure     *snapshot.ConnectionFailure
}

// IsAssumedLost reports whether the operator has given the cluster up, as with --source-lost.
func (c Cluster) IsAssumedLost() bool { return c.ConnectFailure != nil && c.ConnectFailure.Code == 0 }

type Request struct {
	Clusters        []Cluster
	Flows           []snapshot.Flow // the caller sets names, replication policy and configuration; TakeSnapshot reads the rest
	UnselectedFlows []snapshot.Flow // the other flows of the deployment; only what affects Flows is read
	UnresolvedFlows []snapshot.UnresolvedFlow
	UnknownReasons  []snapshot.UnknownReason // failures during flow discovery
	Scope           snapshot.SelectionFlags
	GroupFilter     func(group string) bool // the --group filter; nil selects all groups
	NamedGroups     []string                // groups to request by name, even if not listed
	// TimedGroups, if not nil, names the groups whose commit times are wanted on a cluster even if it is no target.
	TimedGroups func(alias string) []string
	SavedGroups []string // of a lost source, as a state file has them
	// FetchUnlistedGroups makes the collector ask the target for every source group by name. A coordinator that is still loading silently
	// omits its groups from ListGroups, but answers a request by name with an error.
	FetchUnlistedGroups bool
	Connect             *ConnectClient // REST client for flows in Connect mode; may be nil
	// ConnectByFlow replaces Connect for a flow whose Connect cluster is known. An entry is nil if no given URL leads there.
	ConnectByFlow map[string]*ConnectClient
	MM2Version    string
	Files         ConfigFiles
	// KeepSyncRanges keeps the full offset sync history, which translate needs. diagnose needs only a summary.
	KeepSyncRanges bool
	// AllReplicatedTopics also reads the log offsets of topics that no group consumes, for their replication lag.
	AllReplicatedTopics bool
	// TopicsConsumedOnTargets also reads the log offsets of all topics in which a group on a target has committed.
	TopicsConsumedOnTargets bool
	// Probe asks the brokers whether they would create the topics that are missing.
	Probe bool
	// DatesConnectTasks looks for the status topic of a Connect worker, since its REST API does not say when a task started.
	DatesConnectTasks bool
	// InternalTopics lets a snapshot fetch only the records that no one has read through it yet.
	InternalTopics InternalTopics
	SlowReads      *SlowReads // may be nil
	// Summaries may be nil. It needs InternalTopics.
	Summaries *Summaries
	// Passwords, if not nil, receives the secrets in the settings of the running connectors.
	Passwords *secret.Passwords
	// MM2VersionFrom names the Strimzi resource that declares MM2Version. It is empty if the user gave --mm2-version.
	MM2VersionFrom string
	Tool           string
	Now            func() time.Time
	Progress       func(string) // may be nil

	maxWorkerRecords int64 // 0 for the default
}

type collector struct {
	Request
	byAlias     map[string]*cluster
	clusters    []*cluster
	shortTopics shortTopics
	explaining  sharedTime
	mu          sync.Mutex
	failedReads []snapshot.UnknownReason
}

type cluster struct {
	Cluster
	out                snapshot.Cluster
	isSource, isTarget bool
	topics             map[string]*snapshot.Topic
	needed             map[string]bool // topics whose log start and end offsets are needed
	needsOldestTime    map[string]bool
	needsStableOffset  map[string]bool
	replicatedTopics   map[string]bool // target topics whose source topic has committed offsets
	leftoverSyncs      snapshot.Fact[[]snapshot.TopicLocation]
	deletedGroups      []snapshot.Group    // target groups of which only offset tombstones remain
	clusterOperations  *wire.ACLOperations // nil if the broker does not report them
	contactFailed      bool
	absent             map[string]bool // internal topics that the broker reported as nonexistent when the collector connected
	groupsToDate       []string        // source groups whose commit times are needed
	listed             *groupListing   // prefetched ListGroups result; used once
}

func newCluster(c Cluster) *cluster {
	return &cluster{Cluster: c, topics: map[string]*snapshot.Topic{}, needed: map[string]bool{}, needsOldestTime: map[string]bool{},
		needsStableOffset: map[string]bool{}, replicatedTopics: map[string]bool{},
		out: snapshot.Cluster{
			Alias:              c.Alias,
			Bootstrap:          c.Bootstrap,
			CommandConfig:      c.CommandConfig,
			Principal:          c.Principal,
			UsesMM2Credentials: c.UsesMM2Credentials,
			HasPlaintextConfig: c.HasPlaintextConfig,
		}}
}

// TakeSnapshot takes one snapshot. It never fails: anything that could not be read is recorded as unknown. Only a bug in
// reading metadata, groups or log offsets is passed on as a panic.
func TakeSnapshot(ctx context.Context, r Request) *snapshot.Snapshot {
	c := &collector{Request: r, byAlias: map[string]*cluster{}, failedReads: slices.Clone(r.UnknownReasons)}
	s := &snapshot.Snapshot{
		SchemaVersion:     snapshot.SchemaVersion,
		Tool:              r.Tool,
		StartedAt:         r.Now().UnixMilli(),
		MM2Version:        r.MM2Version,
		MM2VersionFrom:    r.MM2VersionFrom,
		Scope:             r.Scope,
		UnresolvedFlows:   r.UnresolvedFlows,
		UnselectedFlows:   snapshot.AdjacentFlows(r.Flows, r.UnselectedFlows),
		CollectedSettings: collected.Record(),
	}
	r.Summaries.beginSnapshot()
	for _, rc := range r.Clusters {
		cl := newCluster(rc)
		c.byAlias[rc.Alias] = cl
		c.clusters = append(c.clusters, cl)
	}
	flows := slices.Clone(r.Flows)
	for _, f := range flows {
		if cl := c.byAlias[f.Source]; cl != nil {
			cl.isSource = true
		}
		if cl := c.byAlias[f.Target]; cl != nil {
			cl.isTarget = true
		}
	}
	c.eachCluster(func(cl *cluster) { c.connectAndReadMetadata(ctx, cl) })
	c.readReplicationState(ctx, flows, s.UnselectedFlows)
	c.eachCluster(func(cl *cluster) { c.lookUpGroupsOfLostSource(ctx, cl, flows) })
	c.eachCluster(func(cl *cluster) {
		if cl.isSource {
			gs := c.readGroups(ctx, cl, checkpointedGroups(flows, cl.Alias))
			if cl.isTarget {
				cl.out.GroupsBeforeCheckpoints = cl.out.Groups
			}
			cl.out.Groups = gs
		}
	})
	c.eachFlow(s.UnselectedFlows, func(f *snapshot.Flow) {
		c.optional("the offset syncs of "+f.Name(), func() { c.readSyncsOfReturnedTopics(ctx, f) })
	})
	for i := range flows {
		adoptSourceNaming(&flows[i])
	}
	c.chooseTopics(flows)
	c.dateUnmatchedOffsets(flows)
	var background task.Group // commit times take three round trips but can be read in any order, so they are read in the background
	background.Go(func() {
		c.eachCluster(func(cl *cluster) {
			reader := &commitReader{client: cl.Client, groups: c.replicatedGroups(cl, flows), budget: defaultCommitBudget}
			c.addTimedGroups(cl, reader.groups)
			reader.checkpointed = groupsCheckpointedOn(cl, flows, s.UnselectedFlows)
			c.optional("the commit times on "+cl.Alias, func() { cl.readCommitTimes(ctx, c.InternalTopics.commits, reader) })
		})
		c.optional("the commit times of jobs", func() { c.dateJobsOnSources(ctx, flows, s.StartedAt) })
	})
	var storage task.Group
	isLocal := make([]map[string]bool, len(flows))
	for i := range flows {
		src, names := c.byAlias[flows[i].Source], c.syncedTopics(&flows[i])
		storage.Go(func() {
			c.explanatory(ctx, "the storage of topics on "+src.Alias, func(ctx context.Context) { isLocal[i] = src.localTopics(ctx, names) })
		})
	}
	c.readLogOffsets(ctx)
	storage.Wait()
	backlogs := make([][]backlog, len(flows))
	firstUnreplicated := make([][]snapshot.RecordTime, len(flows))
	recentEnds := make([][]snapshot.RecordTime, len(flows))
	first := make([]firstRecords, len(flows))
	for i, f := range flows {
		backlogs[i] = c.backlogs(&f)
		background.Go(func() {
			c.explanatory(ctx, "the age of the replication lag of "+f.Name(), func(ctx context.Context) {
				firstUnreplicated[i] = c.readFirstUnreplicated(ctx, &f, backlogs[i], s.StartedAt)
				recentEnds[i] = c.readRecentEnds(ctx, &f, firstUnreplicated[i], s.StartedAt)
			})
		})
		background.Go(func() {
			c.optional("the first records of "+f.Name(), func() { first[i] = c.readFirstRecords(ctx, &f, isLocal[i]) })
		})
	}
	c.readDetails(ctx, flows)
	background.Wait()
	for i := range flows {
		f := &flows[i]
		f.FirstUnreplicated, f.RecentEnds = firstUnreplicated[i], recentEnds[i]
		f.LateFirstRecords, f.RecordsAtZero = first[i].late, first[i].atZero
		c.optional("the earlier checkpoints of "+f.Name(), func() {
			f.CheckpointsBeforeRewind = c.readCheckpointsBeforeRewind(ctx, f)
			f.OppositeCheckpoints = c.readOppositeCheckpoints(ctx, f)
		})
		c.explanatory(ctx, "the missing topics of "+f.Name(), func(ctx context.Context) { c.readMissingTopics(ctx, f) })
		c.explanatory(ctx, "the newest records of "+f.Name(), func(ctx context.Context) { c.readNewestRecordTimes(ctx, f) })
	}
	c.explanatory(ctx, "the client quotas", func(ctx context.Context) { c.readQuotas(ctx, flows, backlogs, s.StartedAt) })
	for _, cl := range c.clusters {
		cl.addDeletedGroups(cl.deletedGroups)
		cl.storeTopics()
		s.Clusters = append(s.Clusters, cl.out)
	}
	s.Flows, s.FailedReads = flows, c.failedReads
	slices.SortFunc(s.Clusters, func(a, b snapshot.Cluster) int { return cmp.Compare(a.Alias, b.Alias) })
	slices.SortFunc(s.Flows, func(a, b snapshot.Flow) int { return cmp.Compare(a.Name(), b.Name()) })
	s.TakenAt = r.Now().UnixMilli()
	return s
}

// readReplicationState reads the target groups, then each flow's checkpoints and worker state, then its offset syncs. MirrorMaker 2 writes
// them in the opposite order, so a checkpoint that mm2doctor has read never depends on a sync that it missed.
func (c *collector) readReplicationState(ctx context.Context, flows, unselected []snapshot.Flow) {
	var others task.Group
	defer others.Wait()
	c.shortTopics = c.findShortTopics(ctx, flows, &others)
	var names []string
	if c.FetchUnlistedGroups || slices.ContainsFunc(c.clusters, func(cl *cluster) bool { return cl.isTarget && cl.mayOmitGroups() }) {
		names = c.sourceGroupIDs(ctx) // the target's ListGroups may omit groups, so request the source's groups there by name
	}
	c.eachCluster(func(cl *cluster) {
		// Without a flow, the group of a Connect cluster can still show whom to ask for one.
		if foundNoFlow := len(flows) == 0 && len(c.UnresolvedFlows) > 0; cl.isTarget || foundNoFlow {
			cl.out.Groups = c.readGroups(ctx, cl, names)
		}
	})
	others.Go(func() {
		c.eachFlow(unselected, func(f *snapshot.Flow) { c.optional("the flow "+f.Name(), func() { c.readUnselected(ctx, f) }) })
	})
	heartbeats := c.shareHeartbeats(ctx, flows)
	c.eachFlow(flows, func(f *snapshot.Flow) {
		beside := *f
		var wg task.Group
		wg.Go(func() { // unlike checkpoints and offset syncs, heartbeats can be read in any order
			c.optional("the heartbeats of "+f.Name(), func() { c.readHeartbeat(ctx, &beside, heartbeats) })
		})
		if failure := c.optional("the checkpoints of "+f.Name(), func() { c.readCheckpoints(ctx, f) }); failure != nil {
			f.CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](failure)
		}
		if failure := c.optional("the worker of "+f.Name(), func() { c.readWorker(ctx, f) }); failure != nil {
			setWorkerUnknown(f, failure)
		}
		wg.Wait()
		f.LastHeartbeat = beside.LastHeartbeat
	})
	// List the source groups after reading the checkpoints, so that every checkpointed group is included. Their offsets are read later.
	var sources task.Group
	sources.Go(func() {
		c.eachCluster(func(cl *cluster) {
			if cl.isSource && !cl.contactFailed {
				cl.listed = listGroups(ctx, cl)
			}
		})
	})
	c.eachFlow(flows, func(f *snapshot.Flow) {
		beside := *f
		var wg task.Group
		wg.Go(func() { c.optional("checkpoints on "+f.Source, func() { c.findMisplacedCheckpoints(ctx, &beside) }) })
		if failure := c.optional("the offset syncs of "+f.Name(), func() { c.readSyncs(ctx, f) }); failure != nil {
			f.Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](failure)
		}
		c.optional("the tasks opposite to "+f.Name(), func() { c.readTasksOfDisabledFlow(ctx, f) })
		wg.Wait()
		f.MisplacedCheckpointsTopic = beside.MisplacedCheckpointsTopic
	})
	sources.Wait()
}

func (c *collector) progress(s string) {
	if c.Progress != nil {
		c.Progress(s)
	}
}

func (c *collector) eachCluster(f func(*cluster)) {
	var wg task.Group
	for _, cl := range c.clusters {
		wg.Go(func() { f(cl) })
	}
	wg.Wait()
}

func (c *collector) eachFlow(flows []snapshot.Flow, f func(*snapshot.Flow)) {
	var wg task.Group
	for i := range flows {
		wg.Go(func() { f(&flows[i]) })
	}
	wg.Wait()
}

func (cl *cluster) storeTopics() {
	if cl.contactFailed {
		return
	}
	ts := make([]snapshot.Topic, 0, len(cl.topics))
	for _, t := range cl.topics {
		if t.Partitions == nil {
			t.Partitions = []snapshot.Partition{}
		}
		ts = append(ts, *t)
	}
	slices.SortFunc(ts, func(a, b snapshot.Topic) int { return cmp.Compare(a.Name, b.Name) })
	if !cl.out.Topics.Unknown() || cl.out.Topics.Reason() == nil {
		cl.out.Topics = snapshot.KnownFact(ts)
	}
}

package checkpoints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var workerCluster = check.Check{
	Code:               codes.CheckpointsOnWrongCluster,
	Applies:            isNotDedicatedMode,
	SkipReason:         workerClusterUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findMisplacedWorker)

// findMisplacedWorker reports a Connect worker that runs against a cluster other than the target. Its producer writes
// records and checkpoints to that cluster regardless of target.cluster.bootstrap.servers, while group offsets go to the
// target.
func findMisplacedWorker(f *flow.Flow) check.Problem {
	if targetHasCheckpoints(f) || f.CheckpointSummary.Unknown() {
		return nil // if the target has checkpoints, any on the source may be mere leftovers
	}
	writer := flow.CheckpointConnectorClass
	if f.NeverHadCheckpointConnector() {
		writer = flow.SourceConnectorClass
	}
	if f.Setting(writer, mm2.KeyProducerOverrideBootstrap).Known() {
		return nil // the connector overrides its producer's bootstrap servers, so the worker's do not matter
	}
	alias, isClusterKnown := workerClusterAlias(f)
	onSource := f.MisplacedCheckpointsTopic.OrZero()
	sourceHasCheckpoints := onSource.Records > 0
	switch {
	case isClusterKnown && alias == f.Target:
		return nil
	case !isClusterKnown && !sourceHasCheckpoints:
		return nil
	case !sourceHasCheckpoints && !f.CheckpointSummary.Absent() && countEligibleGroups(f) == 0:
		return nil // no group passes the filters, so no checkpoints are expected
	}
	return misplacedWorker{flow: f, isClusterKnown: isClusterKnown, alias: alias, checkpointsOnSource: onSource}
}

// isNotDedicatedMode excludes dedicated mode from the check, because its workers always use the target cluster.
func isNotDedicatedMode(_ *flow.Model, s flow.CheckSubject) bool {
	return s.Flow.Mode != mm2.ModeDedicated
}

// workerClusterAlias returns the alias of the Connect worker's Kafka cluster, or "" for a cluster outside the flow. ok
// is false if unknown.
func workerClusterAlias(f *flow.Flow) (alias string, ok bool) {
	if r := f.Resource; f.WorkerCluster == "" && r != nil {
		return workerClusterFromResource(f, r.WorkerCluster)
	}
	sourceID, hasSourceID := f.Src.ID.Value()
	targetID, hasTargetID := f.Dst.ID.Value()
	if f.WorkerCluster == "" || !hasSourceID || !hasTargetID || sourceID == targetID {
		return "", false
	}
	switch f.WorkerCluster {
	case targetID:
		return f.Target, true
	case sourceID:
		return f.Source, true
	}
	return "", true
}

// workerClusterFromResource identifies the Connect worker's cluster from alias, the spec.connectCluster of a Strimzi
// resource. If alias names the target, it returns false (unknown), because the running worker may not match the
// resource file.
func workerClusterFromResource(f *flow.Flow, alias string) (string, bool) {
	c := f.Model.Clusters[alias]
	switch {
	case alias == "" || alias == f.Target || flow.SameCluster(f.Src, f.Dst):
		return "", false
	case alias == f.Source || c != nil && flow.SameCluster(c, f.Src):
		return f.Source, true
	case c != nil && flow.SameCluster(c, f.Dst):
		return "", false
	}
	return "", true
}

func targetHasCheckpoints(f *flow.Flow) bool { return f.CheckpointSummary.OrZero().Records > 0 }

// workerClusterUnknownReason returns why the worker's cluster cannot be identified: a cluster ID or a checkpoints topic could
// not be read.
func workerClusterUnknownReason(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if targetHasCheckpoints(f) {
		return nil
	}
	if _, ok := workerClusterAlias(f); !ok && f.WorkerCluster != "" {
		for _, c := range []*flow.Cluster{f.Src, f.Dst} {
			if c.ID.Unknown() && c.ID.Reason() != nil {
				return c.ID.Reason()
			}
		}
	}
	if reason := f.MisplacedCheckpointsTopic.Reason(); f.WorkerCluster == "" && reason != nil && reason.Code != snapshot.ReasonNotAsked {
		return reason
	}
	if f.CheckpointSummary.Unknown() && f.CheckpointSummary.Reason() != nil {
		return f.CheckpointSummary.Reason()
	}
	// A flow without a checkpoint connector works from any worker, if its source connector overrides the producer's servers.
	mayOverride := !f.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Absent()
	if mayOverride && f.MisplacedCheckpointsTopic.OrZero().Records == 0 && findMisplacedWorker(f) != nil {
		return snapshot.FirstRequestFailure(f.RunningConfig.Reason())
	}
	return nil
}

// misplacedWorker is a Connect worker whose Kafka cluster is not the target.
type misplacedWorker struct {
	flow                *flow.Flow
	isClusterKnown      bool   // false if only the checkpoints on the source show where the worker writes
	alias               string // of the worker's cluster; "" if it is neither source nor target
	checkpointsOnSource snapshot.TopicLocation
}

func (p misplacedWorker) Finding() *finding.Finding {
	f, onSource := p.flow, p.checkpointsOnSource
	fd := &finding.Finding{
		Subject: connectorSubject(f),
		Consequence: fmt.Sprintf("Records and checkpoints do not reach %s. Group offsets are still committed there, "+
			"but the target topics stay empty. If `topics` matches the topics created on the wrong cluster, those "+
			"topics are replicated again.", f.Target),
	}
	fd.Confirm(finding.SuggestedCommand{
		Cluster: f.Target,
		Command: "kafka-cluster.sh cluster-id --bootstrap-server " +
			repair.BootstrapArgsWithConfigFlag(f.Dst, "--config"),
		LookFor: "the target's cluster ID, to compare with kafka_cluster_id",
	})
	fd.Confirm(repair.ListTopicsCommand(f.Src, f.CheckpointsTopic+" and replicated topics, which belong on "+f.Target))
	if f.ConnectURL != "" {
		fd.Confirm(finding.SuggestedCommand{
			Cluster: f.Target,
			Command: repair.CurlWorkerCommand(f, "", "/"),
			LookFor: "kafka_cluster_id: the worker's Kafka cluster",
		})
	}
	switch {
	case !p.isClusterKnown:
		fd.Cause = fmt.Sprintf("%s is on the source %s with %s records, and the target %s has no checkpoints: the "+
			"Connect worker uses the source as its Kafka cluster and writes there",
			onSource.Topic, f.Source, finding.FormatCount(onSource.Records), f.Target)
	case f.WorkerCluster == "":
		p.describeResource(fd)
	default:
		p.describeClusterID(fd)
	}
	fd.Cause += p.describeDuplicates()
	if onSource.Records > 0 {
		fd.AddEvidence("checkpoints on "+onSource.Cluster, fmt.Sprintf("%s: %s records", onSource.Topic, finding.FormatCount(onSource.Records)))
	}
	return fd
}

func (p misplacedWorker) describeResource(fd *finding.Finding) {
	f, connectCluster := p.flow, p.flow.StrimziResource().WorkerCluster
	fd.Slug = slugs.ConnectClusterNotTarget
	fd.Cause = fmt.Sprintf("the resource's spec.connectCluster is %s, but the mirror's target is %s. Strimzi 0.41 "+
		"and newer rejects such a resource. Up to 0.40, the worker writes replicated records to %s. There are no "+
		"checkpoints on %s",
		connectCluster, f.Target, connectCluster, f.Target)
	fd.AddEvidence("spec.connectCluster", connectCluster)
	fd.AddEvidence("targetCluster of the mirror", f.Target)
	fd.Confirm(finding.SuggestedCommand{
		Cluster: f.Target,
		Command: repair.KubectlCommand(f, "get", "-o jsonpath='{.spec.connectCluster}'"),
		LookFor: "the alias of the worker's Kafka cluster",
	})
}

func (p misplacedWorker) describeClusterID(fd *finding.Finding) {
	f := p.flow
	label, role := f.Source, "the source cluster ("+f.Source+")"
	if p.alias == "" {
		label, role = "neither source nor target", "neither "+f.Source+" nor "+f.Target
	}
	fd.Slug = slugs.ConnectClusterNotTarget
	fd.Cause = fmt.Sprintf("the Connect worker uses Kafka cluster %s, which is %s. Connectors write to the "+
		"cluster that their worker uses. There are no checkpoints on %s", f.WorkerCluster, role, f.Target)
	fd.AddEvidence("worker's cluster", f.WorkerCluster+" ("+label+")")
	fd.AddEvidence(f.Target, f.Dst.ID.OrZero())
}

// Fixes makes the connectors write to the target. Plain Connect can override the producer's bootstrap servers. On
// Strimzi 0.41+ and MSK Connect, the worker itself must use the target.
func (p misplacedWorker) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	fix := repair.Fix{WaitMs: f.TopicDiscoveryDeadlineMs() + f.OffsetFlushDeadlineMs() + repair.NextCommitWaitMs(f)}
	switch f.Mode {
	case mm2.ModeStrimzi:
		p.fixOnStrimzi(&fix)
	case mm2.ModeMSKConnect:
		p.fixOnMSKConnect(&fix)
	default:
		p.fixOnConnect(&fix)
	}
	if p.isCircling() && f.Mode != mm2.ModeMSKConnect { // that fix begins with a stop anyway
		stopFirst(&fix)
	}
	if replicas := p.replicasOnSource(); len(replicas) > 0 {
		fix.Steps = append(fix.Steps, repair.ManualStep{
			Text: fmt.Sprintf("once nothing consumes them, delete the replicas that the worker has written to %s: %s",
				f.Source, flow.JoinTruncated(replicas, 5)),
			Destructive: true,
			Undo:        "none: the records remain in the original topics",
			Effects:     repair.DeletionOfTopics(f.Src, replicas...),
		})
	}
	return []repair.Fix{fix}
}

func (p misplacedWorker) isOnSource() bool { return !p.isClusterKnown || p.alias == p.flow.Source }

// stopFirst begins a fix with the stop of the source connector. A fix without steps moves the mirror elsewhere.
func stopFirst(fix *repair.Fix) {
	source := []string{flow.SourceConnectorClass}
	isStart := func(s repair.Step) bool {
		_, starts := s.(repair.StartStep)
		return starts
	}
	if len(fix.Steps) > 0 && !slices.ContainsFunc(fix.Steps, isStart) {
		fix.Steps = append(fix.Steps, repair.StartStep(source))
	}
	fix.Text = "First stop the source connector, which reads its own output. " + fix.Text
	fix.Steps = append([]repair.Step{repair.StopStep(source)}, fix.Steps...)
}

// isCircling reports whether the source connector replicates again what it has written to the source.
func (p misplacedWorker) isCircling() bool {
	return p.writesIntoOriginals() || p.isOnSource() && len(repair.DeleteNestedTopicsSteps(p.flow)) > 0
}

func (p misplacedWorker) writesIntoOriginals() bool {
	writesElsewhere := p.flow.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Known()
	return p.isOnSource() && !writesElsewhere && p.flow.EffectiveReplicationPolicy().KeepsNames()
}

// replicasOnSource returns the topics that the worker has written beside their originals. If topics keep their names,
// there is none: the topic that it has written to is the original.
func (p misplacedWorker) replicasOnSource() (names []string) {
	f := p.flow
	for _, original := range f.Src.Topics.OrZero() {
		replica := f.TargetTopicName(original.Name)
		isReplicated := !f.SourceTopicFilterDecision(original.Name).IsExcluded() && !f.IsKafkaOrMM2InternalTopic(original.Name)
		if p.isOnSource() && isReplicated && replica != original.Name && f.Src.Topic(replica) != nil {
			names = append(names, replica)
		}
	}
	return names
}

// describeDuplicates returns the end of the cause if the worker writes records back into the topics that it reads.
func (p misplacedWorker) describeDuplicates() string {
	f := p.flow
	if !p.writesIntoOriginals() {
		return ""
	}
	reason := "Topics keep their names, so"
	if f.HasTransforms() {
		reason = "Unless a transform renames them,"
	}
	topics := cmp.Or(flow.JoinTruncated(sorted.Set(syncedTopics(f)), 3), "all that are replicated")
	return fmt.Sprintf(". %s the source's own topics (%s) fill with duplicates while the source connector runs. They are the originals: keep them",
		reason, topics)
}

func (p misplacedWorker) fixOnStrimzi(fix *repair.Fix) {
	f := p.flow
	if other := mirrorWithOtherTarget(f); other != nil {
		fix.Text = fmt.Sprintf("Move the mirror %s to a separate resource with connectCluster: %s. The workers of a "+
			"resource write to one cluster, and %s needs them on %s.", f.Name(), f.Target, other.Name(), other.Target)
		return
	}
	fix.Text = fmt.Sprintf("Point the resource's workers at %s. They start from scratch there: the stored source "+
		"offsets remain on the cluster they used before, so everything is replicated from the beginning. Mirrors "+
		"with different targets need one resource per target.", f.Target)
	fix.Steps = []repair.Step{setConnectClusterStep(f)}
	if cleanup := repair.DeleteNestedTopicsSteps(f); len(cleanup) > 0 { // first, since a failed task keeps the resource NotReady
		fix.Steps = repair.WrapInStopAndStart([]string{flow.SourceConnectorClass}, append(cleanup, fix.Steps...)...)
	}
}

func (p misplacedWorker) fixOnMSKConnect(fix *repair.Fix) {
	f := p.flow
	fix.Text = fmt.Sprintf("Recreate the connectors with %s as their kafkaCluster: MSK Connect sets a connector's "+
		"cluster when it is created.", f.Target)
	fix.Steps = append([]repair.Step{repair.StopStep(flow.SourceAndCheckpointConnectors)}, repair.DeleteNestedTopicsSteps(f)...)
	for _, c := range flow.SourceAndCheckpointConnectors {
		fix.Steps = append(fix.Steps, repair.RecreateMSKConnectorStep(f, c, " and "+f.Target+" as kafkaCluster"))
	}
}

func (p misplacedWorker) fixOnConnect(fix *repair.Fix) {
	f := p.flow
	fix.Mode = mm2.ModeConnect
	fix.Text = fmt.Sprintf("Run the three connectors on a Connect cluster that uses %s in its bootstrap.servers. If "+
		"the worker cannot be moved, point all three connectors at %s with producer.override.*, including the "+
		"security settings. Before Connect 3.0, such overrides require connector.client.config.override.policy=All "+
		"on the worker (KIP-722).",
		f.Target, f.Target)
	override := snapshot.NameValue{Name: mm2.KeyProducerOverrideBootstrap, Value: strings.Join(f.Dst.Bootstrap, ",")}
	fix.Steps = []repair.Step{
		repair.ConfigStep{Connectors: flow.SourceAndCheckpointConnectors, Values: finding.NamedValues{override}},
	}
	cleanup := repair.DeleteNestedTopicsSteps(f)
	misplaced := repair.SourcePartitionsWhere(f, syncedTopics(f), repair.WasReplicated)
	if len(misplaced) > 0 && f.Mode == mm2.ModeConnect {
		again := repair.ReplicateFromStartFix(f, misplaced, fix.Steps...)
		fix.Text, fix.Steps, fix.WaitMs = fix.Text+" "+again.Text, again.Steps, again.WaitMs
		fix.Steps = slices.Insert(fix.Steps, len(fix.Steps)-1, cleanup...) // the last step starts the connectors
	} else if len(cleanup) > 0 {
		fix.Steps = append(fix.Steps, repair.WrapInStopAndStart([]string{flow.SourceConnectorClass}, cleanup...)...)
	}
}

func setConnectClusterStep(f *flow.Flow) repair.ResourceFieldStep {
	step := repair.ResourceFieldStep{
		Text:       "point the workers at " + f.Target,
		Path:       "/spec/connectCluster",
		Value:      f.Target,
		Previous:   cmp.Or(f.StrimziResource().WorkerCluster, f.Source),
		Interrupts: []string{"replication of all mirrors in the resource, during the restart"},
	}
	if repair.HasV1Layout(f) {
		step.Text, step.Path = "point spec.target at "+f.Target, "/spec/target/bootstrapServers"
		step.Value, step.Previous, step.IsPreviousUnknown = strings.Join(f.Dst.Bootstrap, ","), nil, true
	}
	return step
}

// mirrorWithOtherTarget returns a flow of the same Strimzi resource that has a different target cluster, or nil.
func mirrorWithOtherTarget(f *flow.Flow) *flow.Flow {
	return lists.FindOrZero(f.Model.AllFlows, func(o *flow.Flow) bool {
		return o.Mode == f.Mode && o.StrimziResource().Name == f.StrimziResource().Name && o.Target != f.Target
	})
}

// syncedTopics returns the source topics that have offset syncs. It leaves out internal topics, and topics with the
// source's own alias as a prefix: a worker that is connected to the wrong cluster has created those on the source.
func syncedTopics(f *flow.Flow) (topics []string) {
	for _, p := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
		if !f.IsKafkaOrMM2InternalTopic(p.Topic) && !strings.HasPrefix(p.Topic, f.Source+f.Policy.Separator) {
			topics = append(topics, p.Topic)
		}
	}
	return topics
}

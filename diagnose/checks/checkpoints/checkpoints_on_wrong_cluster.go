package checkpoints

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var workerCluster = check.Check{Code: codes.CheckpointsOnWrongCluster, Granularity: finding.PerFlow, OptionalFacts: finding.MisplacedCheckpointsTopic,
	Applies: notDedicated, SkipReason: workerClusterUnknown, RequiredForVerdict: true, Run: findWorkerCluster, Fixes: pointWorkerAtTarget}

// notDedicated excludes dedicated mode from the check, because its workers always use the target cluster.
func notDedicated(_ *flow.Model, s flow.CheckSubject) bool { return s.Flow.Mode != mm2.ModeDedicated }

// workerClusterAlias returns the alias of the Connect worker's Kafka cluster, or "" for a cluster outside the flow. ok is false if unknown.
func workerClusterAlias(f *flow.Flow) (alias string, ok bool) {
	src, sst := f.Src.ID.Get()
	dst, dst2 := f.Dst.ID.Get()
	if r := f.Resource; f.WorkerCluster == "" && r != nil {
		return workerClusterFromResource(f, r.WorkerCluster)
	}
	if f.WorkerCluster == "" || sst != snapshot.Known || dst2 != snapshot.Known || src == dst {
		return "", false
	}
	switch f.WorkerCluster {
	case dst:
		return f.Target, true
	case src:
		return f.Source, true
	}
	return "", true
}

// workerClusterFromResource identifies the Connect worker's cluster from alias, the spec.connectCluster of a Strimzi resource. If alias
// names the target, it returns false (unknown), because the running worker may not match the resource file.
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

func targetHasCheckpoints(f *flow.Flow) bool {
	c, st := f.CheckpointTopicSummary().Get()
	return st == snapshot.Known && c.Records > 0
}

// workerClusterUnknown returns why the worker's cluster cannot be identified: a cluster ID or a checkpoints topic could not be read.
func workerClusterUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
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
	if reason := f.CheckpointsTopicOnSource().Reason(); f.WorkerCluster == "" && reason != nil && reason.Code != "not-asked" {
		return reason
	}
	if f.CheckpointTopicSummary().Unknown() && f.CheckpointTopicSummary().Reason() != nil {
		return f.CheckpointTopicSummary().Reason()
	}
	return nil
}

// findWorkerCluster reports a Connect worker that runs against a cluster other than the target. Its producer writes records and checkpoints
// to that cluster regardless of target.cluster.bootstrap.servers, while group offsets go to the target.
func findWorkerCluster(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if targetHasCheckpoints(f) || f.CheckpointTopicSummary().Unknown() {
		return nil // if the target has checkpoints, any on the source may be mere leftovers
	}
	writer := flow.CheckpointConnectorClass
	if f.ReplicatesOnlyRecords() {
		writer = flow.SourceConnectorClass
	}
	if e := f.Setting(writer, flow.KeyProducerOverrideBootstrap); e.Known() {
		return nil // the connector overrides its producer's bootstrap servers, so the worker's do not matter
	}
	where, known := workerClusterAlias(f)
	elsewhere, est := f.CheckpointsTopicOnSource().Get()
	found := est == snapshot.Known && elsewhere.Records > 0
	if known && where == f.Target || !known && !found {
		return nil
	}
	if known && !found && !f.CheckpointTopicSummary().Absent() && countEligibleGroups(f) == 0 {
		return nil // no group passes the filters, so no checkpoints are expected
	}
	fd := &finding.Finding{
		Subject:     finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Consequence: fmt.Sprintf("Records and checkpoints do not reach %s, but group offsets are committed there and point into target topics that stay empty. If `topics` matches the topics created on the wrong cluster, they are replicated again.", f.Target),
		ConfirmCommands: []finding.SuggestedCommand{
			{Cluster: f.Target, Command: "kafka-cluster.sh cluster-id --bootstrap-server " + repair.BootstrapArgsWithConfigFlag(f.Dst, "--config"), LookFor: "the target's cluster ID, to compare with kafka_cluster_id"},
			repair.ListTopicsCommand(f.Src, f.CheckpointsTopic+" and replicated topics, which belong on "+f.Target)},
	}
	if f.ConnectURL != "" {
		fd.ConfirmCommands = append(fd.ConfirmCommands, finding.SuggestedCommand{Cluster: f.Target, Command: "curl -fsS " + finding.ShellQuote(f.ConnectURL+"/"), LookFor: "kafka_cluster_id: the worker's Kafka cluster"})
	}
	if known && f.WorkerCluster == "" {
		r := f.StrimziResource()
		fd.Slug = slugs.ConnectClusterNotTarget
		fd.Observed = finding.NamedValues{{Name: "spec.connectCluster", Value: r.WorkerCluster}, {Name: "targetCluster of the mirror", Value: f.Target}}
		fd.Cause = fmt.Sprintf("the resource's spec.connectCluster is %s, but the mirror's target is %s: Strimzi 0.41 and newer rejects such a resource; up to 0.40 its worker writes replicated records to %s, and there are no checkpoints on %s", r.WorkerCluster, f.Target, r.WorkerCluster, f.Target)
		fd.ConfirmCommands = append(fd.ConfirmCommands, finding.SuggestedCommand{Cluster: f.Target, Command: repair.KubectlCommand(f, "get", "-o jsonpath='{.spec.connectCluster}'"), LookFor: "the alias of the worker's Kafka cluster"})
	} else if known {
		fd.Slug = slugs.ConnectClusterNotTarget
		on := f.Source
		if where == "" {
			on = "neither source nor target"
		}
		fd.Observed = finding.NamedValues{{Name: "worker's cluster", Value: f.WorkerCluster + " (" + on + ")"}, {Name: f.Target, Value: f.Dst.ID.ValueOr("")}}
		fd.Cause = fmt.Sprintf("the Connect worker uses Kafka cluster %s", f.WorkerCluster)
		if where != "" {
			fd.Cause += ", which is the source " + f.Source
		} else {
			fd.Cause += fmt.Sprintf(", which is neither %s nor %s", f.Source, f.Target)
		}
		fd.Cause += fmt.Sprintf("; a worker writes its connectors' records to its own cluster, and there are no checkpoints on %s", f.Target)
	}
	if found {
		fd.AddEvidence("checkpoints on "+elsewhere.Cluster, fmt.Sprintf("%s: %d records", elsewhere.Topic, elsewhere.Records))
		if !known {
			fd.Cause = fmt.Sprintf("%s is on the source %s with %d records, and the target %s has no checkpoints: the Connect worker uses the source as its Kafka cluster and writes there", elsewhere.Topic, f.Source, elsewhere.Records, f.Target)
		}
	}
	return fd
}

// pointWorkerAtTarget returns a fix that makes the connectors write to the target. Plain Connect can override the producer's bootstrap
// servers. On Strimzi 0.41+ and MSK Connect, the worker itself must use the target. Dedicated mode never has this problem.
func pointWorkerAtTarget(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	fix := repair.Fix{WaitMs: f.TopicDiscoveryDeadlineMs() + f.OffsetFlushDeadlineMs() + repair.NextCommitWaitMs(f)}
	switch f.Mode {
	case mm2.ModeStrimzi:
		if other := siblingWithOtherTarget(f); other != nil {
			fix.Text = fmt.Sprintf("Move the mirror %s to a separate resource with connectCluster: %s. The workers of a resource write to "+
				"one cluster, and %s needs them on %s.", f.Name(), f.Target, other.Name(), other.Target)
			break
		}
		fix.Text = fmt.Sprintf("Point the resource's workers at %s. They start from scratch there: the stored source offsets remain on the cluster they used before, so everything is replicated from the beginning. Mirrors with different targets need one resource per target.", f.Target)
		fix.Steps = []repair.Step{setConnectClusterStep(f)}
	case mm2.ModeMSKConnect:
		fix.Text = fmt.Sprintf("Recreate the connectors with %s as their kafkaCluster: MSK Connect sets a connector's cluster when it is created.", f.Target)
		fix.Steps = []repair.Step{repair.StopStep(flow.SourceAndCheckpointConnectors)}
		for _, c := range flow.SourceAndCheckpointConnectors {
			fix.Steps = append(fix.Steps, repair.RecreateMSKConnectorStep(f, c, " and "+f.Target+" as kafkaCluster"))
		}
	default:
		fix.Mode = mm2.ModeConnect
		fix.Text = fmt.Sprintf("Run the three connectors on a Connect cluster that uses %s (the worker's bootstrap.servers). If the worker cannot be moved: make the connectors' producers write to %s, including the heartbeat connector's, with the target's security settings under the same prefix; before Connect 3.0 this requires connector.client.config.override.policy=All on the worker (KIP-722).", f.Target, f.Target)
		fix.Steps = []repair.Step{repair.ConfigStep{Connectors: flow.SourceAndCheckpointConnectors, Values: finding.NamedValues{{Name: flow.KeyProducerOverrideBootstrap, Value: strings.Join(f.Dst.Bootstrap, ",")}}}}
		if astray := repair.SourcePartitionsWhere(f, syncedTopics(f), repair.WasReplicated); len(astray) > 0 && f.Mode == mm2.ModeConnect {
			again := repair.ReplicateFromStartFix(f, astray, fix.Steps...)
			fix.Text, fix.Steps, fix.WaitMs = fix.Text+" "+again.Text, again.Steps, again.WaitMs
		}
	}
	fix.Steps = append(fix.Steps, repair.ManualStep{Text: "list the topics that were replicated to the wrong cluster; delete them once nothing consumes them", Command: repair.TopicsCommand(f.Src, "--list")})
	return []repair.Fix{fix}
}

func setConnectClusterStep(f *flow.Flow) repair.ManualStep {
	path, value := "connectCluster", f.Target
	st := repair.ManualStep{Text: "point the workers at " + f.Target, File: f.File, Interrupts: []string{"replication of all mirrors in the resource, during the restart"}}
	if repair.HasV1Layout(f) {
		path, value = "target/bootstrapServers", strings.Join(f.Dst.Bootstrap, ",")
		st.Text = "point spec.target at " + f.Target
	} else if on := f.StrimziResource().WorkerCluster; on != "" && on != f.Target {
		st.Undo = "set it back to " + on
	}
	st.Properties = finding.NamedValues{{Name: "spec." + strings.ReplaceAll(path, "/", "."), Value: value}}
	st.Command = repair.KubectlPatchCommand(f, repair.PatchOp{Op: "add", Path: "/spec/" + path, Value: value})
	return st
}

func siblingWithOtherTarget(f *flow.Flow) *flow.Flow {
	for _, o := range f.Model.Flows {
		if o.Mode == f.Mode && o.StrimziResource().Name == f.StrimziResource().Name && o.Target != f.Target {
			return o
		}
	}
	return nil
}

// syncedTopics returns the source topics that have offset syncs, except those that a worker on the wrong cluster replicated to the source.
func syncedTopics(f *flow.Flow) (topics []string) {
	for _, p := range f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
		if !f.IsKafkaOrMM2InternalTopic(p.Topic) && !strings.HasPrefix(p.Topic, f.Source+f.Policy.Separator) {
			topics = append(topics, p.Topic)
		}
	}
	return topics
}

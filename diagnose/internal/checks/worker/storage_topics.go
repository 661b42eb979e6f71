package worker

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var storageTopics = check.Check{
	Code: codes.InternalTopicFragile,
}.OnFlow(findUnusableStorageTopic)

// storageTopic is one of the three topics in which a worker keeps its state.
type storageTopic struct {
	kind mm2.WorkerName
	name string
}

// storageTopicsOnTarget returns nothing on Connect, unless the worker's file was given and it writes to the target.
func storageTopicsOnTarget(f *flow.Flow) (topics []storageTopic) {
	if f.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Known() {
		return nil
	}
	for _, kind := range []mm2.WorkerName{mm2.ConfigStorageTopic, mm2.OffsetStorageTopic, mm2.StatusStorageTopic} {
		if f.Mode == mm2.ModeDedicated || f.Setting(flow.WorkerComponent, kind.Key()).Known() {
			topics = append(topics, storageTopic{kind, f.WorkerName(kind)})
		}
	}
	return topics
}

// findUnusableStorageTopic reports a storage topic with which a worker refuses to start.
func findUnusableStorageTopic(f *flow.Flow) check.Problem {
	for _, storage := range storageTopicsOnTarget(f) {
		if fault, isFound := walk.StorageTopicFault(f, storage.kind); isFound {
			return unusableStorageTopic{storageTopic: storage, flow: f, fault: fault}
		}
	}
	return nil
}

type unusableStorageTopic struct {
	storageTopic
	flow  *flow.Flow
	fault walk.Result
}

func (p unusableStorageTopic) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Title:       "A worker cannot start with its storage topic",
		Kind:        "storage topic",
		Severity:    finding.Warning,
		Cause:       fmt.Sprintf("the %s %s", strings.ReplaceAll(p.kind.Key(), ".", " "), p.fault.Detail),
		Consequence: "A worker that starts or restarts exits at once.",
	}
	if state, why := activity.StatusOf(f).Process, activity.StatusOf(f).Evidence; state >= activity.LivenessSuspect {
		fd.Severity, fd.Cause = finding.Error, fd.Cause+"; "+why
	}
	fd.AddEvidence("topic", p.name)
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, p.name, "PartitionCount and cleanup.policy"))
	return fd
}

const newConfigTopicText = "Partitions cannot be removed. Save the connectors' configurations, set " +
	"config.storage.topic to a new name on all workers, and submit the configurations again. Dedicated mode " +
	"submits them itself."

func (p unusableStorageTopic) Fixes(check.MergedFinding) []repair.Fix {
	if p.fault.Kind == steps.OnePartition {
		return repair.KafkaFix(newConfigTopicText, 0)
	}
	compact := repair.TopicConfigStep{
		Text:    "keep the newest record of each key",
		Cluster: p.flow.Dst,
		Topic:   p.name,
		Values:  finding.NamedValues{snapshot.NameValue{Name: "cleanup.policy", Value: "compact"}},
	}
	return []repair.Fix{{
		Mode:    mm2.ModeKafka,
		Text:    "Make the topic compacted only, then start any worker that has exited.",
		Steps:   []repair.Step{compact},
		Effects: repair.OnFlow(gate.Start, p.flow),
	}}
}

package worker

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// addWorkerDenials adds what the worker itself needs on the target: its storage topics and its group. The worker may have
// another principal than its connectors. So its ACLs count only if it is in trouble, or if a dedicated MirrorMaker 2 may
// read one of these topics, which shows that these ACLs are the ones that it runs with.
func (d *aclDenial) addWorkerDenials() {
	f := d.flow
	topics := storageTopicsOnTarget(f)
	state := activity.StatusOf(f).Process
	isSilent := state >= activity.LivenessSuspect
	isReadable := func(t storageTopic) bool { return !walk.IsDenied(f, f.Dst, access.TopicOperation("READ", t.name)) }
	isSamePrincipal := f.Mode == mm2.ModeDedicated && slices.ContainsFunc(topics, isReadable)
	for _, topic := range topics {
		if isSamePrincipal || isSilent || findLoggedDenial(f, isAboutTopics(topic.name)) != nil {
			d.addIfDenied(f.Dst, walk.Operations(steps.ConfigTopic, topic.name, steps.ReadStorage, steps.StartConnectors)...) // the same for all three
		}
	}
	namesGroup := func(m snapshot.LogMessage) bool { return m.Group == f.WorkerName(mm2.WorkerGroupID) }
	if len(topics) > 0 && (isSilent || findLoggedDenial(f, namesGroup) != nil) {
		d.addIfDenied(f.Dst, walk.Operations(steps.WorkerGroup, f.WorkerName(mm2.WorkerGroupID), steps.JoinGroup)...)
	}
}

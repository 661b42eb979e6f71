package worker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ACLChecks detect ACLs that MirrorMaker 2 lacks for internal topics, replicated topics, groups and commits on the
// target. They need an authorization error in its log, a denial to its credentials, or all of: the cluster's ACLs, its
// authorizer settings, and MirrorMaker 2's principal.
var ACLChecks = []check.Check{internalTopicACLs, topicACLs, groupACLs, commitACLs}

var internalTopicACLs = check.Check{
	Code:       codes.ACLMissing,
	Applies:    hasACLEvidence,
	SkipReason: aclsUnknownReason,
}.OnFlow(findInternalTopicDenial)

// findInternalTopicDenial checks that MirrorMaker 2 may use its offset-syncs and checkpoints topics, and create them if
// they do not exist; and that the worker may use its own topics and group.
func findInternalTopicDenial(f *flow.Flow) check.Problem {
	syncs, checkpoints := f.Syncs, f.CheckpointSummary
	d := aclDenial{flow: f}
	writesSyncs, writesCheckpoints := walk.IsMeantToRun(f, steps.WriteSyncs.Step()), walk.IsMeantToRun(f, steps.WriteCheckpoints.Step())
	if writesSyncs {
		d.addIfDenied(f.OffsetSyncsCluster(), walk.Operations(steps.SyncsTopic, f.SyncsTopic, steps.WriteSyncs)...)
	}
	if writesCheckpoints {
		d.addCheckpointDenials()
	}
	if writesSyncs && syncs.Absent() {
		d.addIfDenied(f.OffsetSyncsCluster(), walk.Operations(steps.SyncsTopic, f.SyncsTopic, steps.CreateSyncsTopic)...)
	}
	d.addWorkerDenials()
	d.addHiddenTopics()
	d.fallBackOnLog(isAboutTopics(f.SyncsTopic, f.CheckpointsTopic))
	if d.isEmpty() {
		return nil
	}
	hasNoSyncs := !syncs.Unknown() && syncs.OrZero().Records == 0
	hasNoCheckpoints := !checkpoints.Unknown() && checkpoints.OrZero().Records == 0
	d.hasSymptom = writesSyncs && hasNoSyncs || writesCheckpoints && hasNoCheckpoints
	return d
}

func (d *aclDenial) addCheckpointDenials() {
	f := d.flow
	d.addIfDenied(f.OffsetSyncsCluster(), walk.Operations(steps.SyncsTopic, f.SyncsTopic, steps.ReadSyncs)...)
	d.addIfDenied(f.Dst, walk.Operations(steps.CheckpointsTopic, f.CheckpointsTopic, steps.WriteCheckpoints)...)
	if v := f.PossibleReleases().Version; !v.IsZero() && !v.Before(3, 7, 1) {
		// Since 3.7.1, a starting task reloads its checkpoints (KAFKA-15905).
		d.addIfDenied(f.Dst, walk.Operations(steps.CheckpointsTopic, f.CheckpointsTopic, steps.ReloadCheckpoints)...)
	}
	if f.CheckpointSummary.Absent() {
		d.addIfDenied(f.Dst, walk.Operations(steps.CheckpointsTopic, f.CheckpointsTopic, steps.CreateCheckpointsTopic)...)
	}
}

// addHiddenTopics checks the topics that were replicated within the last hour, and that the source no longer lists.
// Without any right on a topic, a principal sees neither the topic nor the groups' offsets in it, so no other check has
// it as a subject.
func (d *aclDenial) addHiddenTopics() {
	f := d.flow
	if !f.Src.Topics.Known() {
		return
	}
	partitions := f.Syncs.OrZero().Partitions
	isChecked := map[string]bool{}
	var reads []access.Operation
	for i := range partitions {
		name, isRecent := partitions[i].Topic, f.Model.SnapshotStartMs-partitions[i].Newest.Time < lag.MaxPendingMs
		if !isRecent || isChecked[name] {
			continue
		}
		isChecked[name] = true
		topic := f.Src.Topic(name)
		if isHidden := topic == nil || topic.UnknownReason != nil; isHidden && f.SourceTopicFilterDecision(name).IsIncluded() {
			reads = append(reads, walk.Operations(steps.SourceTopic, name, steps.Fetch)...)
		}
	}
	if len(reads) > 0 {
		d.addIfDenied(f.Src, reads...)
	}
}

var topicACLs = check.Check{
	Code:        codes.ACLMissing,
	Granularity: finding.PerTopic,
	Applies:     canEvaluateACLs,
}.OnSubject(findTopicDenial)

// findTopicDenial checks that the source connector may read a topic, and create and write its target topic.
func findTopicDenial(_ *flow.Model, s flow.CheckSubject) check.Problem {
	f, row := s.Flow, s.Row
	if s.Topic == "" || !f.CheckpointTopicFilterDecision(s.Topic).Passes {
		return nil
	}
	d := aclDenial{flow: f, slug: slugs.ACLMissingTopic, subject: finding.Subject{Topic: s.Topic}}
	d.addIfDenied(f.Src, walk.Operations(steps.SourceTopic, row.Topic, steps.Fetch)...)
	for _, op := range walk.Operations(steps.SourceTopic, row.Topic, steps.SyncTopicSettings) {
		if walk.IsDeniedToMM2(f, f.Src, op) {
			d.addIfDenied(f.Src, op)
		}
	}
	d.addIfDenied(f.Dst, walk.Operations(steps.TargetTopic, row.TargetTopicName, steps.Produce)...)
	if row.TargetTopic().Absent() {
		d.addIfDenied(f.Dst, walk.Operations(steps.TargetTopic, row.TargetTopicName, steps.CreateTargetTopics)...)
	}
	d.fallBackOnLog(isAboutTopics(row.Topic, row.TargetTopicName))
	if d.isEmpty() {
		return nil
	}
	d.hasSymptom = row.SourceTopic().Known() && row.TargetTopic().Absent() || isStoppedByDenial(row)
	return d
}

// isStoppedByDenial reports whether records of the topic wait, and the brokers deny reading or writing them.
func isStoppedByDenial(row flow.GroupPartition) bool {
	f, source := row.Flow, row.SourceTopic().OrZero()
	isDenied := walk.IsDeniedToMM2(f, f.Src, access.TopicOperation("READ", row.Topic)) ||
		walk.IsDeniedToMM2(f, f.Dst, access.TopicOperation("WRITE", row.TargetTopicName))
	return isDenied && source != nil && slices.ContainsFunc(source.Partitions, func(p snapshot.Partition) bool {
		return activity.Progress(f.ResolveGroupPartition("", row.Topic, p.ID)).HasDatedBacklog()
	})
}

var groupACLs = check.Check{
	Code:        codes.ACLMissing,
	Granularity: finding.PerGroup,
	Applies:     canEvaluateACLs,
}.OnSubject(findGroupDenial)

// findGroupDenial checks that the checkpoint connector may describe a group on the source, which it needs to list the
// group and fetch its offsets.
func findGroupDenial(_ *flow.Model, s flow.CheckSubject) check.Problem {
	f, group := s.Flow, s.Group
	rows := f.PartitionsOfGroup(group)
	readsOnlyOtherTopics := len(rows) > 0 && !slices.ContainsFunc(rows, walk.MayNeedCheckpoint)
	if isExcludedGroup(f, group) || readsOnlyOtherTopics {
		return nil
	}
	d := aclDenial{flow: f, slug: slugs.ACLMissingGroup, subject: finding.Subject{Group: group}}
	// Without a usable group filter, the groups of other tenants would count.
	running := f.Settings().Running
	if lacksFilter := running != nil && len(running.Checkpoint) == 0 || !f.GroupFilterDecision(group).Known; !lacksFilter {
		d.addIfDenied(f.Src, walk.Operations(steps.SourceGroup, group, steps.ListGroups)...)
	}
	d.fallBackOnLog(func(m snapshot.LogMessage) bool { return m.Group == group && !isCommitFailure(m) })
	if d.isEmpty() {
		return nil
	}
	checkpoints, known := f.CheckpointSummary.Value()
	isOfGroup := func(c snapshot.Checkpoint) bool { return c.Group == group }
	isHidden := walk.IsDeniedToMM2(f, f.Src, access.GroupOperation("DESCRIBE", group))
	d.hasSymptom = isHidden || known && !slices.ContainsFunc(checkpoints.Newest, isOfGroup)
	return d
}

// aclDenial lists the permissions that MirrorMaker 2 needs and does not have.
type aclDenial struct {
	flow               *flow.Flow
	slug               finding.Slug
	subject            finding.Subject
	onSource, onTarget []access.Operation
	targetPrincipal    string               // set if MirrorMaker 2's settings do not name it
	log                *snapshot.LogMessage // authorization error in MirrorMaker 2's log, if the ACLs show no denial
	hasSymptom         bool                 // the clusters show that the operation is failing now
}

func (d aclDenial) isEmpty() bool { return len(d.onSource)+len(d.onTarget) == 0 && d.log == nil }

// principalOn returns "" if the principal is unknown.
func (d aclDenial) principalOn(c *flow.Cluster) string {
	if c == d.flow.Dst && d.targetPrincipal != "" {
		return d.targetPrincipal
	}
	return walk.PrincipalOn(d.flow, c)
}

// addIfDenied records each of the operations that the cluster's ACLs deny to MirrorMaker 2.
func (d *aclDenial) addIfDenied(c *flow.Cluster, operations ...access.Operation) {
	denied := walk.DeniedOperations(d.flow, c, operations)
	if walk.IsPrincipalInDoubt(d.flow, c) { // then only the brokers' own answers count
		denied = slices.DeleteFunc(denied, func(op access.Operation) bool { return !walk.IsDeniedToMM2(d.flow, c, op) })
	}
	list := &d.onTarget
	if c == d.flow.Src {
		list = &d.onSource
	}
	earlier := *list
	for _, operation := range denied {
		if !slices.Contains(earlier, operation) {
			*list = append(*list, operation)
		}
	}
}

// fallBackOnLog looks for a matching authorization failure in MirrorMaker 2's log, if the ACLs deny nothing. It ignores
// outdated messages.
func (d *aclDenial) fallBackOnLog(matches func(snapshot.LogMessage) bool) {
	if d.isEmpty() {
		d.log = findLoggedDenial(d.flow, matches)
	}
}

func (d aclDenial) Finding() *finding.Finding {
	f := d.flow
	fd := &finding.Finding{
		Slug:    d.slug,
		Subject: d.subject,
		Consequence: "MirrorMaker 2's operations that need the missing permission fail. Most versions do not log " +
			"this clearly.",
	}
	if d.slug == slugs.ACLMissingGroup {
		fd.Title = "MirrorMaker 2 may not read the offsets of group " + d.subject.Group + " on " + f.Source
		fd.Consequence = "The group gets no further checkpoints."
	}
	var causes []string
	if len(d.onSource) > 0 {
		causes = append(causes, d.describeACLs(fd, f.Src, d.onSource))
	}
	if len(d.onTarget) > 0 {
		causes = append(causes, d.describeACLs(fd, f.Dst, d.onTarget))
	}
	if d.log != nil {
		causes = append(causes, d.describeLog(fd))
	}
	fd.Cause = strings.Join(causes, "; ")
	if !d.hasSymptom && (!isFlowFailing(f) || d.isTolerated()) {
		fd.Severity = finding.Warning
		fd.Cause += ". What MirrorMaker 2 wrote earlier is still in place"
		fd.Consequence = "MirrorMaker 2's operations that need the missing permission will fail on their next " +
			"attempt, or have already failed."
	}
	return fd
}

// isTolerated reports whether records and offsets are replicated without the denied operations: a worker goes on without
// its status topic, and a checkpoint task without its old checkpoints.
func (d aclDenial) isTolerated() bool {
	isNeeded := func(op access.Operation) bool {
		return op != access.TopicOperation("WRITE", d.flow.WorkerName(mm2.StatusStorageTopic)) &&
			op != access.TopicOperation("READ", d.flow.CheckpointsTopic)
	}
	return d.log == nil && len(d.onSource) == 0 && !slices.ContainsFunc(d.onTarget, isNeeded)
}

// describeACLs adds the evidence for the operations that one cluster denies, and returns the cause.
func (d aclDenial) describeACLs(fd *finding.Finding, c *flow.Cluster, denied []access.Operation) string {
	principal, missing := cmp.Or(d.principalOn(c), unknownPrincipal), operationsText(denied, len(denied))
	addDenialEvidence(fd, c, principal, denied)
	isByBrokers := !slices.ContainsFunc(denied, func(op access.Operation) bool { return !walk.IsDeniedToMM2(d.flow, c, op) })
	switch {
	case isByBrokers && c.UsesMM2Credentials:
		return fmt.Sprintf("the brokers of %s deny %s to the credentials in MirrorMaker 2's configuration", c.Alias, missing)
	case isByBrokers:
		return fmt.Sprintf("the brokers of %s deny %s to MirrorMaker 2, which connects as %s", c.Alias, missing, principal)
	case principal == unknownPrincipal:
		return fmt.Sprintf("the ACLs on %s grant %s to no principal", c.Alias, missing)
	}
	return fmt.Sprintf("the ACLs on %s do not grant %s to %s", c.Alias, missing, principal) +
		hiddenExceptionsText(c, denied)
}

func addDenialEvidence(fd *finding.Finding, c *flow.Cluster, principal string, denied []access.Operation) {
	fd.AddEvidence("principal on "+c.Alias, principal)
	fd.AddEvidence("missing on "+c.Alias, operationsText(denied, len(denied)))
	fd.Confirm(finding.SuggestedCommand{
		Cluster: c.Alias,
		Command: listACLsCommand(c) + " --principal " + finding.ShellQuote(principal),
		LookFor: "no ACL that allows it, or one that denies it",
	})
}

// describeLog adds the logged failure as evidence, and returns the cause.
func (d aclDenial) describeLog(fd *finding.Finding) string {
	fd.AddEvidence("log", d.log.Text)
	fd.AddEvidence("times", d.log.Count)
	fd.Confirm(finding.SuggestedCommand{
		Cluster: d.flow.Target,
		Command: listACLsCommand(d.flow.Dst),
		LookFor: "the ACLs of MirrorMaker 2's principal",
	})
	return fmt.Sprintf("MirrorMaker 2's log reports an authorization failure: %s (%s)",
		d.log.Text, finding.CountWithNoun(int(d.log.Count), "time"))
}

func listACLsCommand(c *flow.Cluster) string {
	return "kafka-acls.sh --bootstrap-server " + repair.BootstrapArgs(c) + " --list"
}

// hiddenExceptionsText returns text that names the broker settings that could allow the denied operations despite the
// ACLs, such as super.users. It names only those whose values the brokers do not report, and returns "" if there are
// none.
func hiddenExceptionsText(c *flow.Cluster, denied []access.Operation) string {
	var exceptions []string
	if c.HidesSetting(access.KeySuperUsers) {
		exceptions = append(exceptions, "the principal is in "+access.KeySuperUsers)
	}
	authorizer, _ := c.Authorizer()
	if slices.ContainsFunc(denied, authorizer.MayAllowEveryone) {
		exceptions = append(exceptions, access.KeyAllowIfNoACL+" is true")
	}
	if len(exceptions) == 0 {
		return ""
	}
	return " (harmless if " + strings.Join(exceptions, " or ") + ", which the brokers do not show)"
}

// Fixes grants the permissions that any of the merged problems lacks.
func (d aclDenial) Fixes(m check.MergedFinding) []repair.Fix {
	f := d.flow
	var onSource, onTarget []access.Operation
	for _, p := range m.Problems {
		switch p := p.(type) {
		case aclDenial:
			onSource, onTarget = append(onSource, p.onSource...), append(onTarget, p.onTarget...)
		case commitDenial:
			onSource, onTarget = append(onSource, p.onSource...), append(onTarget, p.onTarget...)
		}
	}
	if len(onSource)+len(onTarget) > 0 {
		return grantACLsFixes(f, refusalOfConnectors(f, f.Src, onSource), refusal{f.Dst, d.principalOn(f.Dst), onTarget})
	}
	// The denial is known only from MirrorMaker 2's log, so the fix cannot name the exact ACLs to grant.
	text := "Grant MirrorMaker 2's principal access to the resource named in the log message, then restart " +
		repair.DeploymentPhrasesFor(f).WhatToRestartShort + ". To commit offsets, the principal needs Read on the " +
		"group and on its topics."
	list := repair.ManualStep{
		Text:    "list all the ACLs that MirrorMaker 2 needs, and grant the missing ones",
		Command: repair.MM2DoctorCommand("acls", repair.MM2DoctorFlowArgs(f), "--for mm2"),
	}
	restart := repair.RestartStep{flow.CheckpointConnectorClass}
	return repair.KafkaFix(text, repair.RestartToFirstCommitMs(f), list, restart)
}

// connectorsToRestart returns the connectors to restart after granting the operations. The source connector reads
// source topics and writes target topics and offset syncs; all other permissions are the checkpoint connector's.
// It returns nil if MirrorMaker 2 tries all the operations again by itself.
func connectorsToRestart(f *flow.Flow, c *flow.Cluster, granted []access.Operation) repair.RestartStep {
	var source, checkpoint bool
	for _, r := range granted {
		if r.Operation == "ALTER_CONFIGS" {
			continue // the source connector tries that again at each sync of topic settings
		}
		if c == f.Dst && isOnConsumerGroup(f, r) {
			continue // each group offset sync tries the commit again
		}
		readsTargetOrSyncs := r.Operation == "READ" && (c == f.Dst || r.Name == f.SyncsTopic)
		isOfWorker := r.Resource == "TRANSACTIONAL_ID" || r.Name == f.WorkerName(mm2.OffsetStorageTopic)
		if isOfWorker {
			return flow.SourceAndCheckpointConnectors
		}
		if r.Operation == "IDEMPOTENT_WRITE" || r.Resource == "TOPIC" && r.Name != f.CheckpointsTopic && !readsTargetOrSyncs {
			source = true
		} else {
			checkpoint = true
		}
	}
	switch {
	case source && checkpoint:
		return flow.SourceAndCheckpointConnectors
	case source:
		return repair.RestartStep{flow.SourceConnectorClass}
	case checkpoint:
		return repair.RestartStep{flow.CheckpointConnectorClass}
	}
	return nil
}

package worker

import (
	"cmp"
	"fmt"
	"slices"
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

// ACLChecks detect ACLs that MirrorMaker 2 lacks for internal topics, replicated topics, groups and commits on the target. They need either
// an authorization error in its log, or all of: the cluster's ACLs, its authorizer settings, and MirrorMaker 2's principal.
var ACLChecks = []check.Check{
	{Code: codes.ACLMissing, Granularity: finding.PerFlow, OptionalFacts: finding.AclRules | finding.BrokerSettings | finding.LogMessages | finding.InternalTopics, Applies: hasACLEvidence, SkipReason: aclsUnknown, Run: findInternalTopicRights, Fixes: grant(missingInternalTopicPermissions)},
	{Code: codes.ACLMissing, Granularity: finding.PerTopic, OptionalFacts: finding.AclRules | finding.BrokerSettings | finding.LogMessages | finding.InternalTopics, Applies: canEvaluateACLs, Run: findTopicRights, Fixes: grant(missingTopicPermissions)},
	{Code: codes.ACLMissing, Granularity: finding.PerGroup, OptionalFacts: finding.AclRules | finding.BrokerSettings | finding.LogMessages | finding.InternalTopics, Applies: canEvaluateACLs, Run: findGroupRights, Fixes: grant(missingGroupPermissions)},
	{Code: codes.GroupOffsetCommitDenied, Granularity: finding.PerGroupPartition, RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup, OptionalFacts: finding.AclRules | finding.BrokerSettings | finding.LogMessages | finding.InternalTopics, Applies: mayLackCommitRights, Run: findCommitRights, Fixes: grant(missingCommitPermissions)},
}

const logKindACLDenied = "acl-denied"

// recentWriteMaxAgeMs is how recent, in ms, a successful write by MirrorMaker 2 must be to overrule ACLs that appear to deny it.
const recentWriteMaxAgeMs = 600_000

func principalOn(f *flow.Flow, c *flow.Cluster) string {
	if c == f.Src || c.Alias == f.Source {
		return f.Principal.Source
	}
	return f.Principal.Target
}

func isDenied(f *flow.Flow, c *flow.Cluster, r flow.ACLOperation) bool {
	p := principalOn(f, c)
	if p == "" {
		return false
	}
	b, reason := f.Model.Authorizer(c)
	return reason == nil && b.Authorize(p, r) == flow.ACLDenied
}

// deniedPermissions returns the permissions in rs that are denied. CREATE on the cluster implies CREATE on a topic.
func deniedPermissions(f *flow.Flow, c *flow.Cluster, rs ...flow.ACLOperation) (out []flow.ACLOperation) {
	for _, r := range rs {
		if isDenied(f, c, r) && !(r.Operation == "CREATE" && !isDenied(f, c, flow.ACLOperation{Operation: "CREATE", Resource: "CLUSTER", Name: flow.ClusterResourceName})) {
			out = append(out, r)
		}
	}
	return out
}

// isPrincipalInDoubt reports whether the ACLs appear to deny a write that MirrorMaker 2 has just made. If so, mm2doctor is checking the
// wrong principal (the broker may use mapping rules or a principal builder), and the ACLs prove nothing.
func isPrincipalInDoubt(f *flow.Flow, c *flow.Cluster) bool {
	young := func(at int64) bool { return at > 0 && f.Model.SnapshotEndMs-at < recentWriteMaxAgeMs }
	if c == f.OffsetSyncsCluster() && young(f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).LastRecordTime) && isDenied(f, c, flow.ACLOperation{Operation: "WRITE", Resource: "TOPIC", Name: f.SyncsTopic}) {
		return true
	}
	return c == f.Dst && young(f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).LastRecordTime) && isDenied(f, c, flow.ACLOperation{Operation: "WRITE", Resource: "TOPIC", Name: f.CheckpointsTopic})
}

func bothClusters(f *flow.Flow) []*flow.Cluster { return []*flow.Cluster{f.Src, f.Dst} }

// hasACLEvidence reports whether mm2doctor tried to read the ACLs, or MirrorMaker 2's log has an authorization failure.
func hasACLEvidence(model *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	return len(f.LogMessages(logKindACLDenied)) > 0 || slices.ContainsFunc(bothClusters(f), func(c *flow.Cluster) bool {
		return c.InitialConnectionFailure() == nil && (c.Acls().Known() || c.Acls().Unknown() && c.Acls().Reason() != nil)
	})
}

func canEvaluateACLs(model *flow.Model, s flow.CheckSubject) bool {
	return hasACLEvidence(model, s) && (aclsUnknown(model, s) == nil || len(s.Flow.LogMessages(logKindACLDenied)) > 0)
}

func mayLackCommitRights(model *flow.Model, s flow.CheckSubject) bool {
	return flow.AwaitsGroupOffsetSync(model, s) && canEvaluateACLs(model, s)
}

func aclsUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if len(f.LogMessages(logKindACLDenied)) > 0 {
		return nil
	}
	var why *snapshot.UnknownReason
	for _, c := range bothClusters(f) {
		_, reason := model.Authorizer(c)
		switch {
		case reason != nil && reason.Code == "none":
			continue
		case reason == nil && principalOn(f, c) == "":
			reason = &snapshot.UnknownReason{Code: "undetermined", Cluster: c.Alias, Why: "MirrorMaker 2's principal is unknown, so its permissions cannot be derived from the ACLs"}
		case reason == nil && isPrincipalInDoubt(f, c):
			reason = &snapshot.UnknownReason{Code: "undetermined", Cluster: c.Alias, Why: fmt.Sprintf("the ACLs deny %s an operation that MirrorMaker 2 has just performed: the brokers know it as a different principal", principalOn(f, c))}
		}
		if reason != nil {
			why = cmp.Or(why, reason)
		} else {
			return nil
		}
	}
	return why
}

type missingPermissions struct {
	src, dst []flow.ACLOperation
	log      *snapshot.LogMessage // authorization error in MirrorMaker 2's log, if the ACLs show no denial
	failed   bool                 // the operation is visibly failing now
}

func (m missingPermissions) none() bool { return len(m.src)+len(m.dst) == 0 && m.log == nil }

func addDenied(f *flow.Flow, m *missingPermissions, c *flow.Cluster, rs ...flow.ACLOperation) {
	if isPrincipalInDoubt(f, c) {
		return
	}
	rs = deniedPermissions(f, c, rs...)
	if c == f.Src {
		m.src = append(m.src, rs...)
	} else {
		m.dst = append(m.dst, rs...)
	}
}

// findLoggedDenial returns the first matching authorization failure in MirrorMaker 2's log, or nil. It ignores outdated messages.
func findLoggedDenial(f *flow.Flow, fits func(snapshot.LogMessage) bool) *snapshot.LogMessage {
	for _, s := range f.LogMessages(logKindACLDenied) {
		if fits(s) && !f.IsLogMessageStale(s) {
			return &s
		}
	}
	return nil
}

type missingPermissionsFunc func(s flow.CheckSubject) missingPermissions

func findInternalTopicRights(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	return aclFinding(s.Flow, missingInternalTopicPermissions(s), finding.Subject{})
}

func missingInternalTopicPermissions(s flow.CheckSubject) (m missingPermissions) {
	f := s.Flow
	syncs, checkpoints := f.Syncs(), f.CheckpointTopicSummary()
	on := f.OffsetSyncsCluster()
	addDenied(f, &m, on, flow.ACLOperation{Operation: "WRITE", Resource: "TOPIC", Name: f.SyncsTopic}, flow.ACLOperation{Operation: "READ", Resource: "TOPIC", Name: f.SyncsTopic})
	if syncs.Absent() {
		addDenied(f, &m, on, flow.ACLOperation{Operation: "CREATE", Resource: "TOPIC", Name: f.SyncsTopic})
	}
	addDenied(f, &m, f.Dst, flow.ACLOperation{Operation: "WRITE", Resource: "TOPIC", Name: f.CheckpointsTopic})
	if v := f.PossibleReleases().Version; !v.IsZero() && !v.Before(3, 7, 1) {
		// Since 3.7.1, a starting task reloads its checkpoints (KAFKA-15905).
		addDenied(f, &m, f.Dst, flow.ACLOperation{Operation: "READ", Resource: "TOPIC", Name: f.CheckpointsTopic})
	}
	if checkpoints.Absent() {
		addDenied(f, &m, f.Dst, flow.ACLOperation{Operation: "CREATE", Resource: "TOPIC", Name: f.CheckpointsTopic})
	}
	if m.none() {
		m.log = findLoggedDenial(f, func(s snapshot.LogMessage) bool {
			return s.Group == "" && (s.Topic == f.SyncsTopic || s.Topic == f.CheckpointsTopic)
		})
	}
	m.failed = !syncs.Unknown() && syncs.ValueOr(snapshot.OffsetSyncSummary{}).Records == 0 || !checkpoints.Unknown() && checkpoints.ValueOr(snapshot.CheckpointSummary{}).Records == 0 || m.log != nil
	return m
}

func findTopicRights(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	if s.Topic == "" || !s.Flow.CheckpointTopicFilterDecision(s.Topic).Passes {
		return nil
	}
	fd := aclFinding(s.Flow, missingTopicPermissions(s), finding.Subject{Topic: s.Topic})
	if fd != nil {
		fd.Slug = slugs.ACLMissingTopic
	}
	return fd
}

func missingTopicPermissions(s flow.CheckSubject) (m missingPermissions) {
	f, row := s.Flow, s.Row
	here, copied := row.SourceTopic(), row.TargetTopic()
	addDenied(f, &m, f.Src, flow.ACLOperation{Operation: "READ", Resource: "TOPIC", Name: row.Topic})
	addDenied(f, &m, f.Dst, flow.ACLOperation{Operation: "WRITE", Resource: "TOPIC", Name: row.TargetTopicName})
	if copied.Absent() {
		addDenied(f, &m, f.Dst, flow.ACLOperation{Operation: "CREATE", Resource: "TOPIC", Name: row.TargetTopicName})
	}
	if m.none() {
		m.log = findLoggedDenial(f, func(s snapshot.LogMessage) bool {
			return s.Group == "" && (s.Topic == row.Topic || s.Topic == row.TargetTopicName)
		})
	}
	m.failed = here.Known() && copied.Absent() || m.log != nil
	return m
}

func findGroupRights(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	if d := s.Flow.GroupFilterDecision(s.Group); d.Known && !d.Passes {
		return nil
	}
	fd := aclFinding(s.Flow, missingGroupPermissions(s), finding.Subject{Group: s.Group})
	if fd != nil {
		fd.Slug = slugs.ACLMissingGroup
	}
	return fd
}

func missingGroupPermissions(s flow.CheckSubject) (m missingPermissions) {
	f := s.Flow
	addDenied(f, &m, f.Src, flow.ACLOperation{Operation: "DESCRIBE", Resource: "GROUP", Name: s.Group})
	if m.none() {
		m.log = findLoggedDenial(f, func(l snapshot.LogMessage) bool { return l.Group == s.Group && !isCommitFailure(l) })
	}
	checkpointed := slices.ContainsFunc(f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).Newest, func(c snapshot.Checkpoint) bool { return c.Group == s.Group })
	m.failed = f.CheckpointTopicSummary().Known() && !checkpointed || m.log != nil
	return m
}

// isCommitFailure reports whether a logged failure is about committing offsets on the target rather than reading them on the source.
func isCommitFailure(s snapshot.LogMessage) bool {
	text := strings.ToLower(s.Text)
	return strings.Contains(text, "unable to sync offsets") || strings.Contains(text, "alter offsets") || strings.Contains(text, "altering consumer group offsets")
}

func aclFinding(f *flow.Flow, m missingPermissions, sub finding.Subject) *finding.Finding {
	if m.none() {
		return nil
	}
	fd := &finding.Finding{Subject: sub, Consequence: "Operations that need the permission fail, in most versions without a clear log message."}
	var words []string
	for _, x := range []struct {
		c  *flow.Cluster
		rs []flow.ACLOperation
	}{{f.Src, m.src}, {f.Dst, m.dst}} {
		if len(x.rs) == 0 {
			continue
		}
		names := make([]string, len(x.rs))
		for i, r := range x.rs {
			names[i] = r.String()
		}
		who := principalOn(f, x.c)
		words = append(words, fmt.Sprintf("the ACLs on %s do not grant %s %s", x.c.Alias, who, strings.Join(names, ", "))+hiddenExceptions(f, x.c, x.rs))
		fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "principal on " + x.c.Alias, Value: who}, snapshot.NameValue{Name: "missing on " + x.c.Alias, Value: strings.Join(names, ", ")})
		fd.ConfirmCommands = append(fd.ConfirmCommands, finding.SuggestedCommand{Cluster: x.c.Alias, Command: "kafka-acls.sh --bootstrap-server " + repair.BootstrapArgs(x.c) + " --list --principal " + finding.ShellQuote(who), LookFor: "no ACL that allows it, or one that denies it"})
	}
	if m.log != nil {
		words = append(words, fmt.Sprintf("MirrorMaker 2's log reports an authorization failure: %s (%s)", m.log.Text, finding.CountWithNoun(int(m.log.Count), "time")))
		fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "log", Value: m.log.Text}, snapshot.NameValue{Name: "times", Value: m.log.Count})
		fd.ConfirmCommands = append(fd.ConfirmCommands, finding.SuggestedCommand{Cluster: f.Target, Command: "kafka-acls.sh --bootstrap-server " + repair.BootstrapArgs(f.Dst) + " --list", LookFor: "the ACLs of MirrorMaker 2's principal"})
	}
	fd.Cause = strings.Join(words, "; ")
	if !m.failed {
		fd.Severity = finding.Warning
		fd.Cause += "; what was written earlier is still in place"
		fd.Consequence = "Operations that need the permission will fail on their next attempt, or have already failed."
	}
	return fd
}

// hiddenExceptions names the settings that may allow rs despite the ACLs, and whose values the brokers withhold.
func hiddenExceptions(f *flow.Flow, c *flow.Cluster, rs []flow.ACLOperation) string {
	var exceptions []string
	if c.HidesSetting(flow.KeySuperUsers) {
		exceptions = append(exceptions, "it is in "+flow.KeySuperUsers)
	}
	authorizer, _ := f.Model.Authorizer(c)
	if slices.ContainsFunc(rs, authorizer.MayAllowEveryone) {
		exceptions = append(exceptions, flow.KeyAllowIfNoACL+" is true")
	}
	if len(exceptions) == 0 {
		return ""
	}
	return " (no fault if " + strings.Join(exceptions, " or ") + ", which the brokers do not show)"
}

// grant returns a function that builds the fixes for an ACL finding. They grant, per cluster, all permissions that are missing.
func grant(missing missingPermissionsFunc) func(check.MergedFinding) []repair.Fix {
	return func(x check.MergedFinding) []repair.Fix {
		f := x.Flow
		var all missingPermissions
		for _, s := range x.Subjects {
			m := missing(s)
			all.src, all.dst = append(all.src, m.src...), append(all.dst, m.dst...)
		}
		fixes := append(grantOn(f, f.Src, all.src), grantOn(f, f.Dst, all.dst)...)
		if len(fixes) == 0 { // the only evidence is the log
			return repair.KafkaFix("Grant MirrorMaker 2's principal access to the resource named in the log message, then restart "+repair.DeploymentPhrasesFor(f).WhatToRestartShort+". "+
				"To commit offsets, it needs Read on the group and on its topics; mm2doctor acls --for mm2 prints all its ACLs.", repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
		}
		return fixes
	}
}

func grantOn(f *flow.Flow, c *flow.Cluster, rs []flow.ACLOperation) []repair.Fix {
	if len(rs) == 0 {
		return nil
	}
	text := fmt.Sprintf("Grant MirrorMaker 2 the missing permissions on %s, using a principal that may alter ACLs; then restart it, because some operations are only attempted on startup.", c.Alias)
	authorizer, _ := f.Model.Authorizer(c)
	rights, remove := repair.PlanACLChanges(c, authorizer.ByResource(), principalOn(f, c), rs, true)
	if len(remove) > 0 {
		text += " A DENY ACL overrides every ALLOW ACL and must be removed."
	}
	if slices.ContainsFunc(rs, authorizer.MayAllowEveryone) {
		text += " First check that " + flow.KeyAllowIfNoACL + " is false: otherwise the first ACL of a resource locks all others out."
	}
	var place []repair.Step
	if slices.ContainsFunc(rs, func(r flow.ACLOperation) bool { return r.Operation == "WRITE" && r.Name == f.SyncsTopic }) {
		place = repair.SetExactOffsetsSteps(f, f.GroupPartitions)
	}
	if len(place) > 0 {
		text += " Rejected offset syncs are not written again: set the groups' offsets using a principal that may read the topics and commit on " + f.Target + "."
	}
	var out []repair.Fix
	for _, fix := range repair.GrantACLsFixes(c, principalOn(f, c), text, rights) {
		if fix.Mode == mm2.ModeStrimzi && (len(rights) == 0 || f.Mode != mm2.ModeStrimzi) {
			continue // the fix that edits a KafkaUser only makes sense with Strimzi, and only for adding ACLs
		}
		fix.Steps = slices.Concat(remove, fix.Steps, []repair.Step{connectorsToRestart(f, c, rs)}, place)
		fix.WaitMs = repair.RestartToFirstCommitMs(f)
		out = append(out, fix)
	}
	return out
}

// connectorsToRestart returns the connectors to restart after granting rs. The source connector reads source topics and writes target topics and
// offset syncs; all other permissions are the checkpoint connector's.
func connectorsToRestart(f *flow.Flow, c *flow.Cluster, rs []flow.ACLOperation) repair.RestartStep {
	sources := func(r flow.ACLOperation) bool {
		return r.Resource == "TOPIC" && r.Name != f.CheckpointsTopic && !(r.Operation == "READ" && (c == f.Dst || r.Name == f.SyncsTopic))
	}
	source := slices.ContainsFunc(rs, sources)
	checkpoint := slices.ContainsFunc(rs, func(r flow.ACLOperation) bool { return !sources(r) })
	switch {
	case source && checkpoint:
		return flow.SourceAndCheckpointConnectors
	case source:
		return repair.RestartStep{flow.SourceConnectorClass}
	}
	return repair.RestartStep{flow.CheckpointConnectorClass}
}

// findCommitRights reports a pending checkpoint that cannot be committed for lack of READ on the group or the target topic.
func findCommitRights(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	c, t, has, _ := row.CompareTargetWithCheckpoint()
	if f.IsGroupOffsetSyncOn() != flow.Yes {
		return nil // MirrorMaker 2 does not try to commit
	}
	fd := aclFinding(f, missingCommitPermissions(s), row.FindingSubject())
	if fd == nil {
		return nil
	}
	fd.Severity = finding.Error
	fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "C", Value: f.Model.FormatCheckpoint(c)}, flow.TargetOffsetEvidence(t, has))
	fd.Cause += fmt.Sprintf("; checkpoint offset %d of %s is pending, and its offset on %s is %s", c.Downstream, row.Group, f.Target, flow.FormatOffsetOrNone(t, has))
	fd.Consequence = "The broker rejects every commit by MirrorMaker 2 (GROUP_ or TOPIC_AUTHORIZATION_FAILED): after a failover the group resumes too early, or according to auto.offset.reset. Before 3.4.0 nothing is logged."
	fd.ConfirmCommands = append(fd.ConfirmCommands, repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}

func missingCommitPermissions(s flow.CheckSubject) (m missingPermissions) {
	f, row := s.Flow, s.Row
	addDenied(f, &m, f.Dst, flow.ACLOperation{Operation: "READ", Resource: "GROUP", Name: row.Group}, flow.ACLOperation{Operation: "READ", Resource: "TOPIC", Name: row.TargetTopicName})
	if m.none() {
		m.log = findLoggedDenial(f, func(s snapshot.LogMessage) bool {
			return s.Group == row.Group && isCommitFailure(s) && (s.Topic == "" || s.Topic == row.TargetTopicName)
		})
	}
	m.failed = true
	return m
}

package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// FailoverAccess says what the target would refuse to the applications of a flow.
type FailoverAccess struct {
	Refused map[string][]ACLOperation // by principal
	// Undecided is set if the ACLs are unknown, or leave it open whether some application would be refused.
	Undecided *snapshot.UnknownReason
}

// CompareAccess compares what the applications of the checked groups and replicated topics may do on both clusters.
func (f *Flow) CompareAccess() FailoverAccess {
	return CachePerFlow(f, "access after a failover", (*Flow).compareAccess)
}

func (f *Flow) compareAccess() FailoverAccess {
	source, sourceReason := f.Model.Authorizer(f.Src)
	target, targetReason := f.Model.Authorizer(f.Dst)
	undecided := func(format string, args ...any) *snapshot.UnknownReason {
		return snapshot.Undetermined("the applications' ACLs on " + f.Target + " were not checked" +
			fmt.Sprintf(format, args...))
	}
	switch {
	case targetReason != nil && targetReason.Code == "none":
		return FailoverAccess{}
	case targetReason == nil && sourceReason != nil && sourceReason.Code == "none":
		return FailoverAccess{Undecided: undecided(": %s has no ACLs that would show their principals", f.Source)}
	case targetReason != nil || sourceReason != nil:
		return FailoverAccess{Undecided: cmp.Or(targetReason, sourceReason)}
	}

	compared := f.applications(source).CompareAccess(source, target)
	onTarget, isOnlyOnTarget := target.ByResource(), target.applicationPrincipals(f.toolPrincipals(target))
	for _, a := range source.rules {
		delete(isOnlyOnTarget, a.Principal)
	}
	// An application may have another name on the target, as when the clusters authenticate differently. The sign of
	// that is an ACL for the same resource, for a principal that the source does not know.
	mayBeAllowed := func(op ACLOperation) bool {
		isForOtherName := func(a snapshot.Acl) bool {
			return isOnlyOnTarget[a.Principal] && a.Name != "*" && aclAllowsOperation(a, op)
		}
		return onTarget(op).MayAllowEveryone(op) || slices.ContainsFunc(onTarget(op).ACLs(), isForOtherName)
	}
	access, open := FailoverAccess{Refused: map[string][]ACLOperation{}}, compared.HostBound
	for principal, missing := range compared.Missing {
		if refused := slices.DeleteFunc(missing, mayBeAllowed); len(refused) > 0 {
			access.Refused[principal] = refused
		} else {
			open = append(open, principal)
		}
	}
	switch {
	case len(open) > 0:
		access.Undecided = undecided(" in full: %s may have another name there, or depend on its host or on %s",
			JoinTruncated(sortedSet(open), 3), KeyAllowIfNoACL)
	case len(compared.UnnamedGroups) > 0:
		access.Undecided = undecided(" for %s: no ACL on %s names a principal for them",
			JoinTruncated(compared.UnnamedGroups, 3), f.Source)
	}
	return access
}

// applications returns the replicated topics, and the groups that are expected to fail over. A group that has members
// on the target is evidently not refused there.
func (f *Flow) applications(source Authorizer) Applications {
	apps := Applications{
		TopicsOf:    map[string][]string{},
		TargetNames: map[string]string{},
		Tools:       f.toolPrincipals(source),
	}
	for _, s := range f.Model.CheckSubjects(finding.PerTopic) {
		if s.Flow == f && f.IsReplicatedTopic(s.Topic) {
			apps.TargetNames[s.Topic] = f.TargetTopicName(s.Topic)
		}
	}
	for _, row := range f.GroupPartitions {
		isExpected := apps.TargetNames[row.Topic] != "" && row.PassesCheckpointFilters().ValueOr(true)
		if isExpected && !row.ActiveOnTarget() {
			apps.TopicsOf[row.Group] = append(apps.TopicsOf[row.Group], row.Topic)
		}
	}
	apps.Groups = slices.Sorted(maps.Keys(apps.TopicsOf))
	return apps
}

// toolPrincipals returns the principals of mm2doctor and MirrorMaker 2. The settings often do not show them, so anyone
// whom a cluster's ACLs allow to write to MirrorMaker 2's own topics counts too.
func (f *Flow) toolPrincipals(acls Authorizer) []string {
	tools := []string{f.Src.Principal, f.Dst.Principal}
	for _, other := range f.Model.Flows {
		tools = append(tools, other.Principal.Source, other.Principal.Target)
	}
	for _, topic := range []string{f.SyncsTopic, f.CheckpointsTopic, f.HeartbeatsTopic} {
		write := TopicOperation("WRITE", topic)
		for _, a := range acls.rules {
			if matchesResource(a, write) && aclAllowsOperation(a, write) {
				tools = append(tools, a.Principal)
			}
		}
	}
	return tools
}

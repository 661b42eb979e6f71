package worker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// failoverAccess says what the target would refuse to the applications of a flow.
type failoverAccess struct {
	Refused access.Gaps
	// Undecided is set if the ACLs are unknown, or leave it open whether some application would be refused.
	Undecided *snapshot.UnknownReason
}

var failoverAccessCache flow.Cache[failoverAccess]

// failoverAccessOf compares what the applications of the checked groups and replicated topics may do on both clusters.
func failoverAccessOf(f *flow.Flow) failoverAccess {
	return failoverAccessCache.PerFlow(f, compareAccess)
}

func compareAccess(f *flow.Flow) failoverAccess {
	source, sourceReason := f.Src.Authorizer()
	target, targetReason := f.Dst.Authorizer()
	undecided := func(format string, args ...any) *snapshot.UnknownReason {
		return snapshot.Undetermined("the applications' ACLs on " + f.Target + " were not checked" +
			fmt.Sprintf(format, args...))
	}
	switch {
	case targetReason.HasCode(snapshot.ReasonNoAuthorizer):
		return failoverAccess{}
	case targetReason == nil && sourceReason.HasCode(snapshot.ReasonNoAuthorizer):
		return failoverAccess{Undecided: undecided(": %s has no ACLs that would show their principals", f.Source)}
	case targetReason != nil || sourceReason != nil:
		return failoverAccess{Undecided: cmp.Or(targetReason, sourceReason)}
	}

	compared := applicationsOf(f).AfterFailover(source, target, []string{f.SyncsTopic, f.CheckpointsTopic, f.HeartbeatsTopic})
	result := failoverAccess{Refused: compared.Refused}
	switch {
	case len(compared.Undecided) > 0:
		result.Undecided = undecided(" in full: %s may have another name there, or depend on its host or on %s",
			flow.JoinTruncated(compared.Undecided, 3), access.KeyAllowIfNoACL)
	case len(compared.UnnamedGroups) > 0:
		result.Undecided = undecided(" for %s: no ACL on %s names a principal for them",
			flow.JoinTruncated(compared.UnnamedGroups, 3), f.Source)
		if isReadWithoutLogin(f.Src) && isReadWithoutLogin(f.Dst) {
			result.Undecided.Code = snapshot.ReasonNoLogin
		}
	}
	return result
}

// applicationsOf returns the replicated topics, and the groups that are expected to fail over. A group that has members
// on the target is evidently not refused there.
func applicationsOf(f *flow.Flow) access.Applications {
	apps := access.Applications{
		TopicsOf:    map[string][]string{},
		TargetNames: map[string]string{},
		Tools:       []string{f.Src.Principal, f.Dst.Principal},
	}
	for _, other := range f.Model.AllFlows {
		apps.Tools = append(apps.Tools, other.Principal.Source, other.Principal.Target)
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

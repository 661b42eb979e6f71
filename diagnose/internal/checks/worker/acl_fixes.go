package worker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// refusal is what one cluster is seen to deny to one of MirrorMaker 2's principals.
type refusal struct {
	cluster   *flow.Cluster
	principal string // "" if unknown
	denied    []access.Operation
}

// aclChanges collects the parts of a fix that grants ACLs on one cluster or both.
type aclChanges struct {
	flow     *flow.Flow
	aliases  []string
	removals []repair.Step // of DENY ACLs
	grants   []repair.ACLGrant
	restart  repair.RestartStep
	notes    []string
}

// grantACLsFixes grants all that the configuration needs and that the principals are not known to have: MirrorMaker 2 stops at
// its first denied request, which hides the others. A refusal without operations counts only if its cluster will stop the flow.
func grantACLsFixes(f *flow.Flow, refusals ...refusal) []repair.Fix {
	changes := aclChanges{flow: f}
	var setOffsets []repair.Step
	for _, r := range refusals {
		if shortfall := walk.ShortfallOf(f, r.cluster, r.principal); len(r.denied) > 0 || shortfall.StopsReplication {
			changes.add(r, shortfall)
		}
		if slices.Contains(r.denied, access.TopicOperation("WRITE", f.SyncsTopic)) && slices.ContainsFunc(f.GroupPartitions, mayHaveLostSyncs) {
			setOffsets = repair.SetExactOffsetsSteps(f, f.GroupPartitions)
		}
	}
	changes.noteIf(len(setOffsets) > 0, "MirrorMaker 2 does not write rejected offset syncs again. Set the groups' offsets "+
		"using a principal that may read the topics and commit on "+f.Target+".")

	var out []repair.Fix
	for _, fix := range repair.GrantOnClustersFixes(changes.text(), changes.grants...) {
		if fix.Mode == mm2.ModeStrimzi && (len(fix.Steps) == 0 || f.Mode != mm2.ModeStrimzi) {
			continue // the fix that edits a KafkaUser only makes sense with Strimzi, and only for adding ACLs
		}
		fix.Steps, fix.WaitMs = slices.Concat(changes.removals, fix.Steps), repair.NextCommitWaitMs(f)
		if changes.restart != nil {
			fix.Steps, fix.WaitMs = append(fix.Steps, restartStep(f, changes.restart)), repair.RestartToFirstCommitMs(f)
		}
		fix.Steps = append(fix.Steps, setOffsets...)
		out = append(out, fix)
	}
	return out
}

// mayHaveLostSyncs is false if nothing suggests that a record has been replicated yet.
func mayHaveLostSyncs(row flow.GroupPartition) bool {
	if end, isKnown := row.TargetLogEndOffset(); isKnown {
		return end > 0
	}
	f := row.Flow
	return !row.TargetTopic().Absent() && !walk.IsDenied(f, f.Dst, access.TopicOperation("WRITE", row.TargetTopicName))
}

// add removes only the DENY ACLs that the finding names. Any other may be meant to keep a topic from being replicated.
func (c *aclChanges) add(r refusal, shortfall walk.Shortfall) {
	principal := cmp.Or(r.principal, unknownPrincipal)
	if len(r.denied) > 0 && !slices.ContainsFunc(r.denied, c.mayHideOtherDenials) {
		shortfall.Untested, shortfall.MayLackACLSync = nil, false
	}
	authorizer, _ := r.cluster.Authorizer()
	toAllow, removals := repair.PlanACLChanges(r.cluster, authorizer.ByResource(), principal, r.denied, true)
	alsoToAllow, _ := repair.PlanACLChanges(r.cluster, authorizer.ByResource(), principal, shortfall.Denied, true)
	c.aliases, c.removals = append(c.aliases, r.cluster.Alias), append(c.removals, removals...)
	c.grants = append(c.grants, repair.ACLGrant{
		Cluster:   r.cluster,
		Principal: principal,
		Missing:   repair.WithoutCovered(slices.Concat(toAllow, alsoToAllow)),
		Untested:  repair.WithoutCovered(shortfall.Untested),
	})

	all := slices.Concat(r.denied, shortfall.Denied, shortfall.Untested)
	if restart := connectorsToRestart(c.flow, r.cluster, all); c.restart == nil {
		c.restart = restart
	} else if restart != nil && !slices.Equal(restart, c.restart) {
		c.restart = flow.SourceAndCheckpointConnectors
	}

	c.noteIf(r.principal == "", "PRINCIPAL is the name that MirrorMaker 2 authenticates as.")
	c.noteIf(len(removals) > 0, "A DENY ACL overrides every ALLOW ACL and must be removed.")
	c.noteIf(r.cluster.Acls.Unknown() && len(r.denied) > 0, "The ACLs could not be read: if one is a DENY, remove it.")
	c.noteIf(shortfall.MayLackACLSync, "Alter on the cluster is left out: only sync.topic.acls.enabled needs it.")
}

// mayHideOtherDenials is false for one consumer group in a flow that serves others: those show that all the steps work.
func (c *aclChanges) mayHideOtherDenials(op access.Operation) bool {
	return !isOnConsumerGroup(c.flow, op) || !c.flow.HasSyncedAnyGroup()
}

func isOnConsumerGroup(f *flow.Flow, op access.Operation) bool {
	return op.Resource == "GROUP" && op.Name != f.WorkerName(mm2.WorkerGroupID)
}

func (c *aclChanges) noteIf(applies bool, sentence string) {
	if applies && !slices.Contains(c.notes, sentence) {
		c.notes = append(c.notes, sentence)
	}
}

func (c *aclChanges) text() string {
	grant := fmt.Sprintf("Grant MirrorMaker 2 the permissions that its configuration needs on %s.", strings.Join(c.aliases, " and "))
	if c.restart != nil {
		grant += " Then restart the connectors, because they do not retry every denied request."
	}
	return strings.Join(append([]string{grant}, c.notes...), " ")
}

// refusalOfConnectors returns a refusal to the principal of the flow's connectors.
func refusalOfConnectors(f *flow.Flow, c *flow.Cluster, denied []access.Operation) refusal {
	return refusal{c, walk.PrincipalOn(f, c), denied}
}

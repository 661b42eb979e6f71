package planner

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has the messages about the problems with the clusters, the saved files and the direction of replication.

func (sameCluster) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("%s and %s are the same cluster: both addresses lead to cluster id %s",
			d.from.Alias, d.to.Alias, d.to.ID.OrZero()),
		fix: advise("correct the address of one of them"),
	}
}

func (unknownTargetID) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("the cluster id of %s is unknown (%s): apply will refuse this plan, "+
			"because it cannot confirm that it writes to the intended cluster", d.to.Alias, cmp.Or(d.to.ID.Reason(), notAsked)),
		fix: advise("plan again with a connection to %s", d.to.Alias),
	}
}

func (o outdatedData) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("this plan is based on data read %s ago, and the limit is %s: apply will refuse it",
			finding.FormatAge(o.ageMs), finding.FormatAge(plan.MaxAge.Milliseconds())),
		fix: advise("plan again with a connection to the clusters"),
	}
}

func (stateOfOtherFlow) describe(d *Draft) message {
	file, along := fileOf(d.sel.State, d.sel.OtherStates), d.sel.State.Flow
	if len(file) > 1 {
		along = "one of those"
	}
	return message{
		reason: fmt.Sprintf("the state file is for %s, not %s", file.Describe(), d.flow.Name()),
		fix:    advise("use the state file of this flow, or correct --flow if the groups are to move along %s", along),
	}
}

func (stateOfOtherTarget) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("the state file is for target cluster %s, but %s is %s", d.sel.State.TargetID, d.to.Alias, d.to.ID.OrZero()),
		fix:    advise("use the state file of this flow"),
	}
}

func (snapshotOfOtherFlow) describe(d *Draft) message {
	return message{
		reason: "the snapshot does not contain flow " + d.flow.Name(),
		fix:    advise("use a snapshot of this flow"),
	}
}

func (s snapshotOfOtherTarget) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("the snapshot is for target cluster %s, but %s is %s", s.clusterID, d.to.Alias, d.to.ID.OrZero()),
		fix:    advise("use a snapshot of this flow"),
	}
}

func (s snapshotOfOtherSource) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("the snapshot is for source cluster %s, but the state file is for %s", s.clusterID, d.sel.State.SourceID),
		fix:    advise("omit the one that does not belong to this flow"),
	}
}

func (s swappedSyncs) describe(d *Draft) message {
	first := s.syncs[0]
	example := fmt.Sprintf("%s has an offset sync %d -> %d, but its log end offset is %d on %s and %d on %s",
		first.partition, first.upstream, first.downstream, first.sourceEnd, d.flow.Source, first.targetEnd, d.flow.Target)
	return message{
		reason: fmt.Sprintf("%s; source and target are probably swapped (%s)", example, count(len(s.syncs), "partition")),
		fix:    advise("swap the addresses or the aliases, or select the other flow"),
	}
}

func (checkpointsOnSource) describe(d *Draft) message {
	found := d.flow.MisplacedCheckpointsTopic.OrZero()
	return message{
		reason: fmt.Sprintf("the checkpoints topic of %s should be on the target cluster, but is on the source cluster %s (%s)",
			d.flow.Name(), found.Cluster, found.Topic),
		fix: advise("Run mm2doctor diagnose. Probably source and target are swapped, or the Connect worker writes to " +
			"the source cluster (MM2D-211)"),
	}
}

func (flowNeverRan) describe(d *Draft) message {
	f := d.flow
	return message{
		reason: f.Name() + " is not enabled, and no offset syncs show that it ever ran",
		fix: advise("with --reverse, name the flow that the consumers failed over along; "+
			"to fail back to %s, use --flow %s:%s --reverse", f.Target, f.Target, f.Source),
	}
}

func (onlyReverseFlowRan) describe(d *Draft) message {
	var traces []string
	back := d.reverseFlow
	if syncs := back.Syncs.OrZero(); hasOffsetSyncs(back.Syncs) {
		traces = append(traces, fmt.Sprintf("offset syncs of %s in %s on %s", back.Name(), syncs.Topic, syncs.Cluster))
	}
	if hasCheckpoints(back.CheckpointSummary) {
		traces = append(traces, fmt.Sprintf("checkpoints of %s in %s", back.Name(), back.CheckpointSummary.OrZero().Topic))
	}
	return message{
		reason: fmt.Sprintf("found no trace of %s, but found %s: source and target are probably swapped",
			d.flow.Name(), strings.Join(traces, " and ")),
		fix: advise("swap source and target, select the other flow (--flow), or use --reverse for a failback"),
	}
}

func (unprovedDirection) describe(d *Draft) message {
	f := d.flow
	reason := fmt.Sprintf("there is no proof that %s is replicated to %s: %s, and %s",
		f.Source, f.Target, describeLack("offset syncs", f.Syncs), describeLack("checkpoints", f.CheckpointSummary))
	if d.sel.SourceLost {
		return message{reason: reason, fix: advise("check that --flow has the lost cluster first, and that %s is its standby; "+
			"a state file (%s) is proof, and a plan saved earlier (%s) can be applied as it is; "+
			"without either, consumers on %[1]s need auto.offset.reset=earliest", f.Target, option.State, option.PlanOut)}
	}
	return message{
		reason: reason,
		fix: advise("an offset sync is proof, and MirrorMaker 2 writes one for the first record it replicates "+
			"after starting: leave it running, produce a record to a replicated topic on %s, and plan again; "+
			"a plan saved earlier (%s) can be applied as it is; "+
			"mm2doctor diagnose shows which flows exist and why they cannot be read", f.Source, option.PlanOut),
	}
}

// describeLack says that the named data could not be read if fact is unknown, and otherwise that there is none.
func describeLack[T any](name string, fact snapshot.Fact[T]) string {
	if fact.Unknown() {
		return fmt.Sprintf("%s could not be read (%s)", name, fact.Reason())
	}
	return "there are no " + name
}

func (f failedRequest) describe(*Draft) message {
	return message{
		reason: "some requests to a cluster failed: " + f.reason.String(),
		fix:    advise("plan again when it is reachable"),
	}
}

// OldFormatAdvice says what still works for records in a format from before Kafka 0.11.
const OldFormatAdvice = "offset syncs still translate such offsets, with more duplicates. For exact ones, set the topic's " +
	"message.format.version to 0.11.0 or later, and wait until retention has deleted the old records"

func (u unreadRecords) describe(*Draft) message {
	first := u.failures[0]
	var m message
	m.reason = fmt.Sprintf("reading failed for %s of %s, so this plan may be less exact than it could be: %s",
		finding.FormatCount(len(u.failures)), count(u.positions, "position"), first.Reason)
	switch {
	case first.Denied:
		m.fix = advise("grant the ACLs that mm2doctor acls prints with the same inputs and --for translate, or use translate --no-records")
	case first.OldFormat:
		m.fix = advise(OldFormatAdvice)
	default:
		m.fix = advise("plan again when both clusters are reachable; translate --no-records plans from the offset syncs alone")
	}
	return m
}

package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var openTransaction = check.Check{
	Code:        codes.ReplicationStalled,
	Granularity: finding.PerPartition,
	Applies:     hasUnstableRecords,
}.OnRow(findOpenTransaction)

func hasUnstableRecords(_ *flow.Model, s flow.CheckSubject) bool {
	return isUnstable(s.Row.TargetPartition().OrZero()) || isUnstable(s.Row.SourcePartition().OrZero())
}

func isUnstable(p snapshot.Partition) bool {
	return p.LastStable.Known() && p.LastStable.OrZero() < p.End.OrZero()
}

// findOpenTransaction reports records that have long lain beyond a last stable offset, at which a read_committed consumer
// stops (KIP-98). On the target that is the application's consumer, and on the source that of MirrorMaker 2.
func findOpenTransaction(row flow.GroupPartition) check.Problem {
	f, target := row.Flow, row.TargetPartition().OrZero()
	if isUnstable(target) {
		since := row.ReplicatedBeyondSince(target.LastStable.OrZero())
		if ageMs := f.Model.SnapshotStartMs - since; since > 0 && standing.DeadlinesOf(f).Records.IsExceededBy(ageMs) {
			return blockedPartition{row: row, cluster: f.Dst, topic: row.TargetTopicName, log: target, ageMs: ageMs}
		}
	}
	if open := activity.Progress(row).OpenTransaction; open.HasStoppedReplication && findStall(row) == nil {
		return blockedPartition{row: row, cluster: f.Src, topic: row.Topic, log: row.SourcePartition().OrZero(), ageMs: open.AgeMs}
	}
	return nil
}

type blockedPartition struct {
	row     flow.GroupPartition
	cluster *flow.Cluster // the one with the open transaction
	topic   string
	log     snapshot.Partition
	ageMs   int64
}

func (p blockedPartition) Finding() *finding.Finding {
	stable, end := p.log.LastStable.OrZero(), p.log.End.OrZero()
	fd := &finding.Finding{
		Title:    "An open transaction hides replicated records",
		Kind:     "open transaction",
		Severity: finding.Warning,
		Cause: fmt.Sprintf("a transaction has been open in %s-%d on %s for at least %s. The last stable offset is "+
			"%d, and the log end offset is %d", p.topic, p.row.Part, p.cluster.Alias, finding.FormatAge(p.ageMs),
			stable, end),
		Consequence: "A read_committed consumer receives no records past the start of an open transaction until that " +
			"transaction ends.",
	}
	if p.cluster == p.row.Flow.Src {
		fd.Title, fd.Kind = "An open transaction holds back replication", "open transaction on the source"
		fd.Consequence = fmt.Sprintf("Up to %s are not replicated until an open transaction ends, even those of "+
			"other producers.",
			finding.CountWithNoun(int(end-stable), "record"))
	}
	fd.AddEvidence("last stable offset", stable)
	return fd
}

func (p blockedPartition) Fixes(_ check.MergedFinding) []repair.Fix {
	find := repair.ManualStep{
		Text: "show the producer of the open transaction",
		Command: fmt.Sprintf("kafka-transactions.sh --bootstrap-server %s describe-producers --topic %s --partition %d",
			repair.BootstrapArgs(p.cluster), finding.ShellQuote(p.topic), p.row.Part),
	}
	return repair.KafkaFix("Restart the producer that left the transaction open, or wait for its "+
		"transaction.timeout.ms. Abort the transaction manually only if it outlasts that timeout (KIP-664).", 0, find)
}

package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var openTransaction = check.Check{
	Code:        codes.ReplicationStalled,
	Granularity: finding.PerPartition,
	Applies:     hasUnstableRecords,
}.OnRow(findOpenTransaction)

func hasUnstableRecords(_ *flow.Model, s flow.CheckSubject) bool {
	target := s.Row.TargetPartition().OrZero()
	return target.LastStable.Known() && target.LastStable.OrZero() < target.End.OrZero()
}

// findOpenTransaction reports replicated records that have lain beyond the target's last stable offset for longer than a
// transaction of MirrorMaker 2 lasts. A read_committed consumer stops at that offset (KIP-98).
func findOpenTransaction(row flow.GroupPartition) check.Problem {
	f, target := row.Flow, row.TargetPartition().OrZero()
	since := row.ReplicatedBeyondSince(target.LastStable.OrZero())
	if ageMs := f.Model.SnapshotStartMs - since; since > 0 && ageMs > stallTimeoutMs(f) {
		return blockedPartition{row: row, stable: target.LastStable.OrZero(), end: target.End.OrZero(), ageMs: ageMs}
	}
	return nil
}

type blockedPartition struct {
	row         flow.GroupPartition
	stable, end int64
	ageMs       int64
}

func (p blockedPartition) Finding() *finding.Finding {
	row := p.row
	fd := &finding.Finding{
		Title:    "An open transaction hides replicated records",
		Kind:     "open transaction",
		Severity: finding.Warning,
		Cause: fmt.Sprintf("a transaction has been open in %s-%d on %s for at least %s: the last stable offset is %d, "+
			"and the log end offset %d", row.TargetTopicName, row.Part, row.Flow.Target, finding.FormatAge(p.ageMs),
			p.stable, p.end),
		Consequence: "A read_committed consumer receives none of the later records until that transaction ends.",
	}
	fd.AddEvidence("last stable offset", p.stable)
	return fd
}

func (p blockedPartition) Fixes(m check.MergedFinding) []repair.Fix {
	find := repair.ManualStep{
		Text: "show the producer of the open transaction",
		Command: fmt.Sprintf("kafka-transactions.sh --bootstrap-server %s describe-producers --topic %s --partition %d",
			repair.BootstrapArgs(m.Flow.Dst), finding.ShellQuote(p.row.TargetTopicName), p.row.Part),
	}
	return repair.KafkaFix("Restart the producer that left the transaction open, or wait for its "+
		"transaction.timeout.ms. Only a transaction that outlasts that must be aborted by hand (KIP-664).", 0, find)
}

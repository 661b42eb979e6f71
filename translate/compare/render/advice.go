package render

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/compare"
)

// statusWordOf returns the word that diagnose would use. The sentence behind it has the detail.
func statusWordOf(r *compare.Report) (string, term.Style) {
	switch r.Verdict {
	case compare.VerdictDifferent:
		if !r.LacksRecords() {
			return "DEGRADED", term.StyleWarning
		}
		return "BROKEN", term.StyleError
	case compare.VerdictUnknown:
		return "UNKNOWN", term.StyleUnknown
	case compare.VerdictLagging:
		return "DEGRADED", term.StyleWarning
	}
	return "HEALTHY", term.StyleSuccess
}

func statusLabel(k compare.RecordStatus) string {
	if k == compare.TargetOnly {
		return k.Label()
	}
	return strings.ReplaceAll(k.Label(), "-", " ")
}

// StatusPhrase returns the phrase that follows a count of records with status k, such as "not replicated yet".
func StatusPhrase(k compare.RecordStatus) string {
	switch k {
	case compare.MissingFromSample:
		return "absent from the expected offsets"
	case compare.TargetOnlyOrDuplicate:
		return "extra (duplicate or target-only)"
	case compare.InOtherPartition:
		return "in another partition"
	case compare.ReplicatedDespiteAbort:
		return "aborted records are readable on the target"
	case compare.NotYetReplicated:
		return "not replicated yet"
	case compare.ExpiredOnTarget:
		return "removed from the target by retention"
	case compare.ExpiredOnSource:
		return "removed from the source by retention"
	case compare.CompactedOnTarget:
		return "removed from the target by compaction"
	case compare.CompactedOnSource:
		return "removed from the source by compaction"
	case compare.SupersededOnTarget:
		return "superseded by a newer value on the target"
	}
	return statusLabel(k)
}

func (p *printer) adviceFor(k compare.RecordStatus) string {
	switch k {
	case compare.Missing:
		if p.Counts[k] == p.LeftBehind {
			return "A failover left these records behind, and replication went on after them. The replicator needs no change. " +
				"mm2doctor cutover report says which groups have skipped them."
		}
		return "Consumers on the target never receive these records. Check the replicator's log for dropped records, and recover them before the source deletes them. " +
			"A record that is produced again becomes the latest value of its key: where that matters, as on a compacted topic, skip those whose key has a newer record on either cluster."
	case compare.SupersededOnTarget:
		return "The target has a newer value for the keys of these records. Do not produce or replicate them again: they would overwrite it."
	case compare.MissingFromSample:
		return "These records are not at the expected target offsets. Run without --sample to see whether they are missing or at other offsets."
	case compare.Modified:
		return "If the replicator is meant to modify records, specify the fields that it preserves: --match " + cmp.Or(p.UnchangedFields().String(), "FIELDS") + "."
	case compare.Duplicated:
		return "Consumers on the target receive these records more than once. A replicator repeats its last records " +
			"after a crash, and whole topics when it starts without its stored offsets. " +
			"If consumers tolerate duplicates: --accept duplicates."
	case compare.TargetOnly:
		return "The source does not have these records. Check the direction, and find out who else writes to the " +
			"target topic. If that is intended: --accept target-only."
	case compare.TargetOnlyOrDuplicate:
		return "These are duplicates or target-only records: the matching source records would be in an offset range that was deleted or not read."
	case compare.ReplicatedDespiteAbort:
		if p.UsesReadCommitted {
			return "These records belong to transactions that were aborted on the source, but every consumer on " +
				"the target receives them. MirrorMaker 2 already has isolation.level=read_committed, so the " +
				"records were probably replicated before that setting took effect. If their number grows, restart " +
				"MirrorMaker 2. To accept them: --accept aborted."
		}
		return "These records belong to transactions that were aborted on the source, but every consumer on the " +
			"target receives them. MirrorMaker 2 replicates them by default. To stop that, set " +
			p.Source + ".consumer.isolation.level=read_committed in mm2.properties (on Connect: " +
			"source.consumer.isolation.level of the source connector; other replicators: isolation.level) and " +
			"restart the replicator. Records already replicated remain; to accept them: --accept aborted."
	case compare.OutOfOrder:
		return "An older value of a key may overwrite a newer one on the target. Set enable.idempotence=true or max.in.flight.requests.per.connection=1 on the replicator's producer."
	case compare.InOtherPartition:
		return "A group's offsets cannot be translated exactly to other partitions. If the replicator is meant to repartition records: --accept moved."
	case compare.NotYetReplicated:
		if p.IsExported {
			return "They are in the exported file. Either replay it or let the replicator copy them, but not both, which would duplicate them. " +
				"Either way they arrive after newer records, and overwrite a newer value of their key."
		}
		text := "Run again, or give the replicator more time with --wait 1m. If the same records are still unreplicated, it has stopped or has dropped them: run mm2doctor diagnose."
		if p.Counts.Sum(compare.TargetOnly, compare.TargetOnlyOrDuplicate, compare.SupersededOnTarget)+p.ProducedSinceMove() > 0 {
			text += " If producers already write to the target, check the keys before you restart replication: a late record overwrites a newer value of its key."
		}
		return text
	}
	return ""
}

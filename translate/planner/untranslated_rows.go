package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// maxSearchedFileOffsets is how many offsets of a file are also searched for as source offsets. The others are placed
// by the offset syncs in the snapshot, which costs no reading.
const maxSearchedFileOffsets = 100

// mayBeSourceOffsets is the problem that offsets from --from-file are not those that mm2doctor would set. They would be
// taken as target offsets, but the user may have given source offsets, and expect a translation. All such rows share
// one message, since a file has only one meaning.
type mayBeSourceOffsets struct{ shared *message }

// untranslatedRows are the rows that mayBeSourceOffsets refuses.
type untranslatedRows struct {
	rows []*rowDraft
	// If the offsets are the source's, the groups skip between minSkipped and maxSkipped records.
	minSkipped, maxSkipped int64
	// hasUncounted is set if some offsets have no counterpart on the source.
	hasUncounted bool
	// example is the row that is certain to skip the most, and translation is its offset on the target. It may be nil.
	example     *rowDraft
	translation int64
}

// fileOffset is a number in a file, read as an offset in a source partition.
type fileOffset struct {
	*partitionMapping
	offset int64
}

// asSourceOffset returns the row's offset from --from-file, unless it cannot be an offset on the source.
func (d *Draft) asSourceOffset(x *rowDraft) (_ fileOffset, isPossible bool) {
	if x.override == nil || x.lookupIndex < 0 || x.isUnreplicated || !x.HasSource() || !d.hasOwnSourcePartition(x) {
		return fileOffset{}, false
	}
	isBeyondSource := x.sourceEnd >= 0 && *x.override > x.sourceEnd
	return fileOffset{x.partitionMapping, *x.override}, !isBeyondSource
}

func (o fileOffset) request() TranslationRequest {
	return TranslationRequest{PartitionPair: &o.PartitionPair, Offset: o.offset, CompareOffsets: []int64{o.offset}}
}

// addFileOffsetLookups requests the translations of a file's first offsets, as if they were the source's.
func (d *Draft) addFileOffsetLookups() {
	if d.sel.Options.HasTargetOffsets {
		return
	}
	d.fileOffsetLookups = map[fileOffset]int{}
	for x := range d.rows {
		offset, isPossible := d.asSourceOffset(x)
		if _, isRequested := d.fileOffsetLookups[offset]; isRequested || !isPossible {
			continue
		}
		d.fileOffsetLookups[offset] = len(d.positions)
		d.positions = append(d.positions, offset.request())
		if len(d.fileOffsetLookups) == maxSearchedFileOffsets {
			return
		}
	}
}

// isUntranslated reports whether the row's offset comes from a file, and differs from the group's own translation.
func (x *rowDraft) isUntranslated() bool {
	own := x.ownTranslation
	isAsTranslated := own != nil && own.problem == nil && x.row.ClampToTargetLog(own.offset.Value()) == *x.row.TargetOffset
	return x.override != nil && !isAsTranslated && !x.startsUncommittedPartition()
}

// startsUncommittedPartition reports whether the file's offset is the one that mm2doctor sets in a partition in which a
// group of the source has no commit: the target's log start offset.
func (x *rowDraft) startsUncommittedPartition() bool {
	hasCommit := func(other *rowDraft) bool { return other.row.SourceCommit != nil }
	return !hasCommit(x) && *x.override == x.row.TargetLogStart && slices.ContainsFunc(x.owner.rows, hasCommit)
}

// refuseUntranslatedRows refuses otherwise accepted offsets from a file that mm2doctor would not set, and counts what they
// skip if they are source offsets.
func (d *Draft) refuseUntranslatedRows(answers []TranslationResult) {
	if len(d.sel.Overrides) == 0 || d.sel.Options.HasTargetOffsets {
		return
	}
	var u untranslatedRows
	var mostSkipped int64
	bySyncs, saved := newOfflineTranslator(d.snap), d.savedTargetOffsets()
	for x := range d.acceptedRows {
		if x.problem != nil || !x.isUntranslated() {
			continue
		}
		if offset, isSaved := saved[rowKey{x.groupID(), x.row.TargetTopic, x.row.Partition}]; isSaved && offset == *x.override {
			continue
		}
		u.rows = append(u.rows, x)
		offset, isPossible := d.asSourceOffset(x)
		if !isPossible {
			u.hasUncounted = true
			continue
		}
		var t TranslationResult
		if i, isRequested := d.fileOffsetLookups[offset]; isRequested && i < len(answers) {
			t = answers[i]
		} else {
			t = bySyncs.translate(offset.request())
		}
		low, high := x.boundsOfTranslation(&t)
		least, most := max(0, *x.row.TargetOffset-high), max(0, *x.row.TargetOffset-low)
		if impact := t.impactAt(*x.row.TargetOffset); impact != nil && impact.IsExact {
			most = min(most, impact.Skipped)
			least = most
		}
		u.minSkipped, u.maxSkipped = u.minSkipped+least, u.maxSkipped+most
		if low == high && least > mostSkipped {
			u.example, u.translation, mostSkipped = x, low, least
		}
	}
	if len(u.rows) == 0 {
		return
	}
	refusal := mayBeSourceOffsets{new(u.describe(d))}
	for _, x := range u.rows {
		x.problem = refusal
	}
}

// savedTargetOffsets returns the translations that stand in for a lost source, by target partition: those of the state
// file, or else the checkpoints. It returns nil while the source is reachable.
func (d *Draft) savedTargetOffsets() map[rowKey]int64 {
	if !d.sel.SourceLost {
		return nil
	}
	saved := map[rowKey]int64{}
	for _, c := range d.flow.CheckpointSummary.OrZero().Newest {
		saved[rowKey{c.Group, c.Topic, c.Partition}] = c.Downstream
	}
	if state := d.sel.State; state != nil {
		for _, e := range state.Positions {
			saved[rowKey{e.Group, e.TargetTopic, e.Partition}] = e.Target
		}
	}
	return saved
}

// boundsOfTranslation returns the range in which t places the row's offset from a file. Without a translation, that is
// the whole target log.
func (x *rowDraft) boundsOfTranslation(t *TranslationResult) (low, high int64) {
	found, isFound := t.BestTranslation(*x.override)
	if !isFound {
		return x.row.TargetLogStart, x.row.TargetLogEnd
	}
	low = x.row.ClampToTargetLog(found.Offset)
	if t.hasRecordMatch() && found.Verdict.IsAtFirstUnconsumed() {
		return low, low
	}
	return low, max(low, x.row.ClampToTargetLog(found.High))
}

// groups returns the groups of the rows, each once.
func (u untranslatedRows) groups() []*groupDraft {
	return slices.Compact(lists.Map(u.rows, func(x *rowDraft) *groupDraft { return x.owner }))
}

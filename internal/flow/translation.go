package flow

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SimulatedTranslation is the target offset that MirrorMaker 2's checkpoint task would compute for a source offset.
type SimulatedTranslation struct {
	Known          bool // every release that MirrorMaker 2 may be running gives the same result
	Untranslatable bool // the source offset is below the oldest usable offset sync
	TargetOffset   int64
	Sync           snapshot.Sync
	Why            string // why the result is unknown
	// MaxTargetOffset is an upper bound for the correct target offset: the downstream offset of the nearest sync at or above the source offset, or
	// UnboundedOffset if there is none.
	MaxTargetOffset int64
	// OldestSync is the oldest offset sync that the checkpoint task may still hold, whichever release it runs.
	OldestSync snapshot.Sync
}

// UnboundedOffset stands for "no upper bound". It is higher than any real offset.
const UnboundedOffset = int64(1) << 62

// SimulateTranslation translates a source offset as each possible MirrorMaker 2 release would, and combines the results.
func (row GroupPartition) SimulateTranslation(up int64) (SimulatedTranslation, snapshot.FactState, *snapshot.UnknownReason) {
	return row.partition.translate(up)
}

// NextTranslation returns the target offset that MirrorMaker 2 would compute for a source offset now. ok is false if that
// is unknown, or if it cannot translate the offset.
func (row GroupPartition) NextTranslation(sourceOffset int64) (targetOffset int64, ok bool) {
	translation, state, _ := row.SimulateTranslation(sourceOffset)
	return translation.TargetOffset, state == snapshot.Known && translation.Known && !translation.Untranslatable
}

func (p *partitionData) translate(up int64) (SimulatedTranslation, snapshot.FactState, *snapshot.UnknownReason) {
	ps, st := p.syncs.Get()
	if st != snapshot.Known {
		return SimulatedTranslation{}, st, p.syncs.Reason()
	}
	if up != p.translatedAt {
		p.translatedAt, p.translated.isSet = up, false
	}
	return *p.translated.get(func() SimulatedTranslation { return p.translateWithEachGeneration(ps, up) }), snapshot.Known, nil
}

func (p *partitionData) translateWithEachGeneration(ps *snapshot.PartitionSyncs, up int64) SimulatedTranslation {
	f := p.flow
	translators := *p.translators.get(func() (out []Translator) {
		for _, g := range f.PossibleReleases().TranslationGenerations.All() {
			out = append(out, TranslatorForGeneration(f, g, ps))
		}
		return out
	})
	t := SimulatedTranslation{MaxTargetOffset: maxTargetOffset(ps, up)}
	if up < ps.Newest.Upstream && f.Model.IsFromPaste() {
		// The user pasted only part of the offset-syncs topic, which is not enough to simulate the OffsetSyncStore.
		if lacks := f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partial; lacks != nil {
			t.Why = lacks.Why
			return t
		}
	}
	for i := range translators {
		o := translators[i].Translate(up)
		if i == 0 {
			t.Known, t.Untranslatable, t.TargetOffset, t.Sync, t.Why, t.OldestSync = o.Known, o.Untranslatable, o.TargetOffset, o.Sync, o.Why, o.OldestSync
			continue
		}
		if !o.Known || !t.Known || o.Untranslatable != t.Untranslatable || (!o.Untranslatable && o.TargetOffset != t.TargetOffset) {
			if t.Known && o.Known {
				t.Why = "the MirrorMaker 2 version is unknown, and the possible versions translate this offset differently"
			} else if t.Known {
				t.Why = o.Why
			}
			t.Known = false
		}
		if o.OldestSync.Upstream < t.OldestSync.Upstream {
			t.OldestSync = o.OldestSync
		}
	}
	return t
}

func maxTargetOffset(ps *snapshot.PartitionSyncs, up int64) int64 {
	most := UnboundedOffset
	for _, r := range ps.TwoPointerSlots {
		if r.Sync.Upstream >= up && r.Sync.Downstream < most {
			most = r.Sync.Downstream
		}
	}
	return most
}

// Translator simulates one version of MirrorMaker 2's OffsetSyncStore for one partition.
type Translator struct {
	generation    mm2.TranslationGeneration
	spans         []snapshot.SyncStoreSlotSpan
	unknownReason string // why the OffsetSyncStore cannot be simulated
	// sureFrom, if set, is the lowest source offset whose translation does not depend on when the checkpoint task started.
	sureFrom *int64
}

func TranslatorForGeneration(f *Flow, g mm2.TranslationGeneration, ps *snapshot.PartitionSyncs) Translator {
	if g <= mm2.Gen33 {
		return NewTranslator(g, []snapshot.SyncStoreSlotSpan{{Sync: ps.Newest}})
	}
	runs := ps.TwoPointerSlots
	if g == mm2.Gen341 {
		runs = ps.GreedySlots
	}
	if len(runs) == 0 {
		return Translator{unknownReason: "the offset syncs were read without their history"}
	}
	if g == mm2.Gen371 {
		return NewTranslator(g, runs)
	}
	// From 3.4.1 to 3.7.0, a starting checkpoint task keeps only the newest offset sync (KAFKA-15905), plus those that arrive later.
	// mm2doctor can tell which arrived later only if it knew the task's start time while reading the offset-syncs topic.
	if started, ok := f.LastCheckpointTaskStartTime(); ok {
		after := ps.TwoPointerSlotsSinceStart
		if g == mm2.Gen341 {
			after = ps.GreedySlotsSinceStart
		}
		if sy, _ := f.Syncs.Get(); sy.TaskStart == started && len(after) > 0 {
			return NewTranslator(g, after)
		}
		if ps.Newest.Time > 0 && ps.Newest.Time <= started {
			return NewTranslator(g, []snapshot.SyncStoreSlotSpan{{Sync: ps.Newest}})
		}
	}
	all := NewTranslator(g, runs)
	all.sureFrom = &ps.Newest.Upstream
	return all
}

func NewTranslator(g mm2.TranslationGeneration, spans []snapshot.SyncStoreSlotSpan) Translator {
	return Translator{generation: g, spans: spans}
}

func asStoreSpan(s *snapshot.SyncStoreSlotSpan) syncstore.SlotSpan {
	return syncstore.SlotSpan{Slot: s.Slot, Sync: AsStoreSync(s.Sync)}
}

func (t Translator) Translate(up int64) SimulatedTranslation {
	const invalid = "the offset syncs in the snapshot are not a valid state of MirrorMaker 2's offset sync store"
	out := SimulatedTranslation{Why: cmp.Or(t.unknownReason, invalid)}
	if res, ok := syncstore.TranslateSpans(t.generation, t.spans, asStoreSpan, up); ok {
		oldest := t.spans[len(t.spans)-1].Sync
		out = SimulatedTranslation{Known: true, Untranslatable: !res.HasOffset(), TargetOffset: res.Offset, OldestSync: oldest}
		if out.Untranslatable {
			return out
		}
		out.Sync = snapshot.Sync(res.Sync)
	}
	if t.sureFrom != nil && up < *t.sureFrom {
		out.Known, out.Why = false, "up to 3.7.0, the translation depends on which offset syncs the checkpoint task loaded at startup, which is unknown"
	}
	return out
}

// LastCheckpointTaskStartTime returns when a checkpoint task last entered RUNNING, in Unix ms.
func (f *Flow) LastCheckpointTaskStartTime() (int64, bool) {
	return f.LastTaskStartTime(CheckpointConnectorClass)
}

// PendingCommit returns the offset that MirrorMaker 2 will commit next, or -1: the higher of the checkpoint and the
// translated offset.
func (row GroupPartition) PendingCommit(sourceOffset int64) int64 {
	at := int64(-1)
	if c, st := row.Checkpoint().Get(); st == snapshot.Known {
		at = c.Downstream
	}
	if tr, st, _ := row.SimulateTranslation(sourceOffset); st == snapshot.Known && tr.Known && !tr.Untranslatable {
		at = max(at, tr.TargetOffset)
	}
	return at
}

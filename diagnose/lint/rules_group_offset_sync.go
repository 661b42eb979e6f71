package lint

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findDisabledGroupOffsetSync reports a flow that emits checkpoints but commits no offsets on the target, which is the
// default (KIP-545).
func findDisabledGroupOffsetSync(f *flow) problems {
	switch {
	case !f.HasComponent(conf.CheckpointConnector):
		return nil
	case f.setup.version.Lacks(mm2.GroupOffsetSync):
		return problems{groupOffsetSyncUnsupported{f}}
	case !f.isGroupOffsetSyncKnownOff():
		return nil
	}
	if f.purpose().NoOffsetsBy == mm2.BySettings {
		return nil // findDisabledCheckpoints reports this decision once
	}
	// Of two opposite flows only one should sync, because syncing both ways can rewind groups (KAFKA-18995).
	p := disabledGroupOffsetSync{flow: f, reverse: f.reverseFlowForGroups(), reverseSyncs: f.reverseSyncsGroupOffsets()}
	if p.reverse != nil {
		p.belongsToReverse = f.shouldLeaveSyncTo(p.reverse)
		if p.belongsToReverse && p.reverse.isGroupOffsetSyncKnownOff() {
			return nil // one cause, which is reported for the flow that should sync
		}
	}
	return problems{p}
}

func (f *flow) isGroupOffsetSyncKnownOff() bool {
	sync := f.groupOffsetSync()
	return sync.isOff() && !sync.mayBeSetLater()
}

// shouldLeaveSyncTo reports whether the reverse flow rather than f should sync group offsets. It prefers the flow from
// the cluster where consumers run (`expect.activeSide` in .mm2doctor.yaml), or else the flow that is written first.
func (f *flow) shouldLeaveSyncTo(reverse *flow) bool {
	all := f.setup.files
	switch all.opts.Expect.ActiveCluster {
	case f.Target:
		return true
	case f.Source:
		return false
	}
	return comparePositions(f, reverse) >= 0
}

type disabledGroupOffsetSync struct {
	flow             *flow
	reverse          *flow // for the same groups; nil if there is none
	reverseSyncs     bool
	belongsToReverse bool
}

func (p disabledGroupOffsetSync) describe() draft {
	f, sync := p.flow, p.flow.groupOffsetSync()
	d := draft{
		slug:        slugs.GroupOffsetSyncDisabled,
		severity:    warningIf(!sync.IsDefault()),
		at:          sync.location(),
		flow:        f.Name(),
		consequence: "After a failover, consumers find no current offsets.",
		fixes:       p.fixes(),
	}
	switch lacksCheckpoints := f.emitCheckpoints().isOff(); {
	case p.reverseSyncs:
		d.severity = finding.Info
		d.cause = fmt.Sprintf("Only the reverse flow syncs group offsets. That is correct as long as the groups run on %s; "+
			"before they move to %s permanently, swap the setting between the two flows.", f.Target, f.Source)
	case lacksCheckpoints:
		d.about = mm2.KeySyncGroupOffsetsEnabled
		d.cause = " is not set and defaults to false; it also needs checkpoints, which are " +
			"disabled here. No offsets are committed on the target."
	case sync.IsDefault():
		d.about = mm2.KeySyncGroupOffsetsEnabled
		d.cause = " is not set and defaults to false: checkpoints are emitted, but no offsets " +
			"are committed on the target."
	default:
		d.about = mm2.KeySyncGroupOffsetsEnabled
		d.cause = " is false: checkpoints are emitted, but no offsets are committed on the target."
	}
	return d
}

func (p disabledGroupOffsetSync) fixes() []remedy {
	f, sync := p.flow, p.flow.groupOffsetSync()
	switch {
	case f.selectsNoGroups() && !p.reverseSyncs:
		return f.setup.textOnlyFix("If consumers will fail over, list their groups in %s and set %s = true. %s",
			f.groupFilter().include.writtenKey(), sync.writtenKey(), finding.RecordsOnlyAdvice(f.Name()))
	case p.reverse == nil && sync.IsDefault():
		return f.orRecordsOnly(sync.addFix("true"))
	case p.reverse == nil:
		return f.orRecordsOnly(sync.changeFix("true"))
	case p.reverseSyncs || p.belongsToReverse:
		return f.setup.textOnlyFix("Leave group offset sync disabled while the groups run on %s: only %s should "+
			"sync their offsets then. If the groups run on %s, enable the sync for %s "+
			"instead.", f.Target, p.reverse.Name(), f.Source, f.Name())
	}
	fix := sync.addFix("true")
	fix[0].text += fmt.Sprintf(" This fix assumes that your consumer groups run on %s. Leave group offset sync "+
		"disabled for %s.", f.Source, p.reverse.Name())
	return f.orRecordsOnly(fix)
}

func (f *flow) selectsNoGroups() bool {
	include := f.groupFilter().include
	return !include.IsDefault() && isEmptyList(include.Value)
}

// orRecordsOnly adds the advice for a flow that needs no offsets. In mm2.properties, two settings declare the same. From
// 3.9.0 on, Connect rejects a checkpoint connector without checkpoints (KIP-1031), which only connect-mirror-maker tolerates.
func (f *flow) orRecordsOnly(fix []remedy) []remedy {
	fix[0].alternative = finding.RecordsOnlyAdvice(f.Name())
	fix[0].text = sentence(fix[0].text) + " " + fix[0].alternative
	if f.setup.mode != mm2.ModeDedicated {
		return fix
	}
	return append(fix, f.setup.textOnlyFix("To declare in the file itself that only records are replicated, set %s.%s = false "+
		"and %[1]s.%[3]s = false.", f.Name(), mm2.KeySyncGroupOffsetsEnabled, mm2.KeyEmitCheckpointsEnabled)...)
}

type groupOffsetSyncUnsupported struct{ flow *flow }

func (p groupOffsetSyncUnsupported) describe() draft {
	s := p.flow.setup
	return draft{
		slug:     slugs.GroupOffsetSyncUnsupported,
		severity: finding.Error,
		at:       cmp.Or(s.versionAt, p.flow.location()),
		flow:     p.flow.Name(),
		cause: fmt.Sprintf("Version %s emits checkpoints, but cannot commit group offsets on the target. "+
			"Group offset sync was added in 2.7 (KIP-545).", s.version),
		consequence: "Consumers that fail over must translate their offsets themselves.",
		fixes:       s.upgradeFix(),
	}
}

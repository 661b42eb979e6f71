package lint

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findMissingCheckpointConnector reports a flow that replicates records but has nothing that translates offsets.
func findMissingCheckpointConnector(f *flow) problems {
	if f.HasComponent(conf.CheckpointConnector) || !f.HasComponent(conf.SourceConnector) || f.mayGetConnectorLater() {
		return nil
	}
	if f.purpose().NoOffsetsBy == mm2.ByReturnFlow { // cutover translates the offsets
		return nil
	}
	found := problems{missingCheckpointConnector{f}}
	if f.setup.version.Lacks(mm2.GroupOffsetSync) {
		found = append(found, groupOffsetSyncUnsupported{f})
	}
	return found
}

// mayGetConnectorLater reports whether a template, a Kustomize overlay or a file outside the set may add a connector
// that the files do not show.
func (f *flow) mayGetConnectorLater() bool {
	s := f.setup
	if mirror := f.at[wholeMirror]; s.mode == mm2.ModeStrimzi {
		return s.overlay || s.files.templateOf(s.file).MayAddSiblings(mirror.line, mirror.col)
	}
	return s.partial[f.location().file] || s.files.opts.separateFile != ""
}

type missingCheckpointConnector struct{ flow *flow }

func (p missingCheckpointConnector) describe() draft {
	const effect = "there are no checkpoints and no committed offsets on the target."
	f, s := p.flow, p.flow.setup
	d := draft{
		slug:        slugs.CheckpointConnectorMissing,
		severity:    finding.Warning,
		at:          f.location().withKey("checkpointConnector"),
		flow:        f.Name(),
		consequence: "After a failover, consumers fall back to auto.offset.reset.",
	}
	connector := "MirrorCheckpointConnector"
	if s.mode == mm2.ModeStrimzi {
		d.at, connector = f.at[wholeMirror].withKey(d.at.key), strimziSectionOf(conf.CheckpointConnector)
	}
	d.fixes = f.orRecordsOnly(s.textOnlyFix("Add a %s for %s with sync.group.offsets.enabled = true and the same "+
		"replication policy, separator and offset-syncs topic location as its source connector.", connector, f.Name()))
	switch {
	case s.mode == mm2.ModeStrimzi && !f.setting(conf.SourceConnector, mm2.KeyGroups).IsDefault():
		d.severity = finding.Error
		d.cause = "The mirror " + f.Name() + " selects groups but has no checkpointConnector, so no group offsets are replicated."
	case s.mode == mm2.ModeStrimzi:
		d.cause = "The mirror " + f.Name() + " has no checkpointConnector, so " + effect
	case len(s.flows) > 1 || f.HasComponent(conf.HeartbeatConnector):
		d.cause = "Among the connectors provided, " + f.Name() + " has no MirrorCheckpointConnector, so " + effect
	default:
		d.severity = finding.Info // the user may have passed just one of several files
		d.cause = "Only the source connector of " + f.Name() + " was provided. Without a MirrorCheckpointConnector " + effect
	}
	if s.version.Lacks(mm2.GroupOffsetSync) {
		d.fixes = s.textOnlyFix("Upgrade to %s or later, and add a %s for %s."+checkBeforeUpgrade, mm2.RecommendedRelease, connector, f.Name())
	}
	return d
}

// findDisabledCheckpoints reports emit.checkpoints.enabled=false. Group offsets are committed from checkpoints.
func findDisabledCheckpoints(f *flow) problems {
	if !f.HasComponent(conf.CheckpointConnector) || !f.emitCheckpoints().isOff() {
		return nil
	}
	return problems{disabledCheckpoints{
		flow:         f,
		reverseSyncs: f.reverseSyncsGroupOffsets(),
		isDeliberate: f.purpose().NoOffsetsBy == mm2.BySettings,
	}}
}

type disabledCheckpoints struct {
	flow         *flow
	reverseSyncs bool // the reverse flow syncs group offsets, so this direction is probably off on purpose
	isDeliberate bool // group offset sync is explicitly disabled too
}

func (p disabledCheckpoints) describe() draft {
	emit := p.flow.emitCheckpoints()
	d := draft{slug: slugs.CheckpointsDisabled, severity: finding.Error, at: emit.location(), flow: p.flow.Name()}
	d.about = mm2.KeyEmitCheckpointsEnabled
	if p.isDeliberate {
		d.observed = property("recordsOnly", "true")
	}
	if p.reverseSyncs {
		d.severity = finding.Info
		d.cause = " is false, and the reverse flow syncs group offsets; no offsets are translated " +
			"in this direction. From 3.9 on, the connector's configuration is rejected with an ERROR in the log, but " +
			"replication continues."
		return d
	}
	if p.isDeliberate {
		d.severity = finding.Info
		d.cause = " and sync.group.offsets.enabled are both false, so only records are " +
			"replicated and consumers cannot resume at their offsets after a failover. From 3.9 on, the checkpoint " +
			"connector's configuration is rejected with an ERROR in the log, but replication continues."
		return d
	}
	d.cause = " is false, so the checkpoint connector has no tasks (from 3.9 on, its " +
		"configuration is rejected)."
	d.consequence = "No group offsets are replicated."
	d.fixes = emit.changeFix("true")
	if !p.flow.syncsGroupOffsets() {
		d.fixes = p.flow.orRecordsOnly(d.fixes)
	}
	return d
}

// findUselessSyncInterval reports a group offset sync that runs more often than new checkpoints arrive.
func findUselessSyncInterval(f *flow) problems {
	emitSeconds, emit := f.intSetting(conf.CheckpointConnector, mm2.KeyEmitCheckpointsInterval)
	syncSeconds, sync := f.intSetting(conf.CheckpointConnector, mm2.KeySyncGroupOffsetsInterval)
	if !f.syncsGroupOffsets() || !emit.isValid || !sync.isValid || syncSeconds >= emitSeconds {
		return nil
	}
	if emit.mayBeSetLater() || sync.mayBeSetLater() {
		return nil // a template or a hosting provider may set the interval, so the default proves nothing
	}
	p := uselessSyncInterval{at: sync.location(), emit: emit, emitSeconds: emitSeconds, syncSeconds: syncSeconds}
	if sync.IsDefault() {
		p.at = emit.location()
	}
	return problems{p}
}

type uselessSyncInterval struct {
	at                       location
	emit                     setting
	emitSeconds, syncSeconds int64
}

func (p uselessSyncInterval) describe() draft {
	return draft{
		slug:     slugs.IntervalsDisagree,
		severity: finding.Info,
		at:       p.at,
		flow:     p.emit.flow.Name(),
		cause: fmt.Sprintf("Group offsets are synced every %d s, but the checkpoints they come from are emitted every %d s, "+
			"so the shorter interval has no benefit.", p.syncSeconds, p.emitSeconds),
		fixes: p.emit.addFix(fmt.Sprint(p.syncSeconds)),
	}
}

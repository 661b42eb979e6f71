package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

const (
	keySyncGroupOffsets = "sync.group.offsets.enabled"
	keyEmitCheckpoints  = "emit.checkpoints.enabled"
)

// checkFlowEnabled reports a dedicated-mode flow that is configured but not enabled. An explicit enabled=false is taken as intentional.
func (l *linter) checkFlowEnabled(f *flow) {
	s := f.setup
	if s.mode != mm2.ModeDedicated || f.Enabled || s.partial[s.file] {
		return
	}
	e, _ := f.SettingOrDefault(conf.SourceConnector, "enabled")
	if !l.isValid(e) {
		return
	}
	name := f.Name() + ".enabled"
	if !e.IsDefault() {
		if !strings.EqualFold(strings.TrimSpace(e.Value), "true") {
			return
		}
		// connect-mirror-maker reads "true " as false. It starts no worker for a disabled flow whose heartbeats are also off.
		l.add(draft{slug: slugs.FlowNotEnabled, severity: finding.Error, at: f.locate(conf.SourceConnector, e, name), flow: f.Name(),
			cause: fmt.Sprintf("The value is %q. connect-mirror-maker does not trim it when deciding whether the flow needs a "+
				"worker, and heartbeats are disabled, so %s does not run at all.", e.Value,
				f.Name()),
			consequence: "Nothing is replicated.", fixes: f.addSettingFix(conf.SourceConnector, "enabled", "true")})
		return
	}
	mentioned, others, explicit := len(s.props.EntriesWithPrefix(f.Name()+".")) > 0, false, false
	if first := len(s.flows) > 0 && s.flows[0] == f; !mentioned && !first {
		return
	}
	for _, o := range s.flows {
		others = others || o.Enabled
		v, _ := o.SettingOrDefault(conf.SourceConnector, "enabled")
		explicit = explicit || !v.IsDefault()
	}
	anyMentioned := slices.ContainsFunc(s.props.EffectiveEntries(), func(x confdoc.PropertyEntry) bool { return strings.Contains(x.Key, "->") })
	switch {
	case !mentioned && (explicit || anyMentioned):
		return
	case others && !s.hasActiveSettings(f):
		return
	}
	sev := finding.Error
	if others {
		sev = finding.Warning
	}
	at := f.at[conf.SourceConnector]
	at.key = name
	l.add(draft{slug: slugs.FlowNotEnabled, severity: sev, at: at, flow: f.Name(),
		cause:       fmt.Sprintf("%s does not set %s = true. In dedicated mode, flows are disabled by default.", s.file, name),
		consequence: "Nothing is replicated for " + f.Name() + ".", fixes: f.addSettingFix(conf.SourceConnector, "enabled", "true")})
}

// hasActiveSettings reports whether a flow has settings of its own that do more than disable or exclude something.
func (s *setup) hasActiveSettings(f *flow) bool {
	own := f.Name() + "."
	return slices.ContainsFunc(s.props.EntriesWithPrefix(own), func(x confdoc.PropertyEntry) bool {
		key := strings.TrimPrefix(x.Key, own)
		asByDefault := key == "emit.heartbeats.enabled" || key == keyEmitCheckpoints // both default to true, so setting them does not show that the flow is in use
		return !disablesSomething(key, x.Value) && !asByDefault
	})
}

// disablesSomething reports whether a setting disables a feature or makes a filter reject everything, as is typical of an unused flow.
func disablesSomething(key, value string) bool {
	value = strings.TrimSpace(value)
	return strings.HasSuffix(key, ".enabled") && strings.EqualFold(value, "false") ||
		strings.HasSuffix(key, ".exclude") && value == ".*" || (key == "topics" || key == "groups") && value == ""
}

// lacksEnabledKey reports whether a flow has settings of its own, such as a->b.topics, but no a->b.enabled.
func (l *linter) lacksEnabledKey(f *flow) bool {
	e, _ := f.SettingOrDefault(conf.SourceConnector, "enabled")
	return !f.Enabled && !f.setup.partial[f.setup.file] && e.IsDefault() && len(f.setup.props.EntriesWithPrefix(f.Name()+".")) > 0
}

func (l *linter) checkHasCheckpointConnector(f *flow) {
	s := f.setup
	mayBeAddedLater := s.partial[f.at[conf.SourceConnector].file]
	if s.mode == mm2.ModeStrimzi {
		mayBeAddedLater = s.overlay || l.templateOf(s.file).MayAddSiblings(f.at[wholeMirror].line, f.at[wholeMirror].col)
	}
	if !f.runs() || f.HasComponent(conf.CheckpointConnector) || !f.HasComponent(conf.SourceConnector) || mayBeAddedLater {
		return
	}
	sev, at := finding.Info, f.at[conf.SourceConnector]
	text := "Only the source connector of " + f.Name() +
		" was provided. Without a MirrorCheckpointConnector there are no checkpoints and no committed offsets on the target."
	switch {
	case s.mode == mm2.ModeStrimzi:
		sev, at = finding.Warning, f.at[wholeMirror]
		text = "The mirror " + f.Name() +
			" has no checkpointConnector, so there are no checkpoints and no committed offsets on the target."
		if e, ok := f.SettingOrDefault(conf.SourceConnector, "groups"); ok && !e.IsDefault() {
			sev = finding.Error
			text = "The mirror " + f.Name() +
				" selects groups but has no checkpointConnector, so no group offsets are replicated."
		}
	case len(s.flows) > 1 || f.HasComponent(conf.HeartbeatConnector):
		sev = finding.Warning
		text = "Among the connectors provided, " + f.Name() +
			" has no MirrorCheckpointConnector, so there are no checkpoints and no committed offsets on the target."
	}
	at.key = "checkpointConnector"
	fix := s.textOnlyFix("Add a MirrorCheckpointConnector for %s with sync.group.offsets.enabled = true and the same replication policy, "+
		"separator and offset-syncs topic location as its source connector.", f.Name())
	if !s.atLeast(2, 7, 0) {
		fix = s.textOnlyFix("Upgrade to 3.7.2 or later, and add a MirrorCheckpointConnector for %s.", f.Name())
		l.reportSyncUnsupported(f)
	}
	l.add(draft{slug: slugs.CheckpointConnectorMissing, severity: sev, at: at, flow: f.Name(), cause: text,
		consequence: "After a failover, consumers fall back to auto.offset.reset.", fixes: fix})
}

func (l *linter) checkGroupOffsetSync(f *flow) {
	s := f.setup
	if !f.runs() || !f.HasComponent(conf.CheckpointConnector) {
		return
	}
	if emit, e, ok := l.boolValue(f, conf.CheckpointConnector, keyEmitCheckpoints); ok && !emit && l.reverseSyncsOffsets(f) {
		l.add(draft{slug: slugs.CheckpointsDisabled, severity: finding.Info, at: f.locate(conf.CheckpointConnector, e, keyEmitCheckpoints),
			flow: f.Name(), cause: "emit.checkpoints.enabled is false, and the reverse flow syncs group offsets; " +
				"no offsets are translated in this direction. From 3.9 on, " +
				"the connector's configuration is rejected with an ERROR in the log, but replication continues."})
	} else if ok && !emit {
		l.add(draft{slug: slugs.CheckpointsDisabled, severity: finding.Error, at: f.locate(conf.CheckpointConnector, e, keyEmitCheckpoints),
			flow: f.Name(), cause: "emit.checkpoints.enabled is false, so the checkpoint connector has no tasks (from 3.9 on, " +
				"its configuration is rejected).",
			consequence: "No group offsets are replicated.", fixes: s.changeValueFix(f.locate(conf.CheckpointConnector, e, keyEmitCheckpoints), "true")})
	}
	if !s.atLeast(2, 7, 0) {
		l.reportSyncUnsupported(f)
		return
	}
	if !l.isSyncKnownOff(f) {
		return
	}
	e, _ := f.SettingOrDefault(conf.CheckpointConnector, keySyncGroupOffsets)
	sev := finding.Error
	text := "sync.group.offsets.enabled is not set and defaults to false: checkpoints are emitted, but no offsets are committed on the target."
	if !e.IsDefault() {
		sev, text = finding.Warning, "sync.group.offsets.enabled is false: checkpoints are emitted, but no offsets are committed on the target."
	}
	if emit, _, ok := l.boolValue(f, conf.CheckpointConnector, keyEmitCheckpoints); ok && !emit {
		text = "sync.group.offsets.enabled is not set and defaults to false; it also needs checkpoints, which are disabled here. " +
			"No offsets are committed on the target."
		if !e.IsDefault() {
			text = "sync.group.offsets.enabled is false and checkpoints are disabled: no offsets are committed on the target."
		}
	}
	if l.reverseSyncsOffsets(f) {
		sev, text = finding.Info, "Only the reverse flow syncs group offsets. That is correct as long as the groups run on "+f.Target+"; before they move to "+f.Source+" permanently, swap the setting between the two flows."
	}
	consequence := "After a failover, consumers fall back to auto.offset.reset."
	fix := f.addSettingFix(conf.CheckpointConnector, keySyncGroupOffsets, "true")
	if !e.IsDefault() {
		fix = s.changeValueFix(f.locate(conf.CheckpointConnector, e, keySyncGroupOffsets), "true")
	}
	if back := l.reverseFlowForGroups(f); back != nil {
		if l.shouldLeaveSyncToReverse(f, back) && l.isSyncKnownOff(back) {
			return // one cause, which is reported for the flow that should sync
		}
		fix = l.oneWaySyncFix(f, back, sev == finding.Info)
	}
	l.add(draft{slug: slugs.GroupOffsetSyncDisabled, severity: sev, at: f.locate(conf.CheckpointConnector, e, keySyncGroupOffsets),
		flow: f.Name(), cause: text, consequence: consequence, fixes: fix})
}

// reverseFlowForGroups returns a reverse flow that could commit offsets for the same groups, or nil.
func (l *linter) reverseFlowForGroups(f *flow) *flow {
	for _, o := range l.reverseFlows(f) {
		if o.runs() && o.HasComponent(conf.CheckpointConnector) && l.shareGroups(f, o) {
			return o
		}
	}
	return nil
}

func (l *linter) isSyncKnownOff(f *flow) bool {
	on, e, ok := l.boolValue(f, conf.CheckpointConnector, keySyncGroupOffsets)
	return ok && !on && (!e.IsDefault() || f.isComplete(conf.CheckpointConnector))
}

// shouldLeaveSyncToReverse reports whether back rather than f should sync group offsets. It prefers the flow from the cluster where consumers
// run (`expect.activeSide` in .mm2doctor.yaml), or else the flow defined first.
func (l *linter) shouldLeaveSyncToReverse(f, back *flow) bool {
	here, there := f.at[conf.CheckpointConnector], back.at[conf.CheckpointConnector]
	standsFirst := cmp.Or(cmp.Compare(l.fileOrder[here.file], l.fileOrder[there.file]), cmp.Compare(here.line, there.line),
		cmp.Compare(f.Name(), back.Name())) < 0
	active := l.opts.Expect.ActiveCluster
	return active == f.Target || active != f.Source && !standsFirst
}

// oneWaySyncFix advises enabling group offset sync in one direction only, because syncing both ways can rewind groups (KAFKA-18995).
func (l *linter) oneWaySyncFix(f, back *flow, backCommits bool) []finding.Fix {
	if backCommits || l.shouldLeaveSyncToReverse(f, back) {
		return f.setup.textOnlyFix("Leave it disabled while the groups run on %s: only %s should sync group offsets then. "+
			"If they run on %s, enable it for %s instead.", f.Target, back.Name(), f.Source, f.Name())
	}
	fix := f.addSettingFix(conf.CheckpointConnector, keySyncGroupOffsets, "true")
	fix[0].Text += fmt.Sprintf(" This applies to groups that run on %s; leave it disabled for %s.", f.Source, back.Name())
	return fix
}

func (l *linter) reportSyncUnsupported(f *flow) {
	at := f.setup.versionAt
	if at.file == "" {
		at = f.at[f.firstConnector()]
	}
	l.add(draft{slug: slugs.GroupOffsetSyncUnsupported, severity: finding.Error, at: at, flow: f.Name(),
		cause: fmt.Sprintf("MirrorMaker 2 %s only emits checkpoints; group offset sync was added in 2.7 (KIP-545).",
			f.setup.version),
		consequence: "Consumers that fail over must translate their offsets themselves.",
		fixes:       f.setup.textOnlyFix("Upgrade to 3.7.2 or later.")})
}

func (l *linter) reverseSyncsOffsets(f *flow) bool {
	for _, o := range l.reverseFlows(f) {
		if on, _, ok := l.boolValue(o, conf.CheckpointConnector, keySyncGroupOffsets); ok && on && o.runs() && o.HasComponent(conf.CheckpointConnector) {
			return true
		}
	}
	return false
}

// checkConnectorStates reports a flow in which only one of the source and checkpoint connectors is paused or stopped.
func (l *linter) checkConnectorStates(f *flow) {
	if !f.HasComponent(conf.SourceConnector) || !f.HasComponent(conf.CheckpointConnector) {
		return
	}
	halted := func(component conf.Component) (conf.EffectiveSetting, bool) {
		e, ok := f.RequestedState(component)
		return e, ok && (strings.EqualFold(e.Value, "stopped") || strings.EqualFold(e.Value, "paused"))
	}
	source, sourceOff := halted(conf.SourceConnector)
	check, checkOff := halted(conf.CheckpointConnector)
	sync, _, _ := l.boolValue(f, conf.CheckpointConnector, keySyncGroupOffsets)
	switch {
	case sourceOff && !checkOff && sync:
		l.add(draft{slug: slugs.StateMismatch, severity: finding.Warning, at: f.locate(conf.SourceConnector, source, "state"),
			flow: f.Name(), cause: fmt.Sprintf("The source connector is %s, but the checkpoint connector of the same flow is still "+
				"running and keeps committing translations of old offsets on %s.", source.Value,
				f.Target),
			consequence: "If groups run on " + f.Target + ", being briefly inactive is enough for them to be rewound.",
			fixes:       f.setup.textOnlyFix("Stop the checkpoint connector as well, or run both.")})
	case checkOff && !sourceOff:
		l.add(draft{slug: slugs.StateMismatch, severity: finding.Warning, at: f.locate(conf.CheckpointConnector, check, "state"),
			flow: f.Name(), cause: fmt.Sprintf("The checkpoint connector is %s while the source connector is replicating, "+
				"so no checkpoints are emitted.", check.Value),
			consequence: "Offsets on " + f.Target + " become stale.", fixes: f.setup.textOnlyFix("Resume the checkpoint connector.")})
	}
}

// checkRefreshEnabled reports disabled topic or group refresh, which leaves new topics or groups unreplicated until a restart.
func (l *linter) checkRefreshEnabled(f *flow) {
	if !f.runs() {
		return
	}
	for _, x := range []struct {
		r         conf.Component
		key, what string
	}{{conf.SourceConnector, "refresh.topics.enabled", "topics and partitions"},
		{conf.CheckpointConnector, "refresh.groups.enabled", "groups"}} {
		if on, e, ok := l.boolValue(f, x.r, x.key); f.HasComponent(x.r) && ok && !on {
			at := f.locate(x.r, e, x.key)
			l.add(draft{slug: slugs.RefreshDisabled, severity: finding.Warning, at: at, flow: f.Name(),
				cause: fmt.Sprintf("%s is false: %s created after startup are not discovered until the next restart.",
					x.key, x.what), consequence: "They are missing on the target.", fixes: f.setup.changeValueFix(at, "true")})
		}
	}
}

// checkIntervals reports a group offset sync interval that is shorter than the checkpoint interval, which gains nothing.
func (l *linter) checkIntervals(f *flow) {
	if !f.runs() || !f.HasComponent(conf.CheckpointConnector) {
		return
	}
	if on, _, ok := l.boolValue(f, conf.CheckpointConnector, keySyncGroupOffsets); !ok || !on {
		return
	}
	emit, e, ok1 := l.intValue(f, conf.CheckpointConnector, "emit.checkpoints.interval.seconds")
	sync, c, ok2 := l.intValue(f, conf.CheckpointConnector, "sync.group.offsets.interval.seconds")
	if !ok1 || !ok2 || c.IsDefault() && e.IsDefault() || sync >= emit {
		return
	}
	at := f.locate(conf.CheckpointConnector, c, "sync.group.offsets.interval.seconds")
	if c.IsDefault() {
		at = f.locate(conf.CheckpointConnector, e, "emit.checkpoints.interval.seconds")
	}
	l.add(draft{slug: slugs.IntervalsDisagree, severity: finding.Info, at: at, flow: f.Name(),
		cause: fmt.Sprintf("Group offsets are synced every %d s, but the checkpoints they come from are emitted every %d s, "+
			"so the shorter interval has no benefit.", sync, emit),
		fixes: f.addSettingFix(conf.CheckpointConnector, "emit.checkpoints.interval.seconds", fmt.Sprint(sync))})
}

// checkOffsetSyncsEnabled reports disabled offset syncs (KIP-1031, 3.9.0), without which no offset can be translated.
func (l *linter) checkOffsetSyncsEnabled(f *flow) {
	if !f.runs() || !f.setup.atLeast(3, 9, 0) {
		return
	}
	for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector} {
		on, e, ok := l.boolValue(f, component, "emit.offset-syncs.enabled")
		if !f.HasComponent(component) || !ok || on {
			continue
		}
		if emit, _, ok := l.boolValue(f, conf.CheckpointConnector, keyEmitCheckpoints); f.HasComponent(conf.CheckpointConnector) && ok && !emit {
			continue // checkpoints are disabled too, so the user does not want offset translation
		}
		at := f.locate(component, e, "emit.offset-syncs.enabled")
		l.add(draft{slug: slugs.OffsetSyncsDisabled, severity: finding.Error, at: at, flow: f.Name(),
			cause: "emit.offset-syncs.enabled is false: no offset syncs are written, and checkpoints depend on them (from 3.9 on, " +
				"the checkpoint connector rejects this combination).",
			consequence: "No group offsets are replicated.", fixes: f.setup.changeValueFix(at, "true")})
	}
}

// checkOffsetSyncsConflict reports offset-syncs topic or client settings next to emit.offset-syncs.enabled=false. Since 3.9.0 (KIP-1031)
// the source connector rejects that combination, but only if the value is exactly "false".
func (l *linter) checkOffsetSyncsConflict(f *flow) {
	if !f.runs() || !f.HasComponent(conf.SourceConnector) || !f.setup.atLeast(3, 9, 0) {
		return
	}
	on, e, ok := l.boolValue(f, conf.SourceConnector, "emit.offset-syncs.enabled")
	if !ok || on || e.IsDefault() || e.Value != "false" {
		return
	}
	for _, x := range f.ExplicitSettings(conf.SourceConnector) {
		if x.IsDefault() || x.File == "" ||
			!strings.HasPrefix(x.Key, "offset-syncs.topic.") && !strings.HasPrefix(x.Key, "offset-syncs-") {
			continue
		}
		at := f.locate(conf.SourceConnector, x, x.Key)
		off := f.locate(conf.SourceConnector, e, e.Key)
		l.add(draft{slug: slugs.OffsetSyncsConflict, severity: finding.Error, at: at, flow: f.Name(), otherLocations: []location{off},
			cause: fmt.Sprintf("%s is set, but emit.offset-syncs.enabled is false (%s). From 3.9.0 on, "+
				"the source connector rejects this combination: "+
				"`MirrorSourceConnector can't setup offset-syncs feature while emit.offset-syncs.enabled set to false`.", x.Key, off),
			consequence: "The source connector does not start, so no topics are replicated.",
			fixes:       append(f.setup.changeValueFix(off, "true"), f.setup.textOnlyFix("To replicate only data, remove %s.", at.key)...)})
	}
}

func (l *linter) checkKnownBugs(s *setup) {
	if s.version.IsZero() {
		return
	}
	at := s.versionAt
	if l.opts.Version.IsZero() && at.file == "" {
		return
	}
	if at.file == "" || !l.opts.Version.IsZero() {
		if len(s.flows) == 0 {
			return
		}
		if at.file == "" {
			at = s.flows[0].at[s.flows[0].firstConnector()]
			at.key = "--mm2-version"
		}
	}
	may := l.opts.VersionRange
	if l.opts.Version.IsZero() {
		if b, err := mm2.ParseVendorBuild(s.DeclaredVersion); err == nil {
			may = b.Range
		}
	}
	if may == (mm2.VersionRange{}) {
		may = mm2.ExactVersionRange(s.version)
	}
	var ids, texts []string
	for _, b := range bugs.All() {
		if b.Component == bugs.ComponentTranslation && b.Status == bugs.Fixed && b.Impact.Rank() >= bugs.MissingOffset.Rank() &&
			b.AffectsVersion(s.version) && affectsWholeRange(b, may) {
			ids = append(ids, b.ID)
			if len(texts) < 3 {
				texts = append(texts, b.Title+" ("+b.ID+")")
			}
		}
	}
	if len(ids) == 0 {
		return
	}
	l.add(draft{slug: slugs.VersionKnownBugs, severity: finding.Warning, at: at,
		cause: fmt.Sprintf("MirrorMaker 2 %s has offset translation bugs that are fixed in later releases: %s.",
			s.version, strings.Join(texts, "; ")), bugs: ids,
		consequence: "Offsets on the target can be missing or wrong even though the configuration is correct.",
		fixes:       s.textOnlyFix("Upgrade to 3.7.2 or later; %s is generation %s.", s.version, s.version.TranslationGeneration())})
}

// checkConfigProvidersBug reports KAFKA-17192: the dedicated-mode worker does not receive config.providers, so references stay unresolved.
func (l *linter) checkConfigProvidersBug(s *setup) {
	if s.mode != mm2.ModeDedicated || s.version.IsZero() {
		return
	}
	e, ok := s.props.Lookup("config.providers")
	if !ok || !slices.ContainsFunc(s.props.EffectiveEntries(), func(x confdoc.PropertyEntry) bool { return len(conf.ConfigProviderRefs(x.Value)) > 0 }) ||
		slices.ContainsFunc(s.props.EffectiveEntries(), func(x confdoc.PropertyEntry) bool { return strings.HasSuffix(x.Key, ".config.providers") }) {
		return
	}
	for _, b := range bugs.All() {
		if b.ID == "KAFKA-17192" && b.AffectsVersion(s.version) {
			l.add(draft{slug: slugs.VersionKnownBugs, severity: finding.Warning,
				at: location{s.file, e.Line, e.Column, e.Key},
				cause: fmt.Sprintf("MirrorMaker 2 %s does not pass config.providers to its workers (%s), "+
					"so the connectors' clients receive the unresolved reference instead of the value.", s.version,
					b.ID), bugs: []string{b.ID},
				consequence: "Authentication fails, or addresses do not resolve.", fixes: s.textOnlyFix("%s", b.Workaround)})
		}
	}
}

func affectsWholeRange(b bugs.Bug, r mm2.VersionRange) bool {
	for _, v := range mm2.Releases() {
		if r.Contains(v) && !b.AffectsVersion(v) {
			return false
		}
	}
	return true
}

// checkWorkerCollisions reports dedicated-mode workers on one cluster that share a group.id or storage topic and so overwrite each other's state.
func (l *linter) checkWorkerCollisions(s *setup) {
	if s.mode != mm2.ModeDedicated {
		return
	}
	for _, key := range workerIdentityKeys {
		first := map[string]*flow{}
		for _, f := range s.flows {
			e, ok := f.SettingOrDefault(conf.Worker, key)
			if !f.HasHerder && !f.intendedEnabled || !ok || e.IsDefault() || !l.isValid(e) {
				continue
			}
			id := f.Target + "\x00" + strings.TrimSpace(e.Value)
			o, taken := first[id]
			if !taken || !o.runs() {
				first[id] = f
			}
			if !taken || !o.runs() && !f.runs() {
				continue
			}
			sev, text := finding.Error, fmt.Sprintf("The workers of %s and %s both connect to %s and have the same %s, %s.", o.Name(), f.Name(), f.Target, key, e.Value)
			for _, idle := range []*flow{o, f} {
				if !idle.runs() {
					sev, text = finding.Warning, text+
						fmt.Sprintf(" %s is disabled but still has a worker for heartbeats; %s.emit.heartbeats.enabled = false removes it.", idle.Name(), idle.Name())
				}
			}
			at := f.locate(conf.Worker, e, key)
			l.add(draft{slug: slugs.WorkerGroupCollision, severity: sev, at: at, flow: f.Name(), cause: text,
				consequence: "They act as members of one Connect cluster and overwrite each other's connectors.",
				fixes:       s.textOnlyFix("Remove %s: by default it is different for each source.", at.key)})
		}
	}
}

func isIdentityPolicy(p mm2.Policy) bool {
	return p.Kind == mm2.PolicyIdentity || p.Kind == mm2.PolicyLegacyIdentity
}

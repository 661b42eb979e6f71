package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

const byteArray = "ByteArrayConverter"

// checkConverters reports converters other than ByteArrayConverter, which would alter the replicated bytes.
func (l *linter) checkConverters(f *flow) {
	if !f.runs() {
		return
	}
	for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector, conf.HeartbeatConnector, conf.Worker} {
		if !f.HasComponent(component) || component == conf.Worker && f.setup.worker != nil {
			continue // a connector's converters override the worker's
		}
		for _, part := range []string{"key", "value", "header"} {
			key := part + ".converter"
			e, _ := f.ExplicitSetting(component, key)
			class := strings.TrimSpace(e.Value)
			isByteArray := strings.HasSuffix(class, byteArray) || class == "ByteArray"
			isSimpleHeader := part == "header" && strings.HasSuffix(class, "SimpleHeaderConverter")
			if e.File == "" || !l.isValid(e) || isByteArray || isSimpleHeader {
				continue
			}
			spoilt := "the replicated records no longer match the source"
			switch {
			case component == conf.CheckpointConnector:
				spoilt = "checkpoints become unreadable"
			case f.setup.mode == mm2.ModeDedicated: // in dedicated mode the checkpoint connector uses the same converter
				spoilt += ", and checkpoints become unreadable"
			}
			sev, text := finding.Error, fmt.Sprintf("%s is %s. MirrorMaker 2 handles records as raw bytes; "+
				"this converter re-encodes their %ss, so %s.", key, shortName(class), part, spoilt)
			switch {
			case part == "header":
				sev, text = finding.Warning, fmt.Sprintf("%s is %s: headers are re-encoded during replication.", key,
					shortName(class))
			case component == conf.HeartbeatConnector:
				sev, text = finding.Warning, fmt.Sprintf("%s is %s: the %ss of heartbeat records are re-encoded.", key,
					shortName(class), part)
			}
			at := f.locate(component, e, key)
			l.add(draft{slug: slugs.NonBytearrayConverter, severity: sev, at: at, flow: f.Name(), cause: text,
				consequence: "Consumers of the target topic, and MirrorMaker 2 itself after a restart, read different bytes.",
				fixes:       f.setup.changeValueFix(at, "org.apache.kafka.connect.converters."+byteArray)})
		}
		onConnectCluster := f.setup.mode == mm2.ModeConnect || f.setup.mode == mm2.ModeMSKConnect
		if !onConnectCluster || component == conf.HeartbeatConnector || component == conf.Worker || !f.isComplete(component) {
			continue
		}
		for _, key := range []string{"key.converter", "value.converter"} {
			if _, given := f.ExplicitSetting(component, key); given {
				continue
			}
			if f.setup.worker != nil {
				l.checkWorkerConverter(f, component, key)
				continue
			}
			at := f.at[component]
			at.key = key
			l.add(draft{slug: slugs.ConverterMissing, severity: finding.Warning, at: at, flow: f.Name(),
				cause:       fmt.Sprintf("The %s has no %s, so the worker's default applies, which is often JsonConverter.", component, key),
				consequence: "With any converter other than ByteArrayConverter, data and checkpoints become unreadable.",
				fixes:       f.addSettingFix(component, key, "org.apache.kafka.connect.converters."+byteArray)})
			break
		}
	}
}

// checkExactlyOnce checks the prerequisites of exactly-once replication, which is available since 3.5.0.
func (l *linter) checkExactlyOnce(f *flow) {
	if !f.runs() || !f.HasComponent(conf.SourceConnector) {
		return
	}
	v, e, ok := l.stringValue(f, conf.Worker, "exactly.once.source.support")
	required, q, _ := l.stringValue(f, conf.SourceConnector, "exactly.once.support")
	wanted := strings.EqualFold(required, "required") && !q.IsDefault()
	on := ok && !e.IsDefault() && strings.EqualFold(v, "enabled")
	if !on && !wanted {
		return
	}
	if !on {
		if f.setup.mode == mm2.ModeConnect || f.setup.mode == mm2.ModeMSKConnect {
			if f.setup.worker == nil {
				return // the worker's properties file was not provided
			}
			at := f.locate(conf.SourceConnector, q, "exactly.once.support")
			l.add(draft{slug: slugs.ExactlyOnceIncomplete, severity: finding.Error, at: at, flow: f.Name(),
				cause: "The source connector requires exactly-once, but exactly.once.source.support is not enabled on the worker (" + f.setup.worker.file + ").", consequence: "The connector does not start.",
				fixes: f.setup.textOnlyFix("Set exactly.once.source.support = enabled in %s.", f.setup.worker.file)})
			return
		}
		at := f.locate(conf.SourceConnector, q, "exactly.once.support")
		l.add(draft{slug: slugs.ExactlyOnceIncomplete, severity: finding.Error, at: at, flow: f.Name(),
			cause: "The source connector requires exactly-once, but exactly.once.source.support is not enabled on the worker that writes to " +
				f.Target + ".", consequence: "The connector does not start.",
			fixes: f.setup.textOnlyFix("Set %s.exactly.once.source.support = enabled", f.Target)})
		return
	}
	if !f.setup.version.IsZero() && f.setup.version.Before(3, 5, 0) {
		at := f.locate(conf.Worker, e, "exactly.once.source.support")
		l.add(draft{slug: slugs.ExactlyOnceIncomplete, severity: finding.Warning, at: at, flow: f.Name(),
			cause:       fmt.Sprintf("MirrorMaker 2 supports exactly-once from 3.5 on, but this is %s.", f.setup.version),
			consequence: "Replication is at-least-once.", fixes: f.setup.textOnlyFix("Upgrade to 3.7.2 or later.")})
		return
	}
	for _, key := range []string{"source.consumer.isolation.level", "consumer.isolation.level",
		"source.cluster.consumer.isolation.level"} {
		if x, has := f.SettingOrDefault(conf.SourceConnector, key); has &&
			(isUnresolved(x.Value) || strings.EqualFold(strings.TrimSpace(x.Value), "read_committed")) {
			return
		}
	}
	sev, at := finding.Info, f.locate(conf.Worker, e, "exactly.once.source.support")
	if wanted {
		sev, at = finding.Error, f.locate(conf.SourceConnector, q, "exactly.once.support")
	}
	l.add(draft{slug: slugs.ExactlyOnceIncomplete, severity: sev, at: at, flow: f.Name(),
		cause: "Exactly-once is enabled on the worker, but the source consumer of " + f.Name() +
			" does not use read_committed, so the source connector reports that it does not support exactly-once.",
		consequence: "Records from aborted transactions are replicated, and replication is at-least-once; " +
			"with exactly.once.support = required, the connector does not start.",
		fixes: f.addSettingFix(conf.SourceConnector, "source.consumer.isolation.level", "read_committed")})
}

// checkErrorTolerance reports errors.tolerance=all on the source connector. Connect then skips a record that a transform or converter fails
// on, and since 3.2.0 (KIP-779) also one that the producer fails to write. It still commits the source offset, so the record is never retried.
func (l *linter) checkErrorTolerance(f *flow) {
	tolerance, e, ok := l.stringValue(f, conf.SourceConnector, "errors.tolerance")
	if !f.runs() || !ok || !strings.EqualFold(tolerance, "all") {
		return
	}
	severity, failure := finding.Warning, "that a transform or converter fails on"
	if f.setup.atLeast(3, 2, 0) {
		failure += ", and from 3.2 on every record that cannot be written to " + f.Target + ", such as one that is too large"
	} else if !hasTransforms(f) {
		severity = finding.Info // ByteArrayConverter does not fail
	}
	cause := "errors.tolerance is all, so the source connector drops every record " + failure + "."
	at := f.locate(conf.SourceConnector, e, "errors.tolerance")
	fixes := f.setup.changeValueFix(at, "none")
	fixes[0].Text += "; such a record then stops the task until its cause is fixed. `mm2doctor compare` finds records that are already missing."
	l.add(draft{slug: slugs.ErrorsTolerated, severity: severity, at: at, flow: f.Name(), cause: cause, fixes: fixes,
		consequence: "Dropped records are missing on " + f.Target + " for good, while the connector stays RUNNING and shows no replication lag."})
}

var transformEffects = map[conf.TransformEffect]string{
	conf.UnknownEffect:  "is not one of Kafka's own, and may drop records or change their keys, values, headers, timestamps or partitions",
	conf.DropsRecords:   "drops records",
	conf.ChangesKeys:    "changes keys",
	conf.ChangesValues:  "changes values",
	conf.ChangesHeaders: "changes headers",
}

// checkTransforms reports transforms after which the target's records differ from the source's. They are deliberate, so this is only
// information, except for a Filter without a predicate, which drops everything.
func (l *linter) checkTransforms(f *flow) {
	aliases, _, ok := l.stringValue(f, conf.SourceConnector, "transforms")
	if !f.runs() || !ok {
		return
	}
	for _, alias := range mm2.SplitList(aliases) {
		key := "transforms." + alias
		class, e, ok := l.stringValue(f, conf.SourceConnector, key+".type")
		effect := conf.EffectOfTransform(class)
		if !ok || class == "" || effect == conf.KeepsRecords {
			continue
		}
		report := draft{slug: slugs.RecordsTransformed, severity: finding.Info, at: f.locate(conf.SourceConnector, e, key+".type"), flow: f.Name(),
			consequence: "After a failover, consumers do not get the same records as on " + f.Source + ".",
			fixes:       f.setup.textOnlyFix("If consumers on %s need every record unchanged, remove %s from transforms.", f.Target, printable(alias))}
		if effect == conf.UnknownEffect {
			report.consequence = "After a failover, consumers may not get the same records as on " + f.Source + "."
		}
		report.cause = fmt.Sprintf("The transform %s (%s) %s", printable(alias), printable(shortName(class)), transformEffects[effect])
		switch predicate, _ := f.StringSetting(conf.SourceConnector, key+".predicate"); {
		case predicate != "":
			report.cause += ", depending on the predicate " + printable(predicate)
		case effect == conf.DropsRecords && f.isComplete(conf.SourceConnector):
			report.severity, report.consequence = finding.Warning, "Nothing is replicated to "+f.Target+"."
			report.cause += ", and without a predicate it drops all of them"
			report.fixes = f.setup.textOnlyFix("Name a predicate in %s.predicate, or remove %s from transforms.", printable(key), printable(alias))
		}
		report.cause += "."
		l.add(report)
	}
}

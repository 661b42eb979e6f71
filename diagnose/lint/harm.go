package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// The severity of a finding follows from its harm:
//
//   - error: the configuration is rejected or misread, or its records or offsets are known not to arrive.
//   - warning: it can lose records, stop replication or offset translation, or leave data with one replica; or a line
//     is ignored, and the flow runs with another value than the line asks for.
//   - info: it does no harm on a working flow, or is a stated decision, such as a transform.
//
// Each rule gives the severity of its usual case. This file corrects it where the harm depends on the rest of the flow.

// severityOf lowers harm to offset translation to an info, if no flow concerned is meant to translate offsets.
func (all *fileSet) severityOf(d draft) finding.Severity {
	if !d.harmsOnlyOffsets {
		return d.severity
	}
	needsOffsets := func(f *flow) bool { return f.purpose().NeedsOffsets() }
	if flows := all.runningFlowsAt(d.at); len(flows) > 0 && !slices.ContainsFunc(flows, needsOffsets) {
		return finding.Info
	}
	return d.severity
}

// isUnwanted reports whether a finding is only about the group offsets of flows that are declared to replicate only records.
func (all *fileSet) isUnwanted(d draft) bool {
	if len(all.opts.Purposes) == 0 || !d.harmsOnlyOffsets && !finding.LintRuleOf(d.slug).Has(finding.OnlyOffsets) {
		return false
	}
	flows := all.flowsByName[d.flow]
	if len(flows) == 0 {
		flows = all.runningFlowsAt(d.at)
	}
	return len(flows) > 0 && !slices.ContainsFunc(flows, func(f *flow) bool { return !f.isDeclaredForRecords() })
}

// runningFlowsAt returns the running flows that a line applies to: the one that it names, or else all in its file.
func (all *fileSet) runningFlowsAt(at location) []*flow {
	flows := all.flowsByFile[at.file]
	name := flowAt(at.subject(), flows)
	isUnaffected := func(f *flow) bool { return !f.runs() || name != "" && f.Name() != name }
	return slices.DeleteFunc(slices.Clone(flows), isUnaffected)
}

// meantSetting returns the name of the setting that an ignored line was meant to change, without client prefixes.
func (p ineffectiveKey) meantSetting() string {
	name := cmp.Or(p.similar, p.name)
	if _, rest, ok := cutOverride(name); ok {
		return rest
	}
	if _, rest, ok := cutConnectorClient(name); ok && !conf.IsMirrorConnectorKey(name) {
		return rest
	}
	return name
}

// rank returns the severity of an ignored line, by what the flows lack without it. lack names the harm to records, if
// there is any.
func (p ineffectiveKey) rank() (severity finding.Severity, lack string) {
	key, flows := p.meantSetting(), p.setup.files.runningFlowsAt(p.at)
	lacksValue := func(f *flow) bool { return !f.runsWith(key, p.value) }
	isMisplaced := p.slug() == slugs.NoEffectKey || p.slug() == slugs.WrongPrefix && p.fault != misspeltKeyUnderAlias
	switch {
	case len(flows) == 0 || slices.ContainsFunc(flows, lacksValue):
		if lack = harmWithout(key, p.value); lack != "" {
			return max(p.severity, finding.Warning), lack
		}
	case isMisplaced:
		return finding.Info, ""
	}
	return p.severity, ""
}

// harmWithout says what happens to records if a setting that protects them is ignored. It is empty for other settings.
func harmWithout(key, value string) string {
	switch {
	case key == "max.request.size" && isAbove(defaultMaxRequestSize)(value):
		return "A record above the limit of the worker's producer, by default 1 MiB, fails the source task."
	case key == mm2.KeyIsolation && value == "read_committed":
		return "Records of aborted transactions are replicated, and consumers on the target see them as committed."
	case key == mm2.KeyExactlyOnce && strings.EqualFold(value, "enabled"):
		return "Unless the worker enables it, a failure can leave duplicates on the target."
	}
	return ""
}

// clientDefaults has the defaults that MirrorMaker 2 and Connect give to the clients that replicate records.
var clientDefaults = map[string]string{
	mm2.KeyOffsetReset: "earliest",
	mm2.KeyIsolation:   "read_uncommitted",
	"acks":             "all",
}

// runsWith reports whether everything in the flow that reads a setting is known to have this value.
func (f *flow) runsWith(key, value string) bool {
	if conf.IsClusterConnectionKey(key, mm2.Version{}) {
		return false // the line may be meant for either cluster
	}
	var effective []setting
	ofMM2, isOfMM2 := conf.LookupMM2Key(key)
	ofKafka, _ := conf.LookupKafkaKey(key)
	for _, component := range allComponents {
		if ofMM2.ReadBy&component != 0 && f.HasComponent(component) {
			effective = append(effective, f.setting(component, key))
		}
	}
	for _, c := range []client{f.recordConsumer(), f.recordProducer()} {
		if !isOfMM2 && ofKafka.ReadBy&c.kind.reads != 0 {
			s := c.setting(key)
			s.Value = cmp.Or(s.Value, clientDefaults[key])
			effective = append(effective, s)
		}
	}
	differs := func(s setting) bool {
		return !s.isValid || s.mayBeSetLater() || normalizeValue(key, s.Value) != normalizeValue(key, value)
	}
	return value != "" && len(effective) > 0 && !slices.ContainsFunc(effective, differs)
}

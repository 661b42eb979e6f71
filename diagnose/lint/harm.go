package lint

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// The severity of a finding follows from its harm:
//
//   - error: something that the file asks for, or that the flow's purpose needs, will not happen.
//   - warning: a risk with an action. That includes an ignored line that asks for another value than the flow runs with.
//   - info: an ignored line that would change nothing, a plug-in's key, or a stated decision, such as a transform.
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
	isOfIdleFlow := p.setup.isOfDisabledFlow(p.at.key) && !strings.Contains(p.at.key, "heartbeat") // a disabled flow can still emit heartbeats
	isOfIdleFlow = isOfIdleFlow || p.setup.disablesIdleFlow(p.at.key, p.similar, p.value)
	if isOfIdleFlow || len(flows) > 0 && !slices.ContainsFunc(flows, p.wouldChange) {
		return finding.Info, ""
	}
	if lacksValue := func(f *flow) bool { return !f.runsWith(key, p.value) }; len(flows) == 0 || slices.ContainsFunc(flows, lacksValue) {
		if lack = harmWithout(key, p.value); lack != "" {
			return max(p.severity, finding.Warning), lack
		}
	}
	return p.severity, ""
}

// disablesIdleFlow reports whether an ignored line of mm2.properties was only meant to switch off a flow that does not run anyway.
// written is the line's key, and meant is the setting that it was to change.
func (s *setup) disablesIdleFlow(written, meant, value string) bool {
	source, rest, isOfFlow := strings.Cut(written, "->")
	if s.mode != mm2.ModeDedicated || !isOfFlow || meant != "enabled" || !strings.EqualFold(strings.TrimSpace(value), "false") {
		return false
	}
	listed := s.listedAliases()
	firstWord, _, _ := strings.Cut(rest, ".")
	source, target := s.meantAlias(source, listed), s.meantAlias(cmp.Or(longestAliasPrefix(rest, listed), firstWord), listed)
	if source == "" && target == "" { // a line from another file, whose flow is off unless all flows are switched on
		_, hasSharedSwitch := s.props.Lookup("enabled")
		return !hasSharedSwitch
	}
	mayBeMeant := func(f *flow) bool {
		return cmp.Or(source, f.Source) == f.Source && cmp.Or(target, f.Target) == f.Target
	}
	return !slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Enabled && mayBeMeant(f) })
}

// wouldChange reports whether an ignored line may make a difference to the flow if it took effect.
func (p ineffectiveKey) wouldChange(f *flow) bool {
	key := p.meantSetting()
	k, _ := conf.LookupMM2Key(key)
	if k.ReadBy == conf.CheckpointConnector && p.severity < finding.Error && f.isDeclaredForRecords() {
		return false
	}
	switch p.fault {
	case renamedKey, keyTooNew:
		byDefault, hasDefault := k.Default(mm2.Version{})
		return !hasDefault || !isSameValue(key, byDefault, p.value)
	case oldNameBesideNew:
		return p.value != "" && !f.runsWith(key, p.value)
	case brokerTopicDefault:
		return key != "default.replication.factor" || !f.runsWith("replication.factor", p.value)
	case connectionKeyWithoutSide, sideWithoutCluster, addressUnderSide, clusterKeyUnderSide:
		return !f.connectsWith(p.at.key, p.value) && !f.runsWith(key, p.value)
	case clientKeyUnderSide:
		return !f.connectsWith(p.prefix+key, p.value) && !f.runsWith(key, p.value)
	case keyOnWrongConnector:
		// Without the right connector, a setting of checkpoints asks for what will not happen. Other defaults ask for nothing.
		byDefault, hasDefault := k.Default(f.setup.version)
		return f.HasComponent(ownerOf(k)) || strings.Contains(key, "checkpoints") || !hasDefault || !isSameValue(key, byDefault, p.value)
	case flowPrefixOnConnector:
		isOfOtherFlow := !strings.Contains(p.at.key, f.Name()+".")
		if key == "enabled" && isOfOtherFlow && strings.EqualFold(p.value, "false") {
			return false
		}
	case misspeltClientKey:
		return !f.runsWith(key, p.value)
	}
	return !p.isMisplaced() || !f.runsWith(key, p.value)
}

// connectsWith reports whether a misplaced address or security setting is in effect anyway. A key that names neither the source
// nor the target may be meant for both, so both need a value of their own.
func (f *flow) connectsWith(written, value string) bool {
	sides, name := []string{"source.", "target."}, strings.TrimPrefix(written, f.Name()+".")
	if side, rest, _ := strings.Cut(name, "."); slices.Contains(sides, side+".") {
		sides, name = []string{side + "."}, strings.TrimPrefix(rest, "cluster.")
	}
	if _, name, _ = cutClient(name); !conf.IsClusterConnectionKey(name, mm2.Version{}) {
		return false
	}
	for _, component := range mainConnectors {
		var values []string
		for _, side := range sides {
			effective := strings.TrimSpace(connection{flow: f, component: component, side: side}.setting(name).Value)
			if effective == "" && name == "security.protocol" && value == "PLAINTEXT" {
				effective = value // the default
			}
			values = append(values, effective)
		}
		if f.HasComponent(component) && (slices.Contains(values, "") || !slices.Contains(values, value)) {
			return false
		}
	}
	return true
}

// isSameValue compares two values of a setting. The order of a filter's patterns has no meaning.
func isSameValue(key, a, b string) bool {
	if slices.Contains(patternKeys, key) {
		return sorted.EqualInAnyOrder(mm2.SplitList(a), mm2.SplitList(b))
	}
	return normalizeValue(key, a) == normalizeValue(key, b)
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

const (
	byteArraySerializer   = "org.apache.kafka.common.serialization.ByteArraySerializer"
	byteArrayDeserializer = "org.apache.kafka.common.serialization.ByteArrayDeserializer"
)

// clientDefaults has the defaults that MirrorMaker 2 and Connect give to the clients that replicate records. It omits those
// that differ between releases, such as linger.ms (KIP-1030).
var clientDefaults = map[string]string{
	mm2.KeyOffsetReset:          "earliest",
	mm2.KeyIsolation:            "read_uncommitted",
	"max.poll.records":          "500",
	"fetch.min.bytes":           "1",
	"fetch.max.bytes":           "52428800",
	"fetch.max.wait.ms":         "500",
	"max.partition.fetch.bytes": "1048576",
	"key.deserializer":          byteArrayDeserializer,
	"value.deserializer":        byteArrayDeserializer,

	"acks":             "all",
	"batch.size":       "16384",
	"buffer.memory":    "33554432",
	"compression.type": "none",
	"max.request.size": strconv.Itoa(defaultMaxRequestSize),
	"retries":          "2147483647",
	"key.serializer":   byteArraySerializer,
	"value.serializer": byteArraySerializer,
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
		return !s.isValid || s.mayBeSetLater() || !isSameValue(key, s.Value, value)
	}
	return value != "" && len(effective) > 0 && !slices.ContainsFunc(effective, differs)
}

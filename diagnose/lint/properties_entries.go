package lint

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func (l *linter) checkEntries(s *setup) {
	var aliases []string
	if s.Deployment != nil {
		for _, c := range s.Clusters {
			aliases = append(aliases, c.Alias)
		}
	}
	wrongClusters, clustersMeant := l.checkClustersKey(s)
	byKey := map[string]confdoc.PropertyEntry{}
	for _, e := range s.props.Entries {
		at := location{s.file, e.Line, e.Column, e.Key}
		if loader.IsTemplateEntry(e) || s.clustersInferred && e.Key == "clusters" {
			continue
		}
		if loader.FindPlaceholder(e.Key) != "" {
			l.recordPlaceholder(at)
			continue
		}
		if strings.HasPrefix(e.Key, conf.ByteOrderMarkAsLatin1) {
			continue // the byte order mark is reported separately
		}
		if l.checkLineSyntax(s, e, at) || clustersMeant && at == wrongClusters {
			continue
		}
		if first, again := byKey[e.Key]; again && l.templateOf(s.file).InExclusiveBranches(first.Line, e.Line) {
			l.invalid[at] = first.Value != e.Value // the value is unknown if the template's if/else branches disagree
		} else if again {
			l.reportDuplicate(s, first, e, at)
		}
		byKey[e.Key] = e
		if e.Duplicate {
			continue // overridden by a later line
		}
		l.checkEntry(s, e, at, aliases)
	}
}

// reportDuplicate reports a repeated key. java.util.Properties silently keeps the last value.
func (l *linter) reportDuplicate(s *setup, first, e confdoc.PropertyEntry, at location) {
	sev, text := finding.Warning, fmt.Sprintf("%s is already set to a different value on line %d. The last value silently takes precedence.", printable(e.Key), first.Line)
	if strings.TrimSpace(first.Value) == strings.TrimSpace(e.Value) {
		sev, text = finding.Info, fmt.Sprintf("%s is already set to the same value on line %d.", printable(e.Key),
			first.Line)
	}
	l.add(draft{slug: slugs.DuplicateKey, severity: sev, at: at, cause: text,
		fixes:          s.textOnlyFix("Remove the line that you do not want: %d or %d.", first.Line, e.Line),
		otherLocations: []location{{s.file, first.Line, first.Column, first.Key}}})
}

// wrongArrow matches a line that starts with a flow name with a wrong arrow, as in "a=>b.enabled". Java reads that as the key "a".
var wrongArrow = lazy.MustCompile(`^\s*[\w.-]+\s*(?:→|⇒|➔|=>|-&gt;|—>|–>)\s*[\w.-]+\.[\w.-]+`)

var blankAfterBackslash = lazy.MustCompile(`(?:^|[^\\])(?:\\\\)*\\[ \t]+$`)

// checkLineSyntax reports a line that Java parses differently than intended, and returns true for such a line.
func (l *linter) checkLineSyntax(s *setup, e confdoc.PropertyEntry, at location) bool {
	value := strings.TrimLeft(e.Value, " \t")
	separated := false
	if i := strings.IndexAny(e.Raw, "=:"); i >= 0 {
		separated = i <= len(e.Raw)-len(strings.TrimLeft(e.Raw, " \t"))+len(e.Key)+1+strings.Count(e.Raw[:i], "\\")+2
	}
	add := func(slug finding.Slug, sev finding.Severity, because, fix string) bool {
		l.add(draft{slug: slug, severity: sev, at: at, cause: because,
			consequence: "The intended setting keeps its default.", fixes: s.textOnlyFix("%s", fix)})
		return true
	}
	if s.brokenLine > 0 && s.brokenLine+1 == e.Line && !separated {
		s.brokenLine = e.EndLine
		return true // this line was meant as a continuation; the whitespace after the preceding backslash is already reported
	}
	switch {
	case blankAfterBackslash.MatchString(e.Raw):
		s.brokenLine = e.EndLine
		return add(slugs.MalformedLine, finding.Error,
			"The backslash at the end of the line is followed by whitespace, so the value ends there and the next line is read as a separate key.", "Remove the whitespace after the backslash.")
	case strings.HasPrefix(value, "->"), strings.HasSuffix(e.Key, "->") && value != "":
		text := strings.TrimSuffix(e.Key, "->") + "->" + strings.TrimLeft(strings.TrimPrefix(value, "->"), " \t")
		return add(slugs.MalformedFlowKey, finding.Error,
			fmt.Sprintf("A space ends the key: Java reads the key %q with the value %q.", e.Key, printable(value)),
			"Write the flow without spaces around the arrow: "+printable(text))
	case wrongArrow.MatchString(e.Raw):
		return add(slugs.MalformedFlowKey, finding.Error,
			fmt.Sprintf("%q is not a flow: the arrow must be written as ->.",
				printable(strings.TrimSpace(wrongArrow.FindString(e.Raw)))),
			"Write SOURCE->TARGET with a minus sign and a greater-than sign.")
	case strings.HasPrefix(e.Key, `"`), strings.HasPrefix(e.Key, "'"):
		return add(slugs.MalformedLine, finding.Error,
			fmt.Sprintf("The quotes are part of the key: Java reads %s, which is not a known setting. The line looks like JSON.", printable(e.Key)),
			"Write it as a properties line: "+
				printable(strings.Trim(e.Key, `"'`)+" = "+strings.Trim(strings.TrimRight(value, ", "), `"'`)))
	case strings.IndexFunc(e.Key, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) < 0,
		strings.HasPrefix(e.Key, "---"), strings.HasPrefix(e.Key, "<<<"), strings.HasPrefix(e.Key, ">>>"):
		return add(slugs.MalformedLine, finding.Warning,
			fmt.Sprintf("The line is not a setting: Java reads the key %q.", printable(e.Key)),
			"Remove the line, or begin it with #.")
	case strings.HasPrefix(e.Key, "//"), strings.HasPrefix(e.Key, ";"),
		strings.HasPrefix(e.Key, "[") && strings.HasSuffix(strings.TrimSpace(e.Raw), "]"),
		strings.HasPrefix(e.Key, "- "), e.Key == "export":
		return add(slugs.MalformedLine, finding.Warning,
			fmt.Sprintf("Java does not treat this line as a comment; it reads the key %q.", printable(e.Key)),
			"Begin comments with #, and write settings as key = value.")
	case !separated && !strings.ContainsAny(e.Key, ".>") && e.Key != "clusters" &&
		!conf.IsConnectorKey(e.Key, mm2.Version{}):
		return add(slugs.MalformedLine, finding.Warning,
			fmt.Sprintf("The line has no = or :, so Java reads the key %q.", printable(e.Key)),
			"Write key = value, or begin the line with #.")
	}
	return false
}

func (l *linter) checkEntry(s *setup, e confdoc.PropertyEntry, at location, aliases []string) {
	if s.Deployment == nil && strings.Contains(e.Key, "->") { // flows cannot be resolved without the "clusters" key
		_, rest, _ := strings.Cut(e.Key, "->")
		if _, k, ok := strings.Cut(rest, "."); ok {
			l.checkValue(s, at, classifyConnectorKey(k, s.contextFor(e, "")), e.Value, &e)
		}
		return
	}
	v, ok := l.classifyEntry(s, e, at, aliases)
	if !ok {
		return
	}
	bad := false
	if v.typed || v.name != "" && v.slug == "" {
		bad = l.checkValue(s, at, v, e.Value, &e)
	}
	v.autoFixable = v.autoFixable && !bad // do not rename the key automatically: that would make its invalid value take effect
	if v.slug != "" && !(bad && v.severity == finding.Info) {
		l.reportKey(s, at, v)
	}
}

func (l *linter) reportKey(s *setup, at location, v keyVerdict) {
	fix := s.textOnlyFix("Remove the line; it has no effect.")
	if v.slug == slugs.RemovedKey {
		fix = s.textOnlyFix("Remove the line once you run a version that no longer has the setting.")
	}
	if v.slug == slugs.UnknownKey && v.severity == finding.Info {
		fix = s.textOnlyFix("Keep the line if a custom class reads it; otherwise remove it.")
	}
	if v.suggestion != "" {
		meant := v.suggestion
		if v.scope != "" && !strings.HasPrefix(meant, v.scope) {
			meant = v.scope + meant // keep the flow or cluster prefix, so that the scope does not change
		}
		fix = s.textOnlyFix("Use %s instead of %s.", meant, printable(at.key))
		if v.value != "" {
			fix = s.textOnlyFix("Use %s = %s instead of %s: the new setting has a different unit.", meant, v.value,
				printable(at.key))
		}
		if v.slug == slugs.MisspeltKey || v.slug == slugs.RemovedKey || v.autoFixable {
			fix[0].Steps = []finding.FixStep{{Text: "in " + at.String() + " rename the key " + printable(at.key) +
				" to " + meant, File: at.file}}
			if v.autoFixable {
				fix[0].Steps[0].Rename = meant
			}
		}
	}
	if v.advice != "" {
		fix = s.textOnlyFix("%s", v.advice)
	}
	f := draft{slug: v.slug, severity: v.severity, at: at, cause: v.why, consequence: v.consequence, fixes: fix}
	if v.suggestion != "" {
		f.observed = props("meant", v.suggestion)
	}
	if v.severity > finding.Info && v.consequence == "" {
		f.consequence = "The default, or a value set elsewhere, applies instead."
	}
	next := len(l.findings)
	l.add(f)
	if v.enablesFeature && len(l.findings) > next && offByDefault[v.suggestion] != "" {
		l.misspeltSwitches = append(l.misspeltSwitches, misspeltSwitch{next, v.suggestion})
	}
}

func (s *setup) contextFor(e confdoc.PropertyEntry, flow string) keyContext {
	at := keyContext{component: anyConnector, version: s.version, mode: s.mode, flow: flow, value: e.Value, hasCustomClasses: s.hasCustomClasses()}
	if strings.HasPrefix(e.Key, flow+".") && flow != "" {
		at.prefix = flow + "."
	}
	at.isSet = func(key string) bool {
		_, ok := s.props.Lookup(at.prefix + key)
		return ok
	}
	return at
}

// hasCustomClasses reports whether the file configures a custom policy, filter or plugin class, which may read keys of its own.
func (s *setup) hasCustomClasses() bool {
	if s.props == nil {
		return false
	}
	if s.customClasses == nil {
		s.customClasses = new(bool)
		*s.customClasses = slices.ContainsFunc(s.props.EffectiveEntries(), isCustomClass)
	}
	return *s.customClasses
}

func isCustomClass(e confdoc.PropertyEntry) bool {
	return strings.HasSuffix(e.Key, ".class") && !strings.HasPrefix(strings.TrimSpace(e.Value), "org.apache.kafka.") &&
		!strings.Contains(e.Key, "sasl.") && !strings.HasPrefix(e.Key, "config.providers.")
}

// classifyEntry classifies an mm2.properties key by its prefix. The bool is false if a finding about the key has already been added.
func (l *linter) classifyEntry(s *setup, e confdoc.PropertyEntry, at location, aliases []string) (keyVerdict, bool) {
	if source, rest, ok := strings.Cut(e.Key, "->"); ok {
		return l.classifyFlowEntry(s, e, at, source, rest, aliases)
	}
	lv := s.contextFor(e, s.soleEnabledFlowName())
	if v, ok := classifyUnprefixedKey(e.Key, lv); ok {
		return v, true
	}
	alias := ""
	for _, a := range aliases {
		if strings.HasPrefix(e.Key, a+".") && len(a) > len(alias) {
			alias = a
		}
	}
	if alias != "" {
		lv.prefix = alias + "."
		return classifyWorkerKey(strings.TrimPrefix(e.Key, alias+"."), lv), true
	}
	if other, rest, ok := l.cutUnknownAlias(e.Key, aliases); ok {
		if s.Deployment == nil {
			return classifyWorkerKey(rest, lv), true
		}
		l.add(draft{slug: slugs.UnknownAliasInFlow, severity: finding.Warning, at: at,
			cause: fmt.Sprintf("%q is not listed in clusters (%s), so the line is ignored%s.",
				other, strings.Join(aliases, ", "), caseHint(other, aliases)),
			consequence: "The setting has no effect.",
			fixes:       s.textOnlyFix("Use an alias listed in clusters, or add %s to clusters.", other)})
		return keyVerdict{}, false
	}
	return classifyUnusedKey(e.Key, lv), true
}

func (s *setup) soleEnabledFlowName() string {
	name := ""
	for _, f := range s.flows {
		if f.Enabled {
			if name != "" {
				return ""
			}
			name = f.Name()
		}
	}
	return name
}

// classifyUnprefixedKey classifies a known setting that has no cluster or flow prefix. It returns false for a key such as "a.group.id".
func classifyUnprefixedKey(key string, at keyContext) (keyVerdict, bool) {
	at.prefix = ""
	if conf.IsClusterConnectionKey(key, at.version) { // without a prefix, a connection setting applies to all clusters
		k, _ := conf.LookupKafkaKey(key)
		return knownKey(key, k.Type), true
	}
	if key == "connector.class" {
		return classifyConnectorKey(key, at), true
	}
	if k, ok := conf.LookupMM2Key(key); ok {
		switch {
		case k.ReadBy&conf.DedicatedLauncher != 0 && k.ReadBy&anyConnector == 0 || key == "clusters":
			return knownKey(key, k.Type), true
		case strings.HasPrefix(key, "source.cluster.") && key != "source.cluster.alias",
			strings.HasPrefix(key, "target.cluster.") && key != "target.cluster.alias":
			return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, "ALIAS.bootstrap.servers",
				"%s has no effect in mm2.properties: addresses are set with the cluster alias as the prefix.", key), true
		case k.ReadBy&anyConnector != 0:
			v := classifyConnectorKey(key, at)
			if v.slug == "" && !conf.IsConnectorKey(key, at.version) && key != "replication.policy.class" &&
				!strings.HasPrefix(key, "replication.policy.") {
				return v.withFinding(slugs.WrongPrefix, finding.Warning, at.connectorKeyHint(key),
					"Without a prefix, %s is not passed to any connector.", key), true
			}
			return v, true
		case strings.HasPrefix(key, "offset.storage.") || strings.HasPrefix(key, "config.storage.") ||
			strings.HasPrefix(key, "status.storage."):
			return knownKey(key, k.Type), true
		}
	}
	kk, known := conf.LookupKafkaKey(key)
	switch {
	case conf.IsConnectorKey(key, at.version), conf.IsClusterConnectionKey(key, at.version):
		return knownKey(key, kk.Type), true
	case strings.HasPrefix(key, "config.providers."):
		return pluginKey(key), true
	case known && hasAnyPrefix(key, []string{"offset.storage.", "config.storage.", "status.storage.", "key.converter",
		"value.converter", "header.converter", "task.", "worker."}):
		return knownKey(key, kk.Type), true
	case hasAnyPrefix(key, []string{"key.converter.", "value.converter.", "header.converter."}):
		return pluginKey(key), true
	case known && kk.ReadBy == conf.ForWorker &&
		hasAnyPrefix(key, []string{"listeners", "rest.", "admin.listeners", "access.control.", "response.http."}),
		hasAnyPrefix(key, []string{"listeners.https.", "admin.listeners.https.", "rest."}):
		return knownKey(key, kk.Type), true // a setting of the internal REST server (KIP-710)
	}
	return keyVerdict{}, false
}

// classifyUnusedKey classifies an unprefixed key that is used by neither the connectors, the clients nor connect-mirror-maker.
func classifyUnusedKey(key string, at keyContext) keyVerdict {
	at.prefix = ""
	target := "TARGET"
	if _, t, ok := strings.Cut(at.flow, "->"); ok {
		target = t
	}
	for _, p := range clientPrefixes {
		if rest, ok := strings.CutPrefix(key, p.prefix); ok {
			kk, known := conf.LookupKafkaKey(rest)
			if !known {
				break
			}
			v := knownKey(rest, kk.Type)
			if slices.Contains(groupMembershipKeys, rest) {
				v.advice = "Remove the line: MirrorMaker 2's consumers do not join a group, so it has no effect with an alias prefix either."
			}
			return v.withFinding(slugs.WrongPrefix, finding.Warning, "ALIAS."+p.prefix+rest,
				"connect-mirror-maker reads client settings only with a cluster alias or flow prefix; without one, %s has no effect.", key)
		}
	}
	for _, p := range overridePrefixes {
		if strings.HasPrefix(key, p.prefix) {
			return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, at.connectorKeyHint(key),
				"Without a flow prefix, %s is not passed to any connector.", key)
		}
	}
	for _, side := range []string{"source.cluster.", "target.cluster."} {
		rest, ok := strings.CutPrefix(key, side)
		_, plain, prefixed := strings.Cut(rest, ".")
		_, known := conf.LookupKafkaKey(plain)
		if ok && (conf.IsClusterConnectionKey(rest, mm2.Version{}) ||
			prefixed && known && hasAnyPrefix(rest, []string{"consumer.", "producer.", "admin."})) {
			return keyVerdict{name: rest}.withFinding(slugs.WrongPrefix, finding.Warning, "ALIAS."+rest,
				"%s has no effect in mm2.properties: cluster settings use the cluster alias as the prefix.", key)
		}
	}
	if hasAnyPrefix(key, []string{"transforms.", "predicates.", "topic.creation."}) {
		return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, at.connectorKeyHint(key),
			"connect-mirror-maker passes on a setting without a prefix only if a connector defines it by name, so %s is dropped.", key)
	}
	kk, known := conf.LookupKafkaKey(key)
	switch {
	case key == "exactly.once.source.support":
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Warning, target+"."+key,
			"%s is a worker setting; the worker reads it with the prefix of the cluster it writes to.", key)
	case isSinkOnlyKey(key):
		return sinkOnlyVerdict(key)
	case strings.HasPrefix(key, "metrics.context."):
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Info, target+"."+key,
			"%s is a worker setting; the worker reads it with the prefix of the cluster it writes to.", key)
	case key == "auto.include.jmx.reporter":
		return keyVerdict{name: key}.withFinding(slugs.RemovedKey, finding.Warning, "",
			"%s is read only by MirrorMaker 2 3.4 to 3.9; from 4.0 on, metric.reporters includes JmxReporter by default.",
			key)
	case isWorkerKey(key):
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Info, target+"."+key,
			"%s is a worker setting; the worker reads it with the prefix of the cluster it writes to. Without a prefix it has no effect.", key)
	case slices.Contains(groupMembershipKeys, key):
		return groupMembershipVerdict(keyVerdict{name: key}, key)
	case key == "client.id":
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Info, "",
			"Without a prefix, client.id is not passed to any client.")
	case known && kk.ReadBy&(conf.ForConsumer|conf.ForProducer|conf.ForAdmin) != 0:
		return knownKey(key, kk.Type).withFinding(slugs.WrongPrefix, finding.Warning, "ALIAS."+withClientPrefix(key, kk.ReadBy),
			"%s is a Kafka client setting; without a prefix it has no effect.", key)
	case isBrokerKey(key):
		return keyVerdict{name: key}.withFinding(slugs.UnknownKey, finding.Warning, "",
			"%s is a broker setting; MirrorMaker 2 does not read it.", key)
	}
	return classifyUnknownKey(key, at, unprefixedNames)
}

// cutUnknownAlias splits a key whose prefix looks like a cluster alias but is not listed in "clusters".
func (l *linter) cutUnknownAlias(key string, aliases []string) (alias, rest string, ok bool) {
	for i := 0; i < len(key); i++ {
		if key[i] != '.' || i == 0 {
			continue
		}
		alias, rest = key[:i], key[i+1:]
		if hasAnyPrefix(key, []string{"consumer.", "producer.", "admin.", "source.consumer.", "source.producer.",
			"source.admin.", "target.", "source.cluster.", "transforms.", "predicates."}) &&
			!strings.HasSuffix(rest, "bootstrap.servers") {
			return "", "", false
		}
		k, known := conf.LookupKafkaKey(rest)
		if !known || !strings.Contains(rest, ".") ||
			rest == "bootstrap.servers" && (alias == "source.cluster" || alias == "target.cluster") {
			continue
		}
		if rest == "bootstrap.servers" || conf.IsClusterConnectionKey(rest, mm2.Version{}) ||
			k.ReadBy == conf.ForWorker && rest != "offset.storage.topic" {
			return alias, rest, !slices.Contains(aliases, alias)
		}
	}
	return "", "", false
}

func caseHint(a string, aliases []string) string {
	for _, b := range aliases {
		if strings.EqualFold(a, b) && a != b {
			return "; aliases are case-sensitive: " + b + " is not " + a
		}
	}
	if near := suggestName(a, aliases); near != "" {
		return "; you may have meant " + near
	}
	return ""
}

func (l *linter) classifyFlowEntry(s *setup, e confdoc.PropertyEntry, at location, source, rest string, aliases []string) (keyVerdict, bool) {
	target := ""
	for _, a := range aliases {
		if strings.HasPrefix(rest, a+".") && len(a) > len(target) {
			target = a
		}
	}
	if slices.Contains(aliases, source) && target != "" && source != target {
		key := strings.TrimPrefix(rest, target+".")
		return classifyConnectorKey(key, s.contextFor(e, source+"->"+target)), true
	}
	strangers := []string{}
	if !slices.Contains(aliases, source) {
		strangers = append(strangers, source)
	}
	if target == "" {
		t, _, _ := strings.Cut(rest, ".")
		strangers = append(strangers, t)
	}
	text := fmt.Sprintf("%s and %s are the same cluster; a flow needs two.", source, target)
	if len(strangers) > 0 {
		text = fmt.Sprintf("The clusters setting lists %s but not %s, so the line is ignored%s.",
			strings.Join(aliases, ", "), strings.Join(strangers, " and "), caseHint(strangers[0], aliases))
	}
	sev := finding.Warning
	if strings.HasSuffix(e.Key, ".enabled") {
		sev = finding.Error
	}
	fix := s.textOnlyFix("Use the aliases listed in clusters.")
	if f := s.soleEnabledFlowName(); f != "" {
		if i := strings.IndexByte(rest, '.'); i >= 0 {
			fix = s.textOnlyFix("If you meant %s, use %[1]s%s.", f, rest[i:])
			if classifyConnectorKey(rest[i+1:], s.contextFor(e, f)).slug == slugs.UnknownKey {
				fix = s.textOnlyFix("Remove the line: %s is not a flow setting.", printable(rest[i+1:]))
			}
		}
	}
	l.add(draft{slug: slugs.UnknownAliasInFlow, severity: sev, at: at, cause: text, consequence: "The setting has no effect.",
		fixes: fix})
	return keyVerdict{}, false
}

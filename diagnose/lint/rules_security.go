package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

type authSettings struct {
	protocol, mechanism, jaas, truststore conf.EffectiveSetting
}

func (l *linter) checkCredentials(s *setup) {
	if s.mode == mm2.ModeStrimzi || s.partial[s.file] {
		return
	}
	type end struct {
		prefix string
		alias  string
		f      *flow
		r      conf.Component
	}
	var ends []end
	seen := map[string]bool{}
	for _, f := range s.flows {
		if !f.runs() {
			continue
		}
		for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector} {
			if !f.HasComponent(component) || s.mode == mm2.ModeDedicated && component == conf.CheckpointConnector {
				continue
			}
			for _, x := range []struct{ prefix, alias string }{{"source.", f.Source}, {"target.", f.Target}} {
				if s.mode == mm2.ModeDedicated && seen[x.alias] {
					continue
				}
				seen[x.alias] = true
				ends = append(ends, end{x.prefix, x.alias, f, component})
			}
		}
	}
	anyJaas := false
	for _, x := range ends {
		anyJaas = anyJaas || authSettingsOf(x.f, x.r, x.prefix).jaas.Value != ""
	}
	for _, x := range ends {
		in := authSettingsOf(x.f, x.r, x.prefix)
		protocol := strings.ToUpper(strings.TrimSpace(in.protocol.Value))
		mechanism := strings.ToUpper(strings.TrimSpace(in.mechanism.Value))
		if isUnresolved(in.protocol.Value) || isUnresolved(in.mechanism.Value) || loader.FindPlaceholder(in.jaas.Value) != "" && protocol == "" {
			continue
		}
		report := func(e conf.EffectiveSetting, sev finding.Severity, because, key, value string) {
			at := x.f.locate(x.r, e, e.Key)
			fix := x.f.addSettingFix(x.r, x.prefix+"cluster."+key, value)
			if s.mode == mm2.ModeDedicated {
				fix = s.textOnlyFix("Set %s.%s = %s", x.alias, key, value)
			}
			l.add(draft{slug: slugs.CredentialsMissing, severity: sev, at: at, cause: because,
				consequence: "MirrorMaker 2 cannot connect to cluster " + x.alias + ".", fixes: fix})
		}
		sasl := strings.HasPrefix(protocol, "SASL_")
		switch {
		case sasl && in.jaas.File == "" && (mechanism != "GSSAPI" && mechanism != "" || anyJaas):
			sev, text := finding.Error, "%s is set for %s, but sasl.jaas.config is not, so there are no credentials to authenticate with."
			if !anyJaas {
				sev, text = finding.Warning, "%s is set for %s, but sasl.jaas.config is not: "+
					"the credentials must come from the JVM's JAAS file (java.security.auth.login.config), or they are missing."
			}
			report(in.protocol, sev, fmt.Sprintf(text, protocol, x.alias), "sasl.jaas.config", "…")
		case sasl && in.jaas.File != "" && mechanism == "" && !strings.Contains(in.jaas.Value, "Krb5") &&
			loginModule.MatchString(in.jaas.Value):
			report(in.protocol, finding.Error,
				fmt.Sprintf("sasl.mechanism is not set for %s and defaults to GSSAPI (Kerberos), "+
					"which does not match the configured login module.", x.alias), "sasl.mechanism", mechanismOf(in.jaas.Value))
		case protocol == "" && (in.jaas.File != "" || in.mechanism.File != ""):
			e := in.jaas
			if e.File == "" {
				e = in.mechanism
			}
			report(e, finding.Warning,
				fmt.Sprintf("SASL is configured for %s, but security.protocol is not set and defaults to PLAINTEXT, "+
					"so the SASL settings are never used.", x.alias), "security.protocol", "SASL_SSL")
		case protocol == "" && in.truststore.File != "" && x.f.isComplete(x.r):
			report(in.truststore, finding.Warning, fmt.Sprintf("A truststore is configured for %s, but security.protocol is not set and defaults to PLAINTEXT, "+
				"so the TLS settings are never used.", x.alias), "security.protocol", "SSL")
		case (protocol == "SSL" || protocol == "PLAINTEXT") && in.jaas.File != "" && in.jaas.Rule == in.protocol.Rule:
			report(in.protocol, finding.Warning,
				fmt.Sprintf("SASL is configured for %s, but security.protocol is %s, so the SASL settings are never used.", x.alias,
					protocol), "security.protocol",
				map[string]string{"SSL": "SASL_SSL", "PLAINTEXT": "SASL_PLAINTEXT"}[protocol])
		}
	}
}

// loginModule matches a JAAS entry that starts with a literal login module class.
var loginModule = lazy.MustCompile(`^\s*[\w.$]+LoginModule\s`)

func mechanismOf(jaas string) string {
	if strings.Contains(jaas, "Scram") {
		return "SCRAM-SHA-512"
	}
	if strings.Contains(jaas, "OAuth") {
		return "OAUTHBEARER"
	}
	return "PLAIN"
}

// authSettingsOf returns the authentication settings for a flow's source or target. Each is looked up under several key prefixes.
func authSettingsOf(f *flow, component conf.Component, side string) authSettings {
	get := func(key string) conf.EffectiveSetting {
		for _, p := range []string{side + "cluster.", side + "consumer.", side + "admin.", "consumer.", "admin."} {
			if e, ok := f.SettingOrDefault(component, p+key); ok && !e.IsDefault() && strings.TrimSpace(e.Value) != "" {
				return e
			}
		}
		return conf.EffectiveSetting{}
	}
	return authSettings{protocol: get("security.protocol"), mechanism: get("sasl.mechanism"), jaas: get("sasl.jaas.config"), truststore: get("ssl.truststore.location")}
}

// checkSecurityOverwritten reports security settings that were copied for a second cluster without changing the alias in their keys.
func (l *linter) checkSecurityOverwritten(s *setup) {
	if s.mode != mm2.ModeDedicated {
		return
	}
	again := map[string][]location{}
	for _, e := range s.props.OverriddenEntries() {
		for _, c := range s.Clusters {
			rest, ok := strings.CutPrefix(e.Key, c.Alias+".")
			if last, _ := s.props.Lookup(e.Key); ok &&
				(strings.HasPrefix(rest, "sasl.") || strings.HasPrefix(rest, "ssl.") ||
					strings.HasPrefix(rest, "security.")) {
				again[c.Alias] = append(again[c.Alias], location{s.file, last.Line, last.Column, last.Key})
			}
		}
	}
	for _, c := range s.Clusters {
		lines := again[c.Alias]
		if len(lines) < 2 {
			continue
		}
		for _, o := range s.Clusters {
			if o.Alias == c.Alias || slices.ContainsFunc(s.props.EffectiveEntries(), func(e confdoc.PropertyEntry) bool {
				return strings.HasPrefix(e.Key, o.Alias+".sasl.") || strings.HasPrefix(e.Key, o.Alias+".security.") ||
					strings.HasPrefix(e.Key, o.Alias+".ssl.")
			}) {
				continue
			}
			slices.SortFunc(lines, func(a, b location) int { return a.line - b.line })
			at := lines[0]
			for _, p := range lines {
				if strings.HasSuffix(p.key, ".security.protocol") {
					at = p
				}
			}
			l.add(draft{slug: slugs.CredentialsOverwritten, severity: finding.Error, at: at,
				cause: fmt.Sprintf("There is a second block of security settings with the prefix %s., and none for %s. "+
					"The last values are used, so %s gets the credentials intended for %s.", c.Alias,
					o.Alias, c.Alias, o.Alias), consequence: "MirrorMaker 2 cannot connect to either cluster as intended.",
				fixes: s.textOnlyFix("Use %s. instead of %s. in the second block.", o.Alias, c.Alias), otherLocations: lines})
			break
		}
	}
}

// checkOverriddenSettings reports mm2.properties lines that a less specific line overrides. For example, offset.storage.topic overrides
// b.offset.storage.topic. Since 2.8.0, a.sasl.mechanism also overrides a->b.consumer.sasl.mechanism.
func (l *linter) checkOverriddenSettings(f *flow) {
	s := f.setup
	if s.mode != mm2.ModeDedicated || !f.runs() {
		return
	}
	if s.atLeast(2, 8, 0) {
		for _, e := range s.props.EntriesWithPrefix(f.Name() + ".") {
			rest := e.Key[len(f.Name())+1:]
			kind, key, ok := strings.Cut(rest, ".")
			if !ok || !slices.Contains([]string{"consumer", "producer", "admin"}, kind) ||
				!conf.IsClusterConnectionKey(key, s.version) {
				continue
			}
			x, has := f.SettingOrDefault(conf.SourceConnector, "source."+kind+"."+key)
			if has && !x.IsDefault() && x.OriginalKey != e.Key && x.Value != e.Value {
				l.add(draft{slug: slugs.SettingOutranked, severity: finding.Warning,
					at: location{s.file, e.Line, e.Column, e.Key}, flow: f.Name(),
					cause: fmt.Sprintf("%s (%s) is copied to source.%s.%s, which overrides %s.", x.OriginalKey,
						x.Origin(), kind, key, rest), consequence: "The setting has no effect.",
					fixes: s.textOnlyFix("Use %s.source.%s instead.", f.Name(), rest)})
			}
		}
	}
	for _, e := range s.props.EntriesWithPrefix(f.Target + ".") {
		rest := e.Key[len(f.Target)+1:]
		if !hasAnyPrefix(rest, []string{"offset.storage.", "config.storage.", "status.storage."}) {
			continue
		}
		x, has := f.SettingOrDefault(conf.Worker, rest)
		if has && x.File != "" && x.OriginalKey == rest && strings.TrimSpace(x.Value) != strings.TrimSpace(e.Value) {
			l.add(draft{slug: slugs.SettingOutranked, severity: finding.Warning, at: location{s.file, e.Line, e.Column, e.Key},
				flow: f.Name(), cause: fmt.Sprintf("%s without a prefix (%s) overrides %s, so the worker gets %s.",
					rest, x.Origin(), e.Key, x.Value), consequence: "The setting has no effect.",
				fixes: s.textOnlyFix("Remove one of the two lines.")})
		}
	}
}

// checkWorkerConnection reports connection settings such as a->b.target.cluster.security.protocol, which reach the connectors but not the
// worker that writes records and checkpoints. The form b.security.protocol reaches both, and takes precedence.
func (l *linter) checkWorkerConnection(f *flow) {
	s := f.setup
	if s.mode != mm2.ModeDedicated || !f.runs() {
		return
	}
	side := f.Name() + ".target.cluster."
	for _, e := range s.props.EntriesWithPrefix(side) {
		key := e.Key[len(side):]
		ofWorker, _ := f.SettingOrDefault(conf.Worker, key)
		if !conf.IsClusterConnectionKey(key, s.version) || isUnresolved(f.Target) ||
			strings.TrimSpace(ofWorker.Value) == strings.TrimSpace(e.Value) {
			continue
		}
		meant := f.Target + "." + key
		at := location{s.file, e.Line, e.Column, e.Key}
		if ofWorker.File != "" {
			l.add(draft{slug: slugs.SettingOutranked, severity: finding.Warning, at: at, flow: f.Name(),
				cause: fmt.Sprintf("%s (%s) applies to the worker and every client of %s, and overrides this line.",
					ofWorker.OriginalKey, ofWorker.Origin(), f.Target),
				consequence: "The setting has no effect.",
				fixes:       s.textOnlyFix("Remove the line, or change %s.", ofWorker.OriginalKey)})
			continue
		}
		sev := finding.Warning
		if key == "security.protocol" {
			sev = finding.Error
		}
		l.add(draft{slug: slugs.WrongPrefix, severity: sev, at: at, flow: f.Name(), observed: props("meant", meant),
			cause: fmt.Sprintf("The worker, which writes records and checkpoints to %s, reads only %s, so it connects without this setting.",
				f.Target, meant),
			consequence: "Nothing is written to " + f.Target + ".",
			fixes:       s.textOnlyFix("Use %s instead of %s.", meant, printable(e.Key))})
	}
}

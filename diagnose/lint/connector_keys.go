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
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// checkConnectorKeys checks the keys of a connector defined outside a KafkaMirrorMaker2 resource, such as in connector JSON.
func (l *linter) checkConnectorKeys(c conf.Connector) {
	s := &setup{mode: mm2.ModeConnect, file: c.File, version: l.opts.Version, partial: map[string]bool{c.File: l.templateOf(c.File).MayAddSettings()}}
	if c.Managed {
		s.mode = mm2.ModeMSKConnect
	}
	l.checkConfigKeys(s, c.File, c.Config, "", c.Component, nil)
}

// checkConfigKeys checks the keys of one connector's config. path is the config's path within a Strimzi resource.
func (l *linter) checkConfigKeys(s *setup, file string, config *confdoc.Node, path string, component conf.Component, other func(conf.Component, string) (bool, bool)) {
	own := false
	for _, f := range config.EffectiveFields() {
		own = own || strings.HasSuffix(f.Key, ".class") && f.Key != "connector.class" &&
			!strings.HasPrefix(strings.TrimSpace(f.Value.ScalarText()), "org.apache.kafka.") &&
			!strings.Contains(f.Key, "sasl.")
	}
	if config == nil {
		return
	}
	for _, f := range config.Fields {
		at := location{file, f.Line, f.Column, path + f.Key}
		if loader.FindPlaceholder(f.Key) != "" {
			l.recordPlaceholder(at)
			continue
		}
		if f.Duplicate {
			last := config.Field(f.Key)
			if l.templateOf(file).InExclusiveBranches(f.Line, last.Line) {
				l.invalid[location{file, last.Line, last.Column, path + f.Key}] = f.Value.ScalarText() != last.Value.ScalarText()
				continue // the effective value depends on a template condition
			}
			l.add(draft{slug: slugs.DuplicateKey, severity: finding.Warning,
				at:    location{file, last.Line, last.Column, path + f.Key},
				cause: fmt.Sprintf("%s is already set on line %d; the last value is used.", f.Key, f.Line),
				fixes: s.textOnlyFix("Remove the line that you do not want.")})
			continue
		}
		value := conf.KubernetesScalarValue(f.Value)
		v := classifyConnectorKey(f.Key, keyContext{component: component, version: s.version, mode: s.mode, otherConnector: other, value: value,
			hasCustomClasses: own, isSet: func(key string) bool { return config.Field(key) != nil }})
		if s.mode == mm2.ModeStrimzi {
			v = classifyOperatorKey(f.Key, v, component)
			if field := patternFields[f.Key]; field != "" && v.slug == "" {
				v = v.withFinding(slugs.OperatorManagedKey, finding.Info, field+" of the mirror",
					"This belongs in %s of the mirror, which applies to both connectors and, if set, overrides this setting.", field)
			}
		}
		bad := false
		switch {
		case f.Value.IsKind(confdoc.MapNode) || f.Value.IsKind(confdoc.ListNode):
			l.add(draft{slug: slugs.MalformedValue, severity: finding.Error, at: at,
				cause: fmt.Sprintf("%s is a %s; a connector setting must be a single string, number or boolean.",
					f.Key, f.Value.Kind),
				fixes: s.textOnlyFix("Write lists as one comma-separated string, and nested keys with dots.")})
			continue
		case v.typed && !f.Value.IsKind(confdoc.NullNode):
			bad = l.checkValue(s, at, v, value, nil)
		case !v.typed && isSecretKey(f.Key) && isPlaintextSecret(f.Key, value):
			l.secrets[file] = append(l.secrets[file], at)
		case v.slug == "" && loader.FindPlaceholder(value) != "":
			l.recordPlaceholder(at)
		}
		v.autoFixable = v.autoFixable && !bad // do not rename the key automatically: that would make its invalid value take effect
		if v.slug != "" && !(bad && v.severity == finding.Info) {
			l.reportKey(s, at, v)
		}
	}
}

var patternFields = map[string]string{"topics": "topicsPattern", "topics.exclude": "topicsExcludePattern",
	"groups": "groupsPattern", "groups.exclude": "groupsExcludePattern"}

func classifyOperatorKey(key string, v keyVerdict, component conf.Component) keyVerdict {
	switch {
	case slices.Contains([]string{"name", "connector.class", "tasks.max"}, key):
		meant := ""
		if key == "tasks.max" {
			meant = sectionOf(component) + ".tasksMax"
		}
		return v.withFinding(slugs.OperatorManagedKey, finding.Info, meant,
			"The operator sets %s itself and ignores this value.", key)
	case key == "connector.plugin.version":
		return v.withFinding(slugs.OperatorManagedKey, finding.Info, sectionOf(component)+".version",
			"The operator sets %s from the connector's version.", key)
	}
	for _, side := range []string{"source.cluster.", "target.cluster."} {
		if rest, ok := strings.CutPrefix(key, side); ok &&
			slices.Contains([]string{"alias", "bootstrap.servers", "security.protocol"}, rest) {
			return v.withFinding(slugs.OperatorManagedKey, finding.Info, "",
				"The operator sets %s from the cluster's own section. Up to Strimzi 0.48 that value takes precedence; from 0.49 on, "+
					"this one does.", key)
		}
	}
	return v
}

// The key prefixes that Strimzi forbids in a cluster's config, and the exceptions.
var (
	forbiddenPrefixes = []string{"ssl.", "sasl.", "security.", "listeners", "plugin.path", "rest.",
		"bootstrap.servers", "consumer.interceptor.classes", "producer.interceptor.classes"}
	allowedAnyway = []string{"ssl.endpoint.identification.algorithm", "ssl.cipher.suites", "ssl.protocol",
		"ssl.enabled.protocols"}
)

func (l *linter) checkResourceKeys(s *setup) {
	file, spec := s.file, s.resource.AtPath("spec")
	for _, f := range s.flows {
		m := spec.AtPath("mirrors").ListItems()[f.StrimziMirror.Index]
		path := fmt.Sprintf("spec.mirrors[%d].", f.StrimziMirror.Index)
		for _, component := range allConnectors {
			if !f.HasComponent(component) {
				continue // the mirror has no such connector, or defines it in a field that Kubernetes drops
			}
			name := sectionOf(component)
			l.checkConfigKeys(s, file, m.AtPath(name, "config"), path+name+".config.",
				component, func(o conf.Component, key string) (bool, bool) {
					if !f.HasComponent(o) {
						return false, false
					}
					e, ok := f.SettingOrDefault(o, key)
					return ok && !e.IsDefault(), true
				})
		}
		for _, x := range []struct{ field, key string }{{"topicsPattern", "topics"},
			{"topicsExcludePattern", "topics.exclude"}, {"topicsBlacklistPattern", "topics.exclude"},
			{"groupsPattern", "groups"}, {"groupsExcludePattern", "groups.exclude"},
			{"groupsBlacklistPattern", "groups.exclude"}} {
			p := m.Field(x.field)
			dropped := isV1(s) && strings.Contains(x.field, "Blacklist")
			if p == nil || !p.Value.IsScalar() || dropped {
				continue
			}
			at := location{file, p.Line, p.Column, path + x.field}
			l.checkValue(s, at, knownKey(x.key, conf.List), p.Value.ScalarText(), nil)
			if strings.Contains(x.field, "Blacklist") {
				meant := strings.Replace(x.field, "Blacklist", "Exclude", 1)
				l.reportKey(s, at, keyVerdict{autoFixable: true}.withFinding(slugs.RemovedKey, finding.Warning, path+meant,
					"%s is deprecated, and removed in v1 of the resource; its new name is %s.", x.field, meant))
			}
		}
	}
	worker := spec.AtPath("connectCluster").ScalarText()
	clusters := spec.AtPath("clusters").ListItems()
	for i, c := range clusters {
		l.checkClusterConfig(s, c, fmt.Sprintf("spec.clusters[%d].config.", i),
			isV1(s) || worker == "" || c.AtPath("alias").ScalarText() == worker)
	}
	l.checkClusterConfig(s, spec.AtPath("target"), "spec.target.config.", true)
	for i, m := range spec.AtPath("mirrors").ListItems() {
		l.checkClusterConfig(s, m.AtPath("source"), fmt.Sprintf("spec.mirrors[%d].source.config.", i), false)
	}
}

// checkClusterConfig checks the config of a cluster entry. worker is true for the cluster that the Connect worker uses.
func (l *linter) checkClusterConfig(s *setup, c *confdoc.Node, path string, worker bool) {
	if b := c.Field("bootstrapServers"); b != nil && b.Value.IsScalar() {
		l.checkValue(s, location{s.file, b.Value.Line, b.Value.Column,
			strings.TrimSuffix(path, "config.") + "bootstrapServers"}, knownKey("bootstrap.servers", conf.List),
			b.Value.ScalarText(), nil)
	}
	for _, f := range c.AtPath("config").EffectiveFields() {
		at := location{s.file, f.Line, f.Column, path + f.Key}
		if loader.FindPlaceholder(f.Key) != "" {
			l.recordPlaceholder(at)
			continue
		}
		v := classifyWorkerKey(f.Key, keyContext{component: conf.Worker, version: s.version, mode: s.mode, value: f.Value.ScalarText()})
		if kind, rest, ok := intendedClient(f.Key, v); ok && !(worker && kind != "consumer") &&
			!hasAnyPrefix(f.Key, forbiddenPrefixes) {
			meant := "consumer." + rest + " under sourceConnector.config"
			if kind == "producer" {
				meant = "producer." + rest + " under the config of the target cluster"
			} else if kind == "admin" {
				meant = "admin." + rest + " under the connectors' config"
			}
			v = v.withFinding(slugs.WrongPrefix, finding.Warning, meant,
				"MirrorMaker 2's clients take only address and security settings from a cluster's config, so %s has no effect there.", f.Key)
		}
		switch {
		case worker && isV1(s) && v1WorkerFields[f.Key] != "":
			v = v.withFinding(slugs.OperatorManagedKey, finding.Info, v1WorkerFields[f.Key],
				"v1 of the resource has a dedicated field for %s, %s, which takes precedence.", f.Key, v1WorkerFields[f.Key])
		case worker && hasAnyPrefix(f.Key, forbiddenPrefixes) && !slices.Contains(allowedAnyway, f.Key):
			v = v.withFinding(slugs.OperatorManagedKey, finding.Info, "",
				"The operator does not pass %s to the worker: it sets the address and security settings itself, from tls and authentication.", f.Key)
		case v.slug == "" && !worker && isWorkerKey(f.Key) && !isClientSetting(f.Key):
			v = v.withFinding(slugs.NoEffectKey, finding.Info, "",
				"%s is a worker setting, and the worker is connected to another cluster, so it has no effect here.", f.Key)
		}
		bad := false
		if v.typed && f.Value.IsScalar() {
			bad = l.checkValue(s, at, v, conf.KubernetesScalarValue(f.Value), nil)
		}
		v.autoFixable = v.autoFixable && !bad // do not rename the key automatically: that would make its invalid value take effect
		if v.slug != "" && !(bad && v.severity == finding.Info) {
			l.reportKey(s, at, v)
		}
	}
}

// v1WorkerFields maps worker settings to the spec.target fields that replace them in API version v1.
var v1WorkerFields = map[string]string{"group.id": "spec.target.groupId",
	"config.storage.topic": "spec.target.configStorageTopic", "offset.storage.topic": "spec.target.offsetStorageTopic",
	"status.storage.topic": "spec.target.statusStorageTopic"}

// intendedClient returns the client ("consumer", "producer" or "admin") that a key in a Strimzi cluster's config was meant for. The
// connectors ignore such a key, because the operator prefixes it with "source.cluster." or "target.cluster.". The worker does apply
// producer and admin settings, but only those of the cluster it runs against.
func intendedClient(key string, v keyVerdict) (kind, rest string, ok bool) {
	for _, kind := range []string{"consumer", "producer", "admin"} {
		if rest, ok := strings.CutPrefix(key, kind+"."); ok && !conf.IsMirrorConnectorKey(key) {
			return kind, rest, true
		}
	}
	if k, known := conf.LookupKafkaKey(key); known && v.slug == slugs.WrongPrefix &&
		k.ReadBy&(conf.ForProducer|conf.ForConsumer) != 0 {
		return strings.TrimSuffix(clientPrefix(k.ReadBy), "."), key, true
	}
	return "", "", false
}

func isClientSetting(key string) bool {
	k, ok := conf.LookupKafkaKey(key)
	return ok && k.ReadBy&(conf.ForProducer|conf.ForConsumer|conf.ForAdmin) != 0 && key != "group.id"
}

func isV1(s *setup) bool {
	return strings.HasSuffix(s.resource.AtPath("apiVersion").ScalarText(), "/v1")
}

// The fields of KafkaMirrorMaker2 by API version. The v1beta2 fields also apply to v1alpha1, and include those added by newer operators.
var (
	specFields = []string{"version", "replicas", "image", "target", "mirrors", "resources", "livenessProbe",
		"readinessProbe", "jvmOptions", "jmxOptions", "logging", "clientRackInitImage", "rack", "metricsConfig",
		"tracing", "template", "plugins"}
	specFieldsBeta2 = append([]string{"connectCluster", "clusters", "externalConfiguration"}, specFields...)
	specFieldsOld   = append([]string{"metrics", "affinity", "tolerations"}, specFieldsBeta2...)
	mirrorFields    = []string{"source", "sourceConnector", "checkpointConnector", "topicsPattern",
		"topicsExcludePattern", "groupsPattern", "groupsExcludePattern"}
	mirrorFieldsOld = append([]string{"sourceCluster", "targetCluster", "heartbeatConnector", "topicsBlacklistPattern",
		"groupsBlacklistPattern"}, mirrorFields...)
	connectorFields = []string{"tasksMax", "config", "state", "autoRestart", "listOffsets", "alterOffsets", "version"}
	clusterFields   = []string{"alias", "bootstrapServers", "tls", "authentication", "config"}
	targetFields    = append([]string{"groupId", "configStorageTopic", "offsetStorageTopic", "statusStorageTopic"},
		clusterFields...)
)

// checkSchema checks a KafkaMirrorMaker2 resource for missing fields, and for unknown fields that Kubernetes would drop or reject.
func (l *linter) checkSchema(s *setup) {
	spec := s.resource.AtPath("spec")
	specAt := s.resource.Field("spec")
	if specAt == nil {
		l.add(draft{slug: slugs.StrimziMissingField, severity: finding.Error,
			at: location{s.file, s.resource.Line, s.resource.Column, "spec"}, cause: "The resource has no spec.",
			fixes: s.textOnlyFix("Add spec.")})
		return
	}
	v1 := isV1(s)
	api := "v1beta2"
	fields, mirror, connector := specFieldsOld, mirrorFieldsOld, append([]string{"pause"}, connectorFields...)
	switch s.resource.AtPath("apiVersion").ScalarText() {
	case "kafka.strimzi.io/v1alpha1":
		api = "v1alpha1"
	case "kafka.strimzi.io/v1beta2":
		fields = specFieldsBeta2
	}
	if v1 {
		api, fields, mirror, connector = "v1", specFields, mirrorFields, connectorFields
	}
	l.checkAPIVersion(s)
	l.checkUnknownFields(s, spec, "spec.", fields, api)
	missing := func(at location, names ...string) {
		at.key = names[0]
		l.add(draft{slug: slugs.StrimziMissingField, severity: finding.Error, at: at,
			cause:       fmt.Sprintf("%s of the resource requires %s.", api, strings.Join(names, ", ")),
			consequence: "Kubernetes or the operator rejects the resource.",
			fixes:       s.textOnlyFix("Add %s.", strings.Join(names, ", "))})
	}
	at := location{s.file, specAt.Line, specAt.Column, ""}
	if isOverlay(spec, v1) && !s.partial[s.file] {
		s.partial[s.file], s.overlay = true, true
		l.add(draft{slug: slugs.StrimziMissingField, severity: finding.Info,
			at: location{s.file, specAt.Line, specAt.Column, "spec"},
			cause: "The resource has no clusters or no mirrors, so it may be a patch for another file. " +
				"The missing parts are not checked; on its own, the operator would reject it.",
			fixes: s.textOnlyFix("Pass the complete resource: kustomize build, or " +
				"kubectl get kafkamirrormaker2s.v1beta2.kafka.strimzi.io -o yaml (v1 from Strimzi 1.0 on).")})
	}
	if v1 || isSet(spec.AtPath("target")) {
		t := spec.Field("target")
		if !isSet(spec.AtPath("target")) && !s.partial[s.file] {
			missing(at, "spec.target")
		} else if isSet(spec.AtPath("target")) {
			l.checkUnknownFields(s, t.Value, "spec.target.", targetFields, api)
			var gone []string
			for _, name := range []string{"alias", "bootstrapServers", "groupId", "configStorageTopic",
				"offsetStorageTopic", "statusStorageTopic"} {
				if !isSet(t.Value.AtPath(name)) {
					gone = append(gone, "spec.target."+name)
				}
			}
			if len(gone) > 0 && !s.partial[s.file] {
				missing(location{s.file, t.Line, t.Column, ""}, gone...)
			}
		}
	} else if !s.partial[s.file] {
		for _, name := range []string{"connectCluster", "clusters"} {
			if !isSet(spec.AtPath(name)) {
				missing(at, "spec."+name)
			}
		}
	}
	if v1 && !isSet(spec.AtPath("replicas")) && !s.partial[s.file] {
		missing(at, "spec.replicas")
	}
	if !isSet(spec.AtPath("mirrors")) && !s.partial[s.file] {
		missing(at, "spec.mirrors")
	}
	for i, c := range spec.AtPath("clusters").ListItems() {
		path := fmt.Sprintf("spec.clusters[%d].", i)
		l.checkUnknownFields(s, c, path, clusterFields, api)
		l.checkRequiredClusterFields(s, c, path, missing)
	}
	for i, m := range spec.AtPath("mirrors").ListItems() {
		path := fmt.Sprintf("spec.mirrors[%d].", i)
		l.checkUnknownFields(s, m, path, mirror, api)
		if v1 {
			if !isSet(m.AtPath("source")) {
				missing(location{s.file, m.Line, m.Column, ""}, path+"source")
			} else {
				l.checkUnknownFields(s, m.AtPath("source"), path+"source.", clusterFields, api)
				l.checkRequiredClusterFields(s, m.AtPath("source"), path+"source.", missing)
			}
		} else if !isSet(m.AtPath("source")) && !s.partial[s.file] {
			for _, name := range []string{"sourceCluster", "targetCluster"} {
				if !isSet(m.AtPath(name)) {
					missing(location{s.file, m.Line, m.Column, ""}, path+name)
				}
			}
		}
		for _, component := range allConnectors {
			l.checkUnknownFields(s, m.AtPath(sectionOf(component)), path+sectionOf(component)+".", connector, api)
		}
	}
	l.checkFieldTypes(s)
	l.reportResourceProblems(s)
	l.checkConnectCluster(s)
}

// isOverlay reports whether a resource is so incomplete that it must be a patch of another, such as a Kustomize overlay.
func isOverlay(spec *confdoc.Node, v1 bool) bool {
	has := func(name string) bool { return isSet(spec.AtPath(name)) }
	ends := has("target") || !v1 && (has("clusters") || has("connectCluster"))
	if has("mirrors") {
		return !v1 && !has("target") && !has("clusters")
	}
	return !ends || !v1 && !has("target") && !(has("clusters") && has("connectCluster")) || v1 && !has("replicas")
}

// isSet reports whether a field is set. Kubernetes treats a null field as absent.
func isSet(n *confdoc.Node) bool { return n != nil && !n.IsKind(confdoc.NullNode) }

func (l *linter) checkRequiredClusterFields(s *setup, c *confdoc.Node, path string, missing func(location, ...string)) {
	if s.partial[s.file] || c == nil {
		return
	}
	at := location{s.file, c.Line, c.Column, ""}
	if !isSet(c.AtPath("alias")) {
		missing(at, path+"alias")
	}
	auth := c.AtPath("authentication")
	if !auth.IsKind(confdoc.MapNode) {
		return
	}
	at = location{s.file, c.Field("authentication").Line, c.Field("authentication").Column, ""}
	if !isSet(auth.AtPath("type")) {
		missing(at, path+"authentication.type")
	}
	need := map[string][]string{"plain": {"username", "passwordSecret"},
		"scram-sha-256": {"username", "passwordSecret"}, "scram-sha-512": {"username", "passwordSecret"},
		"tls": {"certificateAndKey"}}[auth.AtPath("type").ScalarText()]
	for _, n := range need {
		if !isSet(auth.AtPath(n)) {
			missing(at, path+"authentication."+n)
		}
	}
}

func (l *linter) checkUnknownFields(s *setup, n *confdoc.Node, path string, known []string, api string) {
	if !n.IsKind(confdoc.MapNode) {
		return
	}
	for _, f := range n.Fields {
		if slices.Contains(known, f.Key) || loader.FindPlaceholder(f.Key) != "" || f.Key == "" {
			continue
		}
		text := fmt.Sprintf("%s of KafkaMirrorMaker2 has no field %s%s.", api, path, f.Key)
		fix := s.textOnlyFix("Remove the field.")
		filterField := cmp.Or(patternFields[f.Key], f.Key+"Pattern")
		switch near := suggestName(f.Key, known); {
		case near == "" && slices.Contains(known, filterField):
			text += " The filter is called " + filterField + "."
			fix = s.textOnlyFix("Use %s instead of %s, with one string of comma-separated patterns.", filterField, f.Key)
		case near != "" && !strings.HasSuffix(f.Key, "BlacklistPattern"):
			text += " Did you mean " + near + "?"
			fix = s.textOnlyFix("Use %s instead of %s.", near, f.Key)
			if isUnambiguous(f.Key, near, known) {
				fix[0].Steps = []finding.FixStep{{Text: fmt.Sprintf("rename %s to %s", path+f.Key, path+near),
					File: s.file, Rename: path + near}}
			}
		case strings.HasSuffix(f.Key, "BlacklistPattern"):
			meant := strings.Replace(f.Key, "Blacklist", "Exclude", 1)
			text += " Its new name is " + meant + "."
			fix = s.textOnlyFix("Use %s instead of %s.", meant, f.Key)
			fix[0].Steps = []finding.FixStep{{Text: fmt.Sprintf("rename %s to %s", path+f.Key, path+meant), File: s.file,
				Rename: path + meant}}
		case f.Key == "pause":
			fix = s.textOnlyFix("Set state: paused.")
		case f.Key == "trustedCertificates":
			text += " It belongs under tls."
			fix = s.textOnlyFix("Move %s under tls.", f.Key)
		case strings.Contains(f.Key, ".") && !strings.HasSuffix(path, "config."):
			text += " Kafka settings belong under config."
			fix = s.textOnlyFix("Move %s under config.", f.Key)
		case f.Key == "heartbeatConnector" && api == "v1":
			text += " It was removed in v1; nothing depends on heartbeats."
		case f.Key == "connectCluster" || f.Key == "clusters" || f.Key == "sourceCluster" || f.Key == "targetCluster":
			text += " v1 uses spec.target, and a source in each mirror."
		}
		l.add(draft{slug: slugs.StrimziUnknownField, severity: finding.Error,
			at: location{s.file, f.Line, f.Column, path + f.Key}, cause: text,
			consequence: "Kubernetes drops the field or rejects the resource.", fixes: fix})
	}
}

// checkConnectCluster reports spec.mirrors entries whose target is not the cluster that the Connect worker uses.
func (l *linter) checkConnectCluster(s *setup) {
	for _, n := range s.Warnings {
		if n.Kind == conf.ConnectClusterNotTarget {
			l.add(draft{slug: slugs.ConnectClusterNotTarget, severity: finding.Error,
				at: location{s.file, n.Line, n.Column, n.Key}, cause: sentence(n.Text),
				consequence: "Data and checkpoints go to the wrong cluster.", fixes: s.textOnlyFix("%s", sentence(n.Fix))})
		}
	}
}

func (l *linter) checkStandaloneConnector(c conf.Connector) {
	s := &setup{mode: mm2.ModeConnect, file: c.File, version: l.opts.Version, standalone: true, partial: map[string]bool{}}
	l.checkConfigKeys(s, c.File, c.Config, "", c.Component, nil)
}

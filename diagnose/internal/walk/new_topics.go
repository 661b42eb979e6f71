package walk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

// answer is what a broker said about creating a topic, to --probe or to MirrorMaker 2.
type answer struct {
	isAccepted bool
	refusal    *steps.Refusal
	text       string
	isFromLog  bool
}

func (a answer) refuses(kind steps.Kind) bool { return a.refusal != nil && a.refusal.Unmet == kind }

// answer prefers that to the probe, which is newer than the log.
func (t *test) answer() answer {
	probed, logged := t.probedAnswer(), t.loggedAnswer()
	isAboutOwnACLs := probed.refuses(steps.ACL) && !t.hasSameCredentials()
	switch {
	case probed.isAccepted && logged.refuses(steps.ACL) && !t.hasSameCredentials():
		logged.isAccepted = true
	case probed.isAccepted, probed.refusal != nil && !isAboutOwnACLs:
		return probed
	}
	return logged
}

func (t *test) probedAnswer() (a answer) {
	for _, p := range t.Cluster.Probes {
		if p.Topic != t.Name {
			continue
		}
		a = answer{isAccepted: p.Code == snapshot.ProbeAccepted, text: cmp.Or(p.Text, p.Code)}
		if i := slices.IndexFunc(steps.Refusals, func(r steps.Refusal) bool { return r.Code == p.Code }); i >= 0 {
			a.refusal = &steps.Refusals[i]
		}
	}
	return a
}

func (t *test) loggedAnswer() answer {
	for _, text := range creationErrorsCache.PerFlow(t.flow, creationErrors) {
		if !strings.Contains(text, "create topic "+t.Name+". ") && !strings.Contains(text, "'"+t.Name+"'") {
			continue
		}
		for i, refusal := range steps.Refusals {
			if _, message, isNamed := strings.Cut(text, refusal.Exception+": "); isNamed {
				return answer{refusal: &steps.Refusals[i], text: message, isFromLog: true}
			}
		}
	}
	return answer{}
}

var creationErrorsCache flow.Cache[[]string]

// creationErrors returns the current messages in the log that may be about creating a topic.
func creationErrors(f *flow.Flow) (texts []string) {
	log := f.Log.OrZero()
	for _, x := range log.Errors {
		if !clues.IsLogErrorStale(f, x) {
			texts = append(texts, x.Text)
		}
	}
	for _, m := range log.Problems {
		if !clues.IsLogMessageStale(f, m) {
			texts = append(texts, m.Text)
		}
	}
	return slices.DeleteFunc(texts, func(text string) bool { return !strings.Contains(text, "creat") })
}

func (t *test) newTopic() resources.NewTopic {
	f := t.flow
	switch t.On {
	case steps.TargetTopic:
		connector := f.SourceConnectorsOf(t.SourceTopic)[0].EffectiveConfigs().Source
		return resources.TargetTopic(cmp.Or(f.Src.Topic(t.SourceTopic), &snapshot.Topic{}), t.Name, connector, f.PossibleReleases().Version)
	case steps.SyncsTopic:
		return resources.InternalTopic(t.On, t.Name, f.EffectiveConfigs().Source)
	case steps.CheckpointsTopic:
		return resources.InternalTopic(t.On, t.Name, f.EffectiveConfigs().Checkpoint)
	case steps.HeartbeatsTopic:
		return resources.InternalTopic(t.On, t.Name, f.EffectiveConfigs().Heartbeat)
	}
	return resources.InternalTopic(t.On, t.Name, t.worker.Settings)
}

// creation tests a need of a new topic. The probe only imitates MirrorMaker 2's request, so it cannot rule out a
// refusal in the log.
func (t *test) creation() State {
	state, logged := t.creationByNewestEvidence(), t.loggedAnswer()
	if state == Unmet || !logged.refuses(t.Kind) {
		return state
	}
	return t.suspect("the log shows that %s refused %s: %q. The probe got another answer, so either that was mended since, "+
		"or MirrorMaker 2's request differs", t.Cluster.Alias, t.Name, logged.text)
}

// creationByNewestEvidence tests the need by the facts, unless a broker has answered.
func (t *test) creationByNewestEvidence() State {
	topic, a := t.newTopic(), t.answer()
	if a.isAccepted {
		dependsOnSettings := t.Kind == steps.ValidSettings || t.Kind == steps.PolicyConsent
		return metIf(topic.Settings.Known() || !dependsOnSettings)
	}
	var state State
	switch t.Kind {
	case steps.Replicas:
		state = t.replicas(topic.Factor)
	case steps.FreeName:
		state = t.freeName()
	case steps.ValidSettings:
		state = t.validSettings(topic)
	default:
		state = t.policyConsent()
	}
	if state = t.onThisProduct(state); state == Unmet || !a.refuses(t.Kind) {
		return state
	}
	if t.Kind == steps.ValidSettings {
		t.Settings = settingsNamedIn(a.text, topic.Settings.OrZero())
	}
	if !t.isOnlyLikely {
		t.Limit = 0 // the facts show no limit that the topic exceeds
	}
	var with string
	switch {
	case len(t.Settings) > 0:
		with = " with " + settingsText(t.Settings)
	case a.refusal.Code == "POLICY_VIOLATION":
		with = " by its policy (" + keyCreationPolicy + ")"
	}
	return t.unmet("%s refuses %s%s: %q", t.Cluster.Alias, t.Name, with, a.text)
}

// brokerCount returns 0 if it is unknown. Metadata omits the brokers that are down, on which KRaft still places replicas.
func (t *test) brokerCount() int64 {
	count := len(t.Cluster.Brokers.OrZero())
	if widestTopicCache.PerFlow(t.flow, widestTopics)[t.Cluster.Alias] > count {
		return 0
	}
	return int64(count)
}

var widestTopicCache flow.Cache[map[string]int]

func widestTopics(f *flow.Flow) map[string]int {
	replicas := map[string]int{}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		for _, topic := range c.Topics.OrZero() {
			if len(topic.Partitions) > 0 {
				replicas[c.Alias] = max(replicas[c.Alias], topic.Partitions[0].Replicas)
			}
		}
	}
	return replicas
}

func (t *test) brokersText() string {
	return t.Cluster.Alias + " has " + finding.CountWithNoun(int(t.brokerCount()), "broker")
}

func (t *test) replicas(setting snapshot.ConfigEntry) State {
	brokers := t.brokerCount()
	t.Settings, t.Limit = []snapshot.ConfigEntry{setting}, min(brokers, mm2.RecommendedReplicationFactor)
	factor, isKnown := numberOf(setting)
	text := fmt.Sprintf("%s is %d (%s)", setting.Key, factor, flow.ConfigOrigin(setting))
	if usesBrokersDefault := factor == -1; usesBrokersDefault { // KIP-464
		factor, isKnown = numberOf(t.brokerSetting("default.replication.factor"))
		text += fmt.Sprintf(" and the brokers' default.replication.factor is %d", factor)
	}
	switch {
	case brokers == 0:
		return Untested
	case setting.Value == "" && brokers < mm2.RecommendedReplicationFactor && t.Step.Role == steps.WorkerStart:
		return t.suspect("the storage topics' replication factors are unknown, and 3 by default, but %s", t.brokersText())
	case isKnown && factor < 1:
		return t.unmet("%s, but %s needs at least one replica", text, t.Name)
	case isKnown && factor > brokers:
		return t.unmet("%s, but %s, so it %s %s", text, t.brokersText(), t.refusesText(), t.Name)
	}
	return metIf(isKnown)
}

var legalName = lazy.MustCompile(`^[\w.-]+$`)

func (t *test) freeName() State {
	switch other := collidingTopic(t.flow, t.Cluster, t.Name); {
	case other != "":
		return t.unmet("%s %s to create %s, because it has the topic %s, whose name differs only in . and _",
			t.Cluster.Alias, t.refusesText(), t.Name, other)
	case t.flow.Model.Snap.Anonymous:
		return Untested
	case len(t.Name) > steps.MaxTopicNameLength:
		return t.unmet("a name of %d characters is too long, since Kafka allows %d: %s", len(t.Name), steps.MaxTopicNameLength, t.Name)
	case !legalName.MatchString(t.Name):
		return t.unmet("%q is not a legal topic name; see the cluster aliases and %s", t.Name, mm2.KeySeparator)
	}
	return metIf(t.Cluster.Acls.Absent()) // ACLs may hide a topic that collides
}

var unifiedNamesCache flow.Cache[map[[2]string]string]

// collidingTopic returns a topic that keeps another from being created, or "". Kafka does not allow two names that
// differ only in . and _, because their metrics would have the same name.
func collidingTopic(f *flow.Flow, c *flow.Cluster, name string) string {
	unify := func(c *flow.Cluster, name string) [2]string {
		return [2]string{c.Alias, strings.ReplaceAll(name, ".", "_")}
	}
	return unifiedNamesCache.PerFlow(f, func(f *flow.Flow) map[[2]string]string {
		names := map[[2]string]string{}
		for _, c := range []*flow.Cluster{f.Src, f.Dst} {
			for _, t := range c.Topics.OrZero() {
				if t.UnknownReason == nil {
					names[unify(c, t.Name)] = t.Name
				}
			}
		}
		return names
	})[unify(c, name)]
}

const (
	keyTieredStorage  = "remote.log.storage.system.enable" // KIP-405
	keyCreationPolicy = "create.topic.policy.class.name"
)

// validSettings is never met by the facts alone, because only a broker knows all its rules.
func (t *test) validSettings(topic resources.NewTopic) State {
	var explicit []snapshot.ConfigEntry
	for _, e := range topic.Settings.OrZero() {
		if e.Key == kafka.KeyRemoteStorage && e.Value == "true" && t.brokerSetting(keyTieredStorage).Value == "false" {
			t.Settings = []snapshot.ConfigEntry{e}
			return t.unmet("%s would get %s, but %s has no tiered storage (%s)", t.Name, settingsText(t.Settings), t.Cluster.Alias, keyTieredStorage)
		}
		if steps.RefusesSetting(t.Cluster.BrokerRelease(), e.Key, e.Value) {
			t.Settings = append(t.Settings, e)
		}
		if isEverywhere := e.Key == "cleanup.policy"; e.IsSetDynamically() && !isEverywhere {
			e.Key = steps.Creations[t.On].Prefix + e.Key
			explicit = append(explicit, e)
		}
	}
	switch {
	case len(t.Settings) > 0:
		return t.unmet("%s would get %s%s, which Kafka %s on %s %s",
			t.Name, settingsText(t.Settings), inheritanceText(t.Settings[0]), t.Cluster.Version.OrZero(), t.Cluster.Alias, t.refusesText())
	case len(explicit) > 0:
		return t.suspect("%s would get %s, which %s may refuse", t.Name, settingsText(explicit), t.Cluster.Alias)
	}
	return Untested
}

// inheritanceText says why a target topic gets a setting that its source topic does not set.
func inheritanceText(e snapshot.ConfigEntry) string {
	switch {
	case e.FromDynamicBroker:
		return " from a dynamic setting of the source's brokers"
	case e.Default:
		return " through use.defaults.from=source"
	}
	return ""
}

func (t *test) policyConsent() State {
	if class := t.brokerSetting(keyCreationPolicy).Value; class != "" {
		return t.suspect("%s on %s is %s", keyCreationPolicy, t.Cluster.Alias, class)
	}
	return Untested
}

var refusedKey = lazy.MustCompile(`(?:config name:|for configuration) ([\w.-]*\w)`)

// settingsNamedIn returns the settings that a broker's refusal is about. One that was not read has no value.
func settingsNamedIn(refusal string, sent []snapshot.ConfigEntry) []snapshot.ConfigEntry {
	if m := refusedKey.FindStringSubmatch(refusal); m != nil {
		return []snapshot.ConfigEntry{resources.Setting(sent, m[1])}
	}
	if strings.Contains(refusal, "Tiered Storage") {
		return []snapshot.ConfigEntry{resources.Setting(sent, kafka.KeyRemoteStorage)}
	}
	return slices.DeleteFunc(slices.Clone(sent), func(e snapshot.ConfigEntry) bool { return !strings.Contains(refusal, e.Key) })
}

func settingsText(settings []snapshot.ConfigEntry) string {
	texts := lists.Map(settings, func(e snapshot.ConfigEntry) string { return strings.TrimSuffix(e.Key+"="+e.Value, "=") })
	return flow.JoinTruncated(texts, 5)
}

package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// TopicConfigStep changes settings of a topic.
type TopicConfigStep struct {
	Text    string
	Cluster *flow.Cluster
	Topic   string
	Values  finding.NamedValues
}

// topicOperatorNote warns of Strimzi's Topic Operator, for a step that changes a topic.
const topicOperatorNote = "If the topic is a KafkaTopic, change that resource instead: the Topic Operator reverts other changes."

// changes leaves out the values that the topic has.
func (s TopicConfigStep) changes(m *flowModel) finding.NamedValues {
	return slices.DeleteFunc(slices.Clone(s.Values), func(v snapshot.NameValue) bool {
		current, state := m.topicSetting(s.Cluster, s.Topic, v.Name).Get()
		return state == snapshot.Known && current.Value == fmt.Sprint(v.Value)
	})
}

func (s TopicConfigStep) plan(m *flowModel) action {
	values := s.changes(m)
	if len(values) == 0 {
		return action{note: alreadySetNote(s.Values)}
	}

	a := action{note: m.operatorNote(topicOperatorNote)}
	if sourceTopic, isReplica := m.sourceTopicOf(s.Cluster, s.Topic); isReplica {
		a.instructions, a.warning = m.outlastConfigSync(sourceTopic, values)
	}
	a.instructions = append(a.instructions, m.alterTopic(s.Text, s.Cluster, s.Topic, values))
	return a
}

func (s TopicConfigStep) apply(m *flowModel) {
	for _, v := range s.changes(m) {
		m.topicSettings[topicSettingKey{s.Cluster.Alias, s.Topic, v.Name}] = fmt.Sprint(v.Value)
	}
}

func (m *flowModel) topicSetting(c *flow.Cluster, topic, name string) snapshot.Fact[snapshot.ConfigEntry] {
	if value, isChanged := m.topicSettings[topicSettingKey{c.Alias, topic, name}]; isChanged {
		return snapshot.KnownFact(snapshot.ConfigEntry{Key: name, Value: value})
	}
	return c.TopicSetting(topic, name)
}

// alterTopic returns the instruction that sets the values. Its undo deletes those that the topic did not set itself.
func (m *flowModel) alterTopic(text string, c *flow.Cluster, topic string, values finding.NamedValues) finding.FixStep {
	entity := "--entity-type topics --entity-name " + finding.ShellQuote(topic)
	alter, describe := alterConfigsCommand(c, entity), "kafka-configs.sh --bootstrap-server "+BootstrapArgs(AsAdmin(c))+" --describe "+entity
	instruction := finding.FixStep{Text: text, Program: shell.Run(alter + addConfigOption(values))}
	var restored finding.NamedValues
	var deleted []string
	for _, v := range values {
		previous, state := m.topicSetting(c, topic, v.Name).Get()
		switch {
		case state != snapshot.Known:
			instruction.Undo = undoOfUnknownValue
			return instruction
		case previous.Default:
			deleted = append(deleted, v.Name)
		default:
			restored = append(restored, snapshot.NameValue{Name: v.Name, Value: previous.Value})
		}
		// The tool prints each setting of the topic as "  NAME=VALUE sensitive=...".
		// MirrorMaker 2's sync of topic settings may have removed it.
		entry := expectedEntry{key: "  " + v.Name + "=", values: []string{previous.Value + " ", fmt.Sprint(v.Value, " ")}, mayBeMissing: true}
		instruction.Program = chain(entry.expect(v.Name+" of "+topic, describe), instruction.Program)
	}
	undo := alter + addConfigOption(restored)
	if len(deleted) > 0 {
		undo += " --delete-config " + finding.ShellQuote(strings.Join(deleted, ","))
	}
	return withUndoCommand(instruction, shell.Run(undo))
}

func alterConfigsCommand(c *flow.Cluster, entity string) string {
	return "kafka-configs.sh --bootstrap-server " + BootstrapArgs(AsAdmin(c)) + " --alter " + entity
}

// addConfigOption returns --add-config for kafka-configs.sh, which needs brackets around a value with commas.
func addConfigOption(values finding.NamedValues) string {
	var settings []string
	for _, v := range values {
		value := fmt.Sprint(v.Value)
		if strings.Contains(value, ",") {
			value = "[" + value + "]"
		}
		settings = append(settings, v.Name+"="+value)
	}
	if len(settings) == 0 {
		return ""
	}
	return " --add-config " + finding.ShellQuote(strings.Join(settings, ","))
}

// sourceTopicOf returns the source topic of which a topic is the replica.
func (m *flowModel) sourceTopicOf(c *flow.Cluster, topic string) (name string, isReplica bool) {
	if c.Alias != m.Target || m.IsKafkaOrMM2InternalTopic(topic) {
		return "", false
	}
	for _, source := range m.Src.Topics.ValueOr(nil) {
		if m.TargetTopicName(source.Name) == topic {
			return source.Name, true
		}
	}
	return "", false
}

// outlastConfigSync deals with MirrorSourceConnector resetting a target topic's settings to those that the source topic
// sets itself, at each start and by default every ten minutes. If the source topic has the wanted value only as a
// default, setting it there too changes nothing for it and makes the value last. Otherwise there is only a warning.
func (m *flowModel) outlastConfigSync(sourceTopic string, values finding.NamedValues) ([]finding.FixStep, string) {
	if strings.EqualFold(m.runningSetting(flow.SourceConnectorClass, mm2.KeySyncTopicConfigs).OrZero().Value, "false") {
		return nil, ""
	}
	var setOnSource finding.NamedValues
	var reverted, notCopied []string
	for _, v := range values {
		onSource, state := m.topicSetting(m.Src, sourceTopic, v.Name).Get()
		switch {
		case m.excludesFromConfigSync(v.Name):
			notCopied = append(notCopied, v.Name)
		case state != snapshot.Known || onSource.Value != fmt.Sprint(v.Value):
			reverted = append(reverted, v.Name)
		case onSource.Default:
			setOnSource = append(setOnSource, v)
		default: // the source topic sets this value and the target topic lacks it, so the sync does not copy it
			notCopied = append(notCopied, v.Name)
		}
	}

	var instructions []finding.FixStep
	if len(setOnSource) > 0 {
		text := "set the source topic's present value explicitly, or MirrorMaker 2 removes it from the target topic"
		instructions = append(instructions, m.alterTopic(text, m.Src, sourceTopic, setOnSource))
	}
	return instructions, m.configSyncWarning(reverted, notCopied)
}

// configSyncWarning names the settings that the next sync takes back. Before 3.5 (KIP-894) a sync replaces the target
// topic's whole configuration, which also removes the settings that it does not copy.
func (m *flowModel) configSyncWarning(reverted, notCopied []string) string {
	var sentences []string
	keepsOthers := workerAtLeast(m.Flow, 3, 5, 0)
	if keepsOthers == tristate.No {
		reverted = append(reverted, notCopied...)
	}
	if len(reverted) > 0 {
		sentences = append(sentences, fmt.Sprintf("MirrorMaker 2 resets %s of the target topic at its next sync of "+
			"topic settings, unless %s=false.", strings.Join(reverted, " and "), mm2.KeySyncTopicConfigs))
	}
	if keepsOthers == tristate.Unknown && len(notCopied) > 0 {
		sentences = append(sentences, fmt.Sprintf("If MirrorMaker 2 is older than 3.5, its next sync of topic "+
			"settings removes %s from the target topic, unless %s=false.",
			strings.Join(notCopied, " and "), mm2.KeySyncTopicConfigs))
	}
	return strings.Join(sentences, " ")
}

func (m *flowModel) excludesFromConfigSync(topicSetting string) bool {
	key, _ := conf.LookupMM2Key("config.properties.exclude")
	byDefault, _ := key.Default(cmp.Or(m.PossibleReleases().Version, mm2.RecommendedRelease))
	excluded := m.runningSetting(flow.SourceConnectorClass, key.Name).ValueOr(snapshot.ConfigEntry{Value: byDefault})
	return matcher(excluded.Value)(topicSetting)
}

// metadataLimit covers the time in which the brokers learn of a change that the controller has accepted.
const metadataLimit = time.Minute

// AddPartitionsStep raises a topic's number of partitions to Count. Kafka rejects a count that is not above the present
// one, so the command then does nothing.
type AddPartitionsStep struct {
	Text    string
	Cluster *flow.Cluster
	Topic   string
	Count   int
}

func (s AddPartitionsStep) plan(m *flowModel) action {
	topic := ShellQuotedTopicRegex(s.Topic)
	describe := TopicsCommand(AsAdmin(s.Cluster), "--describe --topic "+topic)
	hasLastPartition := fmt.Sprintf("grep -qw 'Partition: %d'", s.Count-1)
	add := unlessDone(describe, `! printf %s "$now" | `+hasLastPartition,
		fmt.Sprintf("%s already has at least %d partitions", s.Topic, s.Count),
		shell.Run(TopicsCommand(AsAdmin(s.Cluster), fmt.Sprintf("--alter --topic %s --partitions %d", topic, s.Count))))
	add.IsHarmlessTwice = true
	areAdded := condition{
		Goal:    fmt.Sprintf("%s has %d partitions", s.Topic, s.Count),
		Test:    describe + " | " + hasLastPartition,
		Found:   describe + " | grep -o 'PartitionCount: *[0-9]*'",
		Failure: fmt.Sprintf("%s has fewer than %d partitions", s.Topic, s.Count),
	}
	return action{
		note: m.operatorNote(topicOperatorNote),
		instructions: []finding.FixStep{{
			Text:    s.Text,
			Program: chain(add, await(areAdded, metadataLimit)),
			Undo:    "none: partitions cannot be removed",
		}},
	}
}

func (AddPartitionsStep) apply(*flowModel) {} // the model holds no partitions

// BrokerDefaultStep raises numeric limits for all brokers of a cluster, as dynamic settings. It never lowers one.
type BrokerDefaultStep struct {
	Text    string
	Cluster *flow.Cluster
	Values  finding.NamedValues
}

func (s BrokerDefaultStep) plan(m *flowModel) action {
	a := action{note: m.operatorNote("If Strimzi manages " + s.Cluster.Alias + ", set it in spec.kafka.config of the " +
		"Kafka resource instead: since 0.48, the operator removes other cluster-wide settings.")}
	for _, limit := range s.Values {
		undo := undoOfUnknownValue
		if was, isKnown := m.Model.BrokerConfigInt(s.Cluster, limit.Name).Value(); isKnown {
			undo = fmt.Sprintf("set %s back to %d", limit.Name, was)
		}
		a.instructions = append(a.instructions, finding.FixStep{
			Text:     s.Text,
			Fragment: []string{fmt.Sprint(limit.Name, "=", limit.Value)},
			Program:  s.raiseCommand(limit),
			Undo:     undo,
		})
	}
	return a
}

// raiseCommand compares the limit with the value in effect on each broker, which the tool prints as "  NAME=VALUE ...".
// A cluster-wide default replaces the value in server.properties, so it could lower the limit of a single broker.
func (s BrokerDefaultStep) raiseCommand(limit snapshot.NameValue) shell.Statement {
	describe := DescribeBrokerConfigsCommand(AsAdmin(s.Cluster), limit.Name).Command
	allValuesAre := func(comparison string) string {
		return "awk -F'[= ]+' " + finding.ShellQuote(fmt.Sprintf(
			"$2 == %q { n++; ok += ($3 %s %v) } END { exit !n || ok < n }", limit.Name, comparison, limit.Value))
	}
	const printNow = `printf %s "$now" | `
	lowersNone := condition{
		Goal: "no broker has a higher " + limit.Name,
		Test: printNow + allValuesAre("<="),
		Failure: fmt.Sprintf("%s is above %v on some brokers, or not listed; set it per broker",
			limit.Name, limit.Value),
	}
	isRaised := condition{
		Goal:    "every broker has the new " + limit.Name,
		Test:    describe + " | " + allValuesAre(">="),
		Found:   describe + " | grep -o " + shell.Quote(" "+limit.Name+"=[0-9]*"),
		Wanted:  fmt.Sprint("at least ", limit.Value),
		Failure: "a broker still has a lower " + limit.Name + "; remove that broker's own dynamic setting",
	}
	alter := alterConfigsCommand(s.Cluster, "--entity-type brokers --entity-default") +
		addConfigOption(finding.NamedValues{limit})
	raise := unlessDone(describe, "! "+printNow+allValuesAre(">="),
		fmt.Sprintf("%s is already at least %v", limit.Name, limit.Value), guard([]condition{lowersNone}, shell.Run(alter)))
	return chain(raise, await(isRaised, metadataLimit))
}

func (BrokerDefaultStep) apply(*flowModel) {} // the model holds no broker settings

// SetBrokerConfigStep returns a step that changes a read-only broker setting, which requires a rolling restart.
func SetBrokerConfigStep(c *flow.Cluster, key string, was, value any) ManualStep {
	return ManualStep{
		Text: fmt.Sprintf("set %s on every broker of %s and restart them one at a time: it is not a dynamic config. "+
			"If an operator manages the brokers, set it in that operator's resource (Strimzi: spec.kafka.config of the "+
			"Kafka resource)", key, c.Alias),
		File:       "server.properties of each broker",
		Properties: finding.NamedValues{{Name: key, Value: fmt.Sprint(value)}},
		Interrupts: []string{"one broker of " + c.Alias + " at a time"},
		Undo:       fmt.Sprintf("set it back to %v and restart the brokers one at a time", was),
	}
}

// StopCopyingSettingsStep adds topic settings to config.properties.exclude of the connector that replicates a topic.
func StopCopyingSettingsStep(f *flow.Flow, sourceTopic string, keys []string) Step {
	own := f.SourceConnectorsOf(sourceTopic)[0]
	list := resources.ExcludedSettings(own.EffectiveConfigs().Source, f.PossibleReleases().Version)
	excluded := append(mm2.SplitList(list.Value), lists.Map(keys, LiteralPattern)...)
	return OnConnector(f, own, SetSourceConnectorConfigStep(own, list.Key, strings.Join(excluded, ", ")))
}

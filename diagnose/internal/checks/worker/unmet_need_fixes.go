package worker

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

func (p UnmetNeed) Fixes(check.MergedFinding) []repair.Fix {
	f, r := p.Flow, p.Results[0]
	alias, wait := r.Cluster.Alias, repair.RestartToFirstCommitMs(f)
	switch r.Kind {
	case steps.ACL:
		return grantACLsFixes(f, r.Cluster, r.Principal, p.denied())
	case steps.Replicas:
		if r.Limit == 0 {
			return repair.KafkaFix("Start the brokers of "+alias+" that are down, or lower "+r.Settings[0].Key+".", wait, p.restart())
		}
		return repair.MM2Fix("Ask for no more replicas than "+alias+" has brokers, or add brokers.", wait, p.setToLimit())
	case steps.Timeout:
		return repair.MM2Fix("Choose a timeout that "+alias+" allows, or change the brokers' limit.", wait, p.setToLimit())
	case steps.ValidSettings:
		return p.leaveOutSettings()
	case steps.BrokersTopic:
		lower := repair.SetBrokerConfigStep(r.Cluster, r.Settings[0].Key, r.Settings[0].Value, r.Limit)
		return repair.KafkaFix("Add brokers to "+alias+", or lower the replication factor.", wait, lower, p.restart())
	case steps.Compaction:
		return p.setOnTopics("Make the topic compacted only.", "cleanup.policy", "compact")
	case steps.AcceptedRecords:
		return p.setOnTopics("Raise the topic's limit.", "max.message.bytes", r.Limit)
	case steps.InSyncReplicas:
		if r.Limit > 0 {
			return p.setOnTopics("Accept the replicas that the topic has, and add more later.", "min.insync.replicas", r.Limit)
		}
	case steps.NoCycle:
		return repair.MM2Fix("Run a version before 4.4 while you need such topics, or produce to a topic with another name.", wait)
	case steps.OnePartition:
		return repair.KafkaFix(newConfigTopicText, 0)
	case steps.FreeName:
		text := "Delete a colliding topic if nobody needs it. Otherwise choose an alias and a replication.policy.separator that " +
			"give a free and legal name. Changing them renames every target topic."
		return repair.KafkaFix(text, wait, repair.ManualStep{Text: "make the name of the topic available and legal"}, p.restart())
	case steps.PolicyConsent, steps.Partitions:
		return repair.KafkaFix("Create the topic yourself, as a principal and with settings that "+alias+" allows.", wait, p.createTopic(), p.restart())
	}
	return repair.KafkaFix("Start the brokers of "+alias+" that host the topic's replicas.", wait, p.restart())
}

func (p UnmetNeed) restart() repair.Step {
	return restartStep(p.Flow, flow.SourceAndCheckpointConnectors)
}

// restartStep restarts the connectors, or a Connect worker that runs none and so cannot be asked to.
func restartStep(f *flow.Flow, connectors repair.RestartStep) repair.Step {
	if f.Mode == mm2.ModeConnect && len(f.Tasks().OrZero()) == 0 && walk.Of(f).IsWorkerDown() {
		return repair.ManualStep{Text: "restart the Connect worker, and submit the connectors if it has none"}
	}
	return connectors
}

// settings returns each setting that the needs are about once.
func (p UnmetNeed) settings() (all []snapshot.ConfigEntry) {
	for _, r := range p.Results {
		for _, e := range r.Settings {
			if flow.FindConfigEntry(all, e.Key) == nil {
				all = append(all, e)
			}
		}
	}
	return all
}

func (p UnmetNeed) setToLimit() repair.Step {
	r := p.Results[0]
	if r.Step.Role == steps.WorkerStart {
		return repair.WorkerConfigStep{Cluster: r.Cluster, Settings: p.settings(), Value: fmt.Sprint(r.Limit)}
	}
	return repair.SetConfigStep(p.Flow, r.Settings[0].Key, fmt.Sprint(r.Limit))
}

func (p UnmetNeed) leaveOutSettings() []repair.Fix {
	f, r, wait := p.Flow, p.Results[0], repair.RestartToFirstCommitMs(p.Flow)
	switch prefix := steps.Creations[r.On].Prefix; {
	case len(r.Settings) == 0 || r.On != steps.TargetTopic && prefix == "":
		return repair.KafkaFix("Create the topic yourself, with settings that "+r.Cluster.Alias+" allows.", wait, p.createTopic(), p.restart())
	case prefix != "":
		correct := repair.ManualStep{Text: "remove or correct " + prefix + r.Settings[0].Key + " (" + flow.ConfigOrigin(r.Settings[0]) + ")"}
		return repair.MM2Fix("A worker gives the topic each setting that begins with "+prefix+"*.", wait, correct, p.restart())
	}
	own := f.SourceConnectorsOf(r.SourceTopic)[0]
	excluded := mm2.SplitList(resources.ExcludedSettings(own.EffectiveConfigs().Source, f.PossibleReleases().Version))
	for _, e := range p.settings() {
		excluded = append(excluded, repair.LiteralPattern(e.Key))
	}
	text := "Add the setting to config.properties.exclude, and keep the entries of its default."
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 0, 0) {
		text = "Create the topic yourself: this release ignores config.properties.exclude for new topics."
		return repair.KafkaFix(text, wait, p.createTopic(), p.restart())
	}
	exclude := repair.SetSourceConnectorConfigStep(own, resources.KeyExcludedSettings, strings.Join(excluded, ", "))
	return repair.MM2Fix(text, wait, repair.OnConnector(f, own, exclude))
}

func (p UnmetNeed) setOnTopics(text, key string, value any) []repair.Fix {
	var changes []repair.Step
	for _, name := range p.names() {
		changes = append(changes, repair.TopicConfigStep{
			Text:    "change " + name,
			Cluster: p.Results[0].Cluster,
			Topic:   name,
			Values:  finding.NamedValues{{Name: key, Value: value}},
		})
	}
	return repair.KafkaFix(text, repair.RestartToFirstCommitMs(p.Flow), append(changes, p.restart())...)
}

func (p UnmetNeed) createTopic() repair.Step {
	r := p.Results[0]
	shape := fmt.Sprintf("--partitions %d --config cleanup.policy=compact", steps.Creations[r.On].Partitions)
	if source := p.Flow.Src.Topic(r.SourceTopic); source != nil {
		shape = fmt.Sprintf("--partitions %d", len(source.Partitions))
		if policy := resources.Setting(source.Config.OrZero(), "cleanup.policy").Value; policy != "" {
			shape += " --config " + finding.ShellQuote("cleanup.policy="+policy)
		}
	}
	return repair.ManualStep{
		Text:    "create " + r.Name,
		Command: repair.TopicsCommand(r.Cluster, "--create --if-not-exists --topic "+finding.ShellQuote(r.Name)+" "+shape),
		Undo:    "delete the topic",
	}
}

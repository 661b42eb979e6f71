package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

func (p UnmetNeed) Fixes(check.MergedFinding) []repair.Fix {
	f, r := p.Flow, p.Results[0]
	alias, wait := r.Cluster.Alias, repair.RestartToFirstCommitMs(f)
	switch r.Kind {
	case steps.ACL:
		other := f.Src
		if r.Cluster == f.Src {
			other = f.Dst
		}
		return grantACLsFixes(f, refusal{r.Cluster, r.Principal, p.denied()}, refusalOfConnectors(f, other, nil))
	case steps.Replicas:
		if r.Limit == 0 {
			return repair.KafkaFix("Start any broker of "+alias+" that is down, or set "+r.Settings[0].Key+" to a value that it allows.", wait, p.restart())
		}
		text := "Ask for no more replicas than there are brokers" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
		return repair.MM2Fix(text, wait, p.lowerFactors()...)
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
		text := "A colliding topic may be an application's original, so ask its owner whether it can go. Otherwise choose an alias and a " +
			"replication.policy.separator that give a free and legal name. Changing them renames every target topic."
		return repair.KafkaFix(text, wait, repair.ManualStep{Text: "make the name of the topic available and legal"}, p.restart())
	case steps.PolicyConsent:
		text := fmt.Sprintf("Meet the policy, for example with another %s, or have an administrator of %s create the topic.",
			steps.Creations[r.On].FactorKey, alias)
		return repair.KafkaFix(text, wait, p.restart())
	case steps.Partitions:
		return repair.KafkaFix("Create the topic yourself, as a principal and with settings that "+alias+" allows.", wait, p.createTopic(), p.restart())
	}
	return repair.KafkaFix("Start the brokers of "+alias+" that host the topic's replicas.", wait, p.restart())
}

func (p UnmetNeed) restart() repair.Step {
	return restartStep(p.Flow, flow.SourceAndCheckpointConnectors)
}

// restartStep restarts the connectors, or a Connect worker that runs none and so cannot be asked to.
func restartStep(f *flow.Flow, connectors repair.RestartStep) repair.Step {
	if f.Mode == mm2.ModeConnect && len(f.Tasks.OrZero()) == 0 && walk.Of(f).IsWorkerDown() {
		return repair.ManualStep{Text: "restart the Connect worker, and submit the connectors if it has none", Effects: repair.OnFlow(gate.Start, f)}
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

// lowerFactors has one step for each worker, and one for each factor of the connectors.
func (p UnmetNeed) lowerFactors() []repair.Step {
	var alike []walk.Results
	for _, r := range slices.Concat(p.Results, walk.ExcessiveFactors(p.Flow)) {
		i := slices.IndexFunc(alike, func(rs walk.Results) bool { return rs[0].Step == r.Step && rs[0].Cluster == r.Cluster })
		if i < 0 {
			i, alike = len(alike), append(alike, nil)
		}
		alike[i] = append(alike[i], r)
	}
	return lists.Map(alike, func(results walk.Results) repair.Step { return UnmetNeed{p.Flow, results}.setToLimit() })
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
	case prefix == "" && slices.ContainsFunc(p.settings(), decidesWhatIsKept):
		text := fmt.Sprintf("Create the topic yourself, with the source topic's settings and a value of %s that %s allows. "+
			"Do not exclude the setting: other target topics could then lose records.", r.Settings[0].Key, r.Cluster.Alias)
		return repair.KafkaFix(text, wait, p.restart())
	case prefix != "":
		correct := repair.ManualStep{Text: "remove or correct " + prefix + r.Settings[0].Key + " (" + flow.ConfigOrigin(r.Settings[0]) + ")"}
		return repair.MM2Fix("A worker gives the topic each setting that begins with "+prefix+"*.", wait, correct, p.restart())
	}
	own := f.SourceConnectorsOf(r.SourceTopic)[0]
	list := resources.ExcludedSettings(own.EffectiveConfigs().Source, f.PossibleReleases().Version)
	text := "Add the setting to " + list.Key + " and keep its present entries" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 0, 0) {
		text = "Create the topic yourself: this release ignores config.properties.exclude for new topics."
		return repair.KafkaFix(text, wait, p.createTopic(), p.restart())
	}
	keys := lists.Map(p.settings(), func(e snapshot.ConfigEntry) string { return e.Key })
	return repair.MM2Fix(text, wait, repair.StopCopyingSettingsStep(f, r.SourceTopic, keys))
}

func decidesWhatIsKept(e snapshot.ConfigEntry) bool {
	return slices.Contains([]string{
		"cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms", "max.message.bytes",
	}, e.Key)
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
		Command: repair.TopicsCommand(repair.AsAdmin(r.Cluster), "--create --if-not-exists --topic "+finding.ShellQuote(r.Name)+" "+shape),
		Undo:    "delete the topic",
	}
}

package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// flowIndex finds the flows on which a change has an effect.
type flowIndex map[string][]*flow // by name; several deployments may have the same

func (all *fileSet) indexFlows() flowIndex {
	index := flowIndex{}
	for _, s := range all.setups {
		for _, f := range s.flows {
			index[f.Name()] = append(index[f.Name()], f)
		}
	}
	return index
}

// flowEffect is an effect together with its flow.
type flowEffect struct {
	gate.Effect
	flow *flow
}

// effectsOf returns what a change sets, for each flow that takes the setting from there. flowName is that of the finding. A
// renamed or removed key has no effect here: its value is the user's own or the default, and the rules judge it in the trial.
func (index flowIndex) effectsOf(c change, s *setup, flowName string) (effects []flowEffect) {
	if c.kind != setValue && c.kind != addKey {
		return nil
	}
	name := settingNameOf(c.key)
	if prefix := strings.TrimSuffix(c.key, "."+name); strings.Contains(prefix, "->") {
		flowName = prefix
	}
	flows := slices.DeleteFunc(slices.Clone(index[flowName]), func(f *flow) bool { return s != nil && f.setup != s })
	if isShared := s != nil && s.mode == mm2.ModeDedicated && c.key == name; isShared {
		flows = slices.DeleteFunc(slices.Clone(s.flows), func(f *flow) bool {
			_, isOverridden := s.props.Lookup(f.Name() + "." + name)
			return isOverridden || !f.runs()
		})
	}
	for _, f := range flows {
		if name != "" {
			effects = append(effects, flowEffect{gate.Effect{Action: gate.Set, Object: gate.Connector(f.Name(), ""), Field: name, Value: c.value}, f})
		}
	}
	return effects
}

// settingNameOf returns the name of a setting without the prefix or path with which it is written, or "" if it is not known.
func settingNameOf(written string) string {
	if name := unprefixedSetting(written); name != "" {
		return name
	}
	for _, key := range []string{mm2.KeyKeyConverter, mm2.KeyValueConverter, mm2.KeyHeaderConverter} {
		if isWrittenAs(written, key) {
			return key
		}
	}
	for _, topic := range createdTopics {
		if topic.creator == conf.Worker && isWrittenAs(written, topic.key) {
			return topic.key
		}
	}
	return ""
}

// EffectsOfStoredStep returns the effects of a step that has come from a snapshot, which stores only its settings.
func EffectsOfStoredStep(flowName string, step finding.FixStep) (effects []gate.Effect) {
	for _, p := range step.Properties {
		isOfOtherFlow := strings.Contains(p.Name, "->") && !strings.HasPrefix(p.Name, flowName+".")
		if name := settingNameOf(p.Name); name != "" && !isOfOtherFlow {
			effects = append(effects, gate.Effect{Action: gate.Set, Object: gate.Connector(flowName, ""), Field: name, Value: fmt.Sprint(p.Value)})
		}
	}
	return effects
}

// facts returns what the files show about the setting that the effect changes.
func (e flowEffect) facts() gate.Facts {
	f := e.flow
	facts := gate.Facts{Source: f.Source, Target: f.Target, Purpose: f.purpose()}
	if e.Field == mm2.KeyHeaderConverter {
		_, insertsHeader := f.headerInsertion()
		facts.InsertsHeader = tristate.Of(insertsHeader)
	}
	if i := slices.IndexFunc(createdTopics, func(topic createdTopic) bool { return topic.key == e.Field }); i >= 0 {
		cluster := f.clusterOfFactor(e.Field)
		facts.PresentValue = f.setting(createdTopics[i].creator, e.Field).Value
		facts.Size = gate.ClusterSize{Cluster: cluster, Brokers: int(f.setup.countAddresses(cluster))}
		if f.setup.isConfluentCloud(cluster) {
			facts.Size.Brokers = confluentCloudReplicas
		}
	}
	return facts
}

// passGate returns a remedy with its effects, and the conditions under which they are safe. If the gate refuses one, refusal says why.
func (index flowIndex) passGate(r remedy, flowName string) (judged remedy, refusal string) {
	r.effects, r.conditions = nil, nil
	effects := slices.Clone(r.inText)
	for _, c := range r.changes {
		effects = append(effects, index.effectsOf(c, r.setup, flowName)...)
	}
	for _, e := range effects {
		facts := e.facts()
		decision := gate.Judge(e.Effect, facts)
		if decision.Refusal != gate.NotRefused {
			return r, decision.Refusal.Explain(e.Effect, facts)
		}
		r.effects, r.conditions = append(r.effects, e.Effect), r.conditions.With(decision.OnlyIf)
	}
	r.needsReview = r.needsReview || len(r.conditions) > 0
	return r, ""
}

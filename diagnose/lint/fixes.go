package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// remedy is the advice of a finding. report.reviewAdvice tries its changes before it becomes a finding.Fix.
type remedy struct {
	mode    mm2.DeploymentMode
	setup   *setup // may be nil outside mm2.properties
	text    string
	changes []change
	// paraphrase is the start of text that says no more than the changes do, and alternative is the part that says what
	// to do instead. Either may be empty.
	paraphrase, alternative string
	// note is a consequence of the changes that their trial does not show. It is printed before the text.
	note string

	isGuess bool // the user may have meant something else, so every effect on a running flow is told
	// isUncertain is true if the new name or value is only the likeliest, so that check --fix does not write it.
	isUncertain bool
	// isInEffect is true if the flows already run with the value that the remedy gives them.
	isInEffect bool
	// isInert is true if it only removes a key that neither Kafka nor any rule reads, which needs no trial.
	isInert bool
	// fallback replaces the remedy if that fails its trial. It may be nil.
	fallback *remedy
	// isForOneFlow is true if the remedy overrides a line that other flows share.
	isForOneFlow bool
	// inText are the effects that the text asks for, and that no change makes.
	inText []flowEffect
	// statedCondition is one that the text has in its own words, so that it needs no preface.
	statedCondition gate.Condition

	// The results of the trial.
	needsReview bool // it was replaced or extended, so check --fix leaves it to the user
	isWithheld  bool // it failed, and has lost its changes
	isUntried   bool
	caution     string // the part of text that says why it is withheld
	effects     []gate.Effect
	conditions  gate.Conditions // under which the gate passes the effects
}

// obstacleMark stands, in the text of a fallback, for the finding that rules out the first choice.
const obstacleMark = "{obstacle}"

// isDefinite reports whether the changes are all that the remedy asks for, and leave nothing to decide.
func (r remedy) isDefinite() bool {
	isPlain := sentence(r.paraphrase) == sentence(r.text) && r.note == ""
	return !r.isGuess && !r.isUncertain && (isPlain || !slices.ContainsFunc(r.changes, func(c change) bool { return !c.isCertain }))
}

// forOneFlow returns the remedy or its fallback, whichever overrides a shared line, or nil.
func (r *remedy) forOneFlow() *remedy {
	if r == nil || r.isForOneFlow {
		return r
	}
	return r.fallback.forOneFlow()
}

// join adds the changes that another flow needs for the same line. Either remedy may be nil.
func (r *remedy) join(other *remedy) {
	if r == nil || other == nil {
		return
	}
	for _, c := range other.changes {
		if !slices.Contains(r.changes, c) {
			r.changes = append(r.changes, c)
			r.text += fmt.Sprintf(" Also set %s = %s.", c.key, r.setup.escapeValue(c.value))
		}
	}
}

func textFix(mode mm2.DeploymentMode, text string) []remedy {
	return []remedy{{mode: mode, text: text}}
}

// textOnlyFix returns advice that names no definite change, because it is about something else than a key, or because
// only the user can choose the key or the value. Advice that does name one must use fixBy.
func (s *setup) textOnlyFix(format string, args ...any) []remedy {
	return textFix(s.mode, fmt.Sprintf(format, args...))
}

// connectorFix returns advice to start or stop a connector of the flow, or all of them if class is empty.
func (f *flow) connectorFix(action gate.Action, class, format string, args ...any) []remedy {
	fixes := f.setup.textOnlyFix(format, args...)
	fixes[0].inText = []flowEffect{{gate.Effect{Action: action, Object: gate.Connector(f.Name(), class)}, f}}
	return fixes
}

// fixBy returns advice to make a change.
func (s *setup) fixBy(c change, format string, args ...any) []remedy {
	return []remedy{{mode: s.mode, setup: s, text: fmt.Sprintf(format, args...), changes: []change{c}}}
}

// plainFix is fixBy for words that only spell out the change, so that a diff can stand in for them.
func (s *setup) plainFix(c change, format string, args ...any) []remedy {
	fixes := s.fixBy(c, format, args...)
	fixes[0].paraphrase = fixes[0].text
	return fixes
}

// paraphraseInText returns the paraphrase as the text has it, or "" if later words have become part of its sentence.
func (r remedy) paraphraseInText() string {
	whole := strings.TrimSuffix(r.paraphrase, ".") + "."
	switch {
	case r.paraphrase == "" || r.text == r.paraphrase:
		return r.paraphrase
	case strings.HasPrefix(r.text+" ", whole+" "):
		return whole
	}
	return ""
}

// withFallbacks yields a remedy and those that may replace it, for a text that must hold whichever is printed.
func (r *remedy) withFallbacks(yield func(*remedy) bool) {
	for r != nil && yield(r) {
		r = r.fallback
	}
}

// acceptanceAdvice says how to keep a deliberate setting without the finding. Connector JSON cannot hold a comment.
func (s *setup) acceptanceAdvice(slug finding.Slug) string {
	code := finding.LookupSlug(slug).Code
	if s.isOnConnect() {
		return fmt.Sprintf("If the setting is deliberate, suppress %s under `ignore` in .mm2doctor.yaml.", code)
	}
	return fmt.Sprintf("If the setting is deliberate, put the comment `# mm2doctor:ignore %s REASON` above its line.", code)
}

// checkBeforeUpgrade ends all advice to upgrade, because a line that one release ignores can take effect in another.
const checkBeforeUpgrade = " Before you upgrade, run `mm2doctor check` with `--upgrade-to` and the new version, because the same " +
	"files can behave differently there."

func (s *setup) upgradeFix() []remedy {
	return s.textOnlyFix("Upgrade to %s or later."+checkBeforeUpgrade, mm2.RecommendedRelease)
}

func (s *setup) changeValueFix(at location, value string) []remedy {
	return s.plainFix(newValue(at, value), "Set %s = %s", at.key, s.escapeValue(value))
}

func (s *setup) trimFix(at location, trimmed string) []remedy {
	return s.fixBy(respelling(at, trimmed), "Remove the whitespace after %q at the end of the line.", trimmed)
}

func (s *setup) renameFix(at location, key string) []remedy {
	return s.plainFix(newName(at, key), "Use %s instead of %s.", key, printable(at.key))
}

// addLineFix returns a fix that adds a line to mm2.properties.
func (s *setup) addLineFix(key, value string) []remedy {
	return s.plainFix(newLine(s.file, key, value), "Set %s = %s", key, value)
}

// changeFix returns a fix that gives the setting another value where it is written, or else for its flow alone.
func (s setting) changeFix(value string) []remedy {
	f := s.flow
	fix := f.setup.changeValueFix(s.location(), value)
	switch isShared := f.setup.mode == mm2.ModeDedicated && s.OriginalKey == s.key; {
	case isShared && s.component == conf.Worker:
		fix[0].fallback = s.splitByCluster(value)
	case isShared:
		own := f.newSettingOf(s.component, s.key, value)
		fix[0].fallback = &f.setup.fixBy(own, "Set %s = %s, and keep this line for the other flows.", own.key, f.setup.escapeValue(value))[0]
		fix[0].fallback.isForOneFlow = true
	}
	return fix
}

// splitByCluster gives one worker another value. The shared line has to go, because it can outrank a cluster's own.
func (s setting) splitByCluster(value string) *remedy {
	setup := s.flow.setup
	changes, lines := []change{removal(s.location())}, []string{}
	for _, cluster := range setup.Clusters {
		c := newLine(setup.file, cluster.Alias+"."+s.key, s.Value)
		if cluster.Alias == s.flow.Target {
			c.value = value
		} else if _, isSet := setup.props.Lookup(c.key); isSet {
			continue
		}
		changes, lines = append(changes, c), append(lines, c.key+" = "+setup.escapeValue(c.value))
	}
	text := "Replace the line with " + strings.Join(lines, " and ") + "."
	return &remedy{mode: setup.mode, setup: setup, text: text, paraphrase: text, changes: changes}
}

// addFix returns a fix that adds the setting to its connector.
func (s setting) addFix(value string) []remedy {
	return s.flow.addSettingFix(s.component, s.key, value)
}

func (s setting) removeFix(format string, args ...any) []remedy {
	return s.flow.setup.fixBy(removal(s.location()), format, args...)
}

// withoutElements returns the change that removes elements from a list.
func (s setting) withoutElements(isUnwanted func(string) bool) change {
	return newValue(s.location(), strings.Join(slices.DeleteFunc(mm2.SplitList(s.Value), isUnwanted), ", "))
}

// addSettingFix returns a fix that adds a setting to one connector of the flow, in the syntax of the deployment mode.
func (f *flow) addSettingFix(component conf.Component, key, value string) []remedy {
	s, c := f.setup, f.newSettingOf(component, key, value)
	switch {
	case s.mode == mm2.ModeDedicated:
		return s.plainFix(c, "Set %s = %s and restart MirrorMaker 2.", c.key, s.escapeValue(value))
	case c.key == "":
		return s.textOnlyFix("Set the provider's equivalent of %s to %s.", key, displayValue(value))
	case f.providerKeys() != nil:
		return s.fixBy(c, "Set %s = %s %s.", c.key, displayValue(value), c.place)
	case s.mode == mm2.ModeStrimzi:
		return s.fixBy(c, "Set %s: %s %s %s.", key, displayValue(value), c.place, f.Name())
	}
	return s.fixBy(c, "Set %s = %s on the %s.", key, displayValue(value), component)
}

// newSettingOf returns the change that adds a setting to a connector. Its key is empty if a hosting provider configures
// the connector, and has no argument for the setting.
func (f *flow) newSettingOf(component conf.Component, key, value string) change {
	c := change{kind: addKey, at: cmp.Or(f.at[component], location{file: f.location().file}), key: key, value: value}
	switch {
	case f.setup.mode == mm2.ModeDedicated:
		return newLine(c.at.file, f.Name()+"."+key, value)
	case f.providerKeys() != nil:
		c.key, c.place = f.providerKeys()[key], "in the resource of "+f.Name()
	case f.setup.mode == mm2.ModeStrimzi:
		c.place = "under " + strimziSectionOf(component) + ".config of the mirror"
	default:
		c.place = "in the configuration of " + component.String()
	}
	return c
}

// newWorkerSetting returns the change that gives a setting to the flow's worker.
func (f *flow) newWorkerSetting(key, value string) change {
	s := f.setup
	if written := f.setting(conf.Worker, key); !written.IsDefault() {
		return newValue(written.location(), value)
	}
	c := newLine(s.file, key, value)
	switch {
	case s.mode == mm2.ModeDedicated:
		c.key = f.Target + "." + key
	case s.mode == mm2.ModeStrimzi:
		c.place = "under the config of the cluster " + f.Target
	case s.worker != nil:
		c = newLine(s.worker.file, key, value)
	default:
		c.at, c.place = location{}, "in the worker's configuration"
	}
	return c
}

// providerKeys maps connector settings to the arguments of a hosting provider's resource. It is nil for other flows.
func (f *flow) providerKeys() map[string]string {
	if len(f.connectors) == 0 {
		return nil
	}
	return f.connectors[0].ProviderKeys
}

func property(name, value string) finding.NamedValues {
	return finding.NamedValues{{Name: name, Value: value}}
}

// escapeValue escapes value for the configuration file.
func (s *setup) escapeValue(value string) string {
	if s.isProperties() {
		value = confdoc.EscapePropertyValue(value)
	}
	return displayValue(value)
}

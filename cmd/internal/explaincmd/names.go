package explaincmd

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// definition is the screen for a setting, a group state, an exception or a bug.
type definition struct {
	manual.NameEntry
	kind   string
	fields []field
}

type field struct{ label, text string }

// define looks up words that are exactly one name. A setting may have its prefix and its value.
func define(words string) (definition, bool) {
	name, _, _ := strings.Cut(words, "=")
	if name = strings.TrimSpace(name); len(strings.Fields(name)) != 1 {
		return definition{}, false
	}
	for _, lookUp := range []func(string) (definition, bool){defineSetting, defineGroupState, defineFailure, defineBug} {
		if d, isFound := lookUp(name); isFound {
			return d, true
		}
	}
	return definition{}, false
}

func defineSetting(name string) (definition, bool) {
	key, isMM2Key := conf.LookupMM2Key(name)
	entry, hasMeaning := manual.Setting(cmp.Or(conf.CurrentKeyName(name), name))
	entry.Name = name
	if isMM2Key {
		return definition{entry, "setting", fieldsOfMM2Key(key)}, true
	}
	if key, isKafkaKey := conf.LookupKafkaKey(name); isKafkaKey {
		return definition{entry, "setting", fieldsOfKafkaKey(key)}, hasMeaning
	}
	// Only what is surely a prefix goes: a misspelt sync.group.offset.enabled is not the setting "enabled".
	prefix, rest, _ := strings.Cut(name, ".")
	switch prefix {
	case "source", "target", "cluster", "consumer", "producer", "admin", "override":
		return defineSetting(rest)
	}
	if strings.Contains(prefix, "->") || strings.Count(rest, ".") >= 2 {
		return defineSetting(rest)
	}
	return definition{}, false
}

func fieldsOfMM2Key(key conf.MM2Key) (fields []field) {
	for _, d := range key.Defaults {
		text := cmp.Or(d.Value, "empty")
		if !d.Before.IsZero() {
			text += fmt.Sprintf(" (before %s)", d.Before)
		} else if d.From.Compare(key.Since) > 0 {
			text += fmt.Sprintf(" (since %s)", d.From)
		}
		fields = append(fields, field{"Default", text})
	}
	if len(fields) == 0 {
		fields = []field{{"Default", "none"}}
	}
	var readers []string
	for component := conf.SourceConnector; component <= conf.DedicatedLauncher; component <<= 1 {
		if key.ReadBy&component != 0 {
			readers = append(readers, component.String())
		}
	}
	releases := "since " + key.Since.String()
	if !key.Removed.IsZero() {
		releases += ", removed in " + key.Removed.String()
	}
	if current := conf.CurrentKeyName(key.Name); current != "" {
		releases += "; now called " + current
	}
	return append(fields, field{"Read by", strings.Join(readers, ", ")}, field{"Kafka", releases})
}

func fieldsOfKafkaKey(key conf.KafkaKey) []field {
	names := map[conf.KafkaComponentSet]string{
		conf.ForProducer: "producers", conf.ForConsumer: "consumers", conf.ForAdmin: "admin clients",
		conf.ForWorker: "the worker", conf.ForConnector: "Kafka Connect for each connector",
	}
	var readers []string
	for component := conf.ForProducer; component <= conf.ForConnector; component <<= 1 {
		if key.ReadBy&component != 0 {
			readers = append(readers, names[component])
		}
	}
	return []field{{"Read by", strings.Join(readers, ", ")}}
}

func defineGroupState(name string) (definition, bool) {
	entry, isFound := manual.GroupState(name)
	if kafka.GroupState(entry.Name).Active() {
		entry.Meaning += " While a group is in this state on the target, the broker rejects MirrorMaker 2's commits for it."
	}
	return definition{NameEntry: entry, kind: "group state"}, isFound
}

// defineFailure explains an exception that has no code of its own as diagnose does when it finds it in a log.
func defineFailure(name string) (definition, bool) {
	cause := mm2.MatchFailureCause(name)
	if cause == nil || !strings.HasSuffix(name, "Exception") && !strings.HasSuffix(name, "Error") {
		return definition{}, false
	}
	meaning := "In MirrorMaker 2's log, it shows that " + cause.Meaning + "."
	entry := manual.NameEntry{Name: name, Meaning: meaning, Codes: []string{codes.TroubleInLog.String()}}
	return definition{entry, "exception", []field{{"Fix", cause.Fix}}}, true
}

func defineBug(name string) (definition, bool) {
	bug, isKnown := bugs.Lookup(strings.ToUpper(name))
	if !isKnown {
		return definition{}, false
	}
	entry := manual.NameEntry{Name: bug.ID, Meaning: bug.Title + ". " + bug.Effect}
	if pages := manual.NewIndex(codeTitles()).Search(bug.ID); len(pages) > 0 && strings.HasPrefix(pages[0], "MM2D-") {
		entry.Codes = pages[:1]
	}
	var fields []field
	for _, span := range bug.Affects {
		releases := "from " + span.From.String()
		if !span.Before.IsZero() {
			releases += ", until fixed in " + span.Before.String()
		}
		fields = append(fields, field{"Kafka", releases})
	}
	if bug.Workaround != "" {
		fields = append(fields, field{"Fix", bug.Workaround})
	}
	return definition{entry, "known issue", fields}, true
}

func (d definition) print(s *term.Streams) error {
	p, titles := &markdownPrinter{screen: s.OutScreen()}, codeTitles()
	heading := p.screen.ApplyStyle(term.StyleBold, p.screen.Sanitize(d.Name)) + "  " + d.kind
	if len(d.Codes) > 0 {
		heading += ", see " + d.Codes[0]
	}
	p.line(heading)
	p.hangingIndent("", d.Meaning)
	p.line("")
	for _, f := range d.fields {
		p.hangingIndent(fmt.Sprintf("%-10s", f.label), f.text)
	}
	for _, code := range d.Codes {
		p.hangingIndent(code+"  ", titles[code])
	}
	_, err := fmt.Fprint(s.Out, p.String())
	return err
}

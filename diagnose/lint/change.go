package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

type changeKind int

const (
	setValue changeKind = iota
	addKey
	renameKey
	removeKey
	removeRepeat // a later line repeats the key
)

// change is one step of a remedy. The step that the user reads and the trial on the model are both made from it.
type change struct {
	kind changeKind
	// at is the key to change. For addKey, it is the connector that gets the key, or any place in a properties file.
	at    location
	key   string // as it has to be written, with its prefix; empty for a removal
	value string
	place string // for addKey: where to add it, in words
	// isCertain is true if the file shows beyond doubt what was meant, as with a new name that has no rival.
	isCertain bool
}

func newValue(at location, value string) change {
	return change{kind: setValue, at: at, key: at.key, value: value}
}

// respelling is the change to a value that differs from the written one only in its form.
func respelling(at location, value string) change {
	return change{kind: setValue, at: at, key: at.key, value: value, isCertain: true}
}

func newLine(file, key, value string) change {
	return change{kind: addKey, at: location{file: file}, key: key, value: value, place: "to " + file}
}

func newName(at location, key string) change { return change{kind: renameKey, at: at, key: key} }

func removal(at location) change { return change{kind: removeKey, at: at} }

func (c change) step() finding.FixStep {
	step, written := finding.FixStep{File: c.at.file}, printable(c.at.key)
	switch c.kind {
	case setValue:
		step.Text, step.Properties = fmt.Sprintf("correct the value in %s", c.at), property(c.key, c.value)
	case addKey:
		step.Text, step.Properties = "add the setting "+c.place, property(c.key, c.value)
	case renameKey:
		step.Text = fmt.Sprintf("in %s rename the key %s to %s", c.at, written, c.key)
		if !c.hasStandIn() {
			step.NewKey = c.key
		}
		if c.isCertain {
			step.Rename = c.key
		}
	case removeKey, removeRepeat:
		step.Text, step.Remove = fmt.Sprintf("in %s remove %s", c.at, written), c.at.key
	}
	return step
}

// hasStandIn reports whether the new key has a word in the place of an alias that the user has to choose.
func (c change) hasStandIn() bool { return hasAnyPrefix(c.key, "ALIAS.", "TARGET.", "SOURCE->TARGET.") }

// reverses reports whether c takes back, or overwrites, what an earlier change did.
func (c change) reverses(earlier change) bool {
	isOnItsLine := c.kind != addKey && c.at.withKey("") == earlier.at.withKey("")
	switch earlier.kind {
	case setValue:
		return isOnItsLine && c.kind == setValue && c.value != earlier.value
	case addKey:
		return c.kind != addKey && c.at.file == earlier.at.file && c.at.col < 0 && strings.HasSuffix(c.at.key, earlier.key)
	case renameKey:
		return isOnItsLine && c.kind == renameKey && c.key == earlier.at.key
	}
	return c.kind == addKey && c.at.file == earlier.at.file && c.key == earlier.at.key
}

// rewritten returns an entry with another key and value, at the same position.
func rewritten(e confdoc.PropertyEntry, key, value string) confdoc.PropertyEntry {
	e.Key, e.Value = key, value
	e.Raw, e.ValueColumn = key+"="+confdoc.EscapePropertyValue(value), len(key)+2
	return e
}

// applyToEntries returns a changed copy of the entries of a properties file. Entries keep their positions, and a new
// one has a negative column.
func (c change) applyToEntries(entries []confdoc.PropertyEntry) []confdoc.PropertyEntry {
	entries = slices.Clone(entries)
	i := slices.IndexFunc(entries, func(e confdoc.PropertyEntry) bool { return e.Line == c.at.line && e.Key == c.at.key })
	switch {
	case c.kind == addKey, c.kind == setValue && i < 0:
		entries = slices.DeleteFunc(entries, func(e confdoc.PropertyEntry) bool { return e.Key == c.key })
		return append(entries, rewritten(confdoc.PropertyEntry{Column: -1}, c.key, c.value))
	case i < 0:
	case c.kind == setValue:
		entries[i] = rewritten(entries[i], entries[i].Key, c.value)
	case c.kind == renameKey:
		entries[i] = rewritten(entries[i], c.key, entries[i].Value)
	default:
		return slices.Delete(entries, i, i+1)
	}
	return entries
}

// applyToTree returns a changed copy of JSON or YAML. It adds a key to the config below the field at c.at, which is
// where a KafkaMirrorMaker2 resource has a connector's settings.
func (c change) applyToTree(n *confdoc.Node) *confdoc.Node {
	if n == nil || n.IsScalar() {
		return n
	}
	changed := *n
	changed.Items, changed.Fields = nil, nil
	for _, item := range n.Items {
		changed.Items = append(changed.Items, c.applyToTree(item))
	}
	for _, field := range n.Fields {
		switch isTarget := field.Line == c.at.line && field.Column == c.at.col; {
		case !isTarget:
			field.Value = c.applyToTree(field.Value)
		case c.kind == setValue:
			field.Value = c.valueNode()
		case c.kind == addKey:
			field.Value = withField(field.Value, "config", c.addTo(field.Value.AtPath("config")))
		case c.kind == renameKey:
			enclosing := strings.TrimSuffix(c.at.key, field.Key)
			field.Key = strings.TrimPrefix(c.key, enclosing)
		default:
			continue
		}
		changed.Fields = append(changed.Fields, field)
	}
	return &changed
}

// applyToConnector returns a changed copy of a connector's settings.
func (c change) applyToConnector(connector conf.Connector) *confdoc.Node {
	if c.kind != addKey {
		return c.applyToTree(connector.Config)
	}
	if c.at.withKey("") != positionOfConnector(connector) {
		return connector.Config
	}
	for key, argument := range connector.ProviderKeys {
		if argument == c.key {
			c.key = key
		}
	}
	return c.addTo(connector.Config)
}

// addTo returns a copy of a map with the new setting. Changes find a field by its position, so it gets a negative
// column of its own.
func (c change) addTo(config *confdoc.Node) *confdoc.Node {
	config = withField(config, c.key, c.valueNode())
	lowest := slices.MinFunc(config.Fields, func(a, b confdoc.Field) int { return a.Column - b.Column }).Column
	added := &config.Fields[len(config.Fields)-1]
	added.Line, added.Column = c.at.line, min(lowest, 0)-1
	return config
}

func (c change) valueNode() *confdoc.Node {
	return &confdoc.Node{Kind: confdoc.StringNode, Value: c.value}
}

// withField returns a copy of a map, which may be nil, in which key has the given value.
func withField(n *confdoc.Node, key string, value *confdoc.Node) *confdoc.Node {
	others := slices.DeleteFunc(n.EffectiveFields(), func(f confdoc.Field) bool { return f.Key == key })
	return &confdoc.Node{Kind: confdoc.MapNode, Fields: append(others, confdoc.Field{Key: key, Value: value})}
}

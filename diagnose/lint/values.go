package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// writtenValue is a setting's value exactly as it is written, with its position in a file.
type writtenValue struct {
	setup *setup
	at    location
	raw   string
	entry *confdoc.PropertyEntry // nil unless the value is a line of mm2.properties
}

// value is a written value together with the setting that it is for.
type value struct {
	writtenValue
	name    string // of the setting, without prefixes
	typ     conf.Type
	isTyped bool
	text    string // trimmed, as ConfigDef does
}

func (v value) withText(raw string) value {
	v.raw, v.text = raw, strings.TrimFunc(raw, func(r rune) bool { return r <= ' ' })
	return v
}

// checkValue checks a setting's value. It marks an invalid value, so that the rules about effective values skip it.
func checkValue(written writtenValue, key keyVerdict) (found problems, isInvalid bool) {
	v := value{writtenValue: written, name: key.name, typ: key.typ, isTyped: key.isTyped}.withText(written.raw)
	found = v.check()
	if _, isInvalid = invalidValueIn(found); isInvalid {
		v.setup.files.invalid[v.at] = true
	}
	return found, isInvalid
}

// check returns the value's problems: any that leave it usable, followed by at most one invalidValue.
func (v value) check() (found problems) {
	if !conf.IsKeySupported(v.name, v.setup.version) {
		return nil
	}
	if found := v.checkJAAS(); found != nil {
		return found
	}
	switch {
	case len(conf.ConfigProviderRefs(v.raw)) > 0:
		return nil
	case loader.FindPlaceholder(v.raw) != "":
		return problems{placeholder{at: v.at}}
	case isSecretKey(v.name) || v.typ == conf.Password:
		return v.checkSecret()
	case !v.isTyped && mustRedact(v.name, v.raw): // the other checks would quote the value
		return v.checkCommentInSecret()
	}
	if found := v.checkSyntax(); found != nil {
		return found
	}
	if v.isBrokenByTrailingSpace() {
		found = append(found, trailingSpace{v})
	}
	if !v.isTyped {
		return found
	}
	return slices.Concat(found, v.findLostBackslash(), v.checkType())
}

func (v value) checkType() problems {
	if v.text == "" && v.mustNotBeEmpty() {
		return v.invalid(emptyValue, valueFacts{})
	}
	if v.text == "" && v.name == "group.id" && v.setup.version.IsZero() {
		return v.invalid(noLongerAllowed, valueFacts{since: mm2.V(4, 0, 0), expected: "a name"})
	}
	if v.text == "" && typeDescriptions[v.typ] != "" {
		return v.invalid(emptyTypedValue, valueFacts{expected: typeDescriptions[v.typ]})
	}
	switch v.typ {
	case conf.Boolean:
		return v.checkBool()
	case conf.Int:
		return v.checkInteger(32)
	case conf.Short:
		return v.checkInteger(16)
	case conf.Long:
		return v.checkInteger(64)
	case conf.Double:
		return v.checkDouble()
	case conf.Class:
		return v.checkClass()
	case conf.List:
		return v.checkList()
	}
	if strings.HasSuffix(v.name, "cluster.bootstrap.servers") {
		return v.checkAddresses()
	}
	return v.checkEnum()
}

// typeDescriptions has an entry for each type of setting whose value must not be empty. The text tells the user what is
// expected instead.
var typeDescriptions = map[conf.Type]string{
	conf.Boolean: "true or false",
	conf.Double:  "a number",
	conf.Int:     "an integer",
	conf.Short:   "an integer",
	conf.Long:    "an integer",
}

// mustNotBeEmpty reports whether Kafka rejects an empty value for this string or list setting.
func (v value) mustNotBeEmpty() bool {
	switch v.name {
	case "name", "group.instance.id":
		return true
	case "group.id":
		return !v.setup.version.IsZero() && v.setup.version.AtLeast(4, 0, 0) // KIP-289
	case "bootstrap.servers":
		return slices.ContainsFunc(allClients, func(c clientKind) bool { return strings.HasSuffix(v.at.key, c.prefix+v.name) })
	}
	return false
}

func (v value) checkBool() problems {
	switch strings.ToLower(v.text) {
	case "true", "false":
		return nil
	case "no", "off", "0", "n", "disabled", "disable":
		return v.correctable(notABoolean, "false")
	}
	return v.correctable(notABoolean, "true")
}

// enumSettings supplies the allowed values of case-insensitive enum settings that conf.ValueConstraints does not cover.
var enumSettings = map[string]conf.ValueConstraint{
	"use.defaults.from":    {AllowedValues: []string{"source", "target"}, IgnoreCase: true},
	"exactly.once.support": {AllowedValues: []string{"requested", "required"}, IgnoreCase: true},
	mm2.KeyExactlyOnce:     {AllowedValues: []string{"disabled", "preparing", "enabled"}, IgnoreCase: true},
}

// constraints returns the limits that Kafka puts on the setting's value in the release being checked. If the release is
// unknown, it returns the limits of all releases, oldest release first.
func (v value) constraints() []conf.ValueConstraint {
	if c, ok := enumSettings[v.name]; ok {
		return []conf.ValueConstraint{c}
	}
	return conf.ValueConstraints(v.name, v.setup.version)
}

// checkConstraints reports a value that Kafka's validators reject. If the release is unknown and only some reject it,
// that is a warning.
func (v value) checkConstraints(accepts func(conf.ValueConstraint) bool, facts valueFacts) problems {
	all := v.constraints()
	rejecting := slices.DeleteFunc(slices.Clone(all), accepts)
	if len(rejecting) == 0 {
		return nil
	}
	if len(rejecting) == len(all) {
		return v.invalid(notAllowed, facts)
	}
	newest := rejecting[len(rejecting)-1]
	facts.since, facts.before = newest.Since, newest.Before
	if !newest.Before.IsZero() {
		return v.invalid(allowedLater, facts)
	}
	return v.invalid(noLongerAllowed, facts)
}

func (v value) checkEnum() problems {
	all := v.constraints()
	if len(all) == 0 {
		return nil
	}
	allowed := all[len(all)-1].AllowedValues
	facts := valueFacts{expected: `one of "` + strings.Join(allowed, `", "`) + `"`}
	if i := slices.IndexFunc(allowed, func(a string) bool { return strings.EqualFold(a, v.text) }); i >= 0 {
		facts.correction = &allowed[i]
	}
	return v.checkConstraints(func(c conf.ValueConstraint) bool { return c.Allows(v.text) }, facts)
}

package longjson

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// shape describes how to encode one type. It is cached, since a report has millions of values but few types.
type shape struct {
	form   form
	elem   *shape // for a pointer or slice
	fields []field
}

// form says how the values of a Go type are written as JSON, such as a number or a list.
type form uint8

const (
	other form = iota // delegated to encoding/json
	number
	boolean
	text
	pointer
	list
	object
	fact
)

// factValue is implemented by *snapshot.Fact, a wrapper for a value that may be unknown. ValuePointer returns the wrapped value, or nil.
type factValue interface{ ValuePointer() any }

type shapes map[reflect.Type]*shape

func (known shapes) of(t reflect.Type) *shape {
	if s := known[t]; s != nil {
		return s
	}
	s := &shape{}
	known[t] = s // register first, because types can be recursive
	switch own := reflect.New(t); own.Interface().(type) {
	case factValue:
		s.form = fact
	case json.Marshaler, encoding.TextMarshaler, *json.Number:
	default:
		switch kind := t.Kind(); {
		case own.Elem().CanInt():
			s.form = number
		case kind == reflect.Bool:
			s.form = boolean
		case kind == reflect.String:
			s.form = text
		case kind == reflect.Pointer:
			s.form, s.elem = pointer, known.of(t.Elem())
		case kind == reflect.Slice && t.Elem().Kind() != reflect.Uint8:
			s.form, s.elem = list, known.of(t.Elem())
		case kind == reflect.Struct:
			if s.fields = known.fieldsOf(t); s.fields != nil {
				s.form = object
			}
		}
	}
	return s
}

type field struct {
	index               []int
	key                 string
	shape               *shape
	omitEmpty, omitZero bool
}

// fieldsOf returns a struct's JSON fields, including promoted ones. It returns nil if any tag is not NAME[,omitempty|,omitzero].
func (known shapes) fieldsOf(t reflect.Type) (out []field) {
	for f := range t.Fields() {
		if f.Tag.Get("json") == "-" || !f.IsExported() && !f.Anonymous {
			continue
		}
		if f.Anonymous && f.Tag == "" && f.Type.Kind() == reflect.Struct {
			promoted := known.of(f.Type).fields
			if promoted == nil {
				return nil
			}
			for _, inner := range promoted {
				inner.index = slices.Concat(f.Index, inner.index)
				out = append(out, inner)
			}
			continue
		}
		name, option, _ := strings.Cut(f.Tag.Get("json"), ",")
		if isPlain := name != "" && (option == "" || option == "omitempty" || option == "omitzero"); !isPlain {
			return nil
		}
		out = append(out, field{f.Index, `"` + name + `": `, known.of(f.Type), option == "omitempty", option == "omitzero"})
	}
	for i, f := range out {
		if slices.ContainsFunc(out[:i], func(earlier field) bool { return earlier.key == f.key }) {
			return nil // two fields have the same JSON name; let encoding/json decide which wins
		}
	}
	return out
}

func (f *field) isOmitted(v reflect.Value) bool {
	switch kind := v.Kind(); {
	case !f.omitEmpty && !f.omitZero, f.omitEmpty && kind == reflect.Struct:
		return false
	case f.omitEmpty && (kind == reflect.Slice || kind == reflect.Map || kind == reflect.Array):
		return v.Len() == 0
	case kind == reflect.Pointer && v.IsNil():
		return true
	case f.omitZero:
		if own, ok := reflect.Indirect(v).Addr().Interface().(interface{ IsZero() bool }); ok {
			return own.IsZero()
		}
	}
	return v.IsZero()
}

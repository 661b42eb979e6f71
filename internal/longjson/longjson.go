// Package longjson writes indented JSON without holding its text. encoding/json holds it several times over: once for each fact within
// a fact, and once more indented.
//
// What may enter: the walk through objects, lists and facts. The bytes are those of encoding/json, which is given everything else.
package longjson

import (
	"bufio"
	"bytes"
	"encoding"
	"encoding/json"
	"io"
	"reflect"
	"strconv"
	"strings"
)

// Options say how a value is written.
type Options struct {
	Indent int // blanks for each level
	// Entry is given a pointer to each entry of a list, and gives a pointer to what is written for it; nil: the entry as it is.
	Entry func(any) any
}

// Write writes a value and a line feed. After an error a part may have been written.
func Write[T any](w io.Writer, v *T, o Options) error {
	out := &writer{Writer: bufio.NewWriterSize(w, 64<<10), Options: o, fields: map[reflect.Type][]field{}}
	out.leaves = json.NewEncoder(&out.leaf)
	if err := out.value(reflect.ValueOf(&v).Elem(), 0, false); err != nil {
		return err
	}
	out.WriteByte('\n')
	return out.Flush()
}

type writer struct {
	*bufio.Writer
	Options
	fields map[reflect.Type][]field
	leaves *json.Encoder
	leaf   bytes.Buffer
}

// value takes one that has an address. Within a fact <, > and & are escaped, as snapshot.Fact.MarshalJSON has it.
func (w *writer) value(v reflect.Value, depth int, inFact bool) error {
	if v.Kind() == reflect.Pointer && !v.IsNil() {
		v = v.Elem()
	}
	switch own := v.Addr().Interface().(type) {
	case interface{ Held() any }:
		if held := own.Held(); held != nil {
			return w.value(reflect.ValueOf(held), depth, true)
		}
	case json.Marshaler, encoding.TextMarshaler, *[]byte:
	default:
		switch {
		case v.CanInt():
			_, err := w.Write(strconv.AppendInt(w.AvailableBuffer(), v.Int(), 10))
			return err
		case v.Kind() == reflect.Slice && v.Len() > 0:
			return w.list(v, depth, inFact)
		case v.Kind() == reflect.Struct && w.fieldsOf(v.Type()) != nil:
			return w.object(v, depth, inFact)
		}
	}
	w.leaf.Reset()
	w.leaves.SetEscapeHTML(inFact)
	w.leaves.SetIndent(w.blanks(depth), w.blanks(1))
	if err := w.leaves.Encode(v.Addr().Interface()); err != nil {
		return err
	}
	_, err := w.Write(bytes.TrimSuffix(w.leaf.Bytes(), []byte("\n")))
	return err
}

func (w *writer) list(v reflect.Value, depth int, inFact bool) error {
	before := "[\n"
	for i := range v.Len() {
		w.line(before, depth+1, "")
		entry := v.Index(i)
		if w.Entry != nil {
			entry = reflect.ValueOf(w.Entry(entry.Addr().Interface())).Elem()
		}
		if err := w.value(entry, depth+1, inFact); err != nil {
			return err
		}
		before = ",\n"
	}
	w.line("\n", depth, "]")
	return nil
}

func (w *writer) object(v reflect.Value, depth int, inFact bool) error {
	before := "{\n"
	for _, f := range w.fieldsOf(v.Type()) {
		if f.isLeftOut(v.Field(f.index)) {
			continue
		}
		w.line(before, depth+1, f.key)
		if err := w.value(v.Field(f.index), depth+1, inFact); err != nil {
			return err
		}
		before = ",\n"
	}
	if before == "{\n" {
		w.WriteString("{}")
	} else {
		w.line("\n", depth, "}")
	}
	return nil
}

// line ends one line and begins the next. A failure is kept by bufio, and told by the next value.
func (w *writer) line(end string, depth int, begin string) {
	w.WriteString(end)
	w.WriteString(w.blanks(depth))
	w.WriteString(begin)
}

func (w *writer) blanks(depth int) string { return strings.Repeat(" ", depth*w.Indent) }

type field struct {
	index       int
	key, option string
}

// fieldsOf is nil for a struct with anything but plainly tagged fields.
func (w *writer) fieldsOf(t reflect.Type) []field {
	out, seen := w.fields[t]
	if seen {
		return out
	}
	for f := range t.Fields() {
		if f.Tag.Get("json") == "-" || !f.IsExported() && !f.Anonymous {
			continue
		}
		name, option, _ := strings.Cut(f.Tag.Get("json"), ",")
		if isPlain := name != "" && (option == "" || option == "omitempty" || option == "omitzero"); !isPlain {
			out = nil
			break
		}
		out = append(out, field{f.Index[0], `"` + name + `": `, option})
	}
	w.fields[t] = out
	return out
}

func (f field) isLeftOut(v reflect.Value) bool {
	switch kind := v.Kind(); {
	case f.option == "", f.option == "omitempty" && kind == reflect.Struct:
		return false
	case f.option == "omitempty" && (kind == reflect.Slice || kind == reflect.Map || kind == reflect.Array):
		return v.Len() == 0
	case kind == reflect.Pointer && v.IsNil():
		return true
	case f.option == "omitzero":
		if own, ok := reflect.Indirect(v).Addr().Interface().(interface{ IsZero() bool }); ok {
			return own.IsZero()
		}
	}
	return v.IsZero()
}

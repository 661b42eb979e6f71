// Package longjson streams large values as indented JSON, byte for byte as encoding/json would write them. It saves memory: encoding/json
// buffers the whole text once for each nested custom marshaler (such as snapshot.Fact), and once more to indent it.
package longjson

import (
	"bytes"
	"encoding/json"
	"io"
	"reflect"
	"strconv"
	"strings"
)

type Options struct {
	Indent int // spaces per nesting level
	// MapElement, if set, receives a pointer to each slice element and returns a pointer to the value to write in its place.
	MapElement func(any) any
}

// Write writes v followed by a newline. On error, partial output may have been written.
func Write[T any](w io.Writer, v *T, o Options) error {
	out := &writer{to: w, Options: o, shapes: shapes{}}
	out.stdEncoder = json.NewEncoder(&out.stdBuffer)
	if err := out.writeAnyValue(reflect.ValueOf(&v).Elem(), 0, false); err != nil {
		return err
	}
	out.text = append(out.text, '\n')
	return out.flush()
}

const flushSize = 64 << 10

type writer struct {
	Options
	to         io.Writer
	text       []byte
	shapes     shapes
	stdEncoder *json.Encoder
	stdBuffer  bytes.Buffer
}

func (w *writer) flush() error {
	_, err := w.to.Write(w.text)
	w.text = w.text[:0]
	return err
}

func (w *writer) writeAnyValue(v reflect.Value, depth int, inFact bool) error {
	return w.value(w.shapes.of(v.Type()), v, depth, inFact)
}

// value writes v, which must be addressable. Inside a snapshot.Fact it escapes <, > and &, as Fact.MarshalJSON does.
func (w *writer) value(s *shape, v reflect.Value, depth int, inFact bool) error {
	switch {
	case s.form == pointer && !v.IsNil():
		return w.value(s.elem, v.Elem(), depth, inFact)
	case s.form == list && v.Len() > 0:
		return w.list(s.elem, v, depth, inFact)
	case s.form == object:
		return w.object(s.fields, v, depth, inFact)
	case s.form == number:
		w.text = strconv.AppendInt(w.text, v.Int(), 10)
	case s.form == boolean:
		w.text = strconv.AppendBool(w.text, v.Bool())
	case s.form == text && needsNoEscape(v.String(), inFact):
		w.text = append(append(append(w.text, '"'), v.String()...), '"')
	case s.form == pointer, s.form == list && v.IsNil():
		w.text = append(w.text, "null"...)
	case s.form == list:
		w.text = append(w.text, "[]"...)
	case s.form == fact:
		if held := v.Addr().Interface().(factValue).ValuePointer(); held != nil {
			return w.writeAnyValue(reflect.ValueOf(held), depth, true)
		}
		fallthrough
	default:
		return w.encodeWithStdlib(v, depth, inFact)
	}
	return nil
}

func needsNoEscape(s string, inFact bool) bool {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || inFact && (c == '<' || c == '>' || c == '&') {
			return false
		}
	}
	return true
}

func (w *writer) encodeWithStdlib(v reflect.Value, depth int, inFact bool) error {
	w.stdBuffer.Reset()
	w.stdEncoder.SetEscapeHTML(inFact)
	w.stdEncoder.SetIndent(w.indent(depth), w.indent(1))
	if err := w.stdEncoder.Encode(v.Addr().Interface()); err != nil {
		return err
	}
	w.text = append(w.text, bytes.TrimSuffix(w.stdBuffer.Bytes(), []byte("\n"))...)
	return nil
}

func (w *writer) list(of *shape, v reflect.Value, depth int, inFact bool) error {
	before := byte('[')
	for i := range v.Len() {
		w.text = append(w.text, before)
		w.newLine(depth+1, "")
		entry := v.Index(i)
		if w.MapElement != nil {
			entry = reflect.ValueOf(w.MapElement(entry.Addr().Interface())).Elem()
			of = w.shapes.of(entry.Type())
		}
		err := w.value(of, entry, depth+1, inFact)
		if err == nil && len(w.text) >= flushSize {
			err = w.flush()
		}
		if err != nil {
			return err
		}
		before = ','
	}
	w.newLine(depth, "]")
	return nil
}

func (w *writer) object(fields []field, v reflect.Value, depth int, inFact bool) error {
	before := byte('{')
	for i := range fields {
		f := &fields[i]
		value := v.FieldByIndex(f.index)
		if f.isOmitted(value) {
			continue
		}
		w.text = append(w.text, before)
		w.newLine(depth+1, f.key)
		if err := w.value(f.shape, value, depth+1, inFact); err != nil {
			return err
		}
		before = ','
	}
	if before == '{' {
		w.text = append(w.text, "{}"...)
	} else {
		w.newLine(depth, "}")
	}
	return nil
}

func (w *writer) newLine(depth int, begin string) {
	w.text = append(append(append(w.text, '\n'), w.indent(depth)...), begin...)
}

func (w *writer) indent(depth int) string { return strings.Repeat(" ", depth*w.Indent) }

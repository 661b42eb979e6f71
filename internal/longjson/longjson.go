// Package longjson streams large values as indented JSON, byte for byte as encoding/json would write them. It saves memory:
// encoding/json buffers the whole text, and does so once more to indent it.
package longjson

import (
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"strings"
)

// Write writes v followed by a newline, with this many spaces for each level. On error, partial output may have been written.
func Write(w io.Writer, v any, indent int, more ...json.Options) error {
	options := json.JoinOptions(jsonv1.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.WithIndent(strings.Repeat(" ", indent)))
	return json.MarshalEncode(jsontext.NewEncoder(w, options), v, more...)
}

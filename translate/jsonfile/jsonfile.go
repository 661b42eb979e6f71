// Package jsonfile encodes and decodes plans and state files. If a file is of another kind or of a later format, its
// errors say so.
package jsonfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// UnsupportedFormat returns the error for a file whose schema version (has) this release cannot read. knows is the
// highest supported version, and tool the release that wrote the file, if known.
func UnsupportedFormat(what string, has, knows int, tool string) error {
	by := "a newer mm2doctor"
	if tool != "" {
		by = "mm2doctor " + strings.TrimPrefix(tool, "mm2doctor ")
	}
	return fmt.Errorf("the %s has format %d, written by %s; this version reads formats up to %d: use the version that wrote it, or recreate it with this one", what, has, by, knows)
}

func Encode(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	err := enc.Encode(v)
	return b.Bytes(), err
}

// Decode reads a single JSON object of the given kind and a supported schema version. Unknown fields are ignored: any change in meaning
// requires a new schema version. tryDecode unmarshals the text, and reports whether it is a valid file of this kind.
func Decode(r io.Reader, kind string, size limit.Size, version int, into any, tryDecode func(text []byte) bool) error {
	b, err := size.ReadAll("", r)
	if err != nil {
		return fmt.Errorf("reading the %s: %w", kind, err)
	}
	b = textfile.Decode(b)
	// Fast path: a valid file is parsed only once. The code below only finds out what is wrong with an invalid one.
	if tryDecode(b) {
		return nil
	}
	var head header
	if err := json.Unmarshal(b, &head); err != nil {
		return fmt.Errorf("not an mm2doctor %s, or a truncated one: %w", kind, err)
	}
	switch found := head.kind(); {
	case head.SchemaVersion == nil:
		return fmt.Errorf("not an mm2doctor %s: it has no schemaVersion", kind)
	case found != kind && found != "":
		return fmt.Errorf("not an mm2doctor %s but a %s", kind, found)
	case found != kind:
		return fmt.Errorf("not an mm2doctor %s: required fields are missing", kind)
	case *head.SchemaVersion < 1 || *head.SchemaVersion > version:
		return UnsupportedFormat(kind, *head.SchemaVersion, version, head.toolVersion())
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("not a %s that this version of mm2doctor can read: %s", kind, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// Kinds of JSON files that users easily mix up.
const (
	KindPlan     = "plan"
	KindState    = "state file"
	kindSnapshot = "captured snapshot"
)

// header has the top-level fields that show which kind of mm2doctor file a JSON text is.
type header struct {
	SchemaVersion *int            `json:"schemaVersion"`
	Tool          json.RawMessage `json:"tool"` // either "name version" or an object with both
	Command       string          `json:"command"`
	Groups        json.RawMessage `json:"groups"`
	Positions     json.RawMessage `json:"positions"`
	Clusters      json.RawMessage `json:"clusters"`
}

func (h header) kind() string {
	switch {
	case h.Command == "translate" && h.Groups != nil:
		return KindPlan
	case h.Positions != nil:
		return KindState
	case h.Clusters != nil:
		return kindSnapshot
	}
	return ""
}

func (h header) toolVersion() string {
	var tool struct {
		Version string `json:"version"`
	}
	if json.Unmarshal(h.Tool, &tool) == nil {
		return tool.Version
	}
	var name string
	if json.Unmarshal(h.Tool, &name) != nil {
		return ""
	}
	return name
}

// Checksum returns the SHA-256 of a text, in the form in which state files and waves store it.
func Checksum(text []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(text)) }

package plan

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/longjson"
)

// SetDigest sets Digest to the SHA-256 of the plan's JSON, taken with an empty digest field.
func (p *Plan) SetDigest() {
	p.fileDigest = ""
	p.Digest = p.digest()
}

// UnmarshalJSON also computes the digest of the raw JSON, so that a plan written by a release with more or fewer fields still validates.
func (p *Plan) UnmarshalJSON(b []byte) error {
	var compact bytes.Buffer
	if err := json.Compact(&compact, b); err != nil {
		return err
	}
	b = compact.Bytes()
	type fields Plan
	if err := json.Unmarshal(b, (*fields)(p)); err != nil {
		return err
	}
	p.fileDigest = digestOf(b, p.Digest)
	return nil
}

// CheckVersionAndDigest returns an error if the plan's schema version is unsupported, or its digest is missing or does not match.
func (p *Plan) CheckVersionAndDigest() error {
	switch {
	case p.SchemaVersion < 1 || p.SchemaVersion > SchemaVersion:
		return unsupportedFormat("plan", p.SchemaVersion, SchemaVersion, p.Tool.Version)
	case p.Digest == "":
		return errors.New("the plan has no digest: it was not created by translate --plan-out, or is truncated; create a new plan")
	case !p.digestMatches():
		return errors.New("the plan's digest does not match its contents: it was modified after it was created; create a new plan")
	}
	return nil
}

func (p *Plan) digestMatches() bool {
	if p.fileDigest != "" {
		return p.Digest == p.fileDigest
	}
	return p.Digest == p.digest()
}

// digest hashes the plan group by group, to avoid holding the whole JSON of a large plan in memory.
func (p *Plan) digest() string {
	frame := *p
	frame.Groups, frame.Digest = p.Groups[:0], ""
	text, err := encode(&frame, "")
	if err != nil {
		return "" // a plan always encodes; an empty digest fails validation anyway
	}
	inGroups := len(text) - len("],"+emptyDigest)
	h := sha256.New()
	h.Write(text[:inGroups])
	var group bytes.Buffer
	enc := json.NewEncoder(&group)
	enc.SetEscapeHTML(false)
	for i := range p.Groups {
		if enc.Encode(&p.Groups[i]) != nil {
			return ""
		}
		h.Write(bytes.TrimSpace(group.Bytes()))
		group.Reset()
		group.WriteByte(',')
	}
	h.Write(text[inGroups:])
	return sum(h)
}

// emptyDigest is the end of a plan's JSON while it is being hashed: the last field, the digest, is empty.
const emptyDigest = `"digest":""}` + "\n"

// digestOf hashes a plan's compact JSON with its last field, the digest, emptied.
func digestOf(compact []byte, digest string) string {
	rest, ok := bytes.CutSuffix(compact, []byte(`"digest":"`+digest+`"}`))
	if !ok {
		return "not at the end"
	}
	h := sha256.New()
	h.Write(rest)
	h.Write([]byte(emptyDigest))
	return sum(h)
}

func sum(h hash.Hash) string { return "sha256:" + hex.EncodeToString(h.Sum(nil)) }

func unsupportedFormat(what string, has, knows int, tool string) error {
	by := "a newer mm2doctor"
	if tool != "" {
		by = "mm2doctor " + strings.TrimPrefix(tool, "mm2doctor ")
	}
	return fmt.Errorf("the %s has format %d, written by %s; this version reads formats up to %d: use the version that wrote it, or recreate it with this one", what, has, by, knows)
}

func encode(v any, indent string) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", indent)
	err := enc.Encode(v)
	return b.Bytes(), err
}

// Write writes the plan as JSON. SetDigest must have been called.
func (p *Plan) Write(w io.Writer) error {
	if err := p.CheckVersionAndDigest(); err != nil {
		return err
	}
	return longjson.Write(limit.Plan.Writer("", w), p, longjson.Options{Indent: 1})
}

var commandPattern = lazy.MustCompile(`"command":\s*"translate"`)

// IsPlanFile reports whether the first bytes of a file look like a plan, possibly a truncated one.
func IsPlanFile(head []byte) bool {
	return commandPattern.Match(head) && bytes.Contains(head, []byte(`"schemaVersion"`))
}

func Read(r io.Reader) (*Plan, error) {
	var p Plan
	if err := decode(r, kindPlan, limit.Plan, SchemaVersion, &p); err != nil {
		return nil, err
	}
	if err := p.CheckVersionAndDigest(); err != nil {
		return nil, err
	}
	return &p, nil
}

type storedFile interface {
	// tryDecode unmarshals text and reports whether it is a valid file of this kind.
	tryDecode(text []byte) bool
}

func (p *Plan) tryDecode(text []byte) bool {
	return p.UnmarshalJSON(text) == nil && p.Command == "translate" && p.Groups != nil && p.CheckVersionAndDigest() == nil
}

// decode reads a single JSON object of the given kind and a supported schema version. Unknown fields are ignored: any change in meaning
// requires a new schema version.
func decode(r io.Reader, kind string, size limit.Size, version int, into storedFile) error {
	b, err := size.ReadAll("", r)
	if err != nil {
		return fmt.Errorf("reading the %s: %w", kind, err)
	}
	// Fast path: a valid file is parsed only once. The code below only finds out what is wrong with an invalid one.
	if into.tryDecode(b) {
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
		return unsupportedFormat(kind, *head.SchemaVersion, version, head.toolVersion())
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("not a %s that this version of mm2doctor can read: %s", kind, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// Kinds of JSON files that users easily mix up.
const (
	kindPlan     = "plan"
	kindState    = "state file"
	kindSnapshot = "captured snapshot"
)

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
		return kindPlan
	case h.Positions != nil:
		return kindState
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

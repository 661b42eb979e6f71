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
	"github.com/mm2doctor/mm2doctor/internal/longjson"
)

// MaxFile is the greatest plan or state file that is read, in bytes.
const MaxFile = 1 << 30

// Seal writes the digest: SHA-256 over the plan's JSON without it.
func (p *Plan) Seal() {
	p.stands = ""
	p.Digest = p.digest()
}

// UnmarshalJSON also takes the digest of the text as it stands: a release that knows more fields, or fewer, must still find a plan of
// another release unchanged.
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
	p.stands = digestOf(b, p.Digest)
	return nil
}

// Check says whether the plan is of a known schema and still what was sealed.
func (p *Plan) Check() error {
	switch {
	case p.SchemaVersion < 1 || p.SchemaVersion > SchemaVersion:
		return newer("plan", p.SchemaVersion, SchemaVersion, p.Tool.Version)
	case p.Digest == "":
		return errors.New("the plan has no digest: it was not made by translate --plan-out, or was cut; make it again")
	case !p.isAsSealed():
		return errors.New("the plan's digest does not fit its contents: it was changed after it was made; make it again")
	}
	return nil
}

func (p *Plan) isAsSealed() bool {
	if p.stands != "" {
		return p.Digest == p.stands
	}
	return p.Digest == p.digest()
}

// digest goes group by group, so that the text of a large plan is never whole in memory.
func (p *Plan) digest() string {
	frame := *p
	frame.Groups, frame.Digest = p.Groups[:0], ""
	text, err := encode(&frame, "")
	if err != nil {
		return "" // no value of a plan can be unencodable, and "" never passes Check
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

// emptyDigest ends the text that a digest is taken of.
const emptyDigest = `"digest":""}` + "\n"

// digestOf is the digest of a plan's text: of its JSON without white space, its last field, the digest, left empty.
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

// newer refuses a file whose format this release does not know.
func newer(what string, has, knows int, tool string) error {
	by := "a newer mm2doctor"
	if tool != "" {
		by = "mm2doctor " + strings.TrimPrefix(tool, "mm2doctor ")
	}
	return fmt.Errorf("the %s has format %d, written by %s; this release reads formats up to %d: use the release that wrote it, or make it again with this one", what, has, by, knows)
}

func encode(v any, indent string) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", indent)
	err := enc.Encode(v)
	return b.Bytes(), err
}

// Write writes a plan file. The plan must be sealed.
func (p *Plan) Write(w io.Writer) error {
	if err := p.Check(); err != nil {
		return err
	}
	return longjson.Write(w, p, longjson.Options{Indent: 1})
}

var namesTranslate = lazy.MustCompile(`"command":\s*"translate"`)

// Is says by its beginning that a file holds a plan, whole or not.
func Is(head []byte) bool {
	return namesTranslate.Match(head) && bytes.Contains(head, []byte(`"schemaVersion"`))
}

// Read reads a plan file and checks it.
func Read(r io.Reader) (*Plan, error) {
	var p Plan
	if err := decode(r, kindPlan, MaxFile, SchemaVersion, &p); err != nil {
		return nil, err
	}
	if err := p.Check(); err != nil {
		return nil, err
	}
	return &p, nil
}

// stored is a plan or a state file.
type stored interface {
	// readsWell takes the text in, and says that it is of this kind and of a known format.
	readsWell(text []byte) bool
}

func (p *Plan) readsWell(text []byte) bool {
	return p.UnmarshalJSON(text) == nil && p.Command == "translate" && p.Groups != nil && p.Check() == nil
}

// decode reads one JSON object of a known kind and format, and nothing after it. Fields that this release does not know only explain:
// what changes how a file is to be understood gets a new format.
func decode(r io.Reader, kind string, limit int64, version int, into stored) error {
	b, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err != nil {
		return fmt.Errorf("reading the %s: %w", kind, err)
	}
	if int64(len(b)) > limit {
		return fmt.Errorf("the %s is larger than %d MiB: not read", kind, limit>>20)
	}
	// Each pass over a large file takes its time. Those below only say what is wrong with a file.
	if into.readsWell(b) {
		return nil
	}
	var head header
	if err := json.Unmarshal(b, &head); err != nil {
		return fmt.Errorf("this is no %s of mm2doctor, or a cut one: %w", kind, err)
	}
	switch found := head.kind(); {
	case head.SchemaVersion == nil:
		return fmt.Errorf("this is no %s of mm2doctor: it has no schemaVersion", kind)
	case found != kind && found != "":
		return fmt.Errorf("this is no %s of mm2doctor but a %s", kind, found)
	case found != kind:
		return fmt.Errorf("this is no %s of mm2doctor: it lacks what every one has", kind)
	case *head.SchemaVersion < 1 || *head.SchemaVersion > version:
		return newer(kind, *head.SchemaVersion, version, head.writer())
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("this is no %s that this mm2doctor can read: %s", kind, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// Kinds of files that are easily taken for one another.
const (
	kindPlan     = "plan"
	kindState    = "state file"
	kindSnapshot = "captured snapshot"
)

// header is what tells them apart.
type header struct {
	SchemaVersion *int            `json:"schemaVersion"`
	Tool          json.RawMessage `json:"tool"` // a name with a version, or an object of both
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

func (h header) writer() string {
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

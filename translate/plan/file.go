package plan

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"hash"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/longjson"
	"github.com/mm2doctor/mm2doctor/translate/jsonfile"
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
	p.fileDigest = digestOf(withoutVerdict(b), p.Digest)
	return nil
}

var leadingVerdict = lazy.MustCompile(`^\{"verdict":"[a-z-]+",`)

// withoutVerdict removes the field that -o json prints before those of the plan, so that a printed plan has the digest of
// the saved one. Nothing reads that field.
func withoutVerdict(compact []byte) []byte {
	found := leadingVerdict.FindSubmatch(compact)
	if found == nil {
		return compact
	}
	return append([]byte("{"), compact[len(found[0]):]...)
}

// CheckVersionAndDigest returns an error if the plan's schema version is unsupported, or its digest is missing or does not match.
func (p *Plan) CheckVersionAndDigest() error {
	switch {
	case p.SchemaVersion < 1 || p.SchemaVersion > SchemaVersion:
		return jsonfile.UnsupportedFormat("plan", p.SchemaVersion, SchemaVersion, p.Tool.Version)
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
	text, err := jsonfile.Encode(&frame)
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

// Write writes the plan as JSON. SetDigest must have been called.
func (p *Plan) Write(w io.Writer) error {
	if err := p.CheckVersionAndDigest(); err != nil {
		return err
	}
	return longjson.Write(limit.Plan.Writer("", w), p, 1)
}

var commandPattern = lazy.MustCompile(`"command":\s*"translate"`)

// IsPlanFile reports whether the first bytes of a file look like a plan, possibly a truncated one.
func IsPlanFile(head []byte) bool {
	return commandPattern.Match(head) && bytes.Contains(head, []byte(`"schemaVersion"`))
}

func Read(r io.Reader) (*Plan, error) {
	var p Plan
	if err := jsonfile.Decode(r, jsonfile.KindPlan, limit.Plan, SchemaVersion, &p, p.tryDecode); err != nil {
		return nil, err
	}
	if err := p.CheckVersionAndDigest(); err != nil {
		return nil, err
	}
	return &p, nil
}

func (p *Plan) tryDecode(text []byte) bool {
	return p.UnmarshalJSON(text) == nil && p.Command == "translate" && p.Groups != nil && p.CheckVersionAndDigest() == nil
}

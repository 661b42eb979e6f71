// Package snapshotfile reads and writes the snapshot file format. It works on streams and never accesses the file system.
package snapshotfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/longjson"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// IsJSONObject reports whether head is the start of a JSON object, as every snapshot is.
func IsJSONObject(head []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(head, " \t\r\n"), []byte("{"))
}

// IsSnapshotJSON reports whether b looks like snapshot JSON: an object with the keys schemaVersion, taken and clusters.
func IsSnapshotJSON(b []byte) bool {
	b = bytes.TrimLeft(b, " \t\r\n")
	if !IsJSONObject(b) {
		return false
	}
	var head struct {
		SchemaVersion *int             `json:"schemaVersion"`
		Taken         *int64           `json:"taken"`
		Clusters      *json.RawMessage `json:"clusters"`
	}
	if err := json.Unmarshal(b, &head); err != nil {
		return bytes.Contains(b[:min(len(b), 400)], []byte(`"schemaVersion"`)) && bytes.Contains(b[:min(len(b), 400)], []byte(`"taken"`))
	}
	return head.SchemaVersion != nil && head.Taken != nil && head.Clusters != nil
}

// WriteJSON writes s as indented JSON. The output is deterministic.
func WriteJSON(w io.Writer, s *snapshot.Snapshot) error {
	if err := longjson.Write(limit.Snapshot.Writer("", w), s, 1); err != nil {
		return fmt.Errorf("snapshot: %w", err)
	}
	return nil
}

// ReadJSON decodes a snapshot from uncompressed JSON. name is only used in error messages.
func ReadJSON(name string, r io.Reader) (*snapshot.Snapshot, error) {
	text, err := limit.Snapshot.ReadAll(name, r)
	if _, tooLarge := errors.AsType[*limit.Error](err); tooLarge {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("%s: incomplete snapshot: the file is truncated or unreadable (%w); copy or capture it again", name, err)
	}
	text = bytes.TrimRight(textfile.Decode(text), " \t\r\n")
	var s snapshot.Snapshot
	err = json.Unmarshal(text, &s)
	if syntax, is := errors.AsType[*json.SyntaxError](err); is {
		if json.Valid(text[:max(syntax.Offset-1, 0)]) {
			return nil, fmt.Errorf("%s: unexpected data after the snapshot; capture it again", name)
		}
		if syntax.Offset >= int64(len(text)) {
			return nil, fmt.Errorf("%s: incomplete snapshot: the file is truncated; capture it again", name)
		}
		return nil, fmt.Errorf("%s: incomplete snapshot (byte %d: %v); capture it again", name, syntax.Offset, err)
	}
	if err != nil && s.SchemaVersion <= snapshot.SchemaVersion { // a newer schema gets the version error below
		return nil, fmt.Errorf("%s: not a snapshot that this version can read: %v; capture it again", name, err)
	}
	if s.SchemaVersion < 1 || s.SchemaVersion > snapshot.SchemaVersion {
		return nil, fmt.Errorf("%s: schemaVersion %d; this mm2doctor reads up to %d; use the version that wrote it (%s)", name, s.SchemaVersion, snapshot.SchemaVersion, s.Tool)
	}
	if s.Previous != nil && s.Previous.Previous != nil {
		return nil, fmt.Errorf("%s: the earlier snapshot contains another earlier snapshot; the file was not written by mm2doctor", name)
	}
	return &s, nil
}

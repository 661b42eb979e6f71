package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/translate/jsonfile"
)

// newerFormatError is returned for a wave's file whose format is newer than this release can read.
type newerFormatError struct {
	format  int
	release string
}

func (e newerFormatError) Error() string {
	return fmt.Sprintf("it has format %d, and needs a newer mm2doctor; use the release that wrote it, %s",
		e.format, e.release)
}

// toolVersion captures each mm2doctor version that is recorded in a wave's file.
var toolVersion = lazy.MustCompile(`"version":\s*"([^"]*)"`)

// maxReformattedBytes limits the files that are decoded although their text does not match their digest. Decoding can
// take many times a file's size in memory.
const maxReformattedBytes = 8 << 20

// parseWave parses the file of a wave and verifies its digest. It accepts another layout, as editors, jq
// and version control leave it, but no changed value.
func parseWave(text []byte) (*Wave, error) {
	var head struct {
		SchemaVersion   int
		Command, Digest string
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return nil, fmt.Errorf("not the file of a wave, which is JSON: %w", err)
	}
	switch {
	case head.Command != "cutover" || head.Digest == "":
		return nil, errors.New("not the file of a wave")
	case head.SchemaVersion > WaveFormat:
		return nil, newerFormatError{format: head.SchemaVersion, release: lastReleaseIn(text)}
	}

	hasSameText := matchesDigest(text, head.Digest)
	if !hasSameText && len(text) > maxReformattedBytes {
		return nil, errChanged
	}

	w := &Wave{}
	if json.Unmarshal(text, w) != nil {
		return nil, errChanged
	}
	hasSameValues := hasSameText || w.digest() == head.Digest
	if !hasSameValues || len(w.Moves) == 0 || slices.Contains(w.Moves, nil) {
		return nil, errChanged
	}
	return w, nil
}

var errChanged = errors.New("it was changed after mm2doctor wrote it")

// lastReleaseIn names the release that last ran a wave. It searches the text, since the format is not known.
func lastReleaseIn(text []byte) string {
	matches := toolVersion.FindAllSubmatch(text, -1)
	if len(matches) == 0 {
		return "or a later one"
	}
	return string(matches[len(matches)-1][1])
}

// matchesDigest reports whether the JSON text, compacted and with its digest field emptied, has the given digest. It
// hashes the text rather than the decoded value, so that a digest stays valid when a later release adds fields.
func matchesDigest(text []byte, digest string) bool {
	var compact bytes.Buffer
	if json.Compact(&compact, text) != nil {
		return false
	}
	unsigned := bytes.Replace(compact.Bytes(), []byte(`"digest":"`+digest+`"`), []byte(`"digest":""`), 1)
	return jsonfile.Checksum(unsigned) == digest
}

// digest returns the digest of the wave's JSON, taken with an empty digest field.
func (w *Wave) digest() string {
	unsigned := *w
	unsigned.Digest = ""
	text, _ := json.Marshal(&unsigned) // if this fails, so does saving the wave
	return jsonfile.Checksum(text)
}

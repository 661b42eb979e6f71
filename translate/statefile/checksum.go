package statefile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/jsonfile"
)

func checksumField(sum string) []byte { return fmt.Appendf(nil, `,"checksum":%q`, sum) }

// textWithoutChecksum returns what the checksum covers: the JSON without that field, and without whitespace.
func (s *State) textWithoutChecksum() ([]byte, error) {
	c := *s
	c.Checksum = ""
	text, err := jsonfile.Encode(&c)
	return bytes.TrimSpace(text), err
}

// withChecksum adds the checksum to a JSON object, as its last field. It reuses the memory of text.
func withChecksum(text []byte) []byte {
	field := checksumField(jsonfile.Checksum(text))
	return append(append(text[:len(text)-1], field...), "}\n"...)
}

// verifyChecksum takes the text from which s was decoded.
func (s *State) verifyChecksum(text []byte) error {
	if s.Checksum == "" {
		if s.SchemaVersion >= checksumVersion || len(s.Ledgers) > 0 {
			return errors.New("it has no checksum")
		}
		return nil
	}
	// Encoding it again undoes what a JSON tool may have done to the order of fields and to escapes.
	if own, err := s.textWithoutChecksum(); err == nil && jsonfile.Checksum(own) == s.Checksum {
		return nil
	}
	// A file of another release may have other informational fields.
	var compact bytes.Buffer
	if json.Compact(&compact, text) == nil && jsonfile.Checksum(bytes.Replace(compact.Bytes(), checksumField(s.Checksum), nil, 1)) == s.Checksum {
		return nil
	}
	return errors.New("its content does not match its checksum")
}

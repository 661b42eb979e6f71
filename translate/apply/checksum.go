package apply

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/mm2doctor/mm2doctor/translate/jsonfile"
)

// JournalVersion is the format of new journals. Version 2 ends each line with a running checksum, so that a rollback never restores edited
// offsets. Version 1 journals have no checksums and can still be read, resumed and rolled back.
const JournalVersion = 2

// checksumChain computes each journal line's checksum from the line and the previous checksum.
type checksumChain struct {
	last     string
	disabled bool // version 1 journals have no checksums
}

const (
	sumKey    = `,"sum":"`
	sumLength = 16
)

var errChecksumMismatch = errors.New("checksum mismatch: this line or an earlier one was modified or removed after it was written; use the unmodified journal")

// next returns the checksum that entry has if it is the next line of the journal. It does not advance the chain.
func (c *checksumChain) next(entry []byte) string {
	h := sha256.New()
	h.Write([]byte(c.last))
	h.Write(entry)
	return hex.EncodeToString(h.Sum(nil))[:sumLength]
}

func (c *checksumChain) encodeLine(e JournalEntry) ([]byte, error) {
	b, err := jsonfile.Encode(e)
	if err != nil || c.disabled {
		return b, err
	}
	b = bytes.TrimSuffix(b, []byte("}\n"))
	c.last = c.next(b)
	return append(b, sumKey+c.last+"\"}\n"...), nil
}

// check verifies the checksum at the end of a journal line, and advances the chain to it.
func (c *checksumChain) check(line []byte) error {
	if c.disabled {
		return nil
	}
	at := len(line) - len(sumKey) - sumLength - len(`"}`)
	if at < 0 || !bytes.HasPrefix(line[at:], []byte(sumKey)) || c.next(line[:at]) != string(line[at+len(sumKey):][:sumLength]) {
		return errChecksumMismatch
	}
	c.last = string(line[at+len(sumKey):][:sumLength])
	return nil
}

// Package limit holds the size limits of mm2doctor's inputs, and reads files within them.
package limit

import (
	"bytes"
	"fmt"
	"io"
	"os"
)

// Size is the most bytes that one kind of input may have.
type Size struct {
	Bytes int64
	Input string // the kind of input, with its article
}

// Credentials limits client properties, key stores, tokens, Kerberos and AWS files, and mounted secrets. The JDK's trust store has 200 KB.
var Credentials = Size{16 << 20, "a file of settings or credentials"}

// Error reports an input above its limit. The caller adds what to do next.
type Error struct {
	Name  string
	Limit Size
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s: larger than %d MiB, the limit for %s", e.Name, e.Limit.Bytes>>20, e.Limit.Input)
}

// ReadFile is os.ReadFile within the limit. It refuses a regular file by its size, and a pipe or device while reading.
func (s Size) ReadFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var content bytes.Buffer
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		if info.Size() > s.Bytes {
			return nil, &Error{name, s}
		}
		content.Grow(int(info.Size()) + bytes.MinRead)
	}
	if _, err := content.ReadFrom(io.LimitReader(f, s.Bytes+1)); err != nil {
		return nil, err
	}
	if int64(content.Len()) > s.Bytes {
		return nil, &Error{name, s}
	}
	return content.Bytes(), nil
}

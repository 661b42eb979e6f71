package output

import (
	"io"
	"os"

	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// FileHasFormat reports whether the start of a regular file matches a format. It returns false for pipes, because reading would consume
// their data.
func FileHasFormat(file string, format func(head []byte) bool) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	head, _ := ReadHead(file)
	return format(head)
}

// ReadHead returns the first 4 KB of a file's text, which is enough to recognize its format.
func ReadHead(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	head := make([]byte, 4096)
	n, _ := io.ReadFull(textfile.NewReader(f), head)
	return head[:n], nil
}

package nameset

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var notInFileName = lazy.MustCompile(`[^\pL\pN_]+`)

// FileName joins words into a file name, with a hyphen for each run of characters other than letters, digits and
// underscores. This removes slashes, which an alias may have, and dots, which mark the files of a wave.
func FileName(words ...string) string {
	return strings.Trim(notInFileName.ReplaceAllString(strings.Join(words, "-"), "-"), "-")
}

package mm2

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var globLikePattern = lazy.MustCompile(`^[A-Za-z0-9._-]*[A-Za-z0-9_-]\*$`)

// CorrectGlob returns the regular expression that a filter's pattern was meant to be, if it looks like a glob: shop-.* for shop-*.
func CorrectGlob(pattern string) (corrected string, isGlob bool) {
	if !globLikePattern.MatchString(pattern) {
		return pattern, false
	}
	return strings.TrimSuffix(pattern, "*") + ".*", true
}

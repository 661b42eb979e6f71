package flow

import (
	"fmt"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// FormatTimeAgo formats the time from at to now (Unix ms) as "12 s ago". An at of 0 means unknown.
func FormatTimeAgo(now, at int64) string {
	if at == 0 {
		return "unknown"
	}
	return finding.FormatAge(now-at) + " ago"
}

// JoinTruncated joins the first n names with commas and counts the rest, as in "a, b and 3 more".
func JoinTruncated(names []string, n int) string {
	if len(names) <= n {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %s more", strings.Join(names[:n], ", "), finding.FormatCount(len(names)-n))
}

func FormatTimestamp(ms int64) string {
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}

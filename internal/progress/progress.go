// Package progress formats the percentage done and the estimated remaining time of a long job. It prints nothing.
package progress

import (
	"fmt"
	"math"
	"time"
)

// minSample is how long a job must have run before its remaining time is estimated.
const minSample = 500 * time.Millisecond

// Describe returns a job's progress, such as "40%, about 8s left". done and total may have any unit; total must be positive.
func Describe(done, total int64, elapsed time.Duration) string {
	return DescribeWithin(done, total, elapsed, math.MaxInt64)
}

// DescribeWithin is Describe for a job that will be cut off after limit has passed from now.
func DescribeWithin(done, total int64, elapsed, limit time.Duration) string {
	share := min(1, float64(done)/float64(total))
	text := fmt.Sprintf("%d%%", int(100*share))
	if share <= 0 || share == 1 || elapsed < minSample {
		return text
	}
	seconds := min(elapsed.Seconds()*(1-share)/share, limit.Seconds(), 1e9) // 1e9 keeps the duration from overflowing
	return text + ", about " + formatRoundedDuration(time.Duration(seconds*float64(time.Second))) + " left"
}

func formatRoundedDuration(d time.Duration) string {
	switch {
	case d < 100*time.Second:
		return fmt.Sprintf("%.0fs", max(1, d.Seconds()))
	case d < 100*time.Minute:
		return fmt.Sprintf("%.0fm", d.Minutes())
	}
	return fmt.Sprintf("%.1fh", d.Hours())
}

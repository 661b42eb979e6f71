package kafka

import "strings"

// IsCompacted reports whether a topic with this cleanup.policy is compacted. The policy is a list, so a topic with
// "compact,delete" is compacted too.
func IsCompacted(cleanupPolicy string) bool { return strings.Contains(cleanupPolicy, "compact") }

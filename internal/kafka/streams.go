package kafka

import "strings"

// IsStreamsMetadata reports whether Kafka Streams wrote this commit metadata: a format version and the stream time, base64-encoded.
func IsStreamsMetadata(metadata string) bool { return strings.HasPrefix(metadata, "AgAAA") }

// IsRepartitionTopic reports whether a topic is named like a repartition topic of the Kafka Streams application with this group ID.
func IsRepartitionTopic(topic, group string) bool {
	return strings.HasPrefix(topic, group+"-") && HasRepartitionSuffix(topic)
}

// HasRepartitionSuffix is IsRepartitionTopic for callers that know no groups.
func HasRepartitionSuffix(topic string) bool { return strings.HasSuffix(topic, "-repartition") }

// ChangelogOwner returns the group of the Kafka Streams application that owns a changelog topic. Kafka Streams names it
// APPLICATION-STORE-changelog, and uses the application ID as its group ID. If several group IDs fit, the longest is the owner.
func ChangelogOwner(topic string, isGroup func(string) bool) (group string, found bool) {
	name, isChangelog := strings.CutSuffix(topic, "-changelog")
	for dash := strings.LastIndexByte(name, '-'); isChangelog && dash > 0; dash = strings.LastIndexByte(name, '-') {
		if name = name[:dash]; isGroup(name) {
			return name, true
		}
	}
	return "", false
}

package kafka

import "strings"

// IsConsoleConsumer reports whether kafka-console-consumer.sh generated this group ID.
func IsConsoleConsumer(id string) bool { return strings.HasPrefix(id, "console-consumer-") }

// IsApplicationGroup reports whether a group belongs to an application that consumes records, unlike a console consumer or a group of
// Connect workers. The protocol type is empty for a group that never had members.
func IsApplicationGroup(id, protocolType string) bool {
	switch protocolType {
	case "", "consumer", string(TypeShare), string(TypeStreams):
		return !IsConsoleConsumer(id)
	}
	return false
}

// ConnectProtocol is the protocol type of a group of Connect workers, which includes those of a dedicated MirrorMaker 2.
const ConnectProtocol = "connect"

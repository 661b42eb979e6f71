package kafka

import (
	"slices"
	"strings"
)

var securityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// IsSecurityProtocol reports whether a setting names the security protocol of a client, in upper or lower case.
func IsSecurityProtocol(key, value string) bool {
	return strings.HasSuffix(key, "security.protocol") && slices.Contains(securityProtocols, strings.ToUpper(strings.TrimSpace(value)))
}

package secret

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// privateKey captures the content of a private key in PEM format (RFC 7468), also if its end is cut off.
var privateKey = lazy.MustCompile(`(?s)-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----(.*?)(?:-----END |$)`)

// PrivateKeyStart returns where the content of the first private key in text begins, or -1. Such a key is a secret under
// any name, and each client library has its own.
func PrivateKeyStart(text string) int {
	if keys := findPrivateKeys(text); len(keys) > 0 {
		return keys[0].start
	}
	return -1
}

func findPrivateKeys(text string) (contents []span) {
	if !strings.Contains(text, "PRIVATE KEY") {
		return nil
	}
	for _, at := range privateKey.FindAllStringSubmatchIndex(text, -1) {
		contents = append(contents, span{at[2], at[3]})
	}
	return contents
}

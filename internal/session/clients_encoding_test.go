package session

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestClientPropertiesFromWindows(t *testing.T) {
	const line = "security.protocol=SSL\r\n"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(line, ""), "\x00") + "\x00"
	for _, text := range []string{"\uFEFF" + line, utf16} {
		file := filepath.Join(t.TempDir(), "client.properties")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := readClientProperties(file); err != nil || len(got) != 1 || got[0].Key != "security.protocol" || got[0].Value != "SSL" {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

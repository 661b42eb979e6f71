package cmd

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"golang.org/x/text/encoding/unicode"
)

func TestCheckQuotesAUTF16ManifestAndDoesNotEditIt(t *testing.T) {
	const resource = `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: to-b}
spec:
  target: {alias: b, bootstrapServers: "b:9092"}
  mirrors:
    - source: {alias: a, bootstrapServers: "a:9092"}
      sourceConnector:
        config:
          refresh.topics.interval.second: 60
`
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(resource))
	name := filepath.Join(t.TempDir(), "mm2.yaml")
	if err := os.WriteFile(name, wide, 0o600); err != nil {
		t.Fatal(err)
	}
	_, out, errs := run("check", name, "--fix")
	if !strings.Contains(out, "- refresh.topics.interval.second: 60\n         + refresh.topics.interval.seconds: 60") {
		t.Errorf("%s%s", out, errs)
	}
	if _, out, _ := run("check", name, "-o", "json"); strings.Contains(out, string(slugs.SyntaxError)) {
		t.Errorf("the encoding is reported:\n%s", out)
	}
	if after, _ := os.ReadFile(name); !bytes.Equal(after, wide) {
		t.Errorf("the file was changed to %q", after)
	}
}

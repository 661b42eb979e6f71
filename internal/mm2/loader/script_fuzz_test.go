package loader

import (
	"bytes"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func FuzzScript(f *testing.F) {
	body := func(value string) string {
		return `{"name": "s", "config": {"connector.class": "MirrorSourceConnector",` + "\n" + `"topics": "` + value + `"}}`
	}
	for _, seed := range []string{
		"curl c/connectors -d '" + body(`'"${T:-x}"''$((N))'`) + "'\n",
		"read a <<< b\ncat > f <<EOF\n" + body("$@ ${A:-${B}} $(a \"$(b)\"\n) `c` \\$") + "\nEOF\ncurl -d @f c/connectors\n",
		"if a; then curl -X PUT c/connectors/s/config -d '" + body("a") + "'; else curl c/connectors -d @- <<-'E'\n" + body("b") + "\n\tE\nfi\n",
		"curl c/connectors -d @- <<EOF\r\n" + body("$(") + "\r\nEOF\r\n",
		"cat <<EOF\nclusters = a, b\na->b.enabled = true\nEOF\ncat <<END",
	} {
		f.Add([]byte("#!/bin/sh\n" + seed))
	}
	f.Fuzz(func(t *testing.T, script []byte) {
		connectors := connectorsAmong(Load([]File{{Name: "s.sh", Bytes: script}}, mm2.Version{}).Items)
		if ClassifyScript(script) == SendingScript && (len(connectors) == 0 || HasOnlyUnreadableConnectors(script, true)) {
			t.Error("the script sends connectors, but none was read")
		}
		if got, want := bytes.Count(WithoutShellCommands(script), []byte("\n")), bytes.Count(script, []byte("\n")); got != want {
			t.Errorf("the extract has %d lines, and the script %d", got, want)
		}
	})
}

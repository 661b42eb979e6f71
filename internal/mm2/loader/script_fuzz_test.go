package loader

import (
	"bytes"
	"strings"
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
		"ssh h \"cat > f <<E\nclusters = a, b\na.bootstrap.servers = $A\nE\"\necho a.b=`c \\`d\\`` >> f\n",
		"kubectl apply -f - <<E\napiVersion: v1\nkind: Job\nrun: |\n  curl c -d '" + strings.ReplaceAll(body("a"), "\n", "") + "'\nE\n",
		"cat <<EOF\nclusters = a, b\na->b.enabled = true\nEOF\ncat <<END",
	} {
		f.Add([]byte("#!/bin/sh\n" + seed))
	}
	f.Fuzz(func(t *testing.T, script []byte) {
		file := File{Name: "s.sh", Bytes: script}
		if e := ParseScript(file.Name, script); e != nil && !e.IsEmpty() {
			Load([]File{file, {Name: "found.sh", Extract: e.OnlySent()}}, mm2.Version{})
		}
		if got, want := bytes.Count(QuotableOf(file).Text, []byte("\n")), bytes.Count(script, []byte("\n")); got != want {
			t.Errorf("the extract has %d lines, and the script %d", got, want)
		}
	})
}

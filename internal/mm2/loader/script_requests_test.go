package loader

import (
	"strings"
	"testing"
)

// outcomeOf says what becomes of a script in a directory.
func outcomeOf(script string) string {
	switch e := ParseScript("s.sh", []byte(script)).OnlySent(); {
	case len(e.unread) > 0:
		return "unread"
	case len(e.documents) > 0:
		return "read"
	}
	return "unrelated"
}

func TestConnectorsOfAScriptInADirectory(t *testing.T) {
	const (
		body   = "{\"name\": \"s\", \"config\": {\n\"connector.class\": \"MirrorSourceConnector\"}}"
		create = "curl -X POST $URL/connectors -d 'BODY'\n"
		other  = "curl -X PUT $URL/connectors/t/config -d 'BODY'\n"
		remove = "curl -X DELETE \"$URL/connectors/s\"\n"
		save   = "cat > s.json <<'EOF'\nBODY\nEOF\n"
		send   = "curl -d @s.json c:8083/connectors\n"
	)
	for want, scripts := range map[string][]string{
		"read": {
			"B='BODY'\ncurl -d \"$B\" c/connectors\n",
			"B=$(cat <<EOF\nBODY\nEOF\n)\necho \"$B\" | curl -d@- c/connectors\n",
			"docker exec c curl --data='BODY' c/connectors\n",
			"if ! " + strings.TrimSpace(create) + "; then exit; fi\nif ! " + strings.TrimSpace(other) + "; then exit; fi\n",
			create,
			remove + create + remove,
			create + other,
			save + "curl --data=@\"./s.json\" c:8083/connectors\n",
			"if [ $1 ]; then\n" + create + other + "else\nexit 1\nfi\n",
			create + "if [ $? != 0 ]; then exit 1; else echo fi; fi\nsleep 1 || { exit 1; }\n" + other,
			"[ $1 ] && " + create,
			"curl -sXPUT --data 'BODY' \\\n  \"$URL/connectors/$NAME/config\" | jq .\n",
			"echo creating; out=$(curl --json 'BODY' c:8083/connectors/)\n",
			"curl -d @- c:8083/connectors <<EOF\nBODY\nEOF\n",
			"cat <<EOF | curl -d @- c:8083/connectors\nBODY\nEOF\n",
			"read a <<< yes\ncurl -d @- c:8083/connectors <<EOF\nBODY\nEOF\n",
			"curl -d @- c:8083/connectors <<\\EOF\nBODY\nEOF\n",
			save + send + "rm s.json\n",
			"cat <<EOF > s.json\nBODY\nEOF\n" + send,
		},
		"unread": {
			"B='BODY'\nB=$(echo \"$B\" | jq .)\ncurl -d \"$B\" c/connectors\n",
			create + "B='BODY'\n",
			"curl -X PUT c:8083/connector-plugins/MirrorSourceConnector/config/validate -d 'BODY'\n",
			"curl -X PATCH c:8083/connectors/s/config -d 'BODY'\n",
			"curl -X POST $URL -d 'BODY'\n",
			"echo " + create,
			"cat <<EOF | sed s/a/b/ | curl -d @- c:8083/connectors\nBODY\nEOF\n",
			"envsubst <<'EOF' | curl -d @- c:8083/connectors\nBODY\nEOF\n",
			save,
			save + "jq -s add base.json s.json | curl -d @- c:8083/connectors\n",
			save + "sed -i s/a/b/ s.json\n" + send,
			save + "sed -i s/a/b/ \"$PWD\"/s.json\n" + send,
			save + strings.Replace(send, "s.json", "s.json.new", 1),
			create + remove + create,
			create + create,
			create + strings.Replace(other, "/t/", "/s/", 1),
			"if [ $1 ]; then\n" + create + "else\n" + other + "fi\n",
			"if [ $1 ]; then " + strings.TrimSpace(create) + "; elif [ $2 ]; then " + other + "fi\n",
			"if [ $1 ]; then\n" + create + "fi\nif [ $2 ]; then\n" + other + "fi\n",
			"case $1 in\na)\n" + create + ";;\nb)\n" + other + ";;\nesac\n",
			"forth() {\n" + create + "}\nback() {\n" + other + "}\n",
			"[ $1 = a ] && " + create + "[ $1 = b ] && " + other,
			strings.TrimSpace(create) + " || " + other,
			create + "curl -X PATCH $URL/connectors/s/config -d '{\"topics\": \"x\"}'\n",
		},
		"unrelated": {remove, ": <<'OLD'\n" + create + "OLD\n", "curl c:8083/connectors/MirrorSourceConnector/status\n"},
	} {
		for _, script := range scripts {
			if got := outcomeOf("#!/bin/sh\n" + strings.ReplaceAll(script, "BODY", body)); got != want {
				t.Errorf("got %s, want %s:\n%s", got, want, script)
			}
		}
	}
}

func TestPlaceholdersOfScripts(t *testing.T) {
	for value, want := range map[string]string{"$((N-1))": "$((N-1))", "__TASKS__": "__TASKS__", "__consumer_offsets": "", "__.*": "", "A__B__": ""} {
		if got := FindPlaceholder(value); got != want {
			t.Errorf("%s: got %q, want %q", value, got, want)
		}
	}
}

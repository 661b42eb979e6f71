package checkcmd

import (
	"encoding/base64"
	"strconv"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
)

const openConnector = `{"connector.class": "` + mirrorClass + `", "source.cluster.alias": "a", `

// expectHidden checks that no output about a file has the word HIDDEN, and that the run fails with the wanted text.
func expectHidden(t *testing.T, name, text, want string) {
	t.Helper()
	testfiles.ChdirWithFiles(t, map[string]string{"d/" + name: text})
	runs := [][]string{{"-v"}, {"--diff"}, {"--effective", "-v"}}
	for _, format := range output.FindingFormats {
		runs = append(runs, []string{"-o", format})
	}
	for _, input := range []string{"d", "d/" + name} {
		for _, flags := range runs {
			if got := outputOf(append([]string{input}, flags...)...); strings.Contains(got, "HIDDEN") {
				t.Fatalf("check %s %s of\n%s\nprints\n%s", input, flags, text, got)
			}
		}
		got := outputOf(input, "-v")
		if !strings.Contains(strings.Join(strings.Fields(got), " "), want) || strings.HasSuffix(got, passed) {
			t.Errorf("check %s of\n%s\nwant a failure with %q, got\n%s", input, text, want, got)
		}
	}
}

func indented(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n    ") + "\n"
}

func TestSyntaxErrorShowsNothingBehindASecretsKey(t *testing.T) {
	for _, separator := range []string{`" "`, `""`, `", "`, `"; "`, ` "`, `" -> "`} {
		connector := openConnector + `"basic.auth.user.info` + separator + `HIDDEN"}`
		expectHidden(t, "c.json", connector, "MM2D-501")
		expectHidden(t, "c.sh", "curl c/connectors -d '"+connector+"'\n", "MM2D-501")
		expectHidden(t, "c.yaml", "kind: ConfigMap\ndata:\n  c: |\n"+indented(connector), "MM2D-501")
	}
}

func TestMalformedLineShowsNoSecret(t *testing.T) {
	for _, arrow := range []string{" -> ", " ->", " => ", "=>", " → "} {
		expectHidden(t, "f", soundConfig+"a.ssl.key.password"+arrow+"HIDDEN.x\n", "An arrow follows a.ssl.key.password, but is no separator")
	}
	expectHidden(t, "f", soundConfig+`"a.ssl.key.password" "HIDDEN"`, "Write it as a properties line: a.ssl.key.password = [removed]")
}

func TestScriptThatCannotBeReadIsNotQuoted(t *testing.T) {
	const (
		python        = "LOGIN = ('admin', 'HIDDEN')\nconfig = \"\"\"\n" + soundConfig + "\"\"\"\n"
		powerShell    = "$login = 'HIDDEN'\n$config = @\"\n" + soundConfig + "\"@\n"
		otherLanguage = "check reads only shell scripts"
	)
	withCR := strings.ReplaceAll("login HIDDEN\ncat > f <<E\n"+soundConfig+"E\n", "\n", "\r")
	expectHidden(t, "deploy.py", python, otherLanguage)
	expectHidden(t, "deploy.ps1", powerShell, otherLanguage)
	expectHidden(t, "post.ps1", "Invoke-RestMethod -Token HIDDEN -Body @{'connector.class' = '"+mirrorClass+"'}\n", otherLanguage)
	expectHidden(t, "deploy", python, "MM2D-528")
	expectHidden(t, "deploy", powerShell, "MM2D-528")
	expectHidden(t, "deploy", withCR, "LF line ends")
	expectHidden(t, "deploy.sh", "#!/bin/sh\r"+withCR, "LF line ends")
}

func TestSecretWithoutItsKindIsNotQuoted(t *testing.T) {
	secret := "apiVersion: v1\ndata:\n  mm2.properties: |\n" + indented(testfiles.MinimalConfig+"a.login = HIDDEN")
	expectHidden(t, "s.yaml", secret, "MM2D-301")
	expectHidden(t, "s.yaml", secret+"kind: Sec", "MM2D-301")
	expectHidden(t, "s.yaml", secret+`  login: "HIDDEN`, "MM2D-501")
	expectHidden(t, "s.yaml", "apiVersion: v1\nitems:\n  - kind: Service\n  -\n"+indented(secret), "MM2D-301")
	expectHidden(t, "s.json", `{"apiVersion": "v1", "data": {"login": "HIDDEN", "class": "MirrorSource`, "MM2D-501")
	expectHidden(t, "s.yaml", strings.Replace(secret, "HIDDEN", "shown", 1)+"kind: ConfigMap\n", "a.login = shown")
}

func TestContentOfACreatedSecretIsNotQuoted(t *testing.T) {
	const (
		create = "kubectl -n k create secret generic m "
		body   = "\n" + testfiles.MinimalConfig + "a.login = HIDDEN\nE\n"
		want   = "they come from a Secret"
	)
	for _, script := range []string{
		create + "--from-file=f=/dev/stdin <<E" + body,
		"cat <<E | envsubst | " + create + "--from-file=f=/dev/stdin" + body,
		"cat > d/f <<E" + body + create + "--from-file=d\n",
		create + `--from-literal=f="$(cat <<E` + body + ")\"\n",
		"docker secret create m - <<E" + body,
	} {
		expectHidden(t, "s.sh", script, want)
		expectHidden(t, "job.yaml", "kind: Job\nspec:\n  run: |\n"+indented(script), want)
	}
	request := "curl c/connectors -d '" + openConnector + `"tasks.max": "four"}'`
	expectHidden(t, "s.sh", create+"--from-literal=login=HIDDEN\n"+request, `"four" is not a 32-bit integer`)
}

func TestEncodedDataOfASecretIsChecked(t *testing.T) {
	encoded := base64.StdEncoding.EncodeToString([]byte(testfiles.MinimalConfig + "a.login = HIDDEN\n"))
	const start = "apiVersion: v1\nkind: Secret\ndata:\n  mm2.properties: "
	expectHidden(t, "s.yaml", start+encoded+"\n", "s.yaml:4:19: error MM2D-301")
	expectHidden(t, "s.yaml", start+"|\n"+indented(encoded[:76]+"\n"+encoded[76:]), "s.yaml:4:19: error MM2D-301")
	expectHidden(t, "s.yaml", start+`"`+encoded, "MM2D-501")
}

func TestInvalidTerraformIsNotQuoted(t *testing.T) {
	const connector = `resource "x" "m" { config = { "connector.class" = "` + mirrorClass + `", "source.cluster.alias" = "a" } }` + "\n"
	for _, value := range []string{`"ab\qHIDDEN"`, `"HIDDEN",`, `"pa${HIDDEN"`, `"HIDDEN" x`, `"HIDDEN`, `"%{HIDDEN}"`} {
		variable := "variable \"login\" {\n  default = " + value + "\n}\n"
		expectHidden(t, "main.tf", variable+connector, "main.tf:2:")
		expectHidden(t, "main.tf", "# {{ generated }}\n"+variable+connector, "MM2D-528")
	}
	for _, value := range []string{`"ab\uHIDDEN"`, `"HIDDEN" x`, `HIDDEN`} {
		expectHidden(t, "main.tf.json", `{"variable": {"login": {"default": `+value+`}}, "resource": `+openConnector+`"a": 1}}`, "Invalid JSON.")
	}
}

func TestLineWithOtherDataIsNotQuoted(t *testing.T) {
	const (
		connector = `{"name": "m", "config": ` + openConnector + `"tasks.max": "four"}}`
		want      = `"four" is not a 32-bit integer`
	)
	expectHidden(t, "main.tf.json", `{"variable": {"login": {"default": "HIDDEN"}}, "resource": {"x": {"m": `+connector+`}}}`, want)
	expectHidden(t, "plan.json", `{"variables": {"login": {"value": "HIDDEN"}}, "planned_values": [`+connector+`]}`, want)
	expectHidden(t, "all.json", `[{"name": "db", "config": {"connector.class": "Jdbc", "login": "HIDDEN"}}, `+connector+`]`, want)
	expectHidden(t, "main.tf", `locals { all = { login = "HIDDEN", m = `+connector+" } }\n", want)
	properties := strconv.Quote(soundConfig + "tasks.max = four\n")
	expectHidden(t, "map.json", `{"kind": "ConfigMap", "data": {"login": "HIDDEN", "mm2.properties": `+properties+`}}`, want)
	expectHidden(t, "alone.json", connector, `1 | {"name": "m", "config"`)
}

func TestRestOfALineThatAScriptHasBegunIsNotRead(t *testing.T) {
	const start = "#!/bin/sh\ncat > f <<E\n" + soundConfig + "E\n"
	for _, beginning := range []string{
		`echo -n 'a.ssl.key.password=' >> f`,
		`echo -en "a.ssl.key.password=" >> f`,
		`echo -e 'a.ssl.key.password=\c' >> f`,
		`printf 'a.ssl.key.password=' >> f`,
		`printf '%s=' a.ssl.key.password | sudo tee -a f`,
		`{ echo; echo -n 'a.ssl.key.password='; } >> f`,
	} {
		for _, rest := range []string{"echo HIDDEN >> f", "cat >> f <<E\nHIDDEN.x=1\nE"} {
			expectHidden(t, "s.sh", start+beginning+"\n"+rest+"\necho 'tasks.max = four' >> f\n", `"four" is not a 32-bit integer`)
		}
	}
	expectHidden(t, "s.sh", start+`printf 'a.ssl.key.password=%s\n' HIDDEN >> f`+"\necho 'tasks.max = four' >> f\n", `"four" is not`)
}

func TestPrivateKeyIsHiddenUnderAnyName(t *testing.T) {
	const broken = soundConfig + "tasks.max = four\n"
	expectHidden(t, "f", broken+"a.ssl.key.pem = HIDDEN\n", "a.ssl.key.pem = [removed]")
	for _, lineBreak := range []string{`\n`, " ", "\n", " \\\n  "} {
		key := strings.Join([]string{"-----BEGIN RSA PRIVATE KEY-----", "HIDDEN", "HIDDEN==", "-----END RSA PRIVATE KEY-----"}, lineBreak)
		expectHidden(t, "f", broken+"a.ssl.identity = "+key+"\n", "a.ssl.identity")
	}
}

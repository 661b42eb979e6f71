package security

import (
	"maps"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/jaas"
)

// addSecretOptions adds the login module options that a KafkaMirrorMaker2 resource takes from Kubernetes Secrets, with
// the values that MirrorMaker 2 would get. The Strimzi operator puts a Secret's content between double quotes without
// escaping it. Up to Strimzi 0.45, the content first passes through a shell script and a properties file, which drop
// trailing line breaks and resolve backslash escapes once more.
func (l loginModule) addSecretOptions() error {
	for _, key := range l.p.keys() {
		option, ok := strings.CutPrefix(key, confdoc.JAASOptionPrefix)
		if !ok {
			continue
		}
		l.p.used[key] = l.p.m[key].Origin
		content := l.p.m[key].Value
		if option == "oauth.ssl.truststore.certificates" { // the operator builds a trust store from these certificates
			l.options[option] = content
			continue
		}
		value := strings.TrimRight(content, "\r\n")
		parsed, err := jaas.Parse("module required " + option + `="` + value + `";`)
		if err != nil || len(parsed) != 1 {
			return l.err("the Secret for "+option+" contains a double quote, a line break or a final backslash, "+
				"which Strimzi does not escape, so MirrorMaker 2 cannot authenticate with it either",
				`write these as \", \n and \\ in the Secret, or choose a value without them`)
		}
		maps.Copy(l.options, parsed[0].Options)
		if value != content {
			l.p.note(jaasKey, "the Secret for "+option+" ends with a line break, which is ignored here; "+
				"with Strimzi 0.46+ the connectors fail on it")
		}
		if l.options[option] != value {
			l.p.note(jaasKey, "backslashes in the Secret for "+option+" are read as escapes, as with Strimzi 0.46+; "+
				"earlier versions do that twice")
		}
	}
	return nil
}

// passwordSecretHint returns the advice to show if the broker rejects a password that comes from a Kubernetes Secret.
// It returns "" if the password has another origin.
func (p props) passwordSecretHint() string {
	for _, r := range SecretReferences(p.m[confdoc.JAASOptionPrefix+"password"]) {
		return "check authentication.username in the resource and the key " + r.Key + " of the Secret " + r.Name +
			", and that the user exists on this cluster"
	}
	return ""
}

package security

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

const (
	jaasKey          = "sasl.jaas.config"
	clientHandlerKey = "sasl.client.callback.handler.class"
)

var mechanisms = map[string]func(l loginModule) (sasl.Mechanism, error){
	"PLAIN":         plainMechanism,
	"SCRAM-SHA-256": scramMechanism("SCRAM-SHA-256"),
	"SCRAM-SHA-512": scramMechanism("SCRAM-SHA-512"),
	"OAUTHBEARER":   oauthMechanism,
	"GSSAPI":        kerberosMechanism,
	"AWS_MSK_IAM":   mskMechanism,
}

// mechanismsByModule maps a login module's simple class name (shaded clients change the package) to the mechanisms that it serves. The PLAIN and SCRAM
// modules are interchangeable.
var mechanismsByModule = map[string][]string{
	"PlainLoginModule":       {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"},
	"ScramLoginModule":       {"SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"},
	"OAuthBearerLoginModule": {"OAUTHBEARER"},
	"Krb5LoginModule":        {"GSSAPI"},
	"IAMLoginModule":         {"AWS_MSK_IAM"},
}

var exampleJAAS = map[string]string{
	"PLAIN":         `org.apache.kafka.common.security.plain.PlainLoginModule required username="…" password="…";`,
	"SCRAM-SHA-256": `org.apache.kafka.common.security.scram.ScramLoginModule required username="…" password="…";`,
	"SCRAM-SHA-512": `org.apache.kafka.common.security.scram.ScramLoginModule required username="…" password="…";`,
	"OAUTHBEARER":   `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="…" clientSecret="…";`,
	"GSSAPI":        `com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="FILE" principal="NAME@REALM";`,
	"AWS_MSK_IAM":   `software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName="…";`,
}

// loginModule is the parsed sasl.jaas.config and the other client properties, from which a mechanism is built.
type loginModule struct {
	p       props
	module  string
	options map[string]string
}

func (l loginModule) err(why, next string) error { return l.p.err(jaasKey, why, next) }

func (l loginModule) credentials() (user string, password secret.Text, err error) {
	for _, k := range []string{clientHandlerKey, handlerKey, "sasl.login.class"} {
		if l.p.get(k) != "" {
			return "", password, l.p.err(k, "fetching credentials with a Java class is not supported", "put the username and password in "+jaasKey+" of a client properties file")
		}
	}
	for _, k := range []string{"username", "password"} {
		if _, ok := l.options[k]; !ok {
			return "", password, l.err("the login module has no "+k, fmt.Sprintf(`use %s required username="…" password="…";`, l.module))
		}
	}
	return l.options["username"], secret.New(l.options["password"]), nil
}

func buildMechanism(p props) (string, sasl.Mechanism, error) {
	name := strings.ToUpper(p.get("sasl.mechanism"))
	said := name
	if name == "" {
		name, said = "GSSAPI", "GSSAPI, Kafka's default"
	}
	build, ok := mechanisms[name]
	if !ok {
		return "", nil, p.err("sasl.mechanism", fmt.Sprintf("%q is not a supported mechanism", name), "use "+supportedMechanisms())
	}
	if p.get(jaasKey) == "" {
		return "", nil, p.err(jaasKey, "it is not set; a JAAS file passed to the JVM is not supported", "set it, for example to "+exampleJAAS[name])
	}
	parsed, err := jaas.Parse(p.m[jaasKey].Value)
	if err != nil {
		next := "use CLASS required KEY=\"VALUE\" …; including the semicolon, for example " + exampleJAAS[name]
		switch {
		case inQuotes(p.get(jaasKey)):
			next = "remove the quotes around the whole value: in a properties file they are part of it"
		case errors.Is(err, jaas.ErrSyntaxBeforeFirstOption):
			next += "; to continue a value on the next line, end this line with a backslash"
		}
		return "", nil, p.err(jaasKey, err.Error(), next)
	}
	if len(parsed) != 1 {
		return "", nil, p.err(jaasKey, fmt.Sprintf("it has %d login modules, but Kafka requires exactly one", len(parsed)), "keep the one for "+name)
	}
	class := simpleName(parsed[0].Class)
	serves, known := mechanismsByModule[class]
	if known && !slices.Contains(serves, name) {
		return "", nil, p.err(jaasKey, fmt.Sprintf("%s is the login module for %s, but sasl.mechanism is %s", class, serves[0], said), "set sasl.mechanism="+serves[0]+", or use "+exampleJAAS[name])
	}
	if !known {
		p.note(jaasKey, "the login module "+class+" is not run; its options are read like those of the standard module for "+name)
	}
	l := loginModule{p: p, module: parsed[0].Class, options: parsed[0].Options}
	if err := l.addSecretOptions(); err != nil {
		return "", nil, err
	}
	for _, option := range unsupportedOptions {
		if v := l.options[option]; v != "" && v != "false" {
			p.note(jaasKey, "the option "+option+" is not supported and is ignored")
		}
	}
	// MSK's IAM listener accepts the same signed request under both mechanisms, and Amazon's handlers read the same options.
	if name == "OAUTHBEARER" && p.get(handlerKey) == amazonHandler {
		name, build = "AWS_MSK_IAM", mskMechanism
		if p.get(clientHandlerKey) == amazonHandler {
			delete(p.m, clientHandlerKey)
		}
	}
	m, err := build(l)
	return name, m, err
}

// simpleName returns a Java class name without its package, which shaded clients change.
func simpleName(class string) string { return class[strings.LastIndexByte(class, '.')+1:] }

// encodingHint returns a warning if sasl.jaas.config seems to contain garbled UTF-8. Like Java, mm2doctor reads properties files as
// ISO-8859-1, so a non-ASCII password fails to authenticate in both.
func (p props) encodingHint() string {
	var raw []byte
	for _, r := range p.m[jaasKey].Value {
		if r > 0xff {
			return ""
		}
		raw = append(raw, byte(r))
	}
	if !utf8.Valid(raw) || len(raw) == utf8.RuneCount(raw) {
		return ""
	}
	return jaasKey + ` contains non-ASCII characters, which Java reads as ISO-8859-1 from a properties file: write each as \uXXXX`
}

func supportedMechanisms() string {
	ns := slices.Sorted(maps.Keys(mechanisms))
	return strings.Join(ns, ", ")
}

// IsMalformedLogin reports whether every Kafka client rejects a value of sasl.jaas.config. It is false for a value that is masked,
// or that a config provider completes.
func IsMalformedLogin(value string) bool {
	modules, err := jaas.Parse(value)
	return (err != nil || len(modules) > 1) && strings.Contains(value, "LoginModule") && !strings.Contains(value, "${")
}

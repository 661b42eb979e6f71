// Package security turns Kafka client properties (security.protocol, ssl.*, sasl.*) into TLS and SASL settings.
//
// It reads the key stores and other files that the properties name and fetches tokens, but never connects to a broker. An unsupported
// setting yields an error with the reason and an alternative. Errors never contain secrets.
package security

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/segmentio/kafka-go/sasl"
)

// Property is one client property and its origin (file:line, or empty).
type Property struct{ Key, Value, Origin string }

// ConnectionSettings holds the TLS and SASL configuration of a connection. Each is nil if the security protocol does not use it.
type ConnectionSettings struct {
	Protocol        string // PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
	TLS             *tls.Config
	SASL            sasl.Mechanism
	MechanismName   string            // empty without SASL
	Origins         map[string]string // file:line of each property that was used
	AuthFailureHint string            // likely cause if the broker rejects the password; usually empty
	Notes           []string          // settings whose effect in mm2doctor differs from a Java client's, each with its origin
	principal       string
}

type PropertyError struct{ Key, Origin, Cause, Fix string }

func (e *PropertyError) Error() string {
	s := ""
	if e.Origin != "" {
		s = e.Origin + ": "
	}
	return s + e.Key + ": " + e.Cause + "; " + e.Fix
}

// CauseAndFix returns the description and the suggested fix separately, for callers that format their own message.
func (e *PropertyError) CauseAndFix() (why, next string) {
	alone := *e
	alone.Fix = ""
	return strings.TrimSuffix(alone.Error(), "; "), e.Fix
}

// CredentialOptions holds the command-line options that say where credentials and secrets may be read from.
type CredentialOptions struct {
	AWSCredentials        string              // env, web-identity, container or profile:NAME; if empty, the login module's options apply
	ResolveProviders      bool                // resolve config provider placeholders on this host
	SecretsDir            string              // directory of mounted Kubernetes secrets, as DIR/NAME/KEY
	AllowInstanceMetadata bool                // permit fetching AWS credentials from the EC2 instance metadata service
	Getenv                func(string) string // default: os.Getenv
	// ReadSecret returns the data of a Kubernetes Secret by key. An empty namespace means the namespace of the
	// KafkaMirrorMaker2 resource. The function caches for a short time, so that it may be called before every login.
	// SecretsDir takes precedence.
	ReadSecret func(namespace, name string) (map[string][]byte, error)

	inputs *inputLog // set by a Renewer
}

// CanReadSecrets reports whether references to Kubernetes Secrets can be resolved.
func (c CredentialOptions) CanReadSecrets() bool { return c.SecretsDir != "" || c.ReadSecret != nil }

func (c CredentialOptions) env(name string) string {
	if c.Getenv != nil {
		return c.Getenv(name)
	}
	return os.Getenv(name)
}

// ParseConnectionSettings reads one client's TLS and SASL properties. As in Java, the last of duplicate keys wins. Keys unrelated to security are
// ignored. The error is a *PropertyError.
func ParseConnectionSettings(entries []Property, given CredentialOptions) (ConnectionSettings, error) {
	p := props{m: map[string]Property{}, used: map[string]string{}, options: given}
	for _, e := range entries {
		k := strings.TrimSpace(e.Key)
		if isSecurityKey(k) {
			p.m[k] = e
		}
	}
	s := ConnectionSettings{Protocol: "PLAINTEXT", Origins: p.used}
	p.notes = &s.Notes
	if e, ok := p.m["security.protocol"]; ok {
		e, err := p.resolveEntry(e)
		if err != nil {
			return ConnectionSettings{}, err
		}
		p.m["security.protocol"] = e
	}
	if v := p.get("security.protocol"); v != "" {
		s.Protocol = strings.ToUpper(v)
	}
	var useTLS, useSASL bool
	switch s.Protocol {
	case "PLAINTEXT":
	case "SSL":
		useTLS = true
	case "SASL_PLAINTEXT":
		useSASL = true
	case "SASL_SSL":
		useTLS, useSASL = true, true
	default:
		return ConnectionSettings{}, p.err("security.protocol", fmt.Sprintf("%q is not a Kafka security protocol", s.Protocol), "use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}
	passwordHint := p.passwordSecretHint() // before the Secret's name is replaced by its content
	if err := p.resolvePlaceholders(useTLS, useSASL); err != nil {
		return ConnectionSettings{}, err
	}
	p.watchNamedFiles()
	var err error
	if useTLS {
		if s.TLS, err = tlsConfig(p); err != nil {
			return ConnectionSettings{}, err
		}
		p.noteIgnored("ssl.")
	}
	if useSASL {
		if s.MechanismName, s.SASL, err = buildMechanism(p); err != nil {
			return ConnectionSettings{}, err
		}
		p.noteIgnored("sasl.")
		s.principal, s.AuthFailureHint = p.derivePrincipal(), cmp.Or(passwordHint, p.encodingHint())
	}
	if useTLS || useSASL {
		p.noteIgnored("security.")
	}
	return s, nil
}

func isSecurityKey(key string) bool {
	return strings.HasPrefix(key, "security.") || strings.HasPrefix(key, "ssl.") || strings.HasPrefix(key, "sasl.")
}

// props looks up client properties and records which ones were used.
type props struct {
	m       map[string]Property
	used    map[string]string
	options CredentialOptions
	notes   *[]string // nil if nobody shows them
}

func (p props) get(key string) string {
	e, ok := p.m[key]
	if !ok {
		return ""
	}
	p.used[key] = e.Origin
	return strings.TrimSpace(e.Value)
}

func (p props) has(key string) bool {
	_, ok := p.m[key]
	return ok
}

// err returns a *PropertyError for key, with the file and line of that property, or of security.protocol if key is not set.
func (p props) err(key, why, next string) error {
	return &PropertyError{Key: key, Origin: cmp.Or(p.m[key].Origin, p.m["security.protocol"].Origin), Cause: why, Fix: next}
}

// resolvePlaceholders replaces config provider placeholders in the ssl.* and sasl.* properties that the protocol uses.
func (p props) resolvePlaceholders(useTLS, useSASL bool) error {
	for _, k := range p.keys() {
		if strings.HasPrefix(k, "ssl.") && useTLS || strings.HasPrefix(k, "sasl.") && useSASL {
			e, err := p.resolveEntry(p.m[k])
			if err != nil {
				return err
			}
			p.m[k] = e
		}
	}
	return nil
}

func (p props) keys() []string {
	return slices.Sorted(maps.Keys(p.m))
}

package security

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// placeholderPattern matches a config provider placeholder: ${provider:path:key} or ${provider:key} (KIP-297).
var placeholderPattern = lazy.MustCompile(`\$\{([^}]*?):(([^}]*?):)?([^}]*?)\}`)

// secretProviders are the usual names of Strimzi's KubernetesSecretConfigProvider. From Strimzi 1.1 on, the operator itself writes
// passwords, keys and CAs into the connectors as ${strimzisecrets:NAMESPACE/NAME:KEY}.
var secretProviders = []string{"secret", "secrets", "strimzisecrets"}

// providerOf returns a local implementation of a config provider, or nil. Provider names in config.providers are arbitrary (file,
// fileProvider, strimzienv, ...), so the type is guessed from the name. ofSecrets is true for Kubernetes secrets.
func providerOf(name, path string) (read func(c CredentialOptions, path, key string) (string, error), ofSecrets bool) {
	switch name = strings.ToLower(name); {
	case strings.Contains(name, "file"):
		return fromFile, false
	case strings.Contains(name, "dir"):
		return fromDirectory, false
	case strings.Contains(name, "env"):
		return fromEnv, false
	case !slices.Contains(secretProviders, name):
		return nil, false
	case strings.HasPrefix(path, "/"): // a file path, not a Kubernetes namespace
		return fromFile, false
	}
	return fromSecret, true
}

// resolveEntry replaces the config provider placeholders in e. It fails unless --resolve-secrets or --secrets-dir permits that.
func (p props) resolveEntry(e Property) (Property, error) {
	found := placeholderPattern.FindAllStringSubmatchIndex(e.Value, -1)
	if len(found) == 0 {
		return e, nil
	}
	var out strings.Builder
	from := 0
	for _, m := range found {
		part := func(i int) string {
			if m[i] < 0 {
				return ""
			}
			return e.Value[m[i]:m[i+1]]
		}
		whole, name := part(0), part(2)
		read, ofSecrets := providerOf(name, part(6))
		switch {
		case read == nil:
			return e, p.err(e.Key, "the value contains "+whole+", but the config provider "+name+" cannot be resolved here", clientFileHint)
		case ofSecrets && !p.options.CanReadSecrets():
			return e, p.err(e.Key, "the value contains "+whole+", which refers to a Kubernetes secret", "mount or copy the secret to DIR/NAME/KEY and add --secrets-dir DIR")
		case !ofSecrets && !p.options.ResolveProviders:
			return e, p.err(e.Key, fmt.Sprintf("the value contains the config provider placeholder %s, which the Kafka Connect worker resolves", whole),
				"add --resolve-secrets to resolve it on this host, or "+clientFileHint)
		}
		location, key := part(6), part(8)
		v, err := p.options.inputs.record(func() (string, error) { return read(p.options, location, key) })
		if err != nil {
			return e, p.err(e.Key, whole+" cannot be resolved: "+err.Error(), "correct it, run where MirrorMaker 2 runs, or "+clientFileHint)
		}
		out.WriteString(e.Value[from:m[0]])
		out.WriteString(v)
		from = m[1]
	}
	e.Value = out.String() + e.Value[from:]
	return e, nil
}

// ResolvePlaceholders returns the value of any setting, such as bootstrap.servers, with config provider placeholders resolved. The error is a *PropertyError.
func (c CredentialOptions) ResolvePlaceholders(e Property) (string, error) {
	e, err := props{m: map[string]Property{e.Key: e}, options: c}.resolveEntry(e)
	return e.Value, err
}

const clientFileHint = "put the resolved value in a separate client properties file and pass it with --source-config or --target-config"

// fromFile implements Kafka's FileConfigProvider: it reads one key of a properties file.
func fromFile(_ CredentialOptions, path, key string) (string, error) {
	b, err := limit.Credentials.ReadFile(path)
	if err != nil {
		return "", err
	}
	doc, _ := confdoc.ParseProperties(path, b)
	for _, e := range doc.EffectiveEntries() {
		if e.Key == key {
			return e.Value, nil
		}
	}
	return "", fmt.Errorf("%s has no key %s", path, key)
}

func fromEnv(c CredentialOptions, _, name string) (string, error) {
	if v := c.env(name); v != "" {
		return v, nil
	}
	return "", fmt.Errorf("%s is not set in this environment", name)
}

// fromDirectory implements Kafka's DirectoryConfigProvider: it returns a whole file, including any trailing newline.
func fromDirectory(_ CredentialOptions, dir, file string) (string, error) {
	if file != filepath.Base(file) {
		return "", fmt.Errorf("%s is not a file name", file)
	}
	b, err := limit.Credentials.ReadFile(filepath.Join(dir, file))
	return string(b), err
}

// SecretReference identifies one key of a Kubernetes Secret. An empty Namespace means the namespace of the
// KafkaMirrorMaker2 resource.
type SecretReference struct{ Namespace, Name, Key string }

// SecretReferences returns the Secrets that the security settings among entries refer to.
func SecretReferences(entries ...Property) (references []SecretReference) {
	for _, e := range entries {
		for _, m := range placeholderPattern.FindAllStringSubmatch(e.Value, -1) {
			if _, ofSecrets := providerOf(m[1], m[3]); ofSecrets && isSecurityKey(e.Key) {
				namespace, name := path.Split(m[3])
				references = append(references, SecretReference{strings.TrimSuffix(namespace, "/"), name, m[4]})
			}
		}
	}
	return references
}

// CheckSecret returns why a reference cannot be resolved, or nil.
func (c CredentialOptions) CheckSecret(r SecretReference) error {
	_, err := fromSecret(c, path.Join(r.Namespace, r.Name), r.Key)
	return err
}

// fromSecret reads a key of the Kubernetes Secret [NAMESPACE/]NAME. A glob key concatenates the values of all matching keys.
func fromSecret(c CredentialOptions, secret, key string) (string, error) {
	namespace, name := path.Split(secret)
	if name == "" || name == ".." || strings.ContainsRune(key, '/') {
		return "", fmt.Errorf("it does not specify a secret and a key")
	}
	if c.SecretsDir != "" {
		return fromMountedSecret(filepath.Join(c.SecretsDir, name, key))
	}
	data, err := c.ReadSecret(strings.TrimSuffix(namespace, "/"), name)
	if err != nil {
		return "", err
	}
	keys := slices.Sorted(maps.Keys(data))
	var out []string
	for _, k := range keys {
		if matches, _ := path.Match(key, k); matches {
			out = append(out, string(data[k]))
		}
	}
	if len(out) == 0 {
		return "", fmt.Errorf("the Secret %s has no key %s; its keys are: %s", name, key, strings.Join(keys, ", "))
	}
	return strings.Join(out, "\n"), nil
}

func fromMountedSecret(pattern string) (string, error) {
	files, err := filepath.Glob(pattern)
	if err != nil {
		return "", err
	}
	slices.Sort(files)
	var out []string
	for _, f := range files {
		b, err := limit.Credentials.ReadFile(f)
		if err != nil {
			return "", err
		}
		out = append(out, string(b))
	}
	if len(out) == 0 {
		return "", fmt.Errorf("file %s does not exist", pattern)
	}
	return strings.Join(out, "\n"), nil
}

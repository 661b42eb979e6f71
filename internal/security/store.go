package security

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security/keystore"
)

// store gives access to the ssl.truststore.* or ssl.keystore.* properties.
type store struct {
	p      props
	name   string
	inline []string // keys of the properties that hold inline PEM text
}

func (s store) propertyKey(end string) string { return s.name + "." + end }

// password returns a password from the client properties. end is the last part of the property's name: "password"
// selects ssl.keystore.password or ssl.truststore.password. As a special case, "key" selects ssl.key.password.
func (s store) password(end string) keystore.Password {
	k := "ssl.key.password"
	if end != "key" {
		k = s.propertyKey(end)
	}
	if !s.p.has(k) {
		return keystore.Password{}
	}
	return keystore.Password{Text: secret.New(s.p.get(k)), Set: true}
}

// content returns the store's bytes and the key of the property that supplied them. key is empty if no store is configured.
func (s store) content() (key string, data []byte, err error) {
	loc := s.propertyKey("location")
	file := s.p.get(loc)
	for _, k := range s.inline {
		v := s.p.get(k)
		if v == "" {
			continue
		}
		if file != "" {
			return k, nil, s.p.err(k, "it is set together with "+loc+", but Kafka accepts only one of them", "remove one")
		}
		key = cmp.Or(key, k)
		data = append(append(data, v...), '\n')
	}
	if file == "" {
		return key, data, s.checkType(key, data)
	}
	if data, err = s.p.readFile(loc, file); err != nil {
		return loc, nil, err
	}
	return loc, data, s.checkType(loc, data)
}

// readFile reads a file that the property key names.
func (p props) readFile(key, file string) ([]byte, error) {
	data, err := limit.Credentials.ReadFile(file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, p.err(key, "file "+file+" does not exist on this host", missingFileHint(file))
	case errors.Is(err, fs.ErrPermission):
		return nil, p.err(key, "this user has no permission to read "+file, "run as the MirrorMaker 2 user, or give this user read access")
	case err != nil:
		return nil, p.err(key, "the file cannot be read: "+err.Error(), "check the path on this host")
	}
	return data, nil
}

// podDirectories are where Kubernetes and Strimzi put files in a pod: additional volumes, service account tokens, generated stores.
var podDirectories = []string{"/mnt/", "/opt/kafka/external-configuration/", "/var/run/secrets/", "/tmp/kafka/"}

func missingFileHint(path string) string {
	switch {
	case inQuotes(path):
		return "remove the quotes: in a properties file they are part of the value"
	case len(path) > 2 && path[1] == ':' && path[2] != '/' && path[2] != '\\':
		return `use / or \\ between directories: in a properties file a single backslash is dropped`
	case strings.HasPrefix(path, "~"), strings.HasPrefix(path, "$"):
		return "use the full path: no shell processes it, so " + path[:1] + " is not expanded"
	case !filepath.IsAbs(path):
		return "use the full path: a relative path is resolved from the current working directory"
	case slices.ContainsFunc(podDirectories, func(dir string) bool { return strings.HasPrefix(path, dir) }):
		return "if this is a path inside the MirrorMaker 2 pod, copy the file to this host and name the copy in a client properties file " +
			"(--source-config, --target-config); otherwise correct the path"
	}
	return "copy it here from the MirrorMaker 2 host, or correct the path"
}

func inQuotes(s string) bool {
	return len(s) > 1 && (s[0] == '"' || s[0] == '\'') && s[len(s)-1] == s[0]
}

// checkType verifies that the configured store type matches the content. As in Java, JKS and PKCS12 are interchangeable.
func (s store) checkType(key string, data []byte) error {
	if key == "" {
		return nil
	}
	typ := s.propertyKey("type")
	stated, is := strings.ToUpper(s.p.get(typ)), keystore.DetectFormat(data)
	switch {
	case stated == "PEM" && (is == keystore.JKS || is == keystore.JCEKS || is == keystore.PKCS12):
		return s.p.err(key, "it contains a store of type "+string(is)+", but "+typ+" is PEM", "set "+typ+"="+string(is))
	case stated == "PEM":
		return nil
	case stated != "" && stated != "JKS" && stated != "PKCS12" && stated != "JCEKS":
		return s.p.err(typ, "a store of type "+stated+" can only be read by a Java provider",
			"convert it (keytool -importkeystore -deststoretype PKCS12) and set "+typ+"=PKCS12")
	case is == keystore.PEM:
		return s.p.err(key, "it contains PEM, but "+typ+" is not PEM, so Kafka would read it as "+cmp.Or(stated, "JKS"), "set "+typ+"=PEM")
	}
	return nil
}

func (s store) isPEM() bool { return strings.EqualFold(s.p.get(s.propertyKey("type")), "PEM") }

// loadTruststore sets cfg.RootCAs from the trust store. Without a trust store, the system roots apply.
func loadTruststore(p props, cfg *tls.Config) error {
	s := store{p: p, name: "ssl.truststore", inline: []string{"ssl.truststore.certificates"}}
	key, data, err := s.content()
	if err != nil || key == "" {
		return err
	}
	var certs []*x509.Certificate
	if s.isPEM() {
		certs, err = keystore.TrustedCertificatesFromPEM(data)
	} else {
		certs, err = keystore.TrustedCertificates(data, s.password("password"))
	}
	if err != nil {
		return s.explainLoadError(key, err)
	}
	cfg.RootCAs = x509.NewCertPool()
	for _, c := range certs {
		cfg.RootCAs.AddCert(c)
	}
	return nil
}

func loadKeystore(p props, cfg *tls.Config) error {
	s := store{p: p, name: "ssl.keystore", inline: []string{"ssl.keystore.key", "ssl.keystore.certificate.chain"}}
	key, data, err := s.content()
	if err != nil || key == "" {
		return err
	}
	pairs := make([]tls.Certificate, 1)
	if s.isPEM() {
		pairs[0], err = keystore.ClientCertificateFromPEM(data, s.password("key"))
	} else {
		pairs, err = keystore.ClientCertificates(data, s.password("password"), s.password("key"))
	}
	if err != nil {
		return s.explainLoadError(key, err)
	}
	if len(pairs) > 1 {
		p.note(key, "the store has several private keys; the first from a CA that the broker accepts is used, but Java may choose another")
	}
	cfg.Certificates = pairs
	// As in Java, send the first certificate that comes from a CA that the broker accepts. If there is none, send the
	// first certificate anyway, so that the broker's rejection gives the reason.
	cfg.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		fitting := slices.IndexFunc(pairs, func(c tls.Certificate) bool { return request.SupportsCertificate(&c) == nil })
		return &pairs[max(fitting, 0)], nil
	}
	return nil
}

func (s store) explainLoadError(key string, err error) error {
	password := s.propertyKey("password")
	switch {
	case errors.Is(err, keystore.ErrWrongStorePassword) && inQuotes(s.p.get(password)):
		return s.p.err(password, "it is not the password of "+s.displayName(key), "remove the quotes: in a properties file they are part of the value")
	case errors.Is(err, keystore.ErrWrongStorePassword):
		return s.p.err(password, "it is not the password of "+s.displayName(key), "correct it; test a password with keytool -list -keystore FILE")
	case errors.Is(err, keystore.ErrNeedsStorePassword):
		return s.p.err(password, "it is not set, and "+s.displayName(key)+" is a PKCS#12 store with encrypted certificates, which Java cannot see without the password", "set "+password)
	case errors.Is(err, keystore.ErrWrongKeyPassword):
		next := "set it to the key's password"
		if !s.isPEM() {
			next += "; in a PKCS12 store that is usually the store password (" + password + ")"
		}
		if !s.p.has("ssl.key.password") {
			return s.p.err("ssl.key.password", "it is not set, and the key in "+s.displayName(key)+" has a different password than the store", next)
		}
		return s.p.err("ssl.key.password", "it does not decrypt the private key in "+s.displayName(key), next)
	case errors.Is(err, keystore.ErrNeedsKeyPassword):
		return s.p.err("ssl.key.password", "it is not set, and the private key in "+s.displayName(key)+" is encrypted", "set it to the key's password")
	case errors.Is(err, keystore.ErrNoTrustedCertificate):
		return s.p.err(key, err.Error(), "import the CA with keytool -importcert; openssl pkcs12 does not mark a certificate as trusted")
	case errors.Is(err, keystore.ErrNoCertificate):
		if s.name == "ssl.truststore" {
			return s.p.err(key, "it contains no PEM certificate", "provide the CA certificate as -----BEGIN CERTIFICATE-----")
		}
		return s.p.err(key, "it contains no certificate", "put the client's certificate chain in the file, or in ssl.keystore.certificate.chain")
	case errors.Is(err, keystore.ErrNoKey) && s.isPEM():
		return s.p.err(key, err.Error(), "put -----BEGIN PRIVATE KEY----- in the file, or in ssl.keystore.key")
	case errors.Is(err, keystore.ErrNoKey):
		return s.p.err(key, err.Error(), "specify the store that contains the client's own key; a store with only CA certificates belongs in ssl.truststore.location")
	case errors.Is(err, keystore.ErrKeyMismatch):
		return s.p.err(key, err.Error(), "provide the certificate that was issued for this key")
	case errors.Is(err, keystore.ErrKeyType):
		return s.p.err(key, err.Error(), "create another key (keytool -genkeypair -keyalg RSA) and have a certificate issued for it")
	case errors.Is(err, keystore.ErrBareCertificate):
		return s.p.err(key, err.Error(), "convert it (openssl x509 -inform DER -in FILE -out NEW) and set "+s.propertyKey("type")+"=PEM")
	case errors.Is(err, keystore.ErrUnreadableCertificate) && s.isPEM():
		return s.p.err(key, err.Error(), "use a copy without that certificate")
	case errors.Is(err, keystore.ErrUnreadableCertificate):
		return s.p.err(key, err.Error(), "use a copy without that certificate: keytool -delete -alias ALIAS -keystore COPY")
	case errors.Is(err, keystore.ErrCorrupt):
		return s.p.err(key, err.Error(), "copy the file again, in binary mode")
	}
	var un *keystore.UnsupportedError
	if errors.As(err, &un) && s.isPEM() {
		return s.p.err(key, err.Error(), "convert the key to PKCS#8: openssl pkcs8 -topk8 -v2 aes-256-cbc -in KEY -out NEWKEY")
	}
	return s.p.err(key, err.Error(), "convert the store: keytool -importkeystore -srckeystore FILE -destkeystore NEW -deststoretype PKCS12")
}

func (s store) displayName(key string) string {
	if v := s.p.get(key); strings.HasSuffix(key, ".location") {
		return v
	}
	return key
}

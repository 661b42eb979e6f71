package security

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"strings"
)

func tlsConfig(p props) (*tls.Config, error) {
	if v := p.get("ssl.engine.factory.class"); v != "" {
		return nil, p.err("ssl.engine.factory.class", "TLS through a Java class is not supported", "specify the stores directly in ssl.truststore.location and ssl.keystore.location")
	}
	cfg := &tls.Config{MinVersion: tls.VersionTLS12}
	if err := setTLSVersions(p, cfg); err != nil {
		return nil, err
	}
	if err := loadTruststore(p, cfg); err != nil {
		return nil, err
	}
	if err := loadKeystore(p, cfg); err != nil {
		return nil, err
	}
	const alg = "ssl.endpoint.identification.algorithm"
	v := p.get(alg)
	switch {
	case !p.has(alg), strings.EqualFold(v, "https"):
	case v == "":
		skipHostnameCheck(cfg)
	default:
		return nil, p.err(alg, "the value is neither https nor empty", "set it to https, or leave it empty to accept any name in the certificate")
	}
	return cfg, nil
}

// skipHostnameCheck verifies the certificate chain but not the host name, as Kafka does if ssl.endpoint.identification.algorithm is empty.
func skipHostnameCheck(cfg *tls.Config) {
	roots := cfg.RootCAs
	cfg.InsecureSkipVerify = true // VerifyConnection below verifies the chain instead
	cfg.VerifyConnection = func(cs tls.ConnectionState) error {
		if len(cs.PeerCertificates) == 0 {
			return errors.New("tls: the broker presented no certificate")
		}
		between := x509.NewCertPool()
		for _, c := range cs.PeerCertificates[1:] {
			between.AddCert(c)
		}
		_, err := cs.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
		if err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: cs.PeerCertificates, Err: err}
		}
		return nil
	}
}

var tlsVersions = map[string]uint16{
	"TLSv1":   tls.VersionTLS10,
	"TLSv1.1": tls.VersionTLS11,
	"TLSv1.2": tls.VersionTLS12,
	"TLSv1.3": tls.VersionTLS13,
}

func setTLSVersions(p props, cfg *tls.Config) error {
	const key = "ssl.enabled.protocols"
	v := p.get(key)
	if v == "" {
		return nil
	}
	lo, hi := uint16(0xffff), uint16(0)
	for name := range strings.SplitSeq(v, ",") {
		n, ok := tlsVersions[strings.TrimSpace(name)]
		if !ok {
			return p.err(key, "it contains an unsupported protocol: "+strings.TrimSpace(name), "use TLSv1.2 and TLSv1.3")
		}
		lo, hi = min(lo, n), max(hi, n)
	}
	cfg.MinVersion, cfg.MaxVersion = lo, hi
	return nil
}

// TLSConfigFromProperties builds a TLS configuration from the ssl.* properties alone, for non-Kafka clients such as HTTPS. The error is a *PropertyError.
func TLSConfigFromProperties(entries []Property, given CredentialOptions) (*tls.Config, error) {
	p := props{m: map[string]Property{}, used: map[string]string{}, options: given}
	for _, e := range entries {
		if k := strings.TrimSpace(e.Key); strings.HasPrefix(k, "ssl.") {
			p.m[k] = e
		}
	}
	if err := p.resolvePlaceholders(true, false); err != nil {
		return nil, err
	}
	return tlsConfig(p)
}

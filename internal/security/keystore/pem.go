package keystore

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// pemBlock matches a PEM block with arbitrary whitespace, because PEM in a property value is often on one line.
var pemBlock = lazy.MustCompile(`-----BEGIN ([A-Z0-9 ]+)-----([^-]*(?:-[^-]+)*?)-----END [A-Z0-9 ]+-----`)

// oldEncryption is the PEM header that marks a key in OpenSSL's legacy encrypted format.
const oldEncryption = "DEK-Info"

func parsePEMBlocks(text []byte) []*pem.Block {
	var out []*pem.Block
	for _, m := range pemBlock.FindAllSubmatch(text, -1) {
		body := m[2]
		b := &pem.Block{Type: string(m[1])}
		if bytes.Contains(body, []byte("ENCRYPTED")) {
			b.Type = "ENCRYPTED " + b.Type
			b.Headers = map[string]string{oldEncryption: ""}
			out = append(out, b)
			continue
		}
		raw, err := base64.StdEncoding.DecodeString(string(bytes.Join(bytes.Fields(body), nil)))
		if err != nil {
			continue
		}
		b.Bytes = raw
		out = append(out, b)
	}
	return out
}

func TrustedCertificatesFromPEM(text []byte) ([]*x509.Certificate, error) {
	var out []*x509.Certificate
	for _, b := range parsePEMBlocks(text) {
		if b.Type != "CERTIFICATE" && b.Type != "TRUSTED CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrUnreadableCertificate, err)
		}
		out = append(out, c)
	}
	if len(out) == 0 {
		return nil, ErrNoCertificate
	}
	return out, nil
}

func ClientCertificateFromPEM(text []byte, password Password) (tls.Certificate, error) {
	var chain [][]byte
	var key *pem.Block
	for _, b := range parsePEMBlocks(text) {
		switch {
		case b.Type == "CERTIFICATE":
			chain = append(chain, b.Bytes)
		case strings.HasSuffix(b.Type, "PRIVATE KEY"):
			key = b
		}
	}
	switch {
	case key == nil:
		return tls.Certificate{}, ErrNoKey
	case len(chain) == 0:
		return tls.Certificate{}, ErrNoCertificate
	}
	private, err := parsePrivateKey(key, password)
	if err != nil {
		return tls.Certificate{}, err
	}
	return BuildCertificateChain(private, chain)
}

// PrivateKeyFromPEM returns the first private key in text.
func PrivateKeyFromPEM(text []byte, password Password) (crypto.PrivateKey, error) {
	for _, b := range parsePEMBlocks(text) {
		if strings.HasSuffix(b.Type, "PRIVATE KEY") {
			return parsePrivateKey(b, password)
		}
	}
	return nil, ErrNoKey
}

func parsePrivateKey(b *pem.Block, password Password) (crypto.PrivateKey, error) {
	if _, old := b.Headers[oldEncryption]; old {
		return nil, &UnsupportedError{"a private key in OpenSSL's legacy encrypted format"}
	}
	var key crypto.PrivateKey
	var err error
	switch b.Type {
	case "PRIVATE KEY":
		key, err = x509.ParsePKCS8PrivateKey(b.Bytes)
	case "RSA PRIVATE KEY":
		key, err = x509.ParsePKCS1PrivateKey(b.Bytes)
	case "EC PRIVATE KEY":
		key, err = x509.ParseECPrivateKey(b.Bytes)
	case "ENCRYPTED PRIVATE KEY":
		if !password.Set {
			return nil, ErrNeedsKeyPassword
		}
		return decryptPKCS8Key(b.Bytes, password.Text.Reveal())
	default:
		return nil, &UnsupportedError{"a " + strings.ToLower(b.Type)}
	}
	if err != nil {
		return nil, ErrKeyType
	}
	return key, nil
}

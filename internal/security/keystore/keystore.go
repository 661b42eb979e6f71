// Package keystore parses certificates and private keys from JKS, PKCS#12 and PEM data.
//
// It works on bytes and passwords only, without files or Kafka properties. As in Java, JKS and PKCS#12 are told apart by content, not by
// the declared type.
package keystore

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Errors for an unusable store. The messages never contain a password or key material.
var (
	ErrWrongStorePassword    = errors.New("the store password is incorrect")
	ErrNeedsStorePassword    = errors.New("its certificates are encrypted, and no password is set")
	ErrWrongKeyPassword      = errors.New("the private key password is incorrect")
	ErrNeedsKeyPassword      = errors.New("its private key is encrypted, and no password is set")
	ErrNoTrustedCertificate  = errors.New("it contains no certificate that Java would trust")
	ErrNoKey                 = errors.New("it contains no private key")
	ErrNoCertificate         = errors.New("it contains no certificate")
	ErrKeyMismatch           = errors.New("the private key does not match the certificate")
	ErrCorrupt               = errors.New("the file is truncated or corrupt")
	ErrBareCertificate       = errors.New("it is a single DER certificate, not a store")
	ErrUnreadableCertificate = errors.New("one of its certificates cannot be parsed")
	ErrKeyType               = errors.New("its private key is not a valid RSA, EC or Ed25519 key; RSASSA-PSS and DSA are not supported")
)

type UnsupportedError struct{ Format string }

func (e *UnsupportedError) Error() string { return e.Format + " is not supported" }

type Format string

const (
	JKS           Format = "JKS"
	JCEKS         Format = "JCEKS"
	PKCS12        Format = "PKCS12"
	PEM           Format = "PEM"
	UnknownFormat Format = ""
)

// DetectFormat detects the format from the first bytes. A PEM header may be anywhere, since text can precede it.
func DetectFormat(data []byte) Format {
	switch {
	case bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}):
		return JKS
	case bytes.HasPrefix(data, []byte{0xce, 0xce, 0xce, 0xce}):
		return JCEKS
	case bytes.Contains(data, []byte("-----BEGIN ")):
		return PEM
	case len(data) > 1 && data[0] == 0x30 && (data[1] >= 0x80 || int(data[1]) == len(data)-2):
		return PKCS12 // assumed for any ASN.1 sequence; the PKCS#12 parser later detects a bare DER certificate
	}
	return UnknownFormat
}

// Password is an optional password. Without one, a store is read without an integrity check, as in Java.
type Password struct {
	Text secret.Text
	Set  bool
}

// TrustedCertificates returns the certificates that a Java client would trust with this JKS or PKCS#12 trust store.
func TrustedCertificates(data []byte, store Password) ([]*x509.Certificate, error) {
	switch k := DetectFormat(data); k {
	case JKS, JCEKS:
		entries, err := readJKS(data, store)
		if err != nil {
			return nil, err
		}
		var out []*x509.Certificate
		for _, e := range entries {
			if len(e.chain) > 0 { // for a key entry, Java trusts only the first certificate
				c, err := x509.ParseCertificate(e.chain[0])
				if err != nil {
					return nil, fmt.Errorf("%w (alias %q): %w", ErrUnreadableCertificate, e.alias, err)
				}
				out = append(out, c)
			}
		}
		if len(out) == 0 {
			return nil, ErrNoTrustedCertificate
		}
		return out, nil
	case PKCS12:
		s, err := readPKCS12(data, store)
		if err != nil {
			return nil, err
		}
		return s.trustedCertificates()
	}
	return nil, notAStoreError(data)
}

// ClientCertificates returns the usable private keys of a JKS or PKCS#12 store with their certificate chains, at least one. The key
// password defaults to the store password.
func ClientCertificates(data []byte, store, key Password) ([]tls.Certificate, error) {
	if !key.Set {
		key = store
	}
	var pairs keyPairs
	switch DetectFormat(data) {
	case JKS:
		entries, err := readJKS(data, store)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if e.key != nil {
				k, err := e.decryptKey(key.Text.Reveal())
				pairs.add(k, err, e.chain)
			}
		}
	case JCEKS:
		return nil, &UnsupportedError{"a private key in a JCEKS store"}
	case PKCS12:
		s, err := readPKCS12(data, store)
		if err != nil {
			return nil, err
		}
		if pairs, err = s.keyPairs(key); err != nil {
			return nil, err
		}
	default:
		return nil, notAStoreError(data)
	}
	if len(pairs.usable) == 0 {
		return nil, cmp.Or(pairs.firstErr, ErrNoKey)
	}
	return pairs.usable, nil
}

// keyPairs collects the keys of a store, so that one unusable key does not hide the others.
type keyPairs struct {
	usable   []tls.Certificate
	firstErr error
}

func (p *keyPairs) add(key crypto.PrivateKey, keyErr error, certificates [][]byte) {
	if keyErr == nil {
		var pair tls.Certificate
		if pair, keyErr = BuildCertificateChain(key, certificates); keyErr == nil {
			p.usable = append(p.usable, pair)
		}
	}
	p.firstErr = cmp.Or(p.firstErr, keyErr)
}

func notAStoreError(data []byte) error {
	if len(data) == 0 {
		return errors.New("the file is empty")
	}
	return &UnsupportedError{"a file that is neither JKS nor PKCS#12"}
}

// BuildCertificateChain builds a tls.Certificate from a key and unordered DER certificates: the key's certificate first, then its issuers.
func BuildCertificateChain(key crypto.PrivateKey, ders [][]byte) (tls.Certificate, error) {
	if len(ders) == 0 {
		return tls.Certificate{}, ErrNoCertificate
	}
	var all []*x509.Certificate
	for _, der := range ders {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return tls.Certificate{}, fmt.Errorf("%w: %w", ErrUnreadableCertificate, err)
		}
		all = append(all, c)
	}
	out := tls.Certificate{PrivateKey: key}
	for _, c := range all {
		if matchesKey(c, key) {
			out.Leaf = c
			break
		}
	}
	if out.Leaf == nil {
		return tls.Certificate{}, ErrKeyMismatch
	}
	for c := out.Leaf; c != nil && len(out.Certificate) <= len(all); c = findIssuer(c, all) {
		out.Certificate = append(out.Certificate, c.Raw)
	}
	return out, nil
}

// findIssuer returns the certificate that signed the given one, or nil if the given one is self-signed or its issuer is missing.
func findIssuer(of *x509.Certificate, among []*x509.Certificate) *x509.Certificate {
	if bytes.Equal(of.RawIssuer, of.RawSubject) {
		return nil
	}
	return lists.FindOrZero(among, func(c *x509.Certificate) bool {
		return bytes.Equal(of.RawIssuer, c.RawSubject) && of.CheckSignatureFrom(c) == nil
	})
}

func matchesKey(leaf *x509.Certificate, key crypto.PrivateKey) bool {
	s, ok := key.(crypto.Signer)
	if !ok {
		return false
	}
	pub, ok := s.Public().(interface{ Equal(crypto.PublicKey) bool })
	return ok && pub.Equal(leaf.PublicKey)
}

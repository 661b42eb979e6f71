package keystore

import (
	"bytes"
	"crypto/x509"
	"errors"
	"slices"
	"strings"
	"testing"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

func commonNames(certs []*x509.Certificate) string {
	var names []string
	for _, c := range certs {
		names = append(names, c.Subject.CommonName)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// TestUnusualStores reads each store of testdata/unusual/make.sh as a trust store and as a key store. Java opens all of them.
func TestUnusualStores(t *testing.T) {
	for _, tt := range []struct {
		file, trusted, keys string
		trustErr, keyErr    error
	}{
		{"negative.jks", "negative one", "", nil, ErrNoKey},
		{"negative.p12", "negative one", "", nil, ErrNoKey},
		{"secret-key.p12", "one", "", nil, ErrNoKey},
		{"two-keys.jks", "one two", "one two", nil, nil},
		{"two-keys.p12", "one two", "one two", nil, nil},
		{"sha384.p12", "one", "one", nil, nil},
		{"sha224.p12", "one", "one", nil, nil},
		{"empty.p12", "one", "one", nil, nil},
		{"ber.p12", "one", "one", nil, nil},
		{"pss.jks", "pss", "", nil, ErrKeyType},
		{"pss.p12", "pss", "", nil, ErrKeyType},
		{"brainpool.jks", "", "", ErrUnreadableCertificate, ErrNoKey},
		{"brainpool.p12", "", "", ErrUnreadableCertificate, ErrUnreadableCertificate},
	} {
		data, password := load(t, "unusual/"+tt.file), right
		if tt.file == "empty.p12" {
			password.Text = secret.New("")
		}
		certs, err := TrustedCertificates(data, password)
		if !errors.Is(err, tt.trustErr) || commonNames(certs) != tt.trusted {
			t.Errorf("%s as trust store: %q, %v", tt.file, commonNames(certs), err)
		}
		pairs, err := ClientCertificates(data, password, none)
		var leaves []*x509.Certificate
		for _, p := range pairs {
			leaves = append(leaves, p.Leaf)
		}
		if !errors.Is(err, tt.keyErr) || commonNames(leaves) != tt.keys {
			t.Errorf("%s as key store: %q, %v", tt.file, commonNames(leaves), err)
		}
		if _, err := TrustedCertificates(data, wrong); !errors.Is(err, ErrWrongStorePassword) {
			t.Errorf("%s with a wrong password: %v", tt.file, err)
		}
		if _, err := TrustedCertificates(data[:len(data)-30], password); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s, truncated: %v", tt.file, err)
		}
	}
}

func TestUnusualPEM(t *testing.T) {
	if certs, err := TrustedCertificatesFromPEM(load(t, "unusual/negative.pem")); err != nil || commonNames(certs) != "negative one" {
		t.Errorf("%q, %v", commonNames(certs), err)
	}
	if _, err := ClientCertificateFromPEM(load(t, "unusual/pss.pem"), none); !errors.Is(err, ErrKeyType) {
		t.Error(err)
	}
}

func TestPBMAC1(t *testing.T) {
	data, err := pkcs12.Modern2026.EncodeTrustStore([]*x509.Certificate{authority(t)}, right.Text.Reveal())
	if err != nil {
		t.Fatal(err)
	}
	if certs, err := TrustedCertificates(data, right); err != nil || commonNames(certs) != "the CA" {
		t.Errorf("%q, %v", commonNames(certs), err)
	}
	if _, err := TrustedCertificates(data, wrong); !errors.Is(err, ErrWrongStorePassword) {
		t.Error(err)
	}
}

// TestMACDetectsAChangedStore: the certificates of plain.p12 are not encrypted, so only the MAC protects them.
func TestMACDetectsAChangedStore(t *testing.T) {
	changed := bytes.ReplaceAll(load(t, "plain.p12"), []byte("the CA"), []byte("any CA"))
	if _, err := TrustedCertificates(changed, right); !errors.Is(err, ErrWrongStorePassword) {
		t.Error(err)
	}
}

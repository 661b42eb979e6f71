package keystore

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

var (
	right = Password{secret.New("store-pass"), true}
	wrong = Password{secret.New("wrong-pass"), true}
	none  = Password{}
)

func load(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func authority(t testing.TB) *x509.Certificate {
	t.Helper()
	b, _ := pem.Decode(load(t, "ca.pem"))
	c, err := x509.ParseCertificate(b.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestTrustedCertificates reads stores written by openssl and by keytool of Java 8, 11 and 17 (testdata/make.sh).
func TestTrustedCertificates(t *testing.T) {
	ca := authority(t)
	for _, tt := range []struct {
		file     string
		password Password
		want     error
	}{
		{"trust8.jks", right, nil}, {"trust11.jks", right, nil}, {"trust17.jks", right, nil},
		{"trust8.p12", right, nil}, {"trust11.p12", right, nil}, {"trust17.p12", right, nil},
		{"key8.jks", right, nil}, {"key17.jks", right, nil}, {"key8.p12", right, nil}, {"key17.p12", right, nil}, {"openssl.p12", right, nil},
		{"trust.jceks", right, nil}, {"umlaut.jks", Password{secret.New("geheim²"), true}, nil},
		{"trust17.jks", none, nil}, {"open.p12", none, nil}, {"open.p12", right, nil}, {"plain.p12", none, nil}, {"plain.p12", right, nil},
		{"trust17.jks", wrong, ErrWrongStorePassword}, {"trust8.p12", wrong, ErrWrongStorePassword}, {"trust17.p12", wrong, ErrWrongStorePassword}, {"trust17.jks", Password{secret.New(""), true}, ErrWrongStorePassword},
		{"trust8.p12", none, ErrNeedsStorePassword}, {"trust17.p12", none, ErrNeedsStorePassword}, {"unmarked.p12", right, ErrNoTrustedCertificate},
	} {
		certs, err := TrustedCertificates(load(t, tt.file), tt.password)
		if !errors.Is(err, tt.want) {
			t.Errorf("%s with %+v: %v, not %v", tt.file, tt.password, err, tt.want)
			continue
		}
		if err == nil && !containsCertificate(certs, ca) {
			t.Errorf("%s: the CA is not among %d certificates", tt.file, len(certs))
		}
	}
}

func containsCertificate(certs []*x509.Certificate, c *x509.Certificate) bool {
	for _, x := range certs {
		if x.Equal(c) {
			return true
		}
	}
	return false
}

func TestClientCertificate(t *testing.T) {
	ca := authority(t)
	keyPass := Password{secret.New("key-pass"), true}
	for _, tt := range []struct {
		file       string
		store, key Password
		name       string
		want       error
	}{
		{"key8.jks", right, keyPass, "client 8 jks", nil}, {"key11.jks", right, keyPass, "client 11 jks", nil}, {"key17.jks", right, keyPass, "client 17 jks", nil},
		{"key17.jks", none, keyPass, "client 17 jks", nil},
		{"key8.p12", right, none, "client 8 pkcs12", nil}, {"key11.p12", right, none, "client 11 pkcs12", nil}, {"key17.p12", right, right, "client 17 pkcs12", nil},
		{"openssl.p12", right, none, "client openssl", nil}, {"openssl-legacy.p12", right, none, "client openssl", nil},
		{"key17.jks", right, none, "", ErrWrongKeyPassword}, {"key17.jks", right, wrong, "", ErrWrongKeyPassword}, {"key17.jks", wrong, keyPass, "", ErrWrongStorePassword},
		{"key17.p12", right, keyPass, "", ErrWrongKeyPassword}, {"key17.p12", wrong, none, "", ErrWrongStorePassword},
		{"trust17.jks", right, none, "", ErrNoKey}, {"trust17.p12", right, none, "", ErrNoKey},
	} {
		pairs, err := ClientCertificates(load(t, tt.file), tt.store, tt.key)
		if !errors.Is(err, tt.want) {
			t.Errorf("%s: %v, not %v", tt.file, err, tt.want)
			continue
		}
		if err != nil {
			continue
		}
		if pair := pairs[0]; len(pairs) != 1 || pair.Leaf.Subject.CommonName != tt.name || pair.PrivateKey == nil || len(pair.Certificate) != 2 || !bytes.Equal(pair.Certificate[1], ca.Raw) {
			t.Errorf("%s: %s with %d certificates", tt.file, pair.Leaf.Subject, len(pair.Certificate))
		}
	}
}

func TestEncryptedPEM(t *testing.T) {
	for _, tt := range []struct {
		file     string
		password Password
		want     string
	}{
		{"key-pbes2.pem", Password{secret.New("key-pass"), true}, ""}, {"key-pbes1.pem", Password{secret.New("key-pass"), true}, ""},
		{"key-pbes2.pem", wrong, ErrWrongKeyPassword.Error()}, {"key-pbes1.pem", wrong, ErrWrongKeyPassword.Error()}, {"key-pbes2.pem", none, ErrNeedsKeyPassword.Error()},
		{"key-md5.pem", Password{secret.New("key-pass"), true}, "encrypted with 1.2.840.113549.1.5.3 is not supported"},
	} {
		pair, err := ClientCertificateFromPEM(load(t, tt.file), tt.password)
		if tt.want == "" && (err != nil || pair.Leaf.Subject.CommonName != "client openssl") || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%s: %v, not %q", tt.file, err, tt.want)
		}
	}
}

func TestDetectStoreFormat(t *testing.T) {
	for file, want := range map[string]Format{"key8.jks": JKS, "trust.jceks": JCEKS, "key8.p12": PKCS12, "open.p12": PKCS12, "ca.pem": PEM, "make.sh": UnknownFormat} {
		if got := DetectFormat(load(t, file)); got != want {
			t.Errorf("%s: %q, not %q", file, got, want)
		}
	}
}

// TestExcessiveIterationCountIsRejected: a corrupt count must be detected before any key derivation.
func TestExcessiveIterationCountIsRejected(t *testing.T) {
	b := load(t, "trust8.p12")
	at := bytes.LastIndex(b, []byte{0x02, 0x03, 0x01, 0x86, 0xa0}) // 100000, the MAC's iteration count
	if at < 0 {
		t.Fatal("other rounds than expected")
	}
	copy(b[at+2:], []byte{0x7f, 0xff, 0xff})
	if _, err := TrustedCertificates(b, right); err == nil || !strings.Contains(err.Error(), "password iterations") {
		t.Error(err)
	}
}

// FuzzStores checks that a corrupt store gives an error. It must not allocate more than the store's size.
func FuzzStores(f *testing.F) {
	files, _ := filepath.Glob("testdata/*.[jpc]*")
	unusual, _ := filepath.Glob("testdata/unusual/*.[jp]*")
	files = append(files, unusual...)
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b, true)
		f.Add(b[:len(b)*2/3], false)
	}
	f.Fuzz(func(t *testing.T, b []byte, set bool) {
		p := Password{secret.New("store-pass"), set}
		if certs, err := TrustedCertificates(b, p); err == nil && len(certs) == 0 {
			t.Error("no certificate and no error")
		}
		if pairs, err := ClientCertificates(b, p, Password{secret.New("key-pass"), true}); err == nil && (pairs[0].Leaf == nil || pairs[0].PrivateKey == nil) {
			t.Error("no key and no error")
		}
		if pair, err := ClientCertificateFromPEM(b, p); err == nil && pair.Leaf == nil {
			t.Error("no key and no error")
		}
	})
}

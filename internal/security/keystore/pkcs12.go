package keystore

import (
	"crypto"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// The pkcs12 library decrypts well, but reads only DER stores with at most one key, one password and two safes. So a store is taken apart
// here, and the library is given one part at a time, in a temporary store of the shape that it accepts.

// The layers of a PKCS#12 file (RFC 7292, section 4): a pfx holds safes, and a safe holds bags, each with a key or a certificate.
type (
	pfx struct {
		Version  int
		AuthSafe contentInfo
		MAC      mac `asn1:"optional"`
	}
	contentInfo struct {
		Type  asn1.ObjectIdentifier
		Value asn1.RawValue
	}
	bag struct {
		ID         asn1.ObjectIdentifier
		Value      asn1.RawValue
		Attributes asn1.RawValue `asn1:"optional"`
	}
	encryptedData struct {
		Version int
		Info    struct {
			Type      asn1.ObjectIdentifier
			Algorithm pkix.AlgorithmIdentifier
			Data      asn1.RawValue
		}
	}
)

var (
	oidData            = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}
	oidEncryptedData   = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 6}
	oidKeyBag          = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 10, 1, 1}
	oidEncryptedKeyBag = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 10, 1, 2}
	oidCertBag         = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 10, 1, 3}
	oidX509            = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 22, 1}
)

// pkcs12Store is a PKCS#12 file split into its safes and private keys, so that each can be decrypted separately.
type pkcs12Store struct {
	password   pkcs12Password
	safes      []contentInfo // the encrypted safes, and the unencrypted ones reduced to their certificates
	keys       []bag         // the private keys of the safes that are not encrypted
	unreadable error         // the error for an undecodable safe; it blames the password unless the MAC has verified it
}

// readPKCS12 checks a store's MAC and takes the store apart. As in Java, there is no check without a password or without a MAC.
func readPKCS12(data []byte, password Password) (*pkcs12Store, error) {
	if _, err := x509.ParseCertificate(data); err == nil {
		return nil, ErrBareCertificate
	}
	var file pfx
	var body []byte
	var safes []contentInfo
	if unmarshalBER(data, &file) != nil || file.Version != 3 || unmarshalBER(file.AuthSafe.Value.Bytes, &body) != nil {
		return nil, ErrCorrupt
	}
	if err := unmarshalBER(body, &safes); err != nil {
		return nil, err
	}
	s := &pkcs12Store{password: encodePassword(password.Text.Reveal()), unreadable: ErrWrongStorePassword}
	for _, safe := range safes {
		if err := s.addSafe(safe); err != nil {
			return nil, err
		}
	}
	if slices.ContainsFunc([]any{file.MAC, s.safes, s.keys}, func(part any) bool { return hasTooManyIterations(encodeDER(part), 0) }) {
		return nil, &UnsupportedError{"a PKCS#12 store with more than 5000000 password iterations (which Java also rejects)"}
	}
	var err error
	switch {
	case !password.Set:
		s.unreadable = ErrNeedsStorePassword
	case len(file.MAC.Digest.Algorithm.Algorithm) > 0:
		s.unreadable = &UnsupportedError{"the encoding of this PKCS#12 store's certificates"}
		s.password, err = file.MAC.verify(body, password.Text.Reveal())
	}
	return s, err
}

func (s *pkcs12Store) addSafe(safe contentInfo) error {
	if safe.Type.Equal(oidEncryptedData) {
		var e encryptedData
		if err := unmarshalBER(safe.Value.Bytes, &e); err != nil {
			return err
		}
		if d := e.Info.Data; d.IsCompound { // an OCTET STRING in parts, under another tag
			e.Info.Data = asn1.RawValue{Class: d.Class, Tag: d.Tag}
			parts := asn1.RawValue{Tag: asn1.TagOctetString, IsCompound: true, Bytes: d.Bytes}
			if err := unmarshalBER(encodeDER(parts), &e.Info.Data.Bytes); err != nil {
				return err
			}
		}
		s.safes = append(s.safes, contentInfo{safe.Type, explicitlyTagged(encodeDER(e))})
		return nil
	}
	var body []byte
	var bags, certificates []bag
	if unmarshalBER(safe.Value.Bytes, &body) != nil || unmarshalBER(body, &bags) != nil {
		return ErrCorrupt
	}
	for _, b := range bags {
		switch {
		case b.ID.Equal(oidCertBag):
			certificates = append(certificates, b)
		case b.ID.Equal(oidKeyBag), b.ID.Equal(oidEncryptedKeyBag):
			s.keys = append(s.keys, b)
		}
	}
	s.safes = append(s.safes, plainSafe(certificates...))
	return nil
}

// trustedCertificates returns the certificates that keytool marked as trusted, or all certificates of a store that has a private key.
func (s *pkcs12Store) trustedCertificates() ([]*x509.Certificate, error) {
	var marked []*x509.Certificate
	allMarked := len(s.keys) == 0
	for i := 0; i < len(s.safes) && allMarked; i++ {
		certs, err := pkcs12.DecodeTrustStore(buildPFX(s.password, s.safes[i]), s.password.text)
		marked, allMarked = append(marked, certs...), err == nil
	}
	if allMarked && len(marked) > 0 {
		return marked, nil
	}
	certs, keys, err := s.decryptSafes()
	if err == nil && (len(certs) == 0 || len(keys)+len(s.keys) == 0) {
		return nil, ErrNoTrustedCertificate
	}
	return certs, err
}

// decryptSafes returns all certificates, and the private keys that were inside encrypted safes.
func (s *pkcs12Store) decryptSafes() (certs []*x509.Certificate, keys []crypto.PrivateKey, err error) {
	dummyKey, _ := x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	for _, safe := range s.safes {
		_, found, err := decodeWithLibrary(s.password, safe, bag{ID: oidKeyBag, Value: explicitlyTagged(dummyKey)})
		if err != nil && strings.Contains(err.Error(), "exactly one key bag") {
			var key crypto.PrivateKey
			key, found, err = decodeWithLibrary(s.password, safe)
			keys = append(keys, key)
		}
		var unknown pkcs12.NotImplementedError
		switch {
		case err == nil:
			certs = append(certs, found...)
		case errors.As(err, &unknown):
			return nil, nil, &UnsupportedError{"this form of PKCS#12 store (" + strings.TrimSuffix(string(unknown), " is not supported") + ")"}
		case strings.HasPrefix(err.Error(), "x509: "):
			return nil, nil, fmt.Errorf("%w: %w", ErrUnreadableCertificate, err)
		case safe.Type.Equal(oidData):
			return nil, nil, ErrCorrupt
		default:
			return nil, nil, s.unreadable
		}
	}
	return certs, keys, nil
}

func (s *pkcs12Store) keyPairs(keyPassword Password) (pairs keyPairs, err error) {
	certs, keys, err := s.decryptSafes()
	if err != nil {
		return pairs, err
	}
	chain := lists.Map(certs, func(c *x509.Certificate) []byte { return c.Raw })
	for _, key := range keys {
		pairs.add(key, nil, chain)
	}
	password := s.password
	if keyPassword.Text.Reveal() != password.text {
		password = encodePassword(keyPassword.Text.Reveal())
	}
	for _, b := range s.keys {
		key, err := decryptKeyBag(b, password)
		pairs.add(key, err, chain)
	}
	return pairs, nil
}

// dummyCertificate is the shortest certificate that Go parses: no names, no key, no signature.
const dummyCertificate = "\x30\x40\x30\x36\x02\x01\x01\x30\x03\x06\x01\x2a\x30\x00\x30\x1e" +
	"\x17\x0d700101000000Z\x17\x0d700101000000Z" +
	"\x30\x00\x30\x08\x30\x03\x06\x01\x2a\x03\x01\x00\x30\x03\x06\x01\x2a\x03\x01\x00"

// decodeWithLibrary has the pkcs12 library decode a safe together with the extra bags, which between them must hold
// exactly one private key. It returns that key and the safe's certificates. The library requires at least one
// certificate, so a dummy certificate is put first.
func decodeWithLibrary(password pkcs12Password, safe contentInfo, extra ...bag) (crypto.PrivateKey, []*x509.Certificate, error) {
	dummy := bag{ID: oidCertBag, Value: explicitlyTagged(encodeDER(contentInfo{oidX509, explicitlyTagged(encodeDER([]byte(dummyCertificate)))}))}
	key, _, certs, err := pkcs12.DecodeChain(buildPFX(password, plainSafe(append(extra, dummy)...), safe), password.text)
	return key, certs, err
}

func decryptKeyBag(b bag, password pkcs12Password) (crypto.PrivateKey, error) {
	key, _, err := decodeWithLibrary(password, plainSafe(b))
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	switch {
	case err == nil:
		return key, nil
	case b.ID.Equal(oidKeyBag), strings.Contains(err.Error(), "error parsing PKCS#8 private key"):
		return nil, ErrKeyType
	case unmarshalBER(b.Value.Bytes, &info) != nil:
		return nil, ErrCorrupt
	case strings.Contains(err.Error(), "not supported"):
		return nil, &UnsupportedError{"a private key encrypted with " + info.Algorithm.Algorithm.String()}
	}
	return nil, ErrWrongKeyPassword
}

func decryptPKCS8Key(encrypted []byte, password string) (crypto.PrivateKey, error) {
	if hasTooManyIterations(encrypted, 0) {
		return nil, &UnsupportedError{"a private key with more than 5000000 password iterations"}
	}
	return decryptKeyBag(bag{ID: oidEncryptedKeyBag, Value: explicitlyTagged(encrypted)}, encodePassword(password))
}

// hasTooManyIterations reports whether any key derivation (a salt followed by an iteration count) exceeds Java's limit,
// PKCS12KeyStore.MAX_ITERATION_COUNT. A corrupt count could otherwise take hours to compute.
func hasTooManyIterations(der []byte, depth int) bool {
	const limit, deepest = 5_000_000, 32
	salt := false
	for len(der) > 0 && depth < deepest {
		var v asn1.RawValue
		rest, err := asn1.Unmarshal(der, &v)
		if err != nil {
			return false
		}
		der = rest
		if salt && v.Tag == asn1.TagInteger {
			var n int64
			if _, err := asn1.Unmarshal(v.FullBytes, &n); err != nil || n > limit {
				return true
			}
		}
		salt = v.Class == asn1.ClassUniversal && v.Tag == asn1.TagOctetString
		if (v.IsCompound || salt) && hasTooManyIterations(v.Bytes, depth+1) {
			return true
		}
	}
	return false
}

func plainSafe(bags ...bag) contentInfo { return dataContent(encodeDER(bags)) }

func dataContent(body []byte) contentInfo {
	return contentInfo{oidData, explicitlyTagged(encodeDER(body))}
}

func explicitlyTagged(inner []byte) asn1.RawValue {
	return asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: 0, IsCompound: true, Bytes: inner}
}

package keystore

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"hash"
	"strings"

	"software.sslmate.com/src/go-pkcs12"
)

// mac is the integrity check of a PKCS#12 file (RFC 7292, section 4).
type mac struct {
	Digest struct {
		Algorithm pkix.AlgorithmIdentifier
		Digest    []byte
	}
	Salt       []byte
	Iterations int `asn1:"optional,default:1"`
}

var oidSHA256 = asn1.ObjectIdentifier{2, 16, 840, 1, 101, 3, 4, 2, 1}

// macDigests lists, by object identifier, the digests that Java accepts in a MAC. The pkcs12 library knows only three of them.
var macDigests = map[string]func() hash.Hash{
	"1.3.14.3.2.26":          sha1.New,
	"2.16.840.1.101.3.4.2.1": sha256.New,
	"2.16.840.1.101.3.4.2.2": sha512.New384,
	"2.16.840.1.101.3.4.2.3": sha512.New,
	"2.16.840.1.101.3.4.2.4": sha256.New224,
	"2.16.840.1.101.3.4.2.5": sha512.New512_224,
	"2.16.840.1.101.3.4.2.6": sha512.New512_256,
}

// pkcs12Password holds a password both as text and as the bytes from which PKCS#12 derives keys. The text alone does
// not determine the bytes, because some tools encode the empty password as two zero bytes and others as no bytes.
type pkcs12Password struct {
	text    string
	encoded []byte
}

func encodePassword(text string) pkcs12Password {
	return pkcs12Password{text, append(encodeUTF16BE(text), 0, 0)}
}

// verify checks the store password against the MAC of the store's safes. It returns the password in the encoding that
// matched, because tools encode the empty password in two ways.
func (m mac) verify(safes []byte, text string) (pkcs12Password, error) {
	password := encodePassword(text)
	digest := macDigests[m.Digest.Algorithm.Algorithm.String()]
	if digest == nil { // PBMAC1 (RFC 9579) is left to the library, which checks the MAC before it reads the safes
		_, err := pkcs12.DecodeTrustStore(encodeDER(pfx{3, dataContent(safes), m}), text)
		if errors.Is(err, pkcs12.ErrIncorrectPassword) {
			return password, ErrWrongStorePassword
		}
		if err != nil && strings.Contains(err.Error(), "MAC") {
			return password, &UnsupportedError{"a PKCS#12 store with the MAC algorithm " + m.Digest.Algorithm.Algorithm.String()}
		}
		return password, nil
	}
	switch {
	case hmac.Equal(m.Digest.Digest, m.sum(digest, safes, password.encoded)):
		return password, nil
	case text == "" && hmac.Equal(m.Digest.Digest, m.sum(digest, safes, nil)):
		return pkcs12Password{}, nil
	}
	return password, ErrWrongStorePassword
}

// sum computes the MAC. Its key is the first block of the derivation in RFC 7292, appendix B.2.
func (m mac) sum(digest func() hash.Hash, safes, password []byte) []byte {
	const purposeMAC = 3
	h := digest()
	for _, part := range [][]byte{{purposeMAC}, m.Salt, password} {
		if len(part) > 0 {
			size := (len(part) + h.BlockSize() - 1) / h.BlockSize() * h.BlockSize()
			h.Write(bytes.Repeat(part, size/len(part)+1)[:size])
		}
	}
	key := h.Sum(nil)
	for range m.Iterations - 1 {
		h.Reset()
		h.Write(key)
		key = h.Sum(key[:0])
	}
	h = hmac.New(digest, key)
	h.Write(safes)
	return h.Sum(nil)
}

// buildPFX returns a PKCS#12 file of the given safes, with a MAC that the pkcs12 library accepts.
func buildPFX(password pkcs12Password, safes ...contentInfo) []byte {
	body := encodeDER(safes)
	m := mac{Iterations: 1}
	m.Digest.Algorithm.Algorithm = oidSHA256
	m.Digest.Digest = m.sum(sha256.New, body, password.encoded)
	return encodeDER(pfx{3, dataContent(body), m})
}

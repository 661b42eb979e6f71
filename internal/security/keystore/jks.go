package keystore

import (
	"bytes"
	"crypto"
	"crypto/sha1"
	"crypto/subtle"
	"crypto/x509"
	"encoding/asn1"
	"encoding/binary"
	"unicode/utf16"
)

// JKS is parsed here rather than by a library, to support stores without a password, non-ASCII passwords and corrupt length fields.

// jksEntry is a trusted certificate, or a private key (still encrypted) with its chain.
type jksEntry struct {
	alias string
	key   []byte
	chain [][]byte
}

const (
	keyEntry    = 1
	trustEntry  = 2
	secretEntry = 3 // JCEKS only: a serialised Java object
)

// readJKS parses a JKS or JCEKS store. If a password is given, it verifies the trailing SHA-1 digest of password and content.
func readJKS(data []byte, password Password) ([]jksEntry, error) {
	const header, digest = 12, sha1.Size
	if len(data) < header+digest {
		return nil, ErrCorrupt
	}
	body, sum := data[:len(data)-digest], data[len(data)-digest:]
	if password.Set {
		h := sha1.New()
		h.Write(encodeUTF16BE(password.Text.Reveal()))
		h.Write([]byte("Mighty Aphrodite"))
		h.Write(body)
		if subtle.ConstantTimeCompare(h.Sum(nil), sum) == 0 {
			if _, err := parseJKSEntries(body); err != nil {
				return nil, err
			}
			return nil, ErrWrongStorePassword
		}
	}
	return parseJKSEntries(body)
}

func parseJKSEntries(body []byte) ([]jksEntry, error) {
	r := reader{b: body[4:], ok: true}
	version, count := r.uint32(), r.uint32()
	if version != 1 && version != 2 {
		return nil, &UnsupportedError{"this keystore version"}
	}
	certificate := func() []byte {
		if version == 2 {
			r.text() // certificate type, X.509
		}
		return r.bytes(r.uint32())
	}
	var out []jksEntry
	for i := uint32(0); i < count && r.ok; i++ {
		tag := r.uint32()
		e := jksEntry{alias: r.text()}
		r.bytes(8) // creation time
		switch tag {
		case keyEntry:
			e.key = r.bytes(r.uint32())
			for n := r.uint32(); n > 0 && r.ok; n-- {
				e.chain = append(e.chain, certificate())
			}
		case trustEntry:
			e.chain = [][]byte{certificate()}
		case secretEntry:
			return nil, &UnsupportedError{"a JCEKS store with secret keys"}
		default:
			return nil, ErrCorrupt
		}
		out = append(out, e)
	}
	if !r.ok {
		return nil, ErrCorrupt
	}
	return out, nil
}

// reader is a bounds-checked byte reader. ok becomes false once a read exceeds the input.
type reader struct {
	b  []byte
	ok bool
}

func (r *reader) bytes(n uint32) []byte {
	if !r.ok || uint64(n) > uint64(len(r.b)) {
		r.ok = false
		return nil
	}
	out := r.b[:n]
	r.b = r.b[n:]
	return out
}

func (r *reader) uint32() uint32 {
	if b := r.bytes(4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

func (r *reader) text() string {
	if b := r.bytes(2); b != nil {
		return string(r.bytes(uint32(binary.BigEndian.Uint16(b))))
	}
	return ""
}

// oidKeyProtector identifies the algorithm that Java uses to encrypt JKS private keys.
var oidKeyProtector = asn1.ObjectIdentifier{1, 3, 6, 1, 4, 1, 42, 2, 17, 1, 1}

// decryptKey decrypts a JKS private key. The data is a salt, the key XORed with chained SHA-1 digests of password and salt, and a SHA-1
// checksum of password and key.
func (e jksEntry) decryptKey(password string) (crypto.PrivateKey, error) {
	var info struct {
		Algorithm struct {
			ID         asn1.ObjectIdentifier
			Parameters asn1.RawValue `asn1:"optional"`
		}
		Data []byte
	}
	if _, err := asn1.Unmarshal(e.key, &info); err != nil || len(info.Data) < 2*sha1.Size {
		return nil, ErrCorrupt
	}
	if !info.Algorithm.ID.Equal(oidKeyProtector) {
		return nil, &UnsupportedError{"a private key protected by " + info.Algorithm.ID.String()}
	}
	secret := encodeUTF16BE(password)
	end := len(info.Data) - sha1.Size
	last, sealed, check := info.Data[:sha1.Size], info.Data[sha1.Size:end], info.Data[end:]
	plain := make([]byte, 0, len(sealed))
	for len(plain) < len(sealed) {
		sum := sha1.Sum(append(bytes.Clone(secret), last...))
		last = sum[:]
		for _, b := range last[:min(sha1.Size, len(sealed)-len(plain))] {
			plain = append(plain, sealed[len(plain)]^b)
		}
	}
	if sum := sha1.Sum(append(secret, plain...)); subtle.ConstantTimeCompare(sum[:], check) == 0 {
		return nil, ErrWrongKeyPassword
	}
	key, err := x509.ParsePKCS8PrivateKey(plain)
	if err != nil {
		return nil, ErrKeyType
	}
	return key, nil
}

func encodeUTF16BE(s string) []byte {
	var out []byte
	for _, c := range utf16.Encode([]rune(s)) {
		out = binary.BigEndian.AppendUint16(out, c)
	}
	return out
}

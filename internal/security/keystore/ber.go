package keystore

import "encoding/asn1"

// unmarshalBER is asn1.Unmarshal for BER, which Java accepts in a PKCS#12 store and which Bouncy Castle and NSS write.
func unmarshalBER(ber []byte, into any) error {
	value, _, ok := readBER(ber, 0)
	if !ok {
		return ErrCorrupt
	}
	der, err := asn1.Marshal(value)
	if err == nil {
		_, err = asn1.Unmarshal(der, into)
	}
	if err != nil {
		return ErrCorrupt
	}
	return nil
}

// readBER reads one value. It replaces indefinite lengths by definite ones and joins the parts of a constructed OCTET STRING.
func readBER(b []byte, depth int) (v asn1.RawValue, rest []byte, ok bool) {
	const deepest, indefinite = 32, 0x80
	if len(b) < 2 || depth > deepest || b[0]&0x1f == 0x1f { // PKCS#12 has no tag that needs a second byte
		return v, nil, false
	}
	v = asn1.RawValue{Class: int(b[0] >> 6), IsCompound: b[0]&0x20 != 0, Tag: int(b[0] & 0x1f)}
	r := reader{b: b[2:], ok: true}
	length := uint32(b[1])
	if length > indefinite {
		digits := r.bytes(length - indefinite)
		length, r.ok = 0, r.ok && len(digits) <= 4
		for _, d := range digits {
			length = length<<8 | uint32(d)
		}
	}
	open, body := b[1] == indefinite, r.b
	if !open {
		body = r.bytes(length)
	}
	if !v.IsCompound || !r.ok {
		v.Bytes = body
		return v, r.b, r.ok && !open
	}
	v.IsCompound = v.Class != asn1.ClassUniversal || v.Tag != asn1.TagOctetString
	for len(body) > 0 {
		if open && len(body) >= 2 && body[0] == 0 && body[1] == 0 {
			return v, body[2:], true
		}
		var part asn1.RawValue
		if part, body, ok = readBER(body, depth+1); !ok {
			return v, nil, false
		}
		if v.IsCompound {
			part.Bytes = encodeDER(part)
		}
		v.Bytes = append(v.Bytes, part.Bytes...)
	}
	return v, r.b, !open
}

// encodeDER returns the DER of a value that this package built, or read and checked. Marshal cannot fail for those.
func encodeDER(value any) []byte {
	der, _ := asn1.Marshal(value)
	return der
}

package security

import (
	"bytes"
	"cmp"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security/keystore"
)

const (
	assertionPrefix  = "sasl.oauthbearer.assertion."
	jwtAssertionType = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer" // RFC 7523
	jwtBearerGrant   = "urn:ietf:params:oauth:grant-type:jwt-bearer"
)

// assertionSource returns a source of JWT assertions, configured as in Kafka 4.1+ (KIP-1139). It either reads a
// finished assertion from a file, or builds one and signs it with a private key.
func assertionSource(p props) (tokenSource, error) {
	if file := p.get(assertionPrefix + "file"); file != "" {
		_, err := p.readFile(assertionPrefix+"file", file)
		return fileTokenSource(p, assertionPrefix+"file", file), err
	}
	sign, err := assertionSigner(p)
	if err != nil {
		return nil, err
	}
	template := struct{ Header, Payload map[string]any }{}
	if file := p.get(assertionPrefix + "template.file"); file != "" {
		text, err := p.readFile(assertionPrefix+"template.file", file)
		if err != nil {
			return nil, err
		}
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		if decoder.Decode(&template) != nil {
			return nil, p.err(assertionPrefix+"template.file", file+" is not a valid template", `use {"header": {…}, "payload": {…}}`)
		}
	}
	// As in Kafka, the template overrides the claim settings, and the generated values override both.
	header, claims := map[string]any{}, map[string]any{}
	for _, name := range []string{"aud", "iss", "sub"} {
		if v := p.get(assertionPrefix + "claim." + name); v != "" {
			claims[name] = v
		}
	}
	maps.Copy(claims, template.Payload)
	maps.Copy(header, template.Header)
	header["alg"], header["typ"] = assertionAlgorithm(p), "JWT"
	seconds := map[string]int64{"exp": 300, "nbf": 60}
	for name := range seconds {
		if key := assertionPrefix + "claim." + name + ".seconds"; p.get(key) != "" {
			if seconds[name], err = strconv.ParseInt(p.get(key), 10, 32); err != nil {
				return nil, p.err(key, "it is not a number", "correct it")
			}
		}
	}
	withID := strings.EqualFold(p.get(assertionPrefix+"claim.jti.include"), "true")
	return func(context.Context) (secret.Text, error) {
		payload, now := maps.Clone(claims), time.Now().Unix()
		payload["iat"], payload["exp"], payload["nbf"] = now, now+seconds["exp"], now-seconds["nbf"]
		if withID {
			payload["jti"] = rand.Text()
		}
		signed := encodeJWTPart(header) + "." + encodeJWTPart(payload)
		digest := sha256.Sum256([]byte(signed))
		signature, err := sign(digest[:])
		if err != nil {
			return secret.Text{}, p.err(assertionPrefix+"private.key.file", "the key cannot sign: "+err.Error(),
				"use another key")
		}
		return secret.New(signed + "." + base64.RawURLEncoding.EncodeToString(signature)), nil
	}, nil
}

func assertionAlgorithm(p props) string {
	return strings.ToUpper(cmp.Or(p.get(assertionPrefix+"algorithm"), "RS256"))
}

// assertionSigner reads the private key and returns a function that signs a SHA-256 digest in the form of RFC 7518, section 3.
func assertionSigner(p props) (func(digest []byte) ([]byte, error), error) {
	const fileKey, passphraseKey = assertionPrefix + "private.key.file", assertionPrefix + "private.key.passphrase"
	if p.get(fileKey) == "" {
		return nil, p.err(fileKey, "it is not set, so no assertion can be signed", "set it, or "+assertionPrefix+"file")
	}
	text, err := p.readFile(fileKey, p.get(fileKey))
	if err != nil {
		return nil, err
	}
	passphrase := keystore.Password{Text: secret.New(p.get(passphraseKey)), Set: p.has(passphraseKey)}
	key, err := keystore.PrivateKeyFromPEM(text, passphrase)
	if err != nil {
		return nil, p.err(fileKey, err.Error(), "specify a PEM file with a PKCS#8 key, and its password in "+passphraseKey)
	}
	algorithm := assertionAlgorithm(p)
	if k, ok := key.(*rsa.PrivateKey); ok && algorithm == "RS256" {
		return func(digest []byte) ([]byte, error) { return rsa.SignPKCS1v15(nil, k, crypto.SHA256, digest) }, nil
	}
	if k, ok := key.(*ecdsa.PrivateKey); ok && algorithm == "ES256" && k.Curve == elliptic.P256() {
		return func(digest []byte) ([]byte, error) {
			r, s, err := ecdsa.Sign(rand.Reader, k, digest)
			if err != nil {
				return nil, err
			}
			return append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...), nil
		}, nil
	}
	return nil, p.err(assertionPrefix+"algorithm", algorithm+" does not fit the private key",
		"use RS256 for an RSA key, ES256 for a P-256 key")
}

// encodeJWTPart encodes a header or payload, which holds only strings, finite numbers and parsed JSON.
func encodeJWTPart(values map[string]any) string {
	text, _ := json.Marshal(values)
	return base64.RawURLEncoding.EncodeToString(text)
}

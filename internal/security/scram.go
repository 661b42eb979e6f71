package security

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"strconv"
	"strings"

	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// scram implements SCRAM (RFC 5802) as Kafka does. Libraries do not fit: Kafka uses the raw UTF-8 password without SASLprep
// (ScramFormatter.normalize), and supports delegation tokens.
type scram struct {
	name, user string
	password   secret.Text
	hash       func() hash.Hash
	token      bool // user and password are a delegation token's id and HMAC (KIP-48)
	nonce      func() string
}

func scramMechanism(name string) func(loginModule) (sasl.Mechanism, error) {
	algorithm := sha512.New
	if name == "SCRAM-SHA-256" {
		algorithm = sha256.New
	}
	return func(l loginModule) (sasl.Mechanism, error) {
		user, password, err := l.credentials()
		if err != nil {
			return nil, err
		}
		token := strings.EqualFold(l.options["tokenauth"], "true")
		return scram{name: name, user: user, password: password, hash: algorithm, token: token, nonce: rand.Text}, nil
	}
}

func (s scram) Name() string { return s.name }

func (s scram) Start(context.Context) (sasl.StateMachine, []byte, error) {
	x := &scramExchange{scram: s, clientNonce: s.nonce()}
	x.clientFirst = "n=" + strings.NewReplacer("=", "=3D", ",", "=2C").Replace(s.user) + ",r=" + x.clientNonce
	if s.token {
		x.clientFirst += ",tokenauth=true"
	}
	return x, []byte("n,," + x.clientFirst), nil
}

type scramExchange struct {
	scram
	clientNonce, clientFirst string
	serverSignature          []byte // expected value; nil until the server's first message
}

// Next replies to the server's first message with the client proof, and verifies the signature in its final message.
func (s *scramExchange) Next(_ context.Context, challenge []byte) (bool, []byte, error) {
	fields := map[string]string{}
	for f := range strings.SplitSeq(string(challenge), ",") {
		k, v, _ := strings.Cut(f, "=")
		fields[k] = v
	}
	if e := fields["e"]; e != "" {
		return false, nil, errors.New("the broker rejected " + s.name + " authentication: " + e)
	}
	if s.serverSignature != nil {
		proof, err := base64.StdEncoding.DecodeString(fields["v"])
		if err != nil || !hmac.Equal(proof, s.serverSignature) {
			return false, nil, errors.New("the broker did not prove that it knows the password: it may not be the broker it claims to be")
		}
		return true, nil, nil
	}
	salt, err := base64.StdEncoding.DecodeString(fields["s"])
	rounds, err2 := strconv.Atoi(fields["i"])
	if errors.Join(err, err2) != nil || len(salt) == 0 || !strings.HasPrefix(fields["r"], s.clientNonce) || fields["r"] == s.clientNonce {
		return false, nil, errors.New("the broker's response is not valid " + s.name)
	}
	const fewest, most = 4096, 1 << 22 // 4096 iterations is Kafka's minimum; more than 1<<22 would make authentication take minutes
	if rounds < fewest || rounds > most {
		return false, nil, fmt.Errorf("the broker requested %d iterations for %s, but only %d to %d are accepted", rounds, s.name, fewest, most)
	}
	salted, err := pbkdf2.Key(s.hash, s.password.Reveal(), salt, rounds, s.hash().Size())
	if err != nil {
		return false, nil, err
	}
	last := "c=biws,r=" + fields["r"] // biws is base64 for "n,,", which means no channel binding
	authMessage := []byte(s.clientFirst + "," + string(challenge) + "," + last)
	client := s.mac(salted, []byte("Client Key"))
	h := s.hash()
	h.Write(client)
	proof := bytes.Clone(client)
	for i, b := range s.mac(h.Sum(nil), authMessage) {
		proof[i] ^= b
	}
	s.serverSignature = s.mac(s.mac(salted, []byte("Server Key")), authMessage)
	return false, []byte(last + ",p=" + base64.StdEncoding.EncodeToString(proof)), nil
}

func (s *scramExchange) mac(key, text []byte) []byte {
	h := hmac.New(s.hash, key)
	h.Write(text)
	return h.Sum(nil)
}

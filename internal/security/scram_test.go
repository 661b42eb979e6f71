package security

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// TestScramExchange uses the example in RFC 7677.
func TestScramExchange(t *testing.T) {
	s := scram{name: "SCRAM-SHA-256", user: "user", password: secret.New("pencil"), hash: sha256.New, nonce: func() string { return "rOprNGfwEbeRWgbNEkqO" }}
	const first = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"
	x, hello, err := s.Start(context.Background())
	if err != nil || string(hello) != "n,,n=user,r=rOprNGfwEbeRWgbNEkqO" {
		t.Fatalf("%q %v", hello, err)
	}
	done, answer, err := x.Next(context.Background(), []byte(first))
	if done || err != nil || string(answer) != "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=" {
		t.Fatalf("%v %q %v", done, answer, err)
	}
	if done, _, err = x.Next(context.Background(), []byte("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=")); !done || err != nil {
		t.Errorf("%v %v", done, err)
	}
	for _, tt := range []struct{ name, first, last, want string }{
		{"a server without the password", first, "v=" + base64.StdEncoding.EncodeToString(make([]byte, 32)), "did not prove"},
		{"an error", first, "e=unknown-user", "rejected SCRAM-SHA-256 authentication: unknown-user"},
		{"too few rounds", strings.Replace(first, "4096", "1", 1), "", "requested 1 iterations"},
		{"too many rounds", strings.Replace(first, "4096", "2000000000", 1), "", "requested 2000000000 iterations"},
		{"another nonce", "r=x,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", "", "is not valid SCRAM-SHA-256"},
		{"nothing", "", "", "is not valid SCRAM-SHA-256"},
	} {
		x, _, _ := s.Start(context.Background())
		_, _, err := x.Next(context.Background(), []byte(tt.first))
		if err == nil {
			_, _, err = x.Next(context.Background(), []byte(tt.last))
		}
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func TestScramNamesAndTokens(t *testing.T) {
	s := scram{user: "a,b=c", hash: sha256.New, token: true, nonce: func() string { return "N" }}
	if _, hello, _ := s.Start(context.Background()); string(hello) != "n,,n=a=2Cb=3Dc,r=N,tokenauth=true" {
		t.Errorf("%q", hello)
	}
}

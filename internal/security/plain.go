package security

import (
	"context"

	"github.com/segmentio/kafka-go/sasl"
	"github.com/segmentio/kafka-go/sasl/plain"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

func plainMechanism(l loginModule) (sasl.Mechanism, error) {
	user, password, err := l.credentials()
	if err != nil {
		return nil, err
	}
	return plainLogin{user: user, password: password}, nil
}

// plainLogin implements SASL/PLAIN. Unlike kafka-go's mechanism, it cannot be printed with its password.
type plainLogin struct {
	user     string
	password secret.Text
}

func (plainLogin) Name() string { return "PLAIN" }

func (p plainLogin) Start(ctx context.Context) (sasl.StateMachine, []byte, error) {
	return plain.Mechanism{Username: p.user, Password: p.password.Reveal()}.Start(ctx)
}

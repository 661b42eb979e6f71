// Package secret holds passwords in types that cannot be printed. Reports, logs and suggested commands end up in
// tickets and chats, so a password must not reach them by way of a format verb or an encoder.
package secret

import (
	"encoding/json"
	"fmt"
	"io"
)

// Mask is printed in place of a secret.
const Mask = "[removed]"

// Text is a secret string. The zero value is empty.
type Text struct {
	// Package fmt calls no methods on an unexported field, and prints its content instead. Of a pointer, it prints
	// only the address.
	value *string
}

func New(value string) Text { return Text{&value} }

// Reveal returns the secret. Call it only where the secret is sent to a server or used as a key.
func (t Text) Reveal() string {
	if t.value == nil {
		return ""
	}
	return *t.value
}

func (t Text) IsEmpty() bool { return t.Reveal() == "" }

func (Text) String() string { return Mask }

func (Text) GoString() string { return Mask }

func (Text) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, Mask) }

func (Text) MarshalJSON() ([]byte, error) { return json.Marshal(Mask) }

func (Text) MarshalText() ([]byte, error) { return []byte(Mask), nil }

// Package tristate provides a boolean that can also be unknown, because a failed read must never count as "no".
package tristate

// Value is Yes, No or Unknown. The zero value is Unknown, so an unset fact is never mistaken for No.
type Value uint8

const (
	Unknown Value = iota
	No
	Yes
)

func Of(b bool) Value {
	if b {
		return Yes
	}
	return No
}

func (v Value) String() string { return [...]string{"unknown", "no", "yes"}[min(v, Yes)] }

func (v Value) Not() Value {
	switch v {
	case Yes:
		return No
	case No:
		return Yes
	}
	return Unknown
}

package codes

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Severity ranks findings. Only errors and warnings affect the verdict.
type Severity int

const (
	Info Severity = iota + 1
	Warning
	Error
)

func (s Severity) String() string {
	switch s {
	case Info:
		return "info"
	case Warning:
		return "warning"
	case Error:
		return "error"
	}
	return "none"
}

func (s Severity) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

func (s *Severity) UnmarshalText(b []byte) error {
	named := SeverityNamed(string(b))
	if named.String() != string(b) {
		return fmt.Errorf("%q is not a severity", b)
	}
	*s = named
	return nil
}

// SeverityNamed is the reverse of Severity.String. It returns 0 for an unknown name.
func SeverityNamed(name string) Severity {
	return lists.FindOrZero([]Severity{Info, Warning, Error}, func(s Severity) bool { return s.String() == name })
}

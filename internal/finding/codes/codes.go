// Package codes declares each finding code once, in the file of its first digit: its number, slug, title and what it breaks. The other
// packages derive their lists from these declarations.
package codes

import "fmt"

// Code is the number in a finding ID such as MM2D-302. Its first digit is the category. Retired codes are never reused.
type Code int

func (c Code) String() string { return fmt.Sprintf("MM2D-%03d", int(c)) }

func (c Code) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

func (c *Code) UnmarshalText(b []byte) error {
	var n int
	if _, err := fmt.Sscanf(string(b), "MM2D-%d", &n); err != nil || Code(n).String() != string(b) {
		return fmt.Errorf("%q is not a finding code", b)
	}
	*c = Code(n)
	return nil
}

// IsLintCode reports whether c is about a configuration file (5xx). Its test fixtures are in fixtures/expected/lint.
func (c Code) IsLintCode() bool { return c/100 == 5 }

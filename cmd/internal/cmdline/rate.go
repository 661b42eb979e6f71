package cmdline

import (
	"errors"
	"strings"

	"github.com/spf13/pflag"
)

// minRate rejects a number whose unit was forgotten.
const minRate = 1 << 10

// Rate is the value of a flag for bytes per second.
type Rate struct {
	text           string // empty if the flag is not given
	bytesPerSecond int64  // 0 for unlimited
}

// RateValue is a flag that takes a size such as 5MB or 5MB/s, or "unlimited".
func RateValue(r *Rate) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.VarP(r, f.Name, f.Shorthand, f.Usage) },
		repeat:  func(flag string) []string { return StringValue(&r.text, "").repeat(flag) },
	}
}

// Or returns the bytes per second, or byDefault if the flag is not given. 0 means unlimited.
func (r *Rate) Or(byDefault int64) int64 {
	if r.text == "" {
		return byDefault
	}
	return r.bytesPerSecond
}

func (r *Rate) String() string { return r.text }

func (r *Rate) Type() string { return "string" }

func (r *Rate) Set(text string) error {
	if text == "unlimited" {
		*r = Rate{text: text}
		return nil
	}
	if mayMeanBits := strings.HasSuffix(text, "b/s"); mayMeanBits {
		return errors.New("is in bytes, not bits; write it as in 5MB/s")
	}
	bytes, err := ParseSize(strings.TrimSuffix(text, "/s"))
	if err != nil || bytes < minRate {
		return errors.New("must be a size of at least 1KB, such as 5MB, or unlimited")
	}
	*r = Rate{text: text, bytesPerSecond: bytes}
	return nil
}

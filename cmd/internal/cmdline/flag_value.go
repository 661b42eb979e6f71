package cmdline

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// flagValue ties a flag to the variable that holds its value.
type flagValue struct {
	declare func(*pflag.FlagSet, Flag)
	repeat  func(flag string) []string // the arguments that set the current value; none for the default
}

// BoolValue is a flag that is off by default.
func BoolValue(p *bool) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.BoolVarP(p, f.Name, f.Shorthand, false, f.Usage) },
		repeat: func(flag string) []string {
			if !*p {
				return nil
			}
			return []string{flag}
		},
	}
}

// StringValue is a flag that takes one string.
func StringValue(p *string, byDefault string) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.StringVarP(p, f.Name, f.Shorthand, byDefault, f.Usage) },
		repeat: func(flag string) []string {
			if *p == byDefault {
				return nil
			}
			return AppendFlag(nil, flag, *p)
		},
	}
}

// ListValue is a flag that can be repeated. Commas do not separate values, because group IDs may contain them.
func ListValue(p *[]string) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.StringArrayVarP(p, f.Name, f.Shorthand, nil, f.Usage) },
		repeat:  func(flag string) []string { return AppendFlag(nil, flag, *p...) },
	}
}

// URLListValue is a flag that can be repeated and takes URLs with passwords. It repeats them with the password masked,
// which ShellLine turns into a variable.
func URLListValue(p *[]secret.URL) flagValue {
	urls := (*urlList)(p)
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.VarP(urls, f.Name, f.Shorthand, f.Usage) },
		repeat:  func(flag string) []string { return AppendFlag(nil, flag, urls.masked()...) },
	}
}

type urlList []secret.URL

func (l *urlList) masked() []string {
	return lists.Map(*l, secret.URL.String)
}

func (l *urlList) String() string { return strings.Join(l.masked(), ",") }

func (l *urlList) Type() string { return "stringArray" }

// Set never fails, because the flag parser would quote the rejected value with its password.
func (l *urlList) Set(text string) error {
	*l = append(*l, secret.ParseURL(text))
	return nil
}

// DurationValue is a flag that takes a duration such as 30s.
func DurationValue(p *time.Duration, byDefault time.Duration) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.DurationVarP(p, f.Name, f.Shorthand, byDefault, f.Usage) },
		repeat: func(flag string) []string {
			if *p <= 0 || *p == byDefault {
				return nil
			}
			return []string{flag, p.String()}
		},
	}
}

// CountValue is a flag for a number of 1 or more. The variable stays 0 if the flag is not given.
func CountValue(p *int64) flagValue {
	count := (*positiveCount)(p)
	return flagValue{
		declare: func(set *pflag.FlagSet, f Flag) { set.VarP(count, f.Name, f.Shorthand, f.Usage) },
		repeat: func(flag string) []string {
			if *count == 0 {
				return nil
			}
			return []string{flag, count.String()}
		},
	}
}

// positiveCount is the value of a flag for which 0 stands for the default, and so cannot be given.
type positiveCount int64

func (c *positiveCount) String() string { return strconv.FormatInt(int64(*c), 10) }

func (c *positiveCount) Type() string { return "int" }

func (c *positiveCount) Set(text string) error {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 1 {
		return errors.New("must be a whole number, 1 or more")
	}
	*c = positiveCount(n)
	return nil
}

package cmd

import (
	"time"

	"github.com/spf13/pflag"
)

// flagValue ties a flag to the variable that holds its value.
type flagValue struct {
	declare func(*pflag.FlagSet, tableFlag)
	repeat  func(flag string) []string // the arguments that set the current value; none for the default
}

// boolValue is a flag that is off by default.
func boolValue(p *bool) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f tableFlag) { set.BoolVarP(p, f.name, f.shorthand, false, f.usage) },
		repeat: func(flag string) []string {
			if !*p {
				return nil
			}
			return []string{flag}
		},
	}
}

func stringValue(p *string, byDefault string) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f tableFlag) { set.StringVarP(p, f.name, f.shorthand, byDefault, f.usage) },
		repeat: func(flag string) []string {
			if *p == byDefault {
				return nil
			}
			return appendFlag(nil, flag, *p)
		},
	}
}

// listValue is a flag that can be repeated. Commas do not separate values, because group IDs may contain them.
func listValue(p *[]string) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f tableFlag) { set.StringArrayVarP(p, f.name, f.shorthand, nil, f.usage) },
		repeat:  func(flag string) []string { return appendFlag(nil, flag, *p...) },
	}
}

func durationValue(p *time.Duration, byDefault time.Duration) flagValue {
	return flagValue{
		declare: func(set *pflag.FlagSet, f tableFlag) { set.DurationVarP(p, f.name, f.shorthand, byDefault, f.usage) },
		repeat: func(flag string) []string {
			if *p <= 0 || *p == byDefault {
				return nil
			}
			return []string{flag, p.String()}
		},
	}
}

// countValue is a flag for a number of 1 or more. The variable stays 0 if the flag is not given.
func countValue(p *int64) flagValue {
	count := (*positiveCount)(p)
	return flagValue{
		declare: func(set *pflag.FlagSet, f tableFlag) { set.VarP(count, f.name, f.shorthand, f.usage) },
		repeat: func(flag string) []string {
			if *count == 0 {
				return nil
			}
			return []string{flag, count.String()}
		},
	}
}

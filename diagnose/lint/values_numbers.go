package lint

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// The lengths of an hour and a day, in seconds.
const (
	hour = 3600
	day  = 24 * hour
)

func (v value) checkInteger(bits int) problems {
	n, err := strconv.ParseInt(v.text, 10, bits)
	if err != nil {
		return v.invalid(notAnInteger, valueFacts{number: int64(bits)})
	}
	isInterval := strings.HasSuffix(v.name, ".interval.seconds")
	isCheckpointInterval := isInterval && strings.HasPrefix(v.name, "emit.checkpoints")
	// The connectors pass these intervals to a ScheduledExecutorService, which rejects 0.
	isOfScheduledJob := isInterval && hasAnyPrefix(v.name, "refresh.", "sync.")
	facts := valueFacts{number: n}
	switch {
	case strings.HasSuffix(v.name, "replication.factor") && (n == 0 || n < -1):
		return v.invalid(badReplicationFactor, facts)
	case v.name == mm2.KeyOffsetLagMax && n < 0:
		return v.correctable(negativeOffsetLag, "100")
	case isCheckpointInterval && n == 0:
		return v.invalid(noCheckpointInterval, facts)
	case isOfScheduledJob && n == 0:
		return v.invalid(zeroInterval, facts)
	case (isOfScheduledJob || isCheckpointInterval) && n < 0:
		return v.invalid(negativeInterval, facts)
	case isInterval && looksLikeMillis(n):
		seconds := strconv.FormatInt(max(n/1000, 1), 10)
		facts.correction = &seconds
		return v.invalid(intervalInMillis, facts)
	}
	return v.checkRange(float64(n))
}

// looksLikeMillis reports whether an interval in seconds, such as 60000, was probably meant as milliseconds. Whole hours
// up to a day are assumed to be intended.
func looksLikeMillis(n int64) bool {
	isWholeHours := n%hour == 0 && n <= day
	isRoundNumber := n >= 5000 && n%1000 == 0
	return isRoundNumber && !isWholeHours || n > 7*day
}

var javaDouble = lazy.MustCompile(`^[+-]?(?:NaN|Infinity|[\d.]+(?:[eE][+-]?\d+)?[dDfF]?)$`)

func (v value) checkDouble() problems {
	n, err := strconv.ParseFloat(strings.TrimRight(v.text, "dDfF"), 64)
	if err != nil || !javaDouble.MatchString(v.text) {
		return v.invalid(notANumber, valueFacts{})
	}
	return v.checkRange(n)
}

func (v value) checkRange(n float64) problems {
	all := v.constraints()
	if len(all) == 0 {
		return nil
	}
	newest := all[len(all)-1]
	expected := fmt.Sprintf("a number of at least %v", newest.Min)
	if newest.Max > 0 {
		expected += fmt.Sprintf(" and at most %v", newest.Max)
	}
	accepts := func(c conf.ValueConstraint) bool { return c.InRange(n) && c.Allows(fmt.Sprint(n)) }
	return v.checkConstraints(accepts, valueFacts{expected: expected})
}

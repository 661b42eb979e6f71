package render

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// plot is a line over time. Coordinates are percentages of its width and height, so that it stretches while its labels keep their size.
type plot struct {
	Unit, Period   string
	Peak           string // empty if no value is known
	Line, Gaps     string // SVG paths
	XTicks, YTicks []tick
}

type tick struct{ Position, Label string }

// lagPlots plots lag in records and in seconds, once the samples span some time.
func lagPlots(samples []finding.LagSample) []*plot {
	if len(samples) < 2 || samples[len(samples)-1].TimeMs <= samples[0].TimeMs {
		return nil
	}
	return []*plot{
		newPlot("records", samples, 1, func(s finding.LagSample) snapshot.Fact[int64] { return s.Records }),
		newPlot("seconds", samples, 1000, func(s finding.LagSample) snapshot.Fact[int64] { return s.AgeMs }),
	}
}

// newPlot plots one value of the lag samples over time. It divides each value by perUnit to convert it to the unit
// shown. The line is interrupted where a value is unknown or samples are missing.
func newPlot(unit string, samples []finding.LagSample, perUnit float64, value func(finding.LagSample) snapshot.Fact[int64]) *plot {
	fromMs, toMs := samples[0].TimeMs, samples[len(samples)-1].TimeMs
	x := func(ms int64) float64 { return 100 * float64(ms-fromMs) / float64(toMs-fromMs) }
	p := &plot{Unit: unit, Period: formatPeriod(fromMs, toMs)}
	peak := 0.0
	for _, s := range samples {
		peak = max(peak, float64(value(s).ValueOr(0))/perUnit)
	}
	top := axisTop(peak)

	var line, gaps strings.Builder
	knownMs, isConnected, longestStepMs := fromMs, false, 3*usualStepMs(samples)
	addGapUntil := func(ms int64) {
		if ms > knownMs {
			fmt.Fprintf(&gaps, "M%.2f 0H%.2fV100H%.2[1]fZ", x(knownMs), x(ms))
		}
	}
	for _, s := range samples {
		n, st := value(s).Get()
		if st != snapshot.Known {
			isConnected = false
			continue
		}
		y := 100 - 100*float64(n)/perUnit/top
		if isConnected && s.TimeMs-knownMs <= longestStepMs {
			fmt.Fprintf(&line, "L%.2f %.1f", x(s.TimeMs), y)
		} else {
			addGapUntil(s.TimeMs)
			fmt.Fprintf(&line, "M%.2f %.1fh0", x(s.TimeMs), y) // h0 draws a dot if no line follows
		}
		knownMs, isConnected = s.TimeMs, true
	}
	addGapUntil(toMs)
	if p.Line, p.Gaps = line.String(), gaps.String(); p.Line != "" {
		p.Peak = finding.FormatCount(int64(math.Ceil(peak)))
		p.YTicks = []tick{{"0%", formatAxisValue(top)}, {"50%", formatAxisValue(top / 2)}, {"100%", "0"}}
	}

	step, layout := timeAxisStep(time.Duration(toMs-fromMs) * time.Millisecond)
	for ms := (fromMs + step - 1) / step * step; ms <= toMs; ms += step {
		p.XTicks = append(p.XTicks, tick{fmt.Sprintf("%.2f%%", x(ms)), time.UnixMilli(ms).UTC().Format(layout)})
	}
	return p
}

// usualStepMs returns the median time between two samples.
func usualStepMs(samples []finding.LagSample) int64 {
	steps := make([]int64, len(samples)-1)
	for i := range steps {
		steps[i] = samples[i+1].TimeMs - samples[i].TimeMs
	}
	slices.Sort(steps)
	return steps[(len(steps)-1)/2]
}

// axisTop returns a round number, not below peak, whose half is round too. It is at least 20, so that a trivial lag looks small.
func axisTop(peak float64) float64 {
	for scale := 10.0; ; scale *= 10 {
		for _, n := range []float64{2, 4, 6, 8, 10} {
			if n*scale >= peak {
				return n * scale
			}
		}
	}
}

func formatAxisValue(n float64) string {
	suffixes := []string{"", "k", "M", "G", "T", "P", "E"}
	for n >= 1000 {
		n, suffixes = n/1000, suffixes[1:]
	}
	return fmt.Sprintf("%g%s", n, suffixes[0])
}

// timeAxisStep returns the interval between the labels of the time axis, and their time format. It aims at four labels,
// which fit on a phone's screen.
func timeAxisStep(span time.Duration) (stepMs int64, layout string) {
	const labels = 4
	for _, seconds := range []time.Duration{1, 5, 10, 15, 30} {
		if span <= labels*seconds*time.Second {
			return (seconds * time.Second).Milliseconds(), "15:04:05"
		}
	}
	for _, minutes := range []time.Duration{1, 2, 5, 10, 15, 30, 60, 120, 180, 360} {
		if span <= labels*minutes*time.Minute {
			return (minutes * time.Minute).Milliseconds(), "15:04"
		}
	}
	const day = 24 * time.Hour
	return ((span / labels).Truncate(day) + day).Milliseconds(), "2 Jan"
}

func formatPeriod(fromMs, toMs int64) string {
	from, to := time.UnixMilli(fromMs).UTC(), time.UnixMilli(toMs).UTC()
	layout := "2006-01-02 15:04"
	if from.Format(time.DateOnly) == to.Format(time.DateOnly) {
		layout = "15:04"
	}
	return from.Format("2006-01-02 15:04") + " to " + to.Format(layout) + " UTC"
}

// Package prometheus writes metrics in Prometheus' text format. The official client keeps series between scrapes and adds megabytes;
// here every scrape is written afresh from one report, so that a series ends with its topic or group.
package prometheus

import (
	"fmt"
	"io"
	"strconv"
	"strings"
)

const ContentType = "text/plain; version=0.0.4; charset=utf-8"

// Family writes the series of one metric. They must be written together, before the next family's.
type Family struct {
	w      io.Writer
	name   string
	header string // written with the first series
}

func Gauge(w io.Writer, name, help string) *Family   { return newFamily(w, name, "gauge", help) }
func Counter(w io.Writer, name, help string) *Family { return newFamily(w, name, "counter", help) }

func newFamily(w io.Writer, name, kind, help string) *Family {
	name = "mm2doctor_" + name
	return &Family{w, name, fmt.Sprintf("# HELP %s %s\n# TYPE %s %s\n", name, help, name, kind)}
}

// Declare writes the metric's HELP and TYPE lines now instead of with its first series, so that they appear even if the
// metric has no series.
func (f *Family) Declare() {
	fmt.Fprint(f.w, f.header)
	f.header = ""
}

var labelEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// Add writes one series with the label "flow". labels holds further labels as alternating names and values.
func (f *Family) Add(value float64, flow string, labels ...string) {
	f.AddWithoutFlow(value, append([]string{"flow", flow}, labels...)...)
}

// AddWithoutFlow writes one series about something that several flows share.
func (f *Family) AddWithoutFlow(value float64, labels ...string) {
	var pairs []string
	for i := 0; i < len(labels); i += 2 {
		pairs = append(pairs, labels[i]+`="`+labelEscaper.Replace(strings.ToValidUTF8(labels[i+1], "\uFFFD"))+`"`)
	}
	fmt.Fprintf(f.w, "%s%s{%s} %s\n", f.header, f.name, strings.Join(pairs, ","), strconv.FormatFloat(value, 'f', -1, 64))
	f.header = ""
}

// Bool converts b to a metric value: 1 for true and 0 for false.
func Bool(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

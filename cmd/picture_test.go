package cmd

import (
	"fmt"
	"html"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
)

// TestPicture checks that the README's screenshot matches the start of a real report.
func TestPicture(t *testing.T) {
	const file = "../docs/screen.svg"
	c := exec.Command("mm2doctor", "diagnose", "../fixtures/expected/codes/MM2D-301/bundle.json", "--group", "app-00")
	c.Env = append(os.Environ(), "CLICOLOR_FORCE=1", "TERM=xterm", "NO_COLOR=", "COLUMNS=100", "LC_ALL=C.UTF-8")
	out, _ := c.Output()
	paragraphs := strings.Split(string(out), "\n\n")
	if len(paragraphs) < 2 {
		t.Fatalf("no report:\n%s", out)
	}
	want := renderSVG(strings.Join(paragraphs[:2], "\n\n"))
	golden.Check(t, file, []byte(want))
}

func renderSVG(screen string) string {
	painted := regexp.MustCompile("\x1b\\[([0-9;]+)m(.*?)\x1b\\[0m")
	colours := map[string]string{"1": "#ffffff", "1;31": "#ff7b72", "32": "#56d364"}
	lines := strings.Split(html.EscapeString(screen), "\n")
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="880" height="%d" font-family="Menlo,Consolas,monospace" font-size="14" fill="#c9d1d9">`+"\n", 19*len(lines)+32)
	b.WriteString(`<rect width="100%" height="100%" rx="8" fill="#0d1117"/>` + "\n")
	for i, line := range lines {
		line = painted.ReplaceAllStringFunc(line, func(span string) string {
			m := painted.FindStringSubmatch(span)
			return fmt.Sprintf(`<tspan font-weight="bold" fill="%s">%s</tspan>`, colours[m[1]], m[2])
		})
		fmt.Fprintf(&b, `<text x="16" y="%d" xml:space="preserve">%s</text>`+"\n", 30+19*i, line)
	}
	return b.String() + "</svg>\n"
}

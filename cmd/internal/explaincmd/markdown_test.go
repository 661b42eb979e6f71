package explaincmd

import (
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func streamsOfWidth(out *strings.Builder, columns string) *term.Streams {
	return &term.Streams{Out: out, Err: out, Env: func(key string) string { return map[string]string{"COLUMNS": columns}[key] }}
}

func TestPageIsPlainText(t *testing.T) {
	for name, c := range map[string]struct{ markdown, want string }{
		"headings and emphasis": {
			"# The `title`\n\nIt is **bold**, *new* &amp; a\\|b: `a.*` or `b.*`.\n\n<!-- note -->\n\n## Next\n\nText.",
			"The title\n\n  It is bold, new & a|b: a.* or b.*.\n\nNext\n  Text.\n"},
		"inline command stays whole": {
			"After the restart of the worker, run `mm2doctor diagnose\nmm2.properties`.",
			"  After the restart of the worker, run\n  mm2doctor diagnose mm2.properties.\n"},
		"links": {
			"[Terms](../glossary.md#flow), [again](glossary.md), [above](#top), [MM2D-302](codes/MM2D-302.md), " +
				"[flags](cli/mm2doctor_cutover_run.md), [Kafka](https://kafka.apache.org)",
			"  Terms (mm2doctor explain glossary), again, above,\n  MM2D-302, flags (mm2doctor cutover run --help-all), Kafka\n" +
				"  (https://kafka.apache.org)\n"},
		"list with code": {
			"1. Stop.\n   - all\n2. Run:\n   ```sh\n   mm2doctor translate mm2.properties --flow a:b --group billing --apply\n   ```",
			"  1. Stop.\n     - all\n  2. Run:\n\n       mm2doctor translate mm2.properties --flow a:b --group billing --apply\n"},
		"here-document": {"```\ncat >f <<'EOF'\na\nEOF\n```", "cat >f <<'EOF'\na\nEOF\n"},
		"narrow table": {
			"| code | meaning |\n|---|---|\n| `0\\|1` | the command ran, and found nothing that needs any attention |",
			"  code  meaning\n  0|1   the command ran, and found nothing that needs any\n        attention\n"},
		"wide table": {
			"| flag | default | effect |\n|---|---|---|\n| `--read-budget BYTES,TIME` | auto,5m | limits how much is read from both of the clusters |",
			"  --read-budget BYTES,TIME\n    default: auto,5m\n    effect: limits how much is read from both of the\n      clusters\n"},
	} {
		var out strings.Builder
		if err := printPage(streamsOfWidth(&out, "60"), c.markdown); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(c.want, out.String()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

var markup = regexp.MustCompile("`|\\]\\(|\\*\\*\\w|^ *#+ |^ *\\||\\.md#|<!--|</?(a|br|details)\\b|\\\\u[0-9a-f]{4}")

// linesOfCode returns the lines of a page's code blocks, as an ASCII screen shows them.
func linesOfCode(page string) map[string]bool {
	lines := map[string]bool{}
	var isFenced, mayBeIndentedCode bool
	for line := range strings.Lines((&converter{}).printable(page)) {
		bare := strings.TrimSpace(line)
		isIndented := mayBeIndentedCode && strings.HasPrefix(line, "    ")
		if strings.HasPrefix(bare, "```") {
			isFenced = !isFenced
		} else if isFenced || isIndented {
			lines[bare] = true
		}
		mayBeIndentedCode = bare == "" || isIndented
	}
	return lines
}

func TestEveryPageFitsAndHasNoMarkup(t *testing.T) {
	pages := map[string]string{}
	for _, code := range manual.FindingCodes() {
		pages[code], _ = manual.FindingPage(code)
	}
	for _, file := range manual.GuidePaths() {
		name := strings.TrimSuffix(path.Base(file), ".md")
		pages[name], _ = manual.Guide(name)
	}
	for name, page := range pages {
		var whole, short strings.Builder
		if explain(streamsOfWidth(&whole, "80"), name, true) != nil || explain(streamsOfWidth(&short, "80"), name, false) != nil {
			t.Fatalf("%s cannot be shown", name)
		}
		code, missing := linesOfCode(page), linesOfCode(page)
		for line := range strings.Lines(whole.String()) {
			delete(missing, strings.TrimSpace(line))
		}
		if len(missing) > 0 {
			t.Errorf("%s: lines of code are changed or missing: %v", name, missing)
		}
		for line := range strings.SplitSeq(whole.String()+short.String(), "\n") {
			isOneWord := len(strings.Fields(strings.TrimLeft(line, " -"))) == 1 // such as a URL, which must stay whole
			switch {
			case code[strings.TrimSpace(line)] && !strings.Contains(line, `\u2`):
			case markup.MatchString(line):
				t.Errorf("%s has markup: %s", name, line)
			case term.DisplayWidth(line) > 80 && !isOneWord:
				t.Errorf("%s is too wide: %s", name, line)
			}
		}
	}
}

func TestExcerptDoesNotEndWithAnIntroduction(t *testing.T) {
	const markdown = "Restart it.\n\nTo abort a transaction:\n\n```\nfirst\nsecond\n```\n"
	for rows, want := range map[int]int{2: 1, 3: 1, 4: 4} {
		p := &markdownPrinter{screen: streamsOfWidth(new(strings.Builder), "80").OutScreen()}
		if p.excerpt(markdown, 0, rows); len(p.lines) != want {
			t.Errorf("%d rows hold %q, want %d lines", rows, p.lines, want)
		}
	}
}

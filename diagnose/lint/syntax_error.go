package lint

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

type syntaxError loader.SyntaxError

func (p syntaxError) describe() draft {
	d := draft{slug: slugs.SyntaxError, severity: finding.Error, at: locationOf(p.At)}
	switch p.Kind {
	case loader.Unparsable:
		d.cause = sentence(p.Reason)
		d.consequence = "None of the file is applied."
		d.fixes = textFix(mm2.ModeConnect, sentence(p.Fix))
	case loader.EncodedAsUTF16:
		d.cause = "The file is encoded as UTF-16, as written by > in PowerShell. " +
			"Java and Connect expect a different encoding and find no settings in it."
		d.fixes = textFix(mm2.ModeDedicated,
			"Save it as UTF-8 without a byte order mark; in PowerShell, use Out-File -Encoding ascii.")
	case loader.InMarkdownFence:
		d.cause = "The configuration is enclosed in a Markdown code fence."
		d.consequence = "Connect and kubectl reject the file."
		d.fixes = textFix(mm2.ModeConnect, "Remove the two lines that begin with ```.")
	case loader.CommentInJSON:
		d.cause = "JSON does not allow comments."
		d.consequence = "Connect rejects the file."
		d.fixes = textFix(mm2.ModeConnect, "Remove the comment.")
	case loader.NoSettings:
		d.cause = "The file contains no settings: it is empty or has only comments."
	case loader.NotText:
		d.cause = "The file contains no settings: it is not a text file, or it is UTF-16 without a byte order mark."
		d.fixes = textFix(mm2.ModeConnect, "If it is a configuration, save it as UTF-8.")
	}
	return d
}

// propertiesError is a line that Java's properties parser rejects or misreads.
type propertiesError struct {
	confdoc.PropertiesDiagnostic
	file string
}

func (p propertiesError) describe() draft {
	d := draft{at: location{file: p.file, line: p.Line, col: p.Column}, cause: sentence(p.Text)}
	if p.Fatal {
		d.slug, d.severity = slugs.SyntaxError, finding.Error
		d.consequence = "Java rejects the whole file, and MirrorMaker 2 does not start."
		d.fixes = textFix(mm2.ModeDedicated, "Correct the syntax here.")
	} else {
		d.slug, d.severity = slugs.MalformedLine, finding.Warning
		d.fixes = textFix(mm2.ModeDedicated, "Write the line in ASCII, and save the file without a byte order mark.")
	}
	return d
}

type tooManyClusters struct {
	file string
	err  *conf.Error
}

func (p tooManyClusters) describe() draft {
	return draft{
		slug:        slugs.SyntaxError,
		severity:    finding.Error,
		at:          location{p.file, max(p.err.Line, 1), 1, "clusters"},
		cause:       sentence(p.err.Reason),
		consequence: "The file was not checked.",
		fixes:       textFix(mm2.ModeDedicated, sentence(p.err.Fix)),
	}
}

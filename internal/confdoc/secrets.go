package confdoc

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// This file finds Kubernetes Secrets. It works on the text, so that it also finds one that cannot be parsed.

var (
	documentSeparator = lazy.MustCompile(`(?m)^---(?:[ \t\r]|$)`)
	// secretMark matches the kind of a top-level Secret, or the field that only a Secret has.
	secretMark = lazy.MustCompile(`(?m)^["']?kind["']?[ \t]*:[ \t]*["']?Secret\b|(?:^[ \t-]*|[{,][ \t]*)["']?stringData["']?[ \t]*:`)
	// A nested kind needs data too, since it may be a reference to a Secret.
	nestedSecretKind = lazy.MustCompile(`\bkind["']?[ \t]*:[ \t]*["']?Secret\b`)
	dataField        = lazy.MustCompile(`\bdata["']?[ \t]*:`)

	coreVersion = lazy.MustCompile(`\bapiVersion["']?[ \t]*:[ \t]*["']?v1\b`)
	kindField   = lazy.MustCompile(`\bkind["']?[ \t]*:[ \t]*["']?(\w*)`)
	itemsField  = lazy.MustCompile(`(?m)^items:|"items"[ \t]*:[ \t]*\[`)
)

// IsSecret reports whether an object is a Kubernetes Secret.
func IsSecret(n *Node) bool {
	kind := n.AtPath("kind").ScalarText()
	isCutOff := n.AtPath("apiVersion").ScalarText() == "v1" && n.Field("data") != nil && strings.HasPrefix("Secret", kind)
	return kind == "Secret" || n.Field("stringData") != nil || isCutOff
}

// mayBeCutOffSecret reports whether a document ends in an object that has data, but no kind yet. kubectl prints the kind after the data.
func mayBeCutOffSecret(document []byte) bool {
	versions := coreVersion.FindAllIndex(document, -1)
	if len(versions) == 0 {
		return false
	}
	if itemsField.Match(document) { // the earlier items of a List have their kinds
		document = document[versions[len(versions)-1][0]:]
	}
	isOtherKind := func(match [][]byte) bool { return !strings.HasPrefix("Secret", string(match[1])) }
	return dataField.Match(document) && !slices.ContainsFunc(kindField.FindAllSubmatch(document, -1), isOtherKind)
}

// HasSecret reports whether JSON or YAML has a Kubernetes Secret.
func HasSecret(b []byte) bool { return len(secretDocuments(b)) > 0 }

// secretDocuments returns the byte ranges of the documents that are a Secret or have one. All of JSON is one document.
func secretDocuments(b []byte) (ranges [][2]int) {
	if !bytes.Contains(b, []byte("Secret")) && !bytes.Contains(b, []byte("stringData")) && !bytes.Contains(b, []byte("apiVersion")) {
		return nil
	}
	start := 0
	for _, separator := range append(documentSeparator.FindAllIndex(b, -1), []int{len(b)}) {
		end := separator[0]
		document := b[start:end]
		isNested := nestedSecretKind.Match(document) && dataField.Match(document)
		if secretMark.Match(document) || isNested || mayBeCutOffSecret(document) {
			ranges = append(ranges, [2]int{start, end})
		}
		start = min(end+len("---"), len(b))
	}
	return ranges
}

// WithoutSecrets returns b with spaces in place of each document that has a Kubernetes Secret.
func WithoutSecrets(b []byte) []byte {
	ranges := secretDocuments(b)
	if len(ranges) == 0 {
		return b
	}
	text := bytes.Clone(b)
	for _, r := range ranges {
		for i := r[0]; i < r[1]; i++ {
			if text[i] != '\n' && text[i] != '\r' {
				text[i] = ' '
			}
		}
	}
	return text
}

// withoutSecretText replaces the words of a syntax error in a Secret, since a parser may quote what it has stopped at.
func withoutSecretText(err error, b []byte) error {
	bad, ok := errors.AsType[*SyntaxError](err)
	if !ok {
		return err
	}
	lines := newLineIndex(b)
	for _, r := range secretDocuments(b) {
		first, _ := lines.position(r[0])
		last, _ := lines.position(r[1])
		if bad.Line == 0 || first <= bad.Line && bad.Line <= last {
			bad.Reason = "the mistake is in a document with a Secret, which is not shown"
			bad.Fix = "correct the syntax here; a value with special characters needs quotes"
		}
	}
	return bad
}

package snapshotfile

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

// describedType is the declaration of a Go type that a snapshot contains.
type describedType struct {
	comment string
	fields  map[string]describedField // by Go name
	values  []string                  // of a string type: its constants that have a comment
}

type describedField struct{ key, comment string }

// descriptions turns the comments of the Go types, by name, into the descriptions of the schema, so that a field is described once.
type descriptions map[string]*describedType

func readDescriptions(t *testing.T, patterns ...string) descriptions {
	d := descriptions{}
	for _, pattern := range patterns {
		files, _ := filepath.Glob(pattern) // Glob fails only on a malformed pattern
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
			if err != nil {
				t.Fatal(err)
			}
			for _, decl := range file.Decls {
				if decl, ok := decl.(*ast.GenDecl); ok {
					d.add(decl, file.Name.Name)
				}
			}
		}
	}
	return d
}

func (d descriptions) add(decl *ast.GenDecl, pkg string) {
	for _, spec := range decl.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			described := d.named(pkg + "." + spec.Name.Name)
			described.comment = decl.Doc.Text()
			if body, ok := spec.Type.(*ast.StructType); ok {
				described.fields = fieldsOf(body)
			}
		case *ast.ValueSpec:
			if typ, ok := spec.Type.(*ast.Ident); ok && len(spec.Values) == 1 && spec.Comment != nil {
				if value, ok := spec.Values[0].(*ast.BasicLit); ok && value.Kind == token.STRING {
					described := d.named(pkg + "." + typ.Name)
					described.values = append(described.values, value.Value+": "+spec.Comment.Text())
				}
			}
		}
	}
}

func (d descriptions) named(name string) *describedType {
	if d[name] == nil {
		d[name] = &describedType{}
	}
	return d[name]
}

func fieldsOf(body *ast.StructType) map[string]describedField {
	fields, lastDoc := map[string]describedField{}, ""
	for _, f := range body.Fields.List {
		if f.Doc != nil {
			lastDoc = f.Doc.Text()
		}
		if f.Tag == nil || len(f.Names) == 0 {
			continue
		}
		name, doc := f.Names[0].Name, f.Doc.Text()
		if doc == "" && regexp.MustCompile(`\b`+name+`\b`).MatchString(lastDoc) {
			doc = lastDoc // one comment often covers several fields
		}
		key, _, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("json"), ",")
		fields[name] = describedField{key, doc + f.Comment.Text()}
	}
	return fields
}

// ofType describes a named type, with the values of a string type.
func (d descriptions) ofType(t reflect.Type) string {
	described := d.named(t.String())
	text := described.comment
	for _, value := range described.values {
		text += " " + strings.TrimSpace(value) + "."
	}
	return d.inJSONTerms(t, text)
}

func (d descriptions) ofField(owner reflect.Type, f reflect.StructField) string {
	if isPromoted := len(f.Index) > 1; isPromoted {
		owner = owner.FieldByIndex(f.Index[:len(f.Index)-1]).Type
	}
	field := d.named(owner.String()).fields[f.Name]
	if field.comment == "" && !strings.EqualFold(f.Name, field.key) {
		// Released keys cannot be renamed, so the Go name often says more: "stable" is LastStable.
		return strings.ToLower(wordBoundaryRE.ReplaceAllString(f.Name, "$1 $2"))
	}
	return d.inJSONTerms(owner, field.comment)
}

var (
	wordBoundaryRE = regexp.MustCompile(`([a-z])([A-Z])`)
	goNameRE       = regexp.MustCompile(`\b(?:[A-Z]\w*\.)?[A-Z]\w*[a-z]\w*|\bnil\b`)
)

// inJSONTerms joins the lines of a comment, and replaces the Go names of fields with their keys.
func (d descriptions) inJSONTerms(owner reflect.Type, comment string) string {
	return goNameRE.ReplaceAllStringFunc(strings.Join(strings.Fields(comment), " "), func(word string) string {
		if word == "nil" {
			return "not set"
		}
		typ, name, prefix := owner.String(), word, ""
		if other, field, isQualified := strings.Cut(word, "."); isQualified {
			typ, name, prefix = "snapshot."+other, field, other+"'s "
		}
		if key := d.named(typ).fields[name].key; key != "" && key != "-" && word != owner.Name() {
			return prefix + "`" + key + "`"
		}
		return word
	})
}

func withDescription(schema object, text string) object {
	if text != "" {
		schema["description"] = text
	}
	return schema
}

package checkcmd

import (
	"bytes"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// keepExtracts remembers the scripts among the files, so that each is parsed once, and how each file is stored.
func (o *checkOptions) keepExtracts(files []loader.File) {
	o.scripts, o.isFoundScript = map[string]loader.File{}, foundScripts(files, o.Files)
	o.encodings = map[string]textfile.Encoding{}
	for _, f := range files {
		o.encodings[f.Name] = f.Encoding
		if f.Extract != nil {
			o.scripts[f.Name] = f
		}
	}
}

func (o *checkRun) toLoaderFile(t fix.File) loader.File {
	if script, ok := o.scripts[t.Name]; ok && bytes.Equal(script.Bytes, t.Bytes) {
		return script
	}
	f := loader.File{Name: t.Name, Bytes: t.Bytes, Encoding: o.encodings[t.Name]}
	if !o.isFoundScript[t.Name] {
		return f
	}
	if edited := loader.ParseScript(t.Name, t.Bytes); edited != nil {
		f.Extract = edited.OnlySent()
	}
	return f
}

func (o *checkRun) toLoaderFiles(texts []fix.File) []loader.File {
	files := make([]loader.File, len(texts))
	for i, t := range texts {
		files[i] = o.toLoaderFile(t)
	}
	return files
}

// asStored returns the files as they are on disk or in a patch. One in UTF-16 stays decoded, since it is never edited.
func (o *checkRun) asStored(texts []fix.File) []fix.File {
	files := slices.Clone(texts)
	for i, t := range files {
		files[i].Bytes = o.encodings[t.Name].RestoreMark(t.Bytes)
	}
	return files
}

func toFixFiles(files []loader.File) []fix.File {
	texts := make([]fix.File, len(files))
	for i, f := range files {
		texts[i] = fix.File{Name: f.Name, Bytes: f.Bytes}
	}
	return texts
}

package loader

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// literal is a text that a script spells out, as a here-document or as a word, and what the script does with it.
type literal struct {
	word    *syntax.Word
	heredoc *syntax.Redirect // nil for a word
	flag    string           // curl's option, if it is part of the word, as in --data='{...}'
	isBody  bool             // curl sends it
	file    *writtenFile     // nil unless the script saves it
}

// writtenFile is a file that a script creates, with all that it appends later.
type writtenFile struct {
	path string
	// isPartial is true if the file also has content that the script does not spell out.
	isPartial bool
	// content is nil unless the file is exactly one literal, and no command has named the file since.
	content *literal
	// endsMidLine is true if what is appended next may continue a line that the script does not spell out.
	endsMidLine bool
}

// commands follows the literals of a script through pipes, variables and files. It runs nothing, and knows only commands that pass a
// text on unchanged.
type commands struct {
	source   []byte
	literals map[*syntax.Word]*literal
	requests []request
	comments []span // also the here-documents of the command ":", which switch lines off
	patterns []span // the arguments of grep, which look for a configuration and are none

	pipedFrom map[*syntax.Stmt]*syntax.Stmt
	branches  map[*syntax.Stmt]syntax.Node // the first level of each condition, case and function
	variables map[string]*literal
	files     map[string]*writtenFile // by base name, since a path can be written in many ways
}

func followCommands(source []byte, script *syntax.File) *commands {
	c := &commands{
		source:    source,
		literals:  map[*syntax.Word]*literal{},
		pipedFrom: map[*syntax.Stmt]*syntax.Stmt{},
		branches:  map[*syntax.Stmt]syntax.Node{},
		variables: map[string]*literal{},
		files:     map[string]*writtenFile{},
	}
	c.walk(script, script)
	return c
}

func (c *commands) walk(root, branch syntax.Node) {
	syntax.Walk(root, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Stmt:
			if own := c.branches[n]; own != nil && own != branch {
				c.walk(n, own)
				return false
			}
			c.addStatement(n, branch)
		case *syntax.Comment:
			c.comments = append(c.comments, spanOf(n))
		case *syntax.Assign:
			c.assign(n)
		case *syntax.BinaryCmd:
			c.addOperator(n)
		case *syntax.IfClause:
			c.addBranch(n, n.Then...)
			if n.Else != nil {
				c.addBranch(n.Else, n.Else.Cond...)
			}
		case *syntax.CaseItem:
			c.addBranch(n, n.Stmts...)
		case *syntax.FuncDecl:
			c.addBranch(n, n.Body)
		}
		return true
	})
}

func (c *commands) addBranch(branch syntax.Node, statements ...*syntax.Stmt) {
	for _, s := range statements {
		c.branches[s] = branch
	}
}

func (c *commands) addOperator(b *syntax.BinaryCmd) {
	switch last := lastOf(b.X); {
	case b.Op == syntax.Pipe:
		c.pipedFrom[b.Y] = last
	case b.Op == syntax.OrStmt, b.Op == syntax.AndStmt && c.isTest(last):
		c.addBranch(b, b.Y)
	}
}

// lastOf returns the last command of a pipeline or list.
func lastOf(s *syntax.Stmt) *syntax.Stmt {
	if b, ok := s.Cmd.(*syntax.BinaryCmd); ok {
		return b.Y
	}
	return s
}

func (c *commands) isTest(s *syntax.Stmt) bool {
	_, isClause := s.Cmd.(*syntax.TestClause)
	name, _ := callOf(s)
	return isClause || name == "[" || name == "test"
}

// callOf returns "" for a statement that is no simple command.
func callOf(s *syntax.Stmt) (name string, arguments []*syntax.Word) {
	call, ok := s.Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) == 0 {
		return "", nil
	}
	words := call.Args
	if len(words) > 1 && words[0].Lit() == "sudo" {
		words = words[1:]
	}
	return words[0].Lit(), words[1:]
}

func (c *commands) textOf(word *syntax.Word) string {
	return string(readWord(c.source, word, expansionNumbers{}).text)
}

func (c *commands) literalOf(word *syntax.Word, heredoc *syntax.Redirect) *literal {
	if c.literals[word] == nil {
		c.literals[word] = &literal{word: word, heredoc: heredoc}
	}
	return c.literals[word]
}

func (c *commands) addStatement(s *syntax.Stmt, branch syntax.Node) {
	name, arguments := callOf(s)
	for _, r := range s.Redirs {
		switch {
		case r.Hdoc != nil && name == ":":
			c.comments = append(c.comments, spanOf(r.Hdoc))
		case r.Hdoc != nil:
			c.literalOf(r.Hdoc, r)
		}
	}
	if slices.Contains([]string{"grep", "egrep", "fgrep", "rg"}, name) {
		for _, word := range arguments {
			c.patterns = append(c.patterns, readWord(c.source, word, expansionNumbers{}).copied...)
		}
	}
	if name != "echo" && name != "printf" {
		c.addRequest(s, branch)
		for _, word := range arguments {
			c.literalOf(word, nil) // it may be a script of its own, as for bash -c or ssh
			if f := c.files[baseName(c.textOf(word))]; f != nil {
				f.content = nil
			}
		}
	}

	printsNothing := s.Cmd == nil || name == ":" || name == "true"
	for _, r := range s.Redirs {
		switch isOutput := r.N == nil || r.N.Value == "1"; {
		case isOutput && r.Op == syntax.RdrOut && printsNothing:
			c.empty(c.textOf(r.Word))
		case isOutput && (r.Op == syntax.RdrOut || r.Op == syntax.AppOut):
			c.write(c.textOf(r.Word), c.outputOf(s), r.Op == syntax.AppOut).endsMidLine = c.mayOmitLineBreak(s)
		}
	}
	if len(arguments) == 0 {
		return
	}
	switch last := c.textOf(arguments[len(arguments)-1]); name {
	case "tee":
		c.write(last, c.inputOf(s), arguments[0].Lit() == "-a").endsMidLine = c.mayOmitLineBreak(s)
	case "sed":
		if slices.ContainsFunc(arguments, editsInPlace) && c.files[baseName(last)] != nil {
			c.write(last, nil, true)
		}
	case "rm":
		c.empty(last)
	case "read":
		c.variables[last] = c.inputOf(s)
	}
}

// editsInPlace takes an argument of sed.
func editsInPlace(argument *syntax.Word) bool {
	option := argument.Lit()
	isShort := strings.HasPrefix(option, "-") && !strings.HasPrefix(option, "--")
	return isShort && strings.Contains(option, "i") || strings.HasPrefix(option, "--in-place")
}

// baseName returns the name of the file at the end of an argument, such as --data=@dir/name.
func baseName(argument string) string { return argument[strings.LastIndexAny(argument, "/@=")+1:] }

// empty notes that a file has no content, so that what is appended next is all of it.
func (c *commands) empty(name string) {
	name = path.Clean(name)
	c.files[baseName(name)] = &writtenFile{path: name}
}

// write notes that a command writes to a file, and returns the file. text is nil if it is unknown.
func (c *commands) write(name string, text *literal, isAppended bool) *writtenFile {
	name = path.Clean(name)
	f := c.files[baseName(name)]
	if isKnown := f != nil && f.path == name; isKnown && isAppended {
		if f.endsMidLine {
			text = nil // it is the rest of a value, which may be a password
		}
		f.content, f.isPartial = nil, f.isPartial || text == nil
	} else {
		f = &writtenFile{path: name, isPartial: isAppended || text == nil}
		if !isAppended {
			f.content = text
		}
		c.files[baseName(name)] = f
	}
	if text != nil {
		text.file = f
	}
	return f
}

// mayOmitLineBreak reports whether a statement is, or passes on, an echo or printf whose output may end within a line.
func (c *commands) mayOmitLineBreak(s *syntax.Stmt) bool {
	if block, isBlock := s.Cmd.(*syntax.Block); isBlock && len(block.Stmts) > 0 {
		return c.mayOmitLineBreak(block.Stmts[len(block.Stmts)-1])
	}
	switch name, arguments := callOf(s); {
	case name == "printf" && len(arguments) > 0:
		format := c.textOf(arguments[0])
		return !strings.HasSuffix(format, `\n`) && !strings.HasSuffix(format, "\n")
	case name == "echo":
		return slices.ContainsFunc(arguments, func(word *syntax.Word) bool { return suppressesLineBreak.MatchString(c.textOf(word)) })
	}
	from := c.pipedFrom[s]
	return from != nil && c.mayOmitLineBreak(from)
}

// suppressesLineBreak matches an argument of echo.
var suppressesLineBreak = lazy.MustCompile(`^-[eE]*n[neE]*$|\\c`)

func (c *commands) assign(a *syntax.Assign) {
	switch {
	case a.Name == nil, a.Naked:
	case a.Append, a.Value == nil:
		delete(c.variables, a.Name.Value)
	default:
		c.variables[a.Name.Value] = c.valueOf(a.Value)
	}
}

// valueOf returns the literal that a word stands for. Like inputOf and outputOf, it returns nil if only running the script would tell.
func (c *commands) valueOf(word *syntax.Word) *literal {
	switch part := onlyPartOf(word.Parts).(type) {
	case *syntax.ParamExp:
		return c.variables[variableOf(part)]
	case *syntax.CmdSubst:
		if len(part.Stmts) != 1 {
			return nil
		}
		return c.outputOf(part.Stmts[0])
	}
	return c.literalOf(word, nil)
}

func (c *commands) inputOf(s *syntax.Stmt) *literal {
	for _, r := range slices.Backward(s.Redirs) {
		switch {
		case r.Hdoc != nil:
			return c.literalOf(r.Hdoc, r)
		case r.Op == syntax.WordHdoc:
			return c.valueOf(r.Word)
		case r.Op == syntax.RdrIn:
			return c.contentOf(c.textOf(r.Word))
		}
	}
	if from := c.pipedFrom[s]; from != nil {
		return c.outputOf(from)
	}
	return nil
}

func (c *commands) outputOf(s *syntax.Stmt) *literal {
	name, arguments := callOf(s)
	hasOne := len(arguments) == 1
	switch {
	case name == "cat" && (len(arguments) == 0 || hasOne && arguments[0].Lit() == "-"):
		return c.inputOf(s)
	case name == "echo" && hasOne && !strings.Contains(c.textOf(arguments[0]), `\n`): // shells disagree on echo's escapes
		return c.valueOf(arguments[0])
	}
	return nil
}

func (c *commands) contentOf(name string) *literal {
	if f := c.files[baseName(name)]; f != nil && f.path == path.Clean(name) {
		return f.content
	}
	return nil
}

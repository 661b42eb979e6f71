package term

// Symbol is a status icon, such as ✔ or ✖, at the start of a line. The text next to it always states the status too.
type Symbol int

const (
	SymbolNone Symbol = iota
	SymbolOK
	SymbolError
	SymbolWarning
	SymbolUnknown
	SymbolPending
	SymbolInfo
)

var symbols = [...]struct {
	unicode, ascii string
	style          Style
}{
	SymbolNone:    {" ", "", StylePlain},
	SymbolOK:      {"✔", "OK", StyleSuccess},
	SymbolError:   {"✖", "ERR", StyleError},
	SymbolWarning: {"!", "WARN", StyleWarning},
	SymbolUnknown: {"?", "??", StyleUnknown},
	SymbolPending: {"~", "~", StyleUnknown},
	SymbolInfo:    {"i", "INFO", StyleFaint},
}

// RenderSymbol renders sym, padded to one column in Unicode or four in ASCII.
func (s Screen) RenderSymbol(sym Symbol) string {
	if sym < SymbolNone || sym > SymbolInfo {
		sym = SymbolNone
	}
	m := symbols[sym]
	if s.Unicode {
		return s.ApplyStyle(m.style, m.unicode)
	}
	return s.ApplyStyle(m.style, m.ascii) + Spaces(s.SymbolWidth()-len(m.ascii))
}

func (s Screen) SymbolWidth() int {
	if s.Unicode {
		return 1
	}
	return 4
}

func (s Screen) UnicodeOrASCII(unicode, ascii string) string {
	if s.Unicode {
		return unicode
	}
	return ascii
}

func (s Screen) Dash() string         { return s.UnicodeOrASCII("—", "-") }
func (s Screen) DotSeparator() string { return s.UnicodeOrASCII("·", "|") }
func (s Screen) Ellipsis() string     { return s.UnicodeOrASCII("…", "...") }

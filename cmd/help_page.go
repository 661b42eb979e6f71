package cmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

const helpWidth = 80

// helpPage is the layout of all help.
type helpPage struct {
	command     *cobra.Command
	description string
	flags       *pflag.FlagSet
	more        []string // commands that print further help
}

func (p helpPage) String() string {
	var sections []string
	add := func(title, text string) {
		if text = strings.Trim(text, "\n"); text != "" {
			sections = append(sections, title+text+"\n")
		}
	}
	add("", wrapAfter("", p.command.Short+"."))
	add("Usage:\n", wrapAfter("  ", usageLine(p.command)))
	add("", reflow(p.description))
	add("Examples:\n", p.command.Example)
	add("Available Commands:\n", subcommandList(p.command))
	add("Flags:\n", flagList(p.flags, helpWidth))
	add("More:  ", strings.Join(p.more, ", "))
	return strings.Join(sections, "\n")
}

func usageLine(c *cobra.Command) string {
	switch {
	case c.Name() == connectionTopic:
		return "mm2doctor COMMAND [flags]"
	case c.HasSubCommands() && c.Use == c.Name():
		return c.CommandPath() + " COMMAND [flags]"
	}
	return c.UseLine()
}

func subcommandList(c *cobra.Command) (text string) {
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			text += wrapAfter(fmt.Sprintf("  %-12s", sub.Name()), sub.Short)
		}
	}
	return text
}

// flagList describes flags within width columns, or on one line each if width is 0.
func flagList(flags *pflag.FlagSet, width int) string {
	shown := new(pflag.FlagSet)
	flags.VisitAll(func(f *pflag.Flag) {
		flag := *f
		switch flag.Value.Type() {
		case "stringArray":
			flag.Value, flag.DefValue = repeatableString{}, strings.Trim(f.DefValue, "[]")
		case "bool":
			flag.Value = plainSwitch{f.Value}
		}
		shown.AddFlag(&flag)
	})
	return shown.FlagUsagesWrapped(width)
}

// plainSwitch stands in for a switch's value in help. It lacks the method IsBoolFlag, for which pflag would print [=true|false].
type plainSwitch struct{ pflag.Value }

// repeatableString stands in for a repeatable flag's value in help, where pflag would print the name of its Go type.
type repeatableString struct{ pflag.Value }

func (repeatableString) Type() string   { return "string" }
func (repeatableString) String() string { return "" }

// reflow wraps paragraphs and list items. Other indented lines are diagrams or commands, and stay as they are.
func reflow(text string) (wrapped string) {
	const bullet = "  - "
	isProse := func(line string) bool { return line != "" && line[0] != ' ' }
	text = strings.ReplaceAll(text, "\t", " ") // Cobra's help on completion has no room for more
	var blocks []string
	last := ""
	for line := range strings.SplitSeq(text, "\n") {
		continuesItem := strings.HasPrefix(last, bullet) && strings.HasPrefix(line, "    ")
		if continuesItem || isProse(last) && isProse(line) {
			last += " " + line
		} else {
			blocks, last = append(blocks, last), line
		}
	}
	for _, block := range append(blocks, last) {
		switch item, isItem := strings.CutPrefix(block, bullet); {
		case isItem:
			wrapped += wrapAfter(bullet, item)
		case isProse(block):
			wrapped += wrapAfter("", block)
		default:
			wrapped += block + "\n"
		}
	}
	return wrapped
}

// wrapAfter wraps text in the columns to the right of label.
func wrapAfter(label, text string) string {
	lines := term.WrapText(text, helpWidth-len(label))
	return label + strings.Join(lines, "\n"+strings.Repeat(" ", len(label))) + "\n"
}

// Package offsetsfile parses offsets that a user supplies with --from-file or --position: the CSV files of
// kafka-consumer-groups.sh, tables from spreadsheets, and the checkpoints of Spark.
package offsetsfile

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// separators are tried in order. The comma is first because kafka-consumer-groups.sh writes it; the space means any white space.
const separators = ",;\t| "

var (
	comment               = lazy.MustCompile(`^\s*(#|//).*|\s(#|//)(\s.*|[^,;\t]*)$`)
	dateOrTime            = lazy.MustCompile(`\b\d{4}-\d\d-\d\d(T\S*)?|\b\d\d?\.\d\d?\.\d{4}\b|\s\d\d?:\d\d(:\d\d)?\b`)
	numberInRow           = lazy.MustCompile(`[,;:|=@\t]\s*-?\d|-\d+\s*[=@]|^\S+\s+-?\d+(\s+\S+)?$|\s\d+\s+-?\d+\b`)
	groupColumn           = lazy.MustCompile(`^(consumer.?)?group(.?id|.?name)?$`)
	usualHeader           = lazy.MustCompile(`topic[^,;|\t]*[,;|\t ]+[^,;|\t]*partition[^,;|\t]*[,;|\t ]+[^,;|\t]*offset[^,;|\t]*[,;|\t ]*$`)
	offsetBeforePartition = lazy.MustCompile(`^"?(group|topic).*offset.*part`)
	countOfRows           = lazy.MustCompile(`^\(\d+ rows?\)\s*$|^\d+ rows? in set\b[^,;|]*$`)
	plainSpaces           = strings.NewReplacer("\u00a0", " ", "\u202f", " ")
)

func linesOf(text string) []string {
	return strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "").Replace(text), "\n")
}

func cleanLine(line string) string {
	return strings.TrimSpace(comment.ReplaceAllString(plainSpaces.Replace(line), ""))
}

// isFiller reports whether a line has no data: it is blank, or a border or row count as printed by psql and mysql.
func isFiller(line string) bool {
	return strings.Trim(line, separators+"-+`\"") == "" || strings.Contains(line, " row") && countOfRows.MatchString(line)
}

// IsComment reports whether a line of an offsets file is a comment. "#" must be followed by a space, since a group id may start with "#".
func IsComment(line string) bool {
	line = strings.TrimLeft(line, " \t")
	return strings.HasPrefix(line, "# ") || strings.HasPrefix(line, "// ")
}

// SkippedTitleLines returns the numbers of the lines skipped as titles in an offsets file without a header. They may be mistyped rows.
func SkippedTitleLines(text []byte) (lines []int) {
	for n, whole := range linesOf(string(text)) {
		line := cleanLine(whole)
		switch table, noTitle := tableOfFirstRow(whole); {
		case IsComment(whole), table == nil && isFiller(line):
		case tableFromHeader(line) != nil, usualHeader.MatchString(strings.ToLower(line)):
			return nil
		case table != nil, noTitle != nil:
			return lines
		default:
			lines = append(lines, n+1)
		}
	}
	return lines
}

func looksLikeRow(line string) bool {
	return numberInRow.MatchString(dateOrTime.ReplaceAllString(strings.ReplaceAll(line, `"`, ""), " "))
}

// checkTitle returns an error if a line that is not valid data cannot safely be skipped as a title. It might be a malformed data row, which
// would be lost. Or it might be a header with an unusual column order, without which the rows would be misread.
func checkTitle(line string) error {
	if strings.Count(line, `"`)%2 == 1 {
		return errors.New("unclosed quote; a field cannot continue on the next line")
	}
	line = strings.ToLower(line)
	if strings.Contains(line, "current-offset") {
		return errors.New("this is the output of kafka-consumer-groups.sh --describe. Omit --from-file: translate reads the committed offsets itself. " +
			"To translate exactly these offsets, pass them as --position TOPIC:PARTITION=OFFSET with --group")
	}
	isTableLine := offsetBeforePartition.MatchString(line)
	for _, separator := range strings.TrimSuffix(separators, " ") {
		cells, _ := cellsOf(line, separator)
		isTableLine = isTableLine || len(cells) >= 3 && len(slices.DeleteFunc(cells, isFiller)) >= 2
	}
	if !isTableLine || usualHeader.MatchString(line) {
		return nil
	}
	return errors.New("not a data row or a title; a header must name the columns topic, partition and offset, or list them in that order")
}

func cellsOf(line string, separator rune) ([]string, error) {
	switch {
	case separator == ' ':
		return strings.Fields(line), nil
	case !strings.Contains(line, `"`):
		return strings.Split(line, string(separator)), nil
	}
	read := func(isHandWritten bool) ([]string, error) {
		r := csv.NewReader(strings.NewReader(line))
		r.Comma, r.TrimLeadingSpace, r.LazyQuotes = separator, isHandWritten && separator != '\t', isHandWritten
		return r.Read()
	}
	cells, err := read(false)
	if errors.Is(err, csv.ErrBareQuote) {
		cells, err = read(true)
	}
	if p, ok := errors.AsType[*csv.ParseError](err); ok {
		return nil, fmt.Errorf("column %d: %w", p.Column, p.Err)
	}
	return cells, err
}

// offsetTable is the layout of an offsets file: its separator and the index of each column.
type offsetTable struct {
	separator                rune
	columns                  int
	group                    int // column index; -1 if none
	topic, partition, offset int
	extraColumns             []string
	duplicateColumn          string // a required column that the header names twice
}

func tableFromHeader(line string) *offsetTable {
	for _, separator := range separators {
		names, _ := cellsOf(strings.ToLower(line), separator)
		for i := range names {
			names[i] = trimmed(names[i])
		}
		t := &offsetTable{separator: separator, columns: len(names), group: slices.IndexFunc(names, groupColumn.MatchString),
			topic: slices.Index(names, "topic"), partition: slices.Index(names, "partition"), offset: slices.Index(names, "offset")}
		for i, name := range names {
			if name != "" && !slices.Contains([]int{t.group, t.topic, t.partition, t.offset}, i) {
				t.extraColumns = append(t.extraColumns, name)
				if slices.Contains([]string{"topic", "partition", "offset"}, name) || groupColumn.MatchString(name) {
					t.duplicateColumn = name
				}
			}
		}
		if min(t.topic, t.partition, t.offset) >= 0 {
			return t
		}
	}
	return nil
}

func trimmed(cell string) string { return strings.Trim(strings.TrimSpace(cell), `"`) }

// tableFromRow infers the layout from a data row: group,topic,partition,offset or topic,partition,offset.
func tableFromRow(line string) (*offsetTable, error) {
	var fitting []*offsetTable
	for _, separator := range separators {
		cells, _ := cellsOf(line, separator)
		for len(cells) > 0 && strings.TrimSpace(cells[len(cells)-1]) == "" {
			cells = cells[:len(cells)-1]
		}
		if n := len(cells); n == 3 || n == 4 {
			t := &offsetTable{separator: separator, columns: n, group: n - 4, topic: n - 3, partition: n - 2, offset: n - 1}
			if _, err := t.row(line); err == nil {
				return t, nil
			}
			fitting = append(fitting, t)
		}
	}
	if len(fitting) > 0 {
		_, err := fitting[0].row(line)
		return fitting[0], err
	}
	cells, err := cellsOf(line, ',')
	if err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("found %d fields; expected group,topic,partition,offset, or topic,partition,offset for a single group", len(cells))
}

func (t *offsetTable) hasGroups() bool { return t.group >= 0 }

// row parses one line as a data row of the table.
func (t *offsetTable) row(line string) (w plan.OffsetOverride, err error) {
	if t.duplicateColumn != "" {
		return w, fmt.Errorf("the header has the column %q twice: keep only one", t.duplicateColumn)
	}
	cells, err := cellsOf(line, t.separator)
	if err != nil {
		return w, err
	}
	hasMore := len(cells) > t.columns && strings.TrimSpace(strings.Join(cells[t.columns:], "")) != ""
	if hasMore || len(cells) <= max(t.group, t.topic, t.partition, t.offset) {
		return w, fmt.Errorf("found %d fields, but the table has %d columns", len(cells), t.columns)
	}
	if w.Topic = trimmed(cells[t.topic]); w.Topic == "" {
		return w, errors.New("the topic is empty")
	}
	if t.hasGroups() {
		if w.Group = t.groupOf(line, cells); w.Group == "" {
			return w, errors.New("the group is empty")
		}
	}
	part, err := strconv.ParseInt(trimmed(cells[t.partition]), 10, 32)
	if err != nil || part < 0 {
		return w, fmt.Errorf("invalid partition %.80q", cells[t.partition])
	}
	w.Partition = int32(part)
	if w.Offset, err = strconv.ParseInt(trimmed(cells[t.offset]), 10, 64); err != nil || w.Offset < 0 {
		return w, fmt.Errorf("invalid offset %.80q: use digits only", cells[t.offset])
	}
	return w, nil
}

// groupOf returns the group id in a line of an offsets file. A group id may begin or end with spaces, so groupOf trims it only if it is
// unquoted and the table pads its columns, as a "|" separator or spaces around the topic show.
func (t *offsetTable) groupOf(line string, cells []string) string {
	id := cells[t.group]
	switch isQuoted := strings.Contains(line, `"`+id+`"`); {
	case t.separator == ' ':
		return trimmed(id)
	case !isQuoted && (t.separator == '|' || cells[t.topic] != trimmed(cells[t.topic])):
		return strings.TrimSpace(id)
	}
	return id
}

// read parses a row. It strips a trailing comment only if the row does not parse otherwise, since a group id may contain "#".
func (t *offsetTable) read(line string) (plan.OffsetOverride, error) {
	if w, err := t.row(line); err == nil || isFiller(cleanLine(line)) {
		return w, err
	}
	return t.row(cleanLine(line))
}

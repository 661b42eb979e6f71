package paste

import (
	"encoding/csv"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

type table struct {
	columns []string // Kafka's column names; "" for an unrecognised column
	width   int
	groups  map[string]bool // groups that have a row in this table
}

// columnNames maps lower-case, letters-only headers to canonical column names. It covers kafka-consumer-groups 2.4 to 4.x and common
// rewordings and translations. Tables with other headers are parsed by column position.
var columnNames = sync.OnceValue(func() map[string]string {
	names := map[string]string{}
	for column, all := range map[string]string{
		"GROUP":          "groupid consumergroup gruppe consumergruppe groupe grupo gruppo groep grupa группа 消费组 消费者组 グループ",
		"TOPIC":          "thema sujet tema tópico topico argomento onderwerp temat топик тема 主题 トピック",
		"PARTITION":      "partición particion partição partizione partitie partycja раздел партиция 分区 パーティション",
		"CURRENT-OFFSET": "offset current committed committedoffset aktuelleroffset offsetactuel offsetcourant offsetactual offsetatual",
		"LOG-END-OFFSET": "end endoffset logend leo ende logende logendeoffset offsetdefin offsetfinal",
		"LAG":            "rückstand verzug verzögerung retard retraso atraso ritardo",
		"CONSUMER-ID":    "", "HOST": "", "CLIENT-ID": "", "LEADER-EPOCH": "", "GROUP-INSTANCE-ID": "", "#PARTITIONS": "",
		"STATE": "status zustand état estado", "TYPE": "", "COORDINATOR": "coordinatorid", "ASSIGNMENT-STRATEGY": "",
		"#MEMBERS": "", "CLUSTER-PAIR": "",
		"SOURCE-OFFSET": "sourcegroupoffset", "SOURCE-START": "sourcetopicearliestoffset", "SOURCE-END": "sourcetopiclatestoffset",
		"TARGET-OFFSET": "targetgroupoffset", "TARGET-START": "targettopicearliestoffset", "TARGET-END": "targettopiclatestoffset",
		"SOURCE-STATE": "sourcegroupstate groupstate", "TARGET-STATE": "targetgroupstate",
	} {
		for _, name := range append(strings.Fields(all), lowerCaseLetters(column)) {
			names[name] = column
		}
	}
	return names
})

func lowerCaseLetters(s string) string {
	return strings.Map(func(c rune) rune {
		if !unicode.IsLetter(c) {
			return -1
		}
		return unicode.ToLower(c)
	}, s)
}

// separatorOf returns the cell separator of a wiki table or spreadsheet row, or 0 for space-separated columns.
func separatorOf(s string) rune {
	for _, separator := range "|\t;," {
		first, _, _ := strings.Cut(s, string(separator))
		if strings.Count(s, string(separator)) >= 3 && len(strings.Fields(first)) <= 3 {
			return separator
		}
	}
	return 0
}

func cellsOf(s string) (cells []string) {
	switch separator := separatorOf(s); separator {
	case 0:
		return strings.Fields(s)
	case '|', '\t':
		cells = strings.FieldsFunc(s, func(c rune) bool { return c == separator })
	default:
		row := csv.NewReader(strings.NewReader(s))
		row.Comma, row.LazyQuotes = separator, true
		cells, _ = row.Read() // invalid CSV yields no cells
	}
	for i := range cells {
		cells[i] = strings.ReplaceAll(strings.Trim(cells[i], " *`"), `\`, "")
	}
	return cells
}

// parseHeader parses the header of a consumer group table. It returns nil for any other line.
func parseHeader(s string) *table {
	if strings.ContainsAny(s, "0123456789=") {
		return nil
	}
	t, known := &table{width: len(s), groups: map[string]bool{}}, 0
	for _, cell := range cellsOf(s) {
		column := columnNames()[lowerCaseLetters(cell)]
		if t.columns = append(t.columns, column); column != "" {
			known++
		}
	}
	isKafkas := s == strings.ToUpper(s) && known >= 2 && (t.columns[0] == "GROUP" || t.columns[0] == "COORDINATOR")
	isOfOffsets := t.has("TOPIC") && t.has("PARTITION") && (t.has("CURRENT-OFFSET") || t.has("SOURCE-OFFSET"))
	if isKafkas || isOfOffsets && (separatorOf(s) != 0 || known == len(t.columns)) {
		return t
	}
	return nil
}

var headerContinuation = lazy.MustCompile(`^\s*(?:(?:[A-Z]+(?:-[A-Z]+)+|#[A-Z]+|LAG|HOST|STATE|ASSIGNMENT|PARTITION)\s*)+$`)

func continuesHeader(below string) bool { return headerContinuation.MatchString(below) }

func (t *table) has(column string) bool { return slices.Contains(t.columns, column) }

func (t *table) cell(cells []string, column string) string {
	if i := slices.Index(t.columns, column); i >= 0 && i < len(cells) {
		return cells[i]
	}
	return ""
}

var groupedDigits = lazy.MustCompile(`^-?\d{1,3}(?:[.,' ]\d{3})+$`)

func parseNumber(cell string) (int64, bool) {
	if groupedDigits.MatchString(cell) {
		cell = strings.Join(strings.FieldsFunc(cell, func(c rune) bool { return strings.ContainsRune(".,' ", c) }), "")
	}
	n, err := strconv.ParseInt(cell, 10, 63)
	return n, err == nil
}

func parsePartition(cell string) (int32, bool) {
	n, err := strconv.ParseUint(cell, 10, 31)
	return int32(n), err == nil
}

func isDash(cell string) bool { return cell == "-" || cell == "–" || cell == "—" }

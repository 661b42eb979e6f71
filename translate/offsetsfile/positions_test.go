package offsetsfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestReadExternalPositions(t *testing.T) {
	const read = "a.b-1 2 30;"
	for text, want := range map[string]string{
		"a.b-1:2=30": read, "a.b-1,2,30\r\n": read, "a.b-1-2@30 # from the log": read, `"a.b-1";"2";"30"`: read, "a.b-1:2:30": read,
		"\ufeffPositions of the job\n\nTOPIC\tPARTITION\tOFFSET\na.b-1\t2\t30\n": read, "{\n \"a.b-1\": {\"2\": 30}\n}": read,
		"g,t,0,5": ErrNoGrouplessOffsets.Error(), "": ErrNoGrouplessOffsets.Error(), "t,x,5\nt,1,5": "line 1", "t,0,5\nt,1": "line 2", "t:0=-1": "line 1", "t,0,,5": ErrNoGrouplessOffsets.Error(),
		"offset,note,topic,partition,\n30,,a.b-1,2,\n,,": read, "t,#N/A,5\nt,1,5": "line 1", "topic,next offset,partition\nt,5,0": "in that order", `{"t":{"0":-2}}`: "invalid offset", `{"t":{"0":null}}`: "invalid offset", `{"t":{"0":1`: "truncated",
		"Flink offsets,,,\nExported: 2026-01-31 08:00\na.b-1\u00a02\u00a030 // x": read, "topic,partition,offset,note\na.b-1,2,30,\"nightly, EU # 1\"": read,
		"| topic | partition | offset |\n|---|---|---|\n| a.b-1 | 2 | 30 |": read, "g;t;0;5": ErrNoGrouplessOffsets.Error(), "Offset\tGroup\tTopic\tPartition": ErrNoGrouplessOffsets.Error(),
		`"t","1","80.0"` + "\nt,0,5": "line 1", `"t","1",""` + "\nt,0,5": "line 1", "t-1@null\nt,0,5": "line 1", "t 1 80 x\nt,0,5": "line 1",
		"topic;partition;offset;note\nt;1;1,200": `invalid offset "1,200"`, "topic,partition,offset,note\nt,1,\"1,200\"": `invalid offset "1,200"`,
		"topic partition offset\na.b-1,2,30": read, "topic,partition,offset,note\na.b-1,2,30,5\" disk": read, "Topic,Partition ID,Next offset\na.b-1,2,30": read,
		"t,#N/A,#N/A\nt,1,5": "line 1", "topic,partition,lag\nt,0,5": "line 1", "{6F96},t,0,5": ErrNoGrouplessOffsets.Error(), "target group,topic,partition,offset": ErrNoGrouplessOffsets.Error(),
		`{"t":{"0":1,"1":2,"2":3,"3":4}}`: "t 0 1;t 1 2;t 2 3;t 3 4;",
		" topic | partition | offset\n-------+-----------+-------\n a.b-1 |  2 | 30\n(1 row)\n": read, "v1\n{\"a.b-1\":{\"2\":30}}\n-\n": read,
		`{"t":null,"u":{"0":1}}`: `for topic "t"`, "GROUP TOPIC PARTITION CURRENT-OFFSET LAG\ng t 0 5 1": "--describe",
		`{"t":{"0":1}}}{"u":{"0":1}}`: "truncated",
	} {
		all, err := ReadGrouplessOffsets([]byte(text))
		got := ""
		for _, x := range all {
			got += fmt.Sprintf("%s %d %d;", x.Topic, x.Partition, x.Offset)
		}
		if got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestSkippedTitleLines(t *testing.T) {
	for text, want := range map[string]string{
		"t,0,5": "[]", "t:0=5": "[]", "# note\n\n#g,t,0,5": "[]", "Title\ntopic,partition,offset\nt,0,5": "[]", "{\"t\":{\"0\":5}}": "[]",
		"g t 0 latest\ng t 1 6": "[1]", "\nt [0] offset 3533\nt/0/3533\nt:1=5\nt:2=5": "[2 3]",
	} {
		if got := fmt.Sprint(SkippedTitleLines([]byte(text))); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

func FuzzReadLoose(f *testing.F) {
	f.Add("title\nt:0=5\nt,1,6 # x")
	f.Add(`{"t":{"0":5}}`)
	f.Fuzz(func(t *testing.T, text string) {
		all, err := ReadGrouplessOffsets([]byte(text))
		if (err == nil) != (len(all) > 0) {
			t.Fatalf("%v, %v", all, err)
		}
		for _, x := range all {
			if again, err := ParseGrouplessOffset(fmt.Sprintf("%s:%d=%d", x.Topic, x.Partition, x.Offset)); again != x {
				t.Fatalf("%v is read as %v, %v", x, again, err)
			}
		}
	})
}

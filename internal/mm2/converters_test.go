package mm2

import "testing"

func TestRejectsInsertedHeader(t *testing.T) {
	const insertHeader = "org.apache.kafka.connect.transforms.InsertHeader"
	for _, c := range []struct {
		converter, transform string
		want                 bool
	}{
		{ByteArrayConverterClass, insertHeader, true},
		{"ByteArray", "InsertHeader ", true},
		{SimpleHeaderConverterClass, insertHeader, false},
		{ByteArrayConverterClass, "org.apache.kafka.connect.transforms.DropHeaders", false},
		{ByteArrayConverterClass, "com.example.InsertHeader", false},
	} {
		if got := RejectsInsertedHeader(c.converter, c.transform); got != c.want {
			t.Errorf("%s beside %s: rejects = %t, want %t", c.converter, c.transform, got, c.want)
		}
	}
}

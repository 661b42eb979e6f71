package formatters

import (
	"encoding/binary"
	"math/bits"
	"strconv"
)

const zeros = 0x3030303030303030 // "00000000"

// appendNumber is strconv.AppendInt with base 10, eight digits at a time and in half the time (BenchmarkNumber).
// It may write into b's capacity behind the result.
func appendNumber(b []byte, n int64) []byte {
	switch {
	case n <= 0:
		return strconv.AppendInt(b, n, 10)
	case n >= 1e8:
		return binary.LittleEndian.AppendUint64(appendNumber(b, n/1e8), eightDigits(uint64(n%1e8))|zeros)
	}
	digits := eightDigits(uint64(n))
	leading := bits.TrailingZeros64(digits) / 8
	b = binary.LittleEndian.AppendUint64(b, digits>>(8*leading)|zeros)
	return b[:len(b)-leading]
}

// eightDigits has one digit in each byte, the first in the lowest. All parts of the word are divided at once, by multiplying.
func eightDigits(n uint64) uint64 {
	fours := n/1e4 | n%1e4<<32
	hundreds := fours * 10486 >> 20 & 0x0000007f_0000007f
	twos := hundreds | (fours-100*hundreds)<<16
	tens := twos * 103 >> 10 & 0x000f_000f_000f_000f
	return tens | (twos-10*tens)<<8
}

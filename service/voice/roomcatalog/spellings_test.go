package roomcatalog

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFoldIgnoresCaseAndWidth(t *testing.T) {
	t.Parallel()
	var f folder
	for _, same := range [][]string{
		{"tea", "Tea", "TEA", "ｔｅａ", "Ｔｅａ"},
		{"room-1", "Room-1", "room－１"},
		{"istanbul", "İstanbul", "ISTANBUL", "Istanbul"},
		{"ısı", "Isı", "ISI"},
		{"straße", "STRASSE", "Straße"},
		{"café", "cafe\u0301", "CAFÉ"},
		{"ガーデン", "ｶﾞｰﾃﾞﾝ"},
		{"Σίσυφος", "σίσυφοσ", "ΣΊΣΥΦΟΣ"},
		{"чай", "Чай"},
		{"茶"},
	} {
		for _, name := range same {
			require.Equal(t, f.fold(same[0]), f.fold(name), name)
		}
	}
	for _, different := range [][2]string{{"tea", "tee"}, {"x2", "x²"}, {"茶", "茶室"}, {"cafe", "café"}, {"か", "カ"}, {"a-b", "a_b"}} {
		require.NotEqual(t, f.fold(different[0]), f.fold(different[1]), different)
	}
}

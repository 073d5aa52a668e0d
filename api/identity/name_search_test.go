package identity

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnyPartOfAnUnspacedNameMatches(t *testing.T) {
	t.Parallel()
	for name, typed := range map[string]string{
		"王美丽": "美丽", "山田 太郎": "田太", "李小龙": "李 小", "ジョン・スミス": "ンス", "김민수": "민수", "小明tom": "om",
	} {
		require.True(t, MatchesUnspaced(name, typed), name)
	}
	for name, typed := range map[string]string{"王美丽": "丽美", "山田 太郎": " ", "anna": "nn"} {
		require.False(t, MatchesUnspaced(name, typed), name)
	}
}

package roomcatalog

import (
	"strings"
	"sync"
	"time"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"
)

// nameIndex finds rooms by case- and width-insensitive name. It is rebuilt on demand, at most once per occupancyMaxAge.
// The zero value is ready to use. It is safe for concurrent use.
type nameIndex struct {
	mu     sync.Mutex
	at     time.Time
	names  map[string][]string // by folded name
	keys   map[string]string   // caches the folded form of each name
	folder folder
}

// find returns the other variants of a name. all calls each with every room name, possibly twice.
func (s *nameIndex) find(name string, all func(each func(string))) (others []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.at) >= occupancyMaxAge {
		before := s.keys
		s.at, s.names, s.keys = time.Now(), make(map[string][]string), make(map[string]string)
		all(func(name string) {
			if _, known := s.keys[name]; known {
				return
			}
			key, known := before[name]
			if !known {
				key = s.folder.fold(name)
			}
			s.keys[name] = key
			s.names[key] = append(s.names[key], name)
		})
	}
	for _, other := range s.names[s.folder.fold(name)] {
		if other != name {
			others = append(others, other)
		}
	}
	return others
}

// folder folds case and width. The zero value is ready to use. Like a [cases.Caser], it is not safe for concurrent use.
type folder struct{ lower *cases.Caser }

// dotless unifies dotted and dotless i. Turkish capitalizes i as İ and ı as I, and phones capitalize automatically
// (Unicode CaseFolding.txt, status T).
var dotless = strings.NewReplacer("i\u0307", "i", "ı", "i")

// fold applies width folding (UAX 11) and canonical caseless matching (Unicode section 3.13, D145). NFKC_Casefold would
// also equate ² with 2 and ﬁ with fi, which are different names.
func (f *folder) fold(name string) string {
	if f.lower == nil {
		lower := cases.Fold()
		f.lower = &lower
	}
	return norm.NFC.String(dotless.Replace(f.lower.String(norm.NFD.String(width.Fold.String(name)))))
}

package site

import (
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
)

// wordsOf returns the distinct words of texts, in lower case, except for those with a name of the publisher.
//
// Each publisher's own names are replaced in all results of a site. The words of a digest tell the next publisher
// whether a result can have its names, without a record of the earlier publishers, and without opening the result.
func wordsOf(texts iter.Seq[string]) string {
	words := map[string]bool{}
	for text := range texts {
		for word := range strings.FieldsFuncSeq(strings.ToLower(text), func(c rune) bool {
			return !alphanumeric(c) && !strings.ContainsRune("._-", c)
		}) {
			words[word] = true
		}
	}

	local := localWords()
	maps.DeleteFunc(words, func(word string, _ bool) bool {
		return !strings.ContainsFunc(word, unicode.IsLetter) ||
			slices.ContainsFunc(local, func(name string) bool { return hasWord(word, name) })
	})
	return strings.Join(slices.Sorted(maps.Keys(words)), " ")
}

// wordsOfResult applies wordsOf to the free text of a result, and to the name of its directory.
func wordsOfResult(dir string) (string, error) {
	files, err := filesWithHistories(dir)
	if err != nil {
		return "", err
	}
	s, err := surveyResult(dir, files)
	if err != nil {
		return "", err
	}
	s.texts[filepath.Base(dir)] = true
	return wordsOf(maps.Keys(s.texts)), nil
}

// localWords returns words of which a text has at least one if it names the publisher.
func localWords() []string {
	p := currentPublisher()
	host, domain, _ := strings.Cut(p.host, ".")
	words := []string{host, domain, p.login}
	for _, home := range p.homes {
		words = append(words, filepath.Base(home))
	}
	for i, word := range words {
		words[i] = strings.ToLower(word)
	}
	return slices.DeleteFunc(words, func(word string) bool { return !strings.ContainsFunc(word, alphanumeric) })
}

// hasWord reports whether text contains word, with no ASCII letter or digit directly before or after it.
func hasWord(text, word string) bool {
	apart := func(at int) bool {
		return at < 0 || at >= len(text) || text[at] > unicode.MaxASCII || !alphanumeric(rune(text[at]))
	}
	for from := 0; ; from++ {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return false
		}
		if from += i; apart(from-1) && apart(from+len(word)) {
			return true
		}
	}
}

func alphanumeric(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }

package network

import (
	"cmp"

	"github.com/raftmark/raftmark/reports/page"
)

// Title returns the main finding in one sentence, or Stamp if that is set.
func (s *Study) Title() string {
	if s.advises() {
		return cmp.Or(s.Stamp, s.adviceTitle())
	}
	return cmp.Or(s.Stamp, s.recommendation(), s.compare(quicStack, s.payload).title())
}

// Lead returns the sentences that follow the title on the page.
func (s *Study) Lead() string { return s.document().Lead }

func (s *Study) document() page.Document {
	if s.advises() {
		return s.adviceDocument()
	}
	return s.legacyDocument()
}

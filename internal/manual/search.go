package manual

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// The parts of a page that the search index weights separately.
const (
	titleField    = iota // the slug, the title and the first paragraph
	symptomsField        // the symptoms in users' words, and "What you see"
	textField            // the whole page
	fieldCount
)

var fieldWeights = [fieldCount]float64{titleField: 1.2, symptomsField: 1, textField: 0.3}

// The parameters of the ranking. They were tuned on test queries: descriptions of symptoms that were not in the index.
const (
	saturation   = 2.0  // BM25's k1
	lengthEffect = 0.6  // BM25's b
	lineWeight   = 0.25 // the weight of the most similar title or symptom, which is added to the page's score
	sameWording  = 0.95 // the similarity above which a query repeats a title or symptom, whose page then comes first
	guideWeight  = 0.85 // a guide mentions many problems in passing, so a code with the same score is the better answer
)

// Index is a ranked search over the pages of the codes and the guides. It scores a page with BM25F and adds the similarity of its best
// symptom, since words that come from one symptom mean more than the same words scattered over several.
type Index struct {
	analyzer      *analyzer
	pages         []*indexedPage
	pagesWithTerm map[string]float64
	meanLength    [fieldCount]float64
}

type indexedPage struct {
	name    string
	weight  float64
	fields  [fieldCount]termWeights
	lengths [fieldCount]float64
	lines   []termWeights // each title and symptom by itself
}

// NewIndex reads and indexes all pages. titles has the title that reports show for each code, such as "MM2D-302".
func NewIndex(titles map[string]string) *Index {
	x := &Index{analyzer: newAnalyzer(), pagesWithTerm: map[string]float64{}}
	for _, code := range FindingCodes() {
		page, _ := FindingPage(code)
		x.add(code, 1, [fieldCount][]string{
			titleField:    {strings.TrimPrefix(Heading(page), code), titles[code], FirstParagraph(page)},
			symptomsField: slices.Concat(symptomsOfCode(code), strings.Split(MarkdownSection(page, "What you see"), "\n- ")),
			textField:     {page}})
	}
	symptoms := symptomsByGuide()
	for _, name := range guideNames() {
		page, _ := Guide(name)
		x.add(name, guideWeight, [fieldCount][]string{titleField: {Heading(page)}, symptomsField: symptoms[name], textField: {page}})
	}
	for _, p := range x.pages {
		for field, length := range p.lengths {
			x.meanLength[field] += length / float64(len(x.pages))
		}
	}
	return x
}

func (x *Index) add(name string, weight float64, texts [fieldCount][]string) {
	p := &indexedPage{name: name, weight: weight}
	presence := termWeights{}
	for field, lines := range texts {
		p.fields[field] = termWeights{}
		for _, line := range lines {
			terms, words := x.analyzer.analyze(line)
			p.lengths[field] += float64(len(words))
			for term := range terms {
				p.fields[field][term] += max(terms[term], 1)
				presence[term] = max(presence[term], min(fieldWeights[field], 1))
			}
			if field != textField {
				p.lines = append(p.lines, terms)
			}
		}
	}
	for term, share := range presence {
		x.pagesWithTerm[term] += share // a passing mention counts less, so the word still singles out the pages about it
	}
	x.pages = append(x.pages, p)
}

// Search returns the codes ("MM2D-302") and guide names ("failover") of the pages about query, best first, or nil if there is none.
func (x *Index) Search(query string) []string {
	terms, words := x.analyzer.analyze(query)
	words = slices.DeleteFunc(words, func(word string) bool { return word == negation || strings.Trim(word, "0123456789.") == "" })
	words = sorted.Set(words)
	if !x.hasAnswer(words) {
		return nil
	}
	scores := map[string]float64{}
	for _, p := range x.pages {
		if score := x.pageScore(p, terms); score > 0 {
			similarity := x.bestLineScore(p, terms)
			scores[p.name] = p.weight * (score + lineWeight*similarity)
			if similarity > sameWording {
				scores[p.name]++
			}
		}
	}
	return slices.SortedFunc(maps.Keys(scores), func(a, b string) int { return cmp.Or(cmp.Compare(scores[b], scores[a]), cmp.Compare(a, b)) })
}

// hasAnswer reports whether some page has enough of a query's words for the match to be more than chance. A page needs
// either all the words in its text, or two of them (one, for a query of up to two words) in its title and symptoms.
//
// Words that no page has may be the user's own topic or group names, so they do not rule out a match. But if they make
// up at least half of a query of five or more words, the title and symptoms must have three words instead of two.
func (x *Index) hasAnswer(words []string) bool {
	needed := 2
	if unknown := lists.Count(words, func(word string) bool { return x.pagesWithTerm[word] == 0 }); 2*unknown >= len(words) {
		needed = 3
	}
	return len(words) > 0 && slices.ContainsFunc(x.pages, func(p *indexedPage) bool {
		prominent := lists.Count(words, func(word string) bool { return p.fields[titleField][word]+p.fields[symptomsField][word] > 0 })
		anywhere := lists.Count(words, func(word string) bool { return p.fields[textField][word] > 0 })
		return anywhere == len(words) || prominent >= min(needed, (len(words)+1)/2)
	})
}

// rarity is BM25's inverse document frequency.
func (x *Index) rarity(term string) float64 {
	n := x.pagesWithTerm[term]
	return math.Log(1 + (float64(len(x.pages))-n+0.5)/(n+0.5))
}

// pageScore is the BM25F score of a page, scaled to lie between 0 and 1.
func (x *Index) pageScore(p *indexedPage, query termWeights) float64 {
	var score, highest float64
	for _, term := range query.sorted() {
		frequency := 0.0
		for field, terms := range p.fields {
			frequency += fieldWeights[field] * terms[term] / (1 - lengthEffect + lengthEffect*p.lengths[field]/x.meanLength[field])
		}
		weight := x.weight(query, term)
		score += weight * frequency / (saturation + frequency)
		highest += weight
	}
	return score / highest
}

// bestLineScore is the highest cosine similarity between the query and one title or symptom of a page.
func (x *Index) bestLineScore(p *indexedPage, query termWeights) float64 {
	best, queryLength := 0.0, math.Sqrt(x.product(query, query))
	for _, line := range p.lines {
		if shared := x.product(query, line); shared > 0 {
			best = max(best, shared/queryLength/math.Sqrt(x.product(line, line)))
		}
	}
	return best
}

// product is the dot product of two texts' term vectors, from which bestLineScore computes the cosine similarity.
func (x *Index) product(a, b termWeights) (sum float64) {
	for _, term := range a.sorted() {
		if b[term] > 0 {
			sum += math.Sqrt(x.weight(a, term) * x.weight(b, term))
		}
	}
	return sum
}

// weight is the importance of a term in a query or a line. Repeating a word does not raise it.
func (x *Index) weight(text termWeights, term string) float64 {
	return min(text[term], 1) * x.rarity(term)
}

// sorted returns the terms in alphabetical order. Summing scores in a fixed order keeps floating-point rounding from
// ranking two pages differently from one search to the next.
func (t termWeights) sorted() []string { return slices.Sorted(maps.Keys(t)) }

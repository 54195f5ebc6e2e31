export function hasPhrase(text, words) {
  return new RegExp(`\\b${words.join("\\W+")}`, "i").test(text);
}

// These words make a sentence, but say nothing about the place that answers it.
const fillerWords = new Set(`a about an and are as at avoid be better between by can cannot compare compared comparison
  cons could deal define definition did differ difference differences different do does explain for from handle
  happen happens has have how i if in instead is it its me mean meaning my need needed of on or prevent pros really s
  should than that the their there this to use used versus vs was we what whats when where which who why will with
  work works would you`.split(/\s+/));

// "C#" and "F#" are words, and not the prefixes "c" and "f".
/** @type {(text: string) => string[]} */
export const splitWords = text => text.match(/\b[CcFf]#|[\p{L}\p{N}]+/gu) ?? [];

const wordsOfQuery = text => splitWords(text.toLowerCase()
  .replace(/\w+n['’]t\b/g, "")
  .replace(/\b2pc\b/g, "two-phase commit"));
const keywordsOf = text => wordsOfQuery(text).filter(word => !fillerWords.has(word));
// The search completes words, so "crash" also finds "crashes" and "crashed".
const stemOf = word => word.replace(/^(.{4,}?)(ing|ed|ies|ures?|s)$/, "$1").replace(/(?<=sh|ch|ss)e$/, "");

// The stems of the words that say what a text is about.
/** @type {(text: string) => string[]} */
export const topicsOf = text => [...new Set(keywordsOf(text).map(stemOf))];

// Keeps each place where it comes first.
/** @type {<Place extends { id: number }>(places: Place[]) => Place[]} */
export function removeDuplicates(places) {
  const placesById = new Map();
  for (const place of places) {
    if (!placesById.has(place.id)) placesById.set(place.id, place);
  }
  return [...placesById.values()];
}

// Readers also type questions and comparisons: "Raft vs Paxos", "why does GFS need leases?".
// Makes a search that needs every word into one that finds those, too.
export function withQuestions(search) {
  const questionStart = /^(are|can|define|do|does|explain|how|is|should|whats?|when|where|which|who|why) /;
  const comparisonWord = /\b(compar(e|ed|ison)|differences?|versus|vs)\b/;
  const minPlaces = 3;
  const maxTopics = 8;

  const searchWithoutTypos = topics => search(topics.join(" "), { fuzzy: false });

  // The course may say some of the words differently, or in another paragraph. A place needs two
  // of them, or nonsense beside one real word would find something.
  function searchForSomeTopics(topics) {
    const placesById = new Map();
    for (const place of topics.slice(0, maxTopics).flatMap(topic => searchWithoutTypos([topic]))) {
      const { terms = [], score = 0, topicCount = 0 } = placesById.get(place.id) ?? {};
      placesById.set(place.id,
        { ...place, terms: [...terms, ...place.terms], score: score + place.score, topicCount: topicCount + 1 });
    }
    return [...placesById.values()]
      .filter(place => place.topicCount >= 2)
      .sort((a, b) => b.score * b.topicCount - a.score * a.topicCount);
  }

  return query => {
    const exactHits = search(query);
    const words = wordsOfQuery(query);
    const sentence = words.join(" ");
    const isQuestion = questionStart.test(sentence) || comparisonWord.test(sentence);
    const topics = topicsOf(query);
    if (topics.length === 0 || words.length === 1) return exactHits;
    if (exactHits.length > 0 && !isQuestion) return exactHits;

    const hasMostWords = text => words.filter(word => hasPhrase(text, [word])).length > 0.75 * words.length;
    const hasAllTopics = text => topics.every(topic => hasPhrase(text, [topic]));
    const phraseHits = ["section", "text", "code"]
      .flatMap(field => exactHits.filter(place => hasPhrase(place[field], words)));
    const similarHeadings = exactHits.filter(({ section }) => hasMostWords(section));
    const topicHits = searchWithoutTypos(topics);
    const topicHeadings = topicHits.filter(({ section, code }) => !code && hasAllTopics(section));

    const needsMore = topicHits.length < minPlaces;
    const partialHits = needsMore ? searchForSomeTopics(topics) : [];
    const fuzzyHits = needsMore ? search(keywordsOf(query).join(" ")) : [];
    return removeDuplicates(
      [phraseHits, similarHeadings, topicHeadings, topicHits, fuzzyHits, exactHits, partialHits].flat());
  };
}

/**
 * The one folding for search, in messages and in names. Its tables are the platform's (ICU), so none is shipped to the browser.
 * A change needs a new format of the search index.
 */

const asciiOnly = /^[\0-\x7f]*$/
/** Invisible characters, such as soft hyphens, and the tatweel that stretches an Arabic word. */
const ignorable = /[\p{DI}\u0640]/gu
/** Marks that people leave out: accents, and the vowels of Arabic and Hebrew. In other scripts marks are letters of the word. */
const accents = /([\p{scx=Latn}\p{scx=Grek}\p{scx=Cyrl}\p{scx=Arab}\p{scx=Hebr}])\p{Mn}+/gu
/** Characters that may be another form of a base letter or digit, although Unicode does not decompose them. */
const variants = /(?![\0-\x7f])[\p{Nd}\p{sc=Latn}\p{sc=Arab}ς]/gu
const umlauts = /([aou])\u0308/gi

const latin = [...'abcdefghijklmnopqrstuvwxyz']
const bases = [...'0123456789σابتثجحخدذرزسشصضطظعغفقكلمنهوي', ...latin]
/** At most 1 entry for each of the `variants`. */
const baseForms = new Map<string, string>()
let collator: Intl.Collator | undefined

/**
 * The digit, letter or pair of letters that the Unicode collation treats as the same: 3 for ٣, o for ø, ae for æ. Its Persian rules also
 * unite the letters that differ between Arabic and Persian keyboards.
 */
function baseOf(variant: string): string {
  let base = baseForms.get(variant)
  if (base === undefined) {
    collator ??= new Intl.Collator(['fa', 'en'], { sensitivity: 'base' })
    const isSame = (other: string) => collator?.compare(variant, other) === 0
    base = bases.find(isSame) ?? latin.flatMap((a) => latin.map((b) => a + b)).find(isSame) ?? variant
    baseForms.set(variant, base)
  }
  return base
}

/** Without case, accents and differences of form, so that "jose" finds "José". The result is decomposed (NFKD). */
export function foldText(text: string): string {
  if (asciiOnly.test(text)) return text.toLowerCase()
  const plain = text.normalize('NFKD').replace(ignorable, '').replace(accents, '$1')
  // Upper case first, which turns ı into i.
  return plain.toUpperCase().toLowerCase().replace(variants, baseOf)
}

/**
 * The folded text; with umlauts, a second one that has ae, oe and ue for them. 2 texts match if any of their spellings do.
 * Folding "ue" to "u" instead would make "fuel" find "full".
 */
export function spellingsOf(text: string): string[] {
  if (asciiOnly.test(text)) return [text.toLowerCase()]
  const decomposed = text.normalize('NFKD')
  const spelledOut = decomposed.replace(umlauts, '$1e')
  return spelledOut === decomposed ? [foldText(text)] : [foldText(text), foldText(spelledOut)]
}

/** The test of whether a text contains the typed one. */
export function containing(typed: string): (text: string) => boolean {
  const wanted = spellingsOf(typed.trim())
  return (text) => spellingsOf(text).some((spelling) => wanted.some((each) => spelling.includes(each)))
}

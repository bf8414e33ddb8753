/**
 * Converts a mail's HTML to text without changing its meaning. It uses only the tokenizer of the HTML standard (section
 * 13.2.5), because tree construction takes quadratic time for deeply nested elements.
 */
import { ErrorCodes, html, type Token, type TokenHandler, Tokenizer, TokenizerMode } from 'parse5'

const names = (list: string): Set<string> => new Set(list.split(/\s+/))
const blocks =
  names(`address article aside blockquote caption center dd details div dl dt fieldset figcaption figure
  footer form h1 h2 h3 h4 h5 h6 header hr legend li main nav ol option p pre section summary table textarea ul xmp`)
/** Elements that are missing from parse5's table. */
const otherElements =
  names(`abbr acronym audio bdi bdo blink canvas cite data del dfn ins kbd legend map mark meter
  noscript output picture progress q samp time video xml`)
const struckOut = names('s strike del')
/** Their content is not markup. */
const textModes = new Map<string, Tokenizer['state']>([
  ['script', TokenizerMode.SCRIPT_DATA],
  ['style', TokenizerMode.RAWTEXT],
  ['title', TokenizerMode.RCDATA],
  ['textarea', TokenizerMode.RCDATA],
  ['xmp', TokenizerMode.RAWTEXT],
])

/** @param isTruncated `source` is only the start of the HTML, so it may end inside a tag */
export function textOfHtml(source: string, isTruncated = false): string {
  return new HtmlText(source, isTruncated).convert()
}

class HtmlText implements TokenHandler {
  readonly #source: string
  readonly #isTruncated: boolean
  readonly #tokenizer = new Tokenizer({ sourceCodeLocationInfo: true }, this)
  readonly #parts: string[] = []
  /** For each open element, by name: the actions of its end tag. */
  readonly #open = new Map<string, (() => void)[][]>()
  /** The next item number of each open list; null: it is unordered. */
  readonly #lists: (number | null)[] = []
  /** White space and cell borders are written only when text follows them. */
  #gap = ''
  #borders = 0
  #cellsInRow = 0
  #hasTextInRow = false
  /** After a cell border or a list marker, white space is ignored. */
  #isAtItemStart = false
  /** Index in `#parts` of the last exponent without parentheses. */
  #exponentAt = Number.NaN
  #endsInTag = false

  constructor(source: string, isTruncated: boolean) {
    this.#source = source
    this.#isTruncated = isTruncated
  }

  convert(): string {
    this.#tokenizer.write(this.#source, true)
    for (const action of [...this.#open.values()].flat(2)) action()
    return this.#parts.join('').trim()
  }

  onCharacter({ chars }: Token.CharacterToken): void {
    if (!this.#isIn('script', 'style', 'title')) this.#write(chars.replaceAll('\u00a0', ' '))
  }

  /** Outside tables, line breaks are kept, because devices also declare plain text as HTML. */
  onWhitespaceCharacter(token: Token.CharacterToken): void {
    if (this.#isIn('pre', 'textarea', 'xmp')) this.onCharacter(token)
    else this.#separate(token.chars.includes('\n') && !this.#isIn('table') ? '\n' : ' ')
  }

  onStartTag(tag: Token.TagToken): void {
    const { tagName: name } = tag
    if (this.#keepIfText(tag)) return
    const attribute = (wanted: string) => tag.attrs.find((each) => each.name === wanted)?.value.trim() ?? ''
    const mode = textModes.get(name)
    if (mode !== undefined && tag.selfClosing) return
    if (mode !== undefined) this.#tokenizer.state = mode
    const atEnd: (() => void)[] = []
    const open = this.#open.get(name) ?? []
    this.#open.set(name, open)
    open.push(atEnd)

    if (blocks.has(name) || name === 'br') this.#separate('\n')
    if (name === 'tr') this.#endRow()
    if (name === 'td' || name === 'th') this.#startCell()
    if (name === 'ul' || name === 'ol') {
      this.#lists.push(name === 'ul' ? null : (integerIn(attribute('start')) ?? 1))
      atEnd.push(() => this.#lists.pop())
    }
    if (name === 'li') this.#startItem(integerIn(attribute('value')))
    if (name === 'img') this.#label(attribute('alt'))
    if (name === 'input' && !/^(hidden|password)$/i.test(attribute('type'))) this.#label(attribute('value'))
    if (name === 'sub' && /\d/.test(this.#parts.at(-1)?.at(-1) ?? '')) this.#write('_')
    const style = attribute('style')
    if (name === 'sup' || /vertical-align:\s*super/i.test(style)) atEnd.push(this.#superscript())
    if (struckOut.has(name) || /line-through/i.test(style)) {
      this.#write('[struck out: ')
      atEnd.push(() => this.#parts.push(']'))
    }
    const href = attribute('href')
    if (name === 'a' && href !== '' && !href.startsWith('#'))
      atEnd.push(() => this.#parts.at(-1) === href || this.#parts.push(` (${href})`))
  }

  onEndTag(tag: Token.TagToken): void {
    const { tagName: name } = tag
    if (this.#keepIfText(tag)) return
    for (const action of this.#open.get(name)?.pop() ?? []) action()
    if (name === 'tr' || name === 'table') this.#endRow()
    else if (blocks.has(name) || name === 'br') this.#separate('\n')
  }

  onParseError = ({ code }: { code: ErrorCodes }): void => {
    this.#endsInTag ||= code === ErrorCodes.eofInTag
  }

  /** A browser drops an unfinished tag, such as the end of `T<Tmin`. */
  onEof(): void {
    const start = (this.#tokenizer as unknown as { currentToken: Token.Token | null }).currentToken?.location
    if (this.#endsInTag && !this.#isTruncated) this.#write(this.#source.slice(start?.startOffset))
  }

  onComment(): void {}
  onDoctype(): void {}
  onNullCharacter(): void {}

  /** Devices rarely escape their text, so `<ALARM>` or `<ups@site>` is no tag. Office's tags have a prefix, as in `<o:p>`. */
  #keepIfText({ tagName, location }: Token.TagToken): boolean {
    const isElement =
      html.getTagID(tagName) !== html.TAG_ID.UNKNOWN ||
      otherElements.has(tagName) ||
      /^(?:[a-z]|st\d):[a-z]+$/.test(tagName)
    if (!isElement) this.#write(this.#source.slice(location?.startOffset, location?.endOffset))
    return !isElement
  }

  /** @returns the action of the end tag, which puts an exponent of several terms in parentheses */
  #superscript(): () => void {
    this.#write('^')
    const start = this.#parts.length
    return () => {
      const count = this.#parts.length - start
      const isSimple = count === 1 && /^[-+−]?[\p{L}\d.,®™]+$/u.test(this.#parts[start] ?? '')
      if (count === 0) this.#parts[start - 1] = ''
      else if (isSimple) this.#exponentAt = start
      else {
        this.#parts[start - 1] = '^('
        this.#parts.push(')')
      }
    }
  }

  #startCell(): void {
    if (this.#cellsInRow > 0) {
      this.#borders += 1
      if (this.#hasTextInRow) this.#gap = ' '
    }
    this.#cellsInRow += 1
    this.#isAtItemStart = true
  }

  #endRow(): void {
    this.#gap = '\n'
    this.#borders = 0
    this.#cellsInRow = 0
    this.#hasTextInRow = false
  }

  #startItem(value: number | undefined): void {
    const next = this.#lists.at(-1) ?? null
    const number = next === null ? null : (value ?? next)
    if (number !== null) this.#lists[this.#lists.length - 1] = number + 1
    this.#write(number === null ? '* ' : `${number}. `)
    this.#isAtItemStart = true
  }

  #label(text: string): void {
    if (text === '') return
    this.#separate(' ')
    this.#write(text)
    this.#separate(' ')
  }

  #separate(gap: ' ' | '\n'): void {
    if (!this.#isAtItemStart && this.#gap !== '\n') this.#gap = gap
  }

  #write(text: string): void {
    const before = this.#gap + '| '.repeat(this.#borders)
    if (before !== '') this.#parts.push(before)
    // Otherwise the digit would read as part of the exponent.
    else if (this.#exponentAt === this.#parts.length - 1 && /^\d/.test(text)) this.#parts.push(' ')
    this.#parts.push(text)
    this.#gap = ''
    this.#borders = 0
    this.#isAtItemStart = false
    this.#hasTextInRow = true
  }

  #isIn(...elements: string[]): boolean {
    return elements.some((name) => this.#open.get(name)?.length)
  }
}

const integerIn = (text: string): number | undefined => (/^-?\d{1,9}$/.test(text) ? Number(text) : undefined)

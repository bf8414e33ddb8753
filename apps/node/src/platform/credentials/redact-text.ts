/**
 * Replaces the credentials in any text from equipment: `NAME: VALUE`, `NAME=VALUE`, XML, and URLs. An alarm's own words have the same
 * form, as in "Wrong password: door 3", and a rule cannot ring on words that are redacted. So the label and the value decide together.
 */
import { isCredential, mayBeSecret, type Secrecy, secrecyOf } from './field-names.ts'
import { redactionMark, redactUrls } from './redact.ts'

/** A name that may be quoted or have a remark, as in `Password (admin)` and `Password for admin`, and its separator. */
const label =
  /(?<![\p{L}\d_./-])([\p{L}_][\p{L}\d_.-]{0,63}|[.-]{1,2}\p{L}[\p{L}\d_.-]{0,63})(?: for [^\s:=]{1,64}| ?\([^()\n]{1,64}\))?["']?[ \t]{0,40}([:=])[ \t]{0,40}/gu
const quoted = /"(?:[^"\\\n]|\\.)*"|'[^'\n]*'/y
/** A value in a list ends before the next field. */
const word = /(?:(?:Basic|Bearer) )?(?:(?![&;,][\w.-]{1,64}=|[,;](?:\s|$))\S)+/y
const nextField = /[,;|&] ?[\p{L}_][\p{L}\d_. -]{0,40}[:=]|\s[\p{L}_][\p{L}\d_.-]{0,40}(?:=|: )|\s*\n|\s*$/u
/** How far a label's other words and a value of several words may reach. */
const reach = { label: 80, value: 500 } as const
/** These say what happened to a credential, so the words beside them are an alarm's. */
const event =
  /wrong|invalid|incorrect|fail|error|denied|reject|refus|expir|missing|unknown|attempt|chang|reset|locked|required|alarm|duress|falsch|fehl|ungültig|abgel|feil|erron|échec|\b(?:bad|weak|ok|not|no)\b/i
/** A single word with a digit or a symbol. */
const randomWord = /[^\p{L}\s.,!?'-]/u

const xmlElement = /(<([\w:.-]{1,64})(\s[^<>]{0,500})?>)(<!\[CDATA\[.{0,4096}?\]\]>|[^<]+)(?=<\/)/gs
const xmlPair = /(\b(?:name|key)=["']([^"'\s]{1,64})["']\s+value=)("[^"]*"|'[^']*')/gi

/** A quoted value needs no separator, as in `password "x"`. */
const quotedAfterName =
  /(\b(?:pass(?:word|wort|wd|phrase)|kennwort|mot de passe|contraseña) )("[^"\n]{1,200}"|'[^'\n]{1,200}')/giu

export function redactText(text: string): string {
  const shown = redactUrls(text)
  return mayBeSecret.test(shown)
    ? redactPairs(redactXml(shown).replace(quotedAfterName, `$1"${redactionMark}"`))
    : shown
}

/** A field is judged like the line that shows it. */
export function redactField([name, value]: readonly [string, string]): [name: string, value: string] {
  const shown = redactText(name)
  return [shown, redactText(`${shown}: ${value}`).slice(shown.length + 2)]
}

const redactXml = (text: string): string =>
  text
    .replace(xmlElement, (whole, start: string, tag: string, attributes = '', value: string) => {
      const name = /\b(?:name|key)=["']([^"'\s]+)["']/i.exec(attributes)?.[1] ?? ''
      const isSecret = [tag, name].some((each) => isCredential(secrecyOf(each), value.trim()))
      return isSecret ? start + redactionMark : whole
    })
    .replace(xmlPair, (whole, start: string, name: string, value: string) =>
      isCredential(secrecyOf(name), value.slice(1, -1)) ? `${start}"${redactionMark}"` : whole,
    )

function redactPairs(text: string): string {
  let shown = ''
  let copiedTo = 0
  for (const { 0: whole, 1: name = '', 2: separator, index } of text.matchAll(label)) {
    if (index < copiedTo) continue
    const before = text.slice(Math.max(0, index - reach.label), index)
    if (!mayBeSecret.test(before.slice(-12) + name)) continue
    // The label's other words.
    const words = (before.split(/[\n,;|([{"=]|: /).at(-1) ?? '').match(/\p{L}\S*/gu) ?? []
    const isCompound = /^(?:key|code|passe|number)$/i.test(name)
    const secrecy = secrecyOf(
      isCompound ? [...words.slice(name === 'passe' ? -2 : -1), name].join(' ') : name,
    )
    if (secrecy === 'none') continue
    const start = index + whole.length
    const [from, to] = credentialAt(text, start, {
      secrecy,
      words: [...words, name],
      isAssignment: separator === '=',
    })
    if (from === to) continue
    shown += text.slice(copiedTo, from) + redactionMark
    copiedTo = to
  }
  return shown + text.slice(copiedTo)
}

interface Label {
  secrecy: Secrecy
  words: string[]
  isAssignment: boolean
}

function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at
  return pattern.exec(text)?.[0] ?? ''
}

/** The range of the value at `start` that is a credential. It is empty if there is none. */
function credentialAt(
  text: string,
  start: number,
  { secrecy, words, isAssignment }: Label,
): [number, number] {
  const range = (value: string, from = start): [number, number] => [
    from,
    from + (isCredential(secrecy, value) && !value.startsWith(redactionMark) ? value.length : 0),
  ]
  const inQuotes = matchAt(quoted, text, start)
  if (inQuotes !== '') return range(inQuotes.slice(1, -1), start + 1)
  const first = withoutClosers(matchAt(word, text, start))
  const rest = text.slice(start + first.length, start + first.length + reach.value)
  const more = withoutClosers(rest.slice(0, rest.search(nextField)))
  const isRandom = randomWord.test(first)
  // A nested object has its own names.
  if (/^(?:\{"|\{$|$)/.test(first) || (event.test(first) && !isRandom && (more !== '' || isEvent(first))))
    return range('')
  const isField = words.length <= 3 && !event.test(words.join(' '))
  // Equipment also uses "pass" for a test result, and "pin" for an input or a bolt.
  if (secrecy !== 'secret') {
    if (secrecy === 'pin' && /^[\d\s*#-]+$/.test(more)) return range(first + more)
    return range(more === '' && (isRandom || isAssignment || words.length === 1) ? first : '')
  }
  if (isField) return range(isRandom && (isAssignment || words.length > 1) ? first : first + more)
  const isCount = /^\d{1,2}$/.test(first)
  return range(
    (isRandom && !isCount) || (more === '' && !isCount && !event.test(words.join(' '))) || isAssignment
      ? first
      : '',
  )
}

/** The whole word names an event, unlike a password that merely contains one. */
const isEvent = (text: string): boolean => text.replace(event, '').length <= 3

/** The brackets that close around a list of fields are no part of its last value. */
const withoutClosers = (value: string): string =>
  /[([{]/.test(value) ? value : value.replace(/[)\]}]{1,8}$/, '')

/**
 * Proposes a rule that clears together with the rule whose fault it ends. Their 2 examples show which words state the fault's
 * condition. A measurement is left out of both rules. Every other number names the fault, so it stays in the phrases or in the key.
 */
import { type Example, proposeRule } from './rule-proposal.ts'
import { type SourceRule, sourceRuleLimits } from './source-rules.ts'
import { betweenTimestamps, foldCase, tidy } from './wording.ts'

export interface Pair {
  /** The phrases of the rule that rings. */
  ring: string[]
  /** The phrases of the rule that clears. */
  clear: string[]
  key: string
}

interface Piece {
  text: string
  kind: 'words' | 'name' | 'measurement'
}

/** A missing entry only keeps a number in the name. "A" and "F" could be a bed or a wing. */
const unit = String.raw`(?:°\p{L}?|[%℃℉]|[µ\p{L}]{1,4}\/\p{L}{1,3}[23³]?|[km]?(?:V|W|Hz|Pa|bar)|[cm]m|mA|hPa|ppm|psi|rpm|dB|min|C)\p{P}*`
const isUnit = new RegExp(`^${unit}$`, 'u')
const isValue = new RegExp(String.raw`^\(?[-+−]?\d+(?:[.,]\d+)?(?:(?<unit>${unit})|\p{P}*)$`, 'u')
const isLabel = /^(?:hours|count(?:er)?|cycles?|value|temp(?:erature)?)[:=]$/i

/** A letter, such as "C", is a unit only after a number with a sign or a fraction. */
function kindOf(word: string, previous = '', next = ''): Piece['kind'] {
  if (!/\d/.test(word)) return 'words'
  const value = isValue.exec(word)
  if (value === null) return 'name'
  const written = value.groups?.unit ?? (isUnit.test(next) ? next : '')
  const hasUnit = written !== '' && (!written.startsWith('C') || /^\(?[-+−]|\d[.,]\d/.test(word))
  return hasUnit || isLabel.test(previous) ? 'measurement' : 'name'
}

/** @param isKept the kinds of numbers that stay within the runs of words */
function piecesOf(phrases: readonly string[], isKept: (kind: Piece['kind']) => boolean): Piece[] {
  return phrases.flatMap((phrase) => {
    const pieces: Piece[] = []
    for (const [index, text, words] of phrase.split(' ').map((each, at, all) => [at, each, all] as const)) {
      const found = kindOf(text, words[index - 1], words[index + 1])
      const kind = isKept(found) ? 'words' : found
      const last = pieces.at(-1)
      if (kind === 'words' && last?.kind === 'words') last.text += ` ${text}`
      else pieces.push({ text, kind })
    }
    return pieces.filter(({ text }) => /[^\s\p{P}]/u.test(text))
  })
}

const textsOf = (pieces: readonly Piece[], wanted?: Piece['kind']): string[] =>
  pieces.filter(({ kind }) => kind === (wanted ?? kind)).map(({ text }) => text)
const isSame = (a: readonly Piece[], b: readonly Piece[]): boolean =>
  foldCase(textsOf(a).join('\n')) === foldCase(textsOf(b).join('\n'))
const fixedKey = (phrases: readonly string[]): string =>
  phrases.join(' ').replaceAll(/[{}]/g, '').slice(0, sourceRuleLimits.textLength).trim()

/** The key for a rule that rings and the rule that clears it, if both keep their phrases. */
export const pairKeyOf = ({ key, when }: SourceRule): string =>
  key ?? fixedKey(when.contains ?? [when.fields?.[0]?.values[0] ?? 'fault'])

/** For 1 machine. */
function withoutMeasurements(fault: readonly string[], allClear: readonly string[]): Pair {
  const phrasesOf = (phrases: readonly string[]) =>
    textsOf(
      piecesOf(phrases, (kind) => kind === 'name'),
      'words',
    )
  const ring = phrasesOf(fault)
  return { ring, clear: phrasesOf(allClear), key: fixedKey(ring) }
}

/** For every machine with these words. Null: `{before}` and `{after}` would not hold exactly the numbers that name the fault. */
function withAnyName(fault: readonly string[], allClear: readonly string[], body: string): Pair | null {
  const [ring, clear] = [piecesOf(fault, () => false), piecesOf(allClear, () => false)]
  const at = ring.findIndex((piece, index) => !isSame([piece], clear.slice(index, index + 1)))
  const [state, ended] = [ring[at], clear[at]]
  if (state?.kind !== 'words' || ended?.kind !== 'words') return null
  const [before, after] = [ring.slice(0, at), ring.slice(at + 1)]
  const [namesBefore, namesAfter] = [textsOf(before, 'name'), textsOf(after, 'name')]
  const usesAfter = namesAfter.length + textsOf(clear.slice(at + 1), 'name').length > 0
  if (namesBefore.length + namesAfter.length === 0) return null
  if (usesAfter && !isSame(after, clear.slice(at + 1))) return null
  if (textsOf(usesAfter ? ring : before, 'measurement').length > 0) return null
  // A placeholder reads from the phrase's first occurrence to the end of its line.
  const line = tidy(body)
    .split('\n')
    .find((each) => each.includes(ended.text))
  const inLine = textsOf(
    piecesOf(betweenTimestamps(line ?? ''), () => false),
    'name',
  )
  if (inLine.length !== namesBefore.length + namesAfter.length) return null
  const earlier = foldCase(textsOf(before).join(' '))
  if ([state, ended].some(({ text }) => earlier.includes(foldCase(text)))) return null
  return {
    ring: [state.text, ...textsOf(ring.toSpliced(at, 1), 'words')],
    clear: [ended.text, ...textsOf(clear.toSpliced(at, 1), 'words')],
    key: `{before} ${fixedKey([state.text])}${usesAfter ? ' {after}' : ''}`,
  }
}

/** Null: both rules keep their phrases. */
export function proposePair(rule: SourceRule, example: Example): Pair | null {
  const [fault, allClear] = [rule.when.contains, proposeRule(example, 'clear').when.contains]
  if (rule.key !== undefined || fault === undefined || allClear === undefined) return null
  // These options were chosen for 1 machine, and could misdirect or delay another one's alarm.
  const isForOne = (rule.channel ?? rule.delayMs ?? rule.priority) !== undefined
  const faultText = foldCase(fault.join(' '))
  const isUsable = ({ ring, clear, key }: Pair) =>
    [ring, clear].every(({ length }) => length > 0 && length <= sourceRuleLimits.phrases) &&
    key.length <= sourceRuleLimits.textLength &&
    // "Pump" and "running" would also match "Pump 1 not running".
    !clear.every((phrase) => faultText.includes(foldCase(phrase)))
  const pairs = [
    isForOne ? null : withAnyName(fault, allClear, example.body),
    withoutMeasurements(fault, allClear),
  ]
  return pairs.find((pair) => pair !== null && isUsable(pair)) ?? null
}

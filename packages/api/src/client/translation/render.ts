/** Renders the node's texts for 1 language, in the browser and for pagers. */
import { type Messages, setupI18n } from '@lingui/core'
import { englishUnits } from '../../contract/duration.ts'
import { fillIn, inEnglish, type NodeText, nameText, type TextValue } from '../../contract/node-text.ts'

/** By the ID of a text: the sentence that is shown in its place, built from the rendered values. */
export type Wording = ReadonlyMap<string, (values: string[]) => string>

export interface RendererOptions {
  /** With the region, if it is known. */
  locale: string
  /** Compiled translations by the ID of a text. A text without one stays English. */
  messages: Messages
  /** The current display name. Undefined keeps the name that the text was written with. */
  nameOf(personId: string): string | undefined
  /** The runtime's time zone is the reader's. Otherwise each time names its zone. */
  isLocalTime: boolean
  wording?: Wording
}

export type Render = (text: TextValue) => string

const units = [
  ['day', 86_400],
  ['hour', 3600],
  ['minute', 60],
  ['second', 1],
] as const

/** Up to this count, a duration has 1 unit, as in "90 min". */
const maxCount = 120

function formatDuration(locale: string, durationMs: number): string {
  const format = (count: number, unit: keyof typeof englishUnits) =>
    /^en\b/.test(locale)
      ? `${count} ${englishUnits[unit]}`
      : count.toLocaleString(locale, { style: 'unit', unit, numberingSystem: 'latn' })
  let rest = Math.ceil(durationMs / 1000)
  const [wholeUnit, wholeSeconds] = units.find(([, seconds]) => rest > 0 && rest % seconds === 0) ?? units[3]
  if (rest / wholeSeconds <= maxCount) return format(rest / wholeSeconds, wholeUnit)
  const parts = units.flatMap(([unit, seconds]) => {
    const count = Math.floor(rest / seconds)
    rest %= seconds
    return count > 0 ? format(count, unit) : []
  })
  return parts.join(' ')
}

const formatTime = (locale: string, timeMs: number, timeZone: string | undefined): string =>
  new Intl.DateTimeFormat(locale, {
    ...{
      weekday: 'short',
      day: 'numeric',
      month: 'short',
      year: 'numeric',
      hour: '2-digit',
      minute: '2-digit',
    },
    ...(Math.floor(timeMs / 1000) % 60 !== 0 && { second: '2-digit' }),
    ...(timeZone !== undefined && { timeZone, timeZoneName: 'short' }),
    numberingSystem: 'latn',
  }).format(timeMs)

export function createRenderer({ locale, messages, nameOf, isLocalTime, wording }: RendererOptions): Render {
  const i18n = setupI18n({ locale, messages: { [locale]: messages } })

  /** Lingui gets only the numbers, for plurals. The other placeholders stay, so that no value is read as message syntax. */
  function translate({ id, values = [] }: NodeText): string {
    if (!Object.hasOwn(messages, id)) return id
    const numbers = values.map((value, at) => [at, typeof value === 'number' ? value : `{${at}}`])
    return i18n._(id, Object.fromEntries(numbers))
  }

  function render(value: TextValue): string {
    if (typeof value !== 'object') return String(value)
    if ('id' in value) {
      const reword = wording?.get(value.id)
      return reword ? reword(value.values?.map(render) ?? []) : fillIn(translate(value), value, render)
    }
    try {
      if ('person' in value) return render(nameText(nameOf(value.person) ?? value.english))
      if ('durationMs' in value) return formatDuration(locale, value.durationMs)
      if ('timeMs' in value)
        return formatTime(locale, value.timeMs, isLocalTime ? undefined : (value.timeZone ?? 'UTC'))
    } catch {
      // The runtime does not know the time zone, or the time is out of range.
    }
    return inEnglish(value)
  }

  return render
}

/** An entry, an alarm, a preview or a timeline event. */
export interface WithNodeTexts {
  nodeText?: NodeText | undefined
  nodeTexts?: readonly NodeText[] | undefined
  data?: { nodeText?: NodeText | undefined } | undefined
}

/**
 * The ID and values of an English text that `source` shows. Comparing the English keeps a reader from seeing anything that the
 * stored text does not say.
 */
export const nodeTextOf = (english: string, source: WithNodeTexts): NodeText | undefined =>
  [source.nodeText, source.data?.nodeText, ...(source.nodeTexts ?? [])].find(
    (each) => each !== undefined && inEnglish(each).trim() === english.trim(),
  )

/** Emoji by the short names of Mattermost and Slack (the `iamcal` set), and of GitHub for older exports. */
import { emojiSchema } from '@holdfast/api/contract/operations'
import github from 'emojibase-data/en/shortcodes/github.json' with { type: 'json' }
import iamcal from 'emojibase-data/en/shortcodes/iamcal.json' with { type: 'json' }

const tones = ['light', 'medium_light', 'medium', 'medium_dark', 'dark']
const firstTone = 0x1f3fb
const tonedName = /^(.+?)_((?:medium_)?(?:light|dark)|medium)_skin_tone$/

const spelling = (name: string): string => name.toLowerCase().replaceAll(/(?<=.)-/g, '_')

const hexcodes = new Map(
  [github, iamcal].flatMap((set) =>
    Object.entries<string | string[]>(set).flatMap(([hexcode, names]) =>
      [names].flat().map((name) => [spelling(name), hexcode] as const),
    ),
  ),
)
/** Holds known names only, so an export cannot make it grow. */
const resolved = new Map<string, string | null>()

const firstValid = (...forms: string[]): string | null =>
  forms.find((form) => emojiSchema.safeParse(form).success) ?? null

/** Null: a custom or unknown emoji. */
export function emojiNamed(shortName: string): string | null {
  const name = spelling(shortName)
  const [, base = name, tone] = (hexcodes.has(name) ? null : tonedName.exec(name)) ?? []
  const hexcode = hexcodes.get(base)
  if (hexcode === undefined) return null
  const known = resolved.get(name)
  if (known !== undefined) return known
  const [first = '', ...others] = hexcode.split('-').map((hex) => String.fromCodePoint(Number(`0x${hex}`)))
  const rest = others.join('')
  const toned =
    tone === undefined
      ? []
      : [first + String.fromCodePoint(firstTone + tones.indexOf(tone)) + rest.replace(/^\ufe0f/, '')]
  // Some hexcodes omit the variation selector.
  const emoji = firstValid(...toned, first + rest, `${first}\ufe0f${rest}`)
  resolved.set(name, emoji)
  return emoji
}

import names from 'emojibase-data/en/shortcodes/iamcal.json' with { type: 'json' }

function emojiOf(hexcode: string): string {
  const emoji = String.fromCodePoint(...hexcode.split('-').map((hex) => Number.parseInt(hex, 16)))
  // Emojibase omits the variation selector of a single code point.
  return /^\P{Emoji_Presentation}$/u.test(emoji) ? `${emoji}\ufe0f` : emoji
}

/** Emoji by their Slack-compatible shortcode. */
export const shortcodes: ReadonlyMap<string, string> = new Map(
  Object.entries(names).flatMap(([hexcode, codes]) =>
    [codes].flat().map((code) => [code, emojiOf(hexcode)] as const),
  ),
)

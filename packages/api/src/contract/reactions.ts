/** Emoji reactions. The node, the command line and the browser fold them in the same way. */

export interface Reaction {
  emoji: string
  /** Ids of the people who reacted with it, earliest first. */
  people: string[]
}

/** Applies one reaction or its removal. Applying it again changes nothing. */
export function withReaction(
  reactions: readonly Reaction[],
  { from, data }: { from: string; data?: Record<string, unknown> | undefined },
): Reaction[] {
  const emoji = String(data?.emoji)
  const known = reactions.find((each) => each.emoji === emoji)
  if (data?.remove === true)
    return reactions
      .map((each) => (each === known ? { emoji, people: each.people.filter((id) => id !== from) } : each))
      .filter(({ people }) => people.length > 0)
  if (known === undefined) return [...reactions, { emoji, people: [from] }]
  const people = known.people.includes(from) ? known.people : [...known.people, from]
  return reactions.map((each) => (each === known ? { emoji, people } : each))
}

/** Common emoji by the short names that other chat products use. */
export const commonEmoji: Readonly<Record<string, string>> = {
  thumbsup: '👍',
  thumbsdown: '👎',
  white_check_mark: '✅',
  x: '❌',
  eyes: '👀',
  warning: '⚠️',
  question: '❓',
  exclamation: '❗',
  heart: '❤️',
  pray: '🙏',
  clap: '👏',
  ok_hand: '👌',
  muscle: '💪',
  wave: '👋',
  raising_hand: '🙋',
  tada: '🎉',
  smile: '😄',
  joy: '😂',
  wink: '😉',
  thinking: '🤔',
  open_mouth: '😮',
  cry: '😢',
  fire: '🔥',
  coffee: '☕',
  wrench: '🔧',
  construction: '🚧',
  rotating_light: '🚨',
  stop_sign: '🛑',
  hourglass: '⌛',
  telephone_receiver: '📞',
}

/** The emoji for a short name such as `:eyes:`, or the emoji form of a symbol such as ❤. Other text is returned unchanged. */
export function emojiOf(text: string): string {
  const name = text
    .replace(/^:(.+):$/, '$1')
    .replace(/^\+1$/, 'thumbsup')
    .replace(/^-1$/, 'thumbsdown')
  if (Object.hasOwn(commonEmoji, name)) return commonEmoji[name] ?? text
  if (/^\p{Emoji_Presentation}\ufe0f$/u.test(text)) return text.slice(0, -1)
  return /^(?!\p{Emoji_Presentation})\p{Extended_Pictographic}$/u.test(text) ? `${text}\ufe0f` : text
}

/** Finds bare URLs in a text. */

type LinkPart = { kind: 'text' | 'link'; text: string }

// Only http and https: no other scheme of a stranger's text becomes something to click.
const linkStart = /\bhttps?:\/\//giu
/** Never in a link: spaces, quotes, bidi controls, and the punctuation of Arabic and of scripts without spaces. */
const delimiter =
  /[\s<>"`«»“”„…،؛؟।\u200e\u200f\u202a-\u202e\u2066-\u2069\u3001-\u3003\u3008-\u3011\u3014-\u301f\uff01-\uff0f\uff1a-\uff20\uff3b-\uff40\uff5b-\uff64]/u
/** Part of a link in its middle, and of the sentence at its end. */
const trailing = /[.,;:!?'‘’([{]/u
const openers: Record<string, string> = { ')': '(', ']': '[', '}': '{' }

/** Where the link that starts at `start` ends. A closing bracket belongs to it only if the link opened it. */
export function linkEnd(text: string, start: number): number {
  const isQuoted = text[start - 1] === "'"
  const open: string[] = []
  let end = start
  for (; end < text.length; end++) {
    const character = text.charAt(end)
    const opener = openers[character]
    if (delimiter.test(character) || (opener !== undefined && open.pop() !== opener)) break
    if (isQuoted && character === "'" && !/\p{L}/u.test(text.charAt(end + 1))) break
    if ('([{'.includes(character)) open.push(character)
  }
  while (trailing.test(text.charAt(end - 1))) end -= 1
  return end
}

/** Finds web addresses. They are shown, never fetched. */
export function linkParts(text: string): LinkPart[] {
  const parts: LinkPart[] = []
  let from = 0
  let scanned = 0
  for (const { index } of text.matchAll(linkStart)) {
    if (index < scanned) continue
    scanned = linkEnd(text, index)
    const url = text.slice(index, scanned)
    if (!URL.canParse(url)) continue
    if (index > from) parts.push({ kind: 'text', text: text.slice(from, index) })
    parts.push({ kind: 'link', text: url })
    from = scanned
  }
  if (from < text.length) parts.push({ kind: 'text', text: text.slice(from) })
  return parts
}

/** Keeps the link addresses of pasted formatted text, which its plain-text version lacks. */

/** A piece of the formatted text; with `href`, a link. */
export interface Run {
  text: string
  href?: string
}

const maxHtmlLength = 500_000

function runsIn(node: Node): Run[] {
  if (node instanceof Text) return [{ text: node.data }]
  if (node instanceof HTMLAnchorElement) return [{ text: node.text, href: node.getAttribute('href') ?? '' }]
  return ['STYLE', 'SCRIPT'].includes(node.nodeName) ? [] : [...node.childNodes].flatMap(runsIn)
}

/** The parsed document is inert: it runs no script and loads nothing. */
export const runsOf = (html: string): Run[] =>
  html.length > maxHtmlLength || !/<a\s/i.test(html)
    ? []
    : runsIn(new DOMParser().parseFromString(html, 'text/html').body)

const bare = (address: string) => address.trim().replace(/^(https?:\/\/|mailto:)|\/$/gi, '')

/** Adds each address after its label, and leaves every character of the plain text in place. */
export function withAddresses(plain: string, runs: readonly Run[]): string {
  let result = ''
  let rest = plain
  for (const { text, href = '' } of runs) {
    let isFound = false
    // The two versions differ in their white space and list markers.
    for (const word of text.match(/\S+/g) ?? []) {
      const at = rest.indexOf(word)
      if (at < 0) continue
      isFound = true
      result += rest.slice(0, at + word.length)
      rest = rest.slice(at + word.length)
    }
    if (
      isFound &&
      /^(https?:\/\/|mailto:)\S+$/i.test(href) &&
      bare(text) !== bare(href) &&
      !plain.includes(href)
    )
      result += ` (${href.replace(/^mailto:/i, '')})`
  }
  return result + rest
}

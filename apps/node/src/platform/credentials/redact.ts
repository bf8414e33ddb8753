/** Replaces the credentials in a sender's fields before they are shown in a channel. All other characters stay as they were sent. */
import { unescape as percentDecoded } from 'node:querystring'
import { isCredential, pairNameKeys, type Secrecy, secrecyOf, secrecyOfPair } from './field-names.ts'

export const redactionMark = '[redacted]'

/** The value of a field, which may itself be JSON, a query string or a URL. */
export const redactValue = (secrecy: Secrecy, value: string): string =>
  isCredential(secrecy, value.trim()) ? redactionMark : redactFlat(redactJson(value))

/** A body that is shown unparsed. Only JSON, a form or a multipart form changes; prose has no fields. */
export function redactBody(text: string): string {
  if (/^\s*--.*\r?\ncontent-/i.test(text)) return redactMultipart(text)
  return isForm(text) ? redactForm(text, redactValue) : redactJson(text)
}

/** The fields in a form's undecoded value. A name such as `login:pass` or `amp;pass` does not end the value before it. */
export const redactTrailingFields = (value: string): string =>
  value.replace(/&[^\s=&]+=.*/s, (fields) => redactForm(fields, redactLeaf))

/** Values that are nested any deeper are not searched for fields, so that no input causes recursion. */
const redactLeaf = (secrecy: Secrecy, value: string): string =>
  isCredential(secrecy, value.trim()) ? redactionMark : redactUrls(value)

const redactFlat = (text: string): string => (isForm(text) ? redactForm(text, redactLeaf) : redactUrls(text))

/** `pin=17 is high` is prose. */
const isForm = (text: string): boolean =>
  /^[?&]*[^\s=&?/{"]+=/.test(text) && (/&[^\s=&]+=/.test(text) || !/\s/.test(text.trim()))

/** Devices send `&` and spaces unencoded, so a value ends only at the next field or with its line. */
const redactForm = (text: string, redact: typeof redactValue): string =>
  text
    .split(/(?=&[^\s=&]+=)/)
    .map((pair) =>
      pair.replace(/^([^=]*)=(.*)/, (whole, name: string, encoded: string) => {
        const value = percentDecoded(encoded)
        const shown = redact(secrecyOf(percentDecoded(name)), value)
        return shown === value ? whole : `${name}=${shown}`
      }),
    )
    .join('')

export const redactUrls = (text: string): string =>
  text.replace(/:\/\/[^\s"]+/g, (url) =>
    url
      .replace(/^(:\/\/[^/:@]*:)[^/]+@/, `$1${redactionMark}@`)
      .replace(/([?&][^?&=]+=)([^&#]+)/g, (whole, name: string, value: string) =>
        isCredential(secrecyOf(percentDecoded(name)), value) ? name + redactionMark : whole,
      ),
  )

const redactMultipart = (text: string): string =>
  text
    .split(/(?=\r?\n--)/)
    .map((part) =>
      part.replace(/^(.*?\n\r?\n)(.*)/s, (_, head: string, value: string) => {
        const name = /\bname="?([^"\r\n;]*)/i.exec(head)?.[1] ?? ''
        return head + redactValue(secrecyOf(name), value)
      }),
    )
    .join('')

/** A string with the colon that makes it a name, a bracket, or a number or other bare value. */
const jsonToken = /"([^"\\]*(?:\\.[^"\\]*)*)"?(\s*:)?|[{}[\]]|[^\s"{}[\],:]+/gs

/** Text that begins like JSON. It need not be valid, and keeps its layout and the digits of its numbers. */
export function redactJson(text: string): string {
  if (!/^\s*[{[]/.test(text)) return text
  /** The objects and arrays around the token, each with the name that it has given to its `value`. */
  const enclosing: { secrecy: Secrecy; pairName?: string }[] = []
  let secrecy: Secrecy = 'none'
  let key = ''
  return text.replace(jsonToken, (token, content: string | undefined, colon: string | undefined) => {
    const parent = enclosing.at(-1) ?? { secrecy: 'none' }
    if (content !== undefined && colon !== undefined) {
      key = content
      secrecy =
        key === 'value' && parent.pairName
          ? secrecyOfPair(parent.pairName, parent.secrecy)
          : secrecyOf(key, parent.secrecy)
    } else if (token === '{' || token === '[') enclosing.push({ secrecy })
    else {
      const isEnd = token === '}' || token === ']'
      if (isEnd) enclosing.pop()
      else if (pairNameKeys.includes(key)) parent.pairName ??= content ?? token
      const value = content ?? token
      const shown = isEnd ? value : redactLeaf(secrecy, value)
      secrecy = enclosing.at(-1)?.secrecy ?? 'none'
      if (shown !== value) return `"${shown}"`
    }
    return token
  })
}

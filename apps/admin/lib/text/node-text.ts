/** The node's texts in the page's language and time zone. */
import { createRenderer, type Render } from '@holdfast/api/client/translation/render'
import type { TextValue } from '@holdfast/api/contract/node-text'
import { i18n } from '../i18n.ts'
import { loadPart } from './catalogue-parts.ts'
import { nodeWording } from './node-wording.ts'

const noMessages = {}
let current: { messages: object; render: Render } | undefined
let nameOf = (_id: string): string | undefined => undefined

/** The store of people is in a higher layer. */
export function resolveNamesWith(resolve: typeof nameOf): void {
  nameOf = resolve
}

/** English until the node's part of the catalogue has loaded, so a component uses `useNodeText` instead. */
export function renderNodeText(text: TextValue): string {
  if (typeof text === 'string') return text
  loadPart('node')
  const messages = globalThis.holdfastParts?.node ?? noMessages
  if (current?.messages !== messages) {
    const options = { locale: i18n.locale, messages, nameOf: (id: string) => nameOf(id), isLocalTime: true }
    current = { messages, render: createRenderer({ ...options, wording: nodeWording }) }
  }
  return current.render(text)
}

import { inEnglish, joinTexts, type NodeText } from '@holdfast/api/contract/node-text'

/** With a full stop, which some reasons have already. */
export function sentence(text: string): string
export function sentence(text: NodeText): NodeText
export function sentence(text: string | NodeText): string | NodeText {
  if (/[.!?]$/.test(inEnglish(text))) return text
  return typeof text === 'string' ? `${text}.` : joinTexts([text, '.'], '')
}

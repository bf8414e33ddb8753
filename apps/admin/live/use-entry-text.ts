/** The text of a message or an alarm, in which the node's own parts are translated. They are English until their catalogue has loaded. */
import { nodeTextOf, type WithNodeTexts } from '@holdfast/api/client/translation/render'
import { useNodeText } from './use-node-text.ts'

export const useEntryText = (text: string, origin: WithNodeTexts = {}): string =>
  useNodeText(nodeTextOf(text, origin) ?? text)

export const EntryText = ({ text, of }: { text: string; of: WithNodeTexts }): string => useEntryText(text, of)

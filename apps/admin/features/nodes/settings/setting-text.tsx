import { type SettingValue, settingText } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'

/** A setting's description, with its Markdown code spans. */
export function Description({ text }: { text: string }) {
  return text.split(/(`[^`]+`)/).map((part, index) =>
    // biome-ignore lint/suspicious/noArrayIndexKey: the parts of a fixed text never move
    part.startsWith('`') ? <code key={index}>{part.slice(1, -1)}</code> : part,
  )
}

export const valueText = (value: SettingValue): string =>
  (Array.isArray(value) ? value.join(', ') : settingText(value)) || t`Not set`

import type { NodeSetting, SettingValue } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { type SettingLabel, settingGroups, settingLabels } from './setting-labels.ts'
import { amountText } from './units.ts'

export interface LabelledSetting extends NodeSetting {
  label: SettingLabel
}

const labels = new Map(Object.entries(settingLabels))
const order = [...labels.keys()]

/** A node of another version may have an unknown setting, which keeps its key and the node's description. */
export const withLabels = (settings: readonly NodeSetting[]): LabelledSetting[] =>
  settings
    .map(
      (setting): LabelledSetting => ({
        ...setting,
        label: labels.get(setting.key) ?? {
          group: 'other',
          name: setting.key,
          description: setting.description,
        },
      }),
    )
    .sort((a, b) => order.indexOf(a.key) - order.indexOf(b.key))

export function valueText({ number, zero, unset, choices }: SettingLabel, value: SettingValue): string {
  if (value === null) return unset ?? t`Not set`
  if (Array.isArray(value)) return value.join(', ') || t`Not set`
  if (typeof value === 'string') return choices?.[value] ?? value
  if (value === 0 && zero !== undefined) return zero
  return number === undefined ? String(value) : amountText(value, number.units)
}

/** The groups with the settings that match every word of `search`. */
export function groupSettings(settings: readonly LabelledSetting[], search: string) {
  const words = search.toLowerCase().split(/\s+/)
  return settingGroups
    .map((group) => ({
      ...group,
      settings: settings.filter(({ key, label, value }) => {
        if (label.group !== group.key) return false
        const text = [key, label.name, label.description, group.title, valueText(label, value)]
          .join(' ')
          .toLowerCase()
        return words.every((word) => text.includes(word))
      }),
    }))
    .filter((group) => group.settings.length > 0)
}

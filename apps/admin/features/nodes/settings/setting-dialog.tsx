'use client'

import { type NodeSetting, settingText, settingTextSchema } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Content } from '@patternfly/react-core'
import * as z from 'zod'
import { ConfirmDialog } from '../../../components/confirm-dialog.tsx'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/toasts.tsx'
import { useChangeSetting } from './change-setting.ts'
import { Description, valueText } from './setting-text.tsx'

interface SettingDialogProps {
  node: string
  setting: NodeSetting
  onClose: () => void
}

const schema = z.object({ value: settingTextSchema })

function useSave(node: string, { key, configured }: NodeSetting) {
  const toasts = useToasts()
  const change = useChangeSetting(node, key, settingText(configured))
  return async (value: string | null): Promise<void> => {
    const { restartPending } = await change(value)
    toasts.success(t`${key} saved`, restartPending ? t`The change takes effect after a restart.` : undefined)
  }
}

export function SettingDialog({ node, setting, onClose }: SettingDialogProps) {
  const { key, choices } = setting
  const save = useSave(node, setting)
  const form = useSchemaForm({
    schema,
    values: { value: settingText(setting.configured) },
    refusals: { 'bad-request': 'value' },
    send: async ({ value }) => {
      await save(value)
      onClose()
      return undefined
    },
  })
  const byDefault = valueText(setting.default)
  const help = [
    Array.isArray(setting.default) ? t`Separate items with commas.` : '',
    t`Default: ${byDefault}.`,
    setting.appliesImmediately ? t`Applies immediately.` : t`Applies after a restart.`,
  ].join(' ')
  const field = { field: form.field('value'), label: t`Value`, help }
  return (
    <FormDialog form={form} title={t`Edit ${key}`} confirm={t`Save`} onClose={onClose}>
      <Content component="p">
        <Description text={setting.description} />
      </Content>
      {choices === null ? (
        <TextField {...field} autoFocus />
      ) : (
        <SelectField {...field} options={choices.map((value) => ({ value, label: value }))} />
      )}
    </FormDialog>
  )
}

export function ResetDialog({ node, setting, onClose }: SettingDialogProps) {
  const { key } = setting
  const save = useSave(node, setting)
  const byDefault = valueText(setting.default)
  return (
    <ConfirmDialog title={t`Reset ${key}?`} confirm={t`Reset`} run={() => save(null)} onClose={onClose}>
      {t`Default: ${byDefault}.`}
    </ConfirmDialog>
  )
}

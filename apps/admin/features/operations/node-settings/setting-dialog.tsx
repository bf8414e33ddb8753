'use client'

import { settingText } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Content } from '@patternfly/react-core'
import * as z from 'zod'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { useChangeSetting } from '../../../live/nodes/change-setting.ts'
import { type LabelledSetting, valueText } from './labelled-settings.ts'
import { draftOf, draftSchema } from './setting-draft.ts'
import { SettingField } from './setting-field.tsx'
import css from './settings.module.css'

interface SettingDialogProps {
  node: string
  setting: LabelledSetting
  onClose: () => void
}

function useSave(node: string, { key, configured, label: { name } }: LabelledSetting) {
  const toasts = useToasts()
  const change = useChangeSetting(node, key, settingText(configured))
  return async (value: string | null): Promise<void> => {
    const { restartPending } = await change(value)
    toasts.success(t`${name} saved`, restartPending ? t`The change takes effect after a restart.` : undefined)
  }
}

export function SettingDialog({ node, setting, onClose }: SettingDialogProps) {
  const { key, label } = setting
  const save = useSave(node, setting)
  const form = useSchemaForm({
    schema: z.object({ value: draftSchema(setting) }),
    values: { value: draftOf(setting) },
    refusals: { 'bad-request': 'value' },
    send: async ({ value }) => {
      await save(value)
      onClose()
    },
  })
  const byDefault = valueText(setting.label, setting.default)
  const help = [
    Array.isArray(setting.default) ? t`Enter one item per line.` : '',
    t`Default: ${byDefault}.`,
    setting.appliesImmediately ? t`Applies immediately.` : t`Applies after a restart.`,
  ].join(' ')
  return (
    <FormDialog form={form} title={label.name} confirm={t`Save`} onClose={onClose}>
      <Content component="p">
        {label.description} <code className={css.note}>{key}</code>
      </Content>
      <SettingField setting={setting} field={form.field('value')} label={t`Value`} help={help} />
    </FormDialog>
  )
}

export function ResetDialog({ node, setting, onClose }: SettingDialogProps) {
  const { name } = setting.label
  const save = useSave(node, setting)
  const byDefault = valueText(setting.label, setting.default)
  return (
    <ConfirmDialog title={t`Reset ${name}?`} confirm={t`Reset`} run={() => save(null)} onClose={onClose}>
      {t`Default: ${byDefault}.`}
    </ConfirmDialog>
  )
}

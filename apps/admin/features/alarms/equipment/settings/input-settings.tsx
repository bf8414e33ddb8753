'use client'

import { t } from '@lingui/core/macro'
import { Checkbox, FormGroup, FormSelect, FormSelectOption } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useId } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { useAllowed } from '../../../../session/use-session.ts'
import css from '../source/source.module.css'
import { type SourceProps, saveRules } from '../source/source.ts'

/** By their names in the WHATWG Encoding Standard. The command line accepts all of its labels. */
const encodings: Record<string, string> = {
  'utf-8': 'UTF-8',
  'windows-1252': t`Western European (Windows-1252, ISO 8859-1)`,
  'iso-8859-15': t`Western European (ISO 8859-15)`,
  'windows-1250': t`Central European (Windows-1250)`,
  'iso-8859-2': t`Central European (ISO 8859-2)`,
  'windows-1257': t`Baltic (Windows-1257)`,
  'windows-1251': t`Cyrillic (Windows-1251)`,
  'koi8-r': t`Cyrillic (KOI8-R)`,
  'windows-1253': t`Greek (Windows-1253)`,
  'windows-1254': t`Turkish (Windows-1254)`,
  'windows-1255': t`Hebrew (Windows-1255)`,
  'windows-1256': t`Arabic (Windows-1256)`,
  'windows-874': t`Thai (Windows-874)`,
  shift_jis: t`Japanese (Shift_JIS)`,
  'euc-jp': t`Japanese (EUC-JP)`,
  gb18030: t`Simplified Chinese (GB 18030, GBK)`,
  big5: t`Traditional Chinese (Big5)`,
  'euc-kr': t`Korean (EUC-KR)`,
  'utf-16le': 'UTF-16LE',
}

export function EncodingSetting({ view }: Pick<SourceProps, 'view'>) {
  const id = useId()
  const save = useMutation({ mutationFn: (encoding: string) => saveRules(view, { encoding }) })
  const stored = view.encoding ?? 'utf-8'
  return (
    <FormGroup label={t`Encoding`} fieldId={id}>
      <FormSelect
        id={id}
        aria-describedby={`${id}-help`}
        value={save.isPending ? save.variables : stored}
        isDisabled={!useAllowed()('equipment.setRules')}
        onChange={(_event, encoding) => save.isPending || save.mutate(encoding)}
      >
        {Object.entries({ ...encodings, [stored]: encodings[stored] ?? stored }).map(([value, label]) => (
          <FormSelectOption key={value} value={value} label={label} />
        ))}
      </FormSelect>
      <p id={`${id}-help`} className={css.detail}>
        {t`It applies to input that declares no encoding. Change it if letters arrive garbled.`}
      </p>
      <FailureAlert error={save.error} />
    </FormGroup>
  )
}

export function TopicSetting({ view }: Pick<SourceProps, 'view'>) {
  const id = useId()
  const save = useMutation({ mutationFn: (keysSpanTopics: boolean) => saveRules(view, { keysSpanTopics }) })
  return (
    <>
      <Checkbox
        id={id}
        label={t`A key names the same fault in every MQTT topic`}
        description={t`Select this if the sender publishes a fault and its all-clear in different topics. Otherwise, each topic has its own faults.`}
        isChecked={save.isPending ? save.variables : view.keysSpanTopics}
        isDisabled={!useAllowed()('equipment.setRules')}
        onChange={(_event, isChecked) => save.isPending || save.mutate(isChecked)}
      />
      <FailureAlert error={save.error} />
    </>
  )
}

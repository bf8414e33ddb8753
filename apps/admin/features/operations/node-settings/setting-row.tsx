'use client'

import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { LockIcon } from '@patternfly/react-icons/dist/esm/icons/lock-icon'
import { useState } from 'react'
import { StatusLabel } from '../../../components/status-label.tsx'
import { RenderedText } from '../../../live/use-node-text.ts'
import { type LabelledSetting, valueText } from './labelled-settings.ts'
import css from './settings.module.css'

const sources = { file: t`Set in holdfast.json`, variable: t`Set by a variable`, flag: t`Set by a flag` }

interface SettingRowProps {
  setting: LabelledSetting
  /** Absent if the user cannot change settings. */
  onChange: ((kind: 'edit' | 'reset') => void) | undefined
}

export function SettingRow({ setting, onChange }: SettingRowProps) {
  const [showsReason, setShowsReason] = useState(false)
  const { key, label, value, configured, source, restartPending, lockReason } = setting
  const { name } = label
  return (
    <li className={css.row}>
      <div>
        <strong className={css.name}>{name}</strong> <code className={css.note}>{key}</code>
        <p className="hf-subtle">{label.description}</p>
      </div>
      <div>
        <div>{valueText(label, value)}</div>
        {restartPending && (
          <StatusLabel status="warning">{t`After restart: ${{ value: valueText(label, configured) }}`}</StatusLabel>
        )}
        {source !== 'default' && <div className={css.note}>{sources[source]}</div>}
      </div>
      <div className={css.actions}>
        {lockReason !== null ? (
          <Button
            variant="link"
            size="sm"
            icon={<LockIcon />}
            aria-expanded={showsReason}
            onClick={() => setShowsReason(!showsReason)}
          >{t`Locked`}</Button>
        ) : (
          onChange && (
            <>
              <Button
                variant="secondary"
                size="sm"
                aria-label={t`Edit ${name}`}
                onClick={() => onChange('edit')}
              >{t`Edit`}</Button>
              {source === 'file' && (
                <Button
                  variant="link"
                  size="sm"
                  aria-label={t`Reset ${name}`}
                  onClick={() => onChange('reset')}
                >{t`Reset`}</Button>
              )}
            </>
          )
        )}
      </div>
      {showsReason && lockReason !== null && (
        <p className={css.reason}>
          <RenderedText text={textOf(setting, 'lockReason')} />
        </p>
      )}
    </li>
  )
}

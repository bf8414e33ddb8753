'use client'

import { t } from '@lingui/core/macro'
import { Icon } from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { MinusCircleIcon } from '@patternfly/react-icons/dist/esm/icons/minus-circle-icon'
import type { ReactNode } from 'react'
import css from './test-steps.module.css'

const looks = {
  passed: { word: t`Passed`, status: 'success', Sign: CheckCircleIcon },
  warning: { word: t`Warning`, status: 'warning', Sign: ExclamationTriangleIcon },
  failed: { word: t`Failed`, status: 'danger', Sign: ExclamationCircleIcon },
  skipped: { word: t`Skipped`, status: undefined, Sign: MinusCircleIcon },
} as const

export interface TestStep {
  key: string
  title: string
  state: keyof typeof looks
  detail?: ReactNode
}

/** The steps of a connection test, each with its result. */
export function TestSteps({ steps }: { steps: readonly TestStep[] }) {
  return (
    <ol className={css.steps} aria-label={t`Test steps`}>
      {steps.map(({ key, title, state, detail }) => {
        const { word, status, Sign } = looks[state]
        return (
          <li key={key} className={state === 'skipped' ? 'hf-subtle' : undefined}>
            <Icon status={status} isInline role="img" aria-label={word}>
              <Sign />
            </Icon>
            <strong>{title}</strong>
            <span>{detail}</span>
          </li>
        )
      })}
    </ol>
  )
}

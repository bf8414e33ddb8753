'use client'

import type { Credential } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { Alert, FormGroup, Radio } from '@patternfly/react-core'
import { formatDateTime } from '../../../lib/format.ts'
import { factorTitles } from '../factors/factor-titles.ts'
import { kindTitles as resourceTitles } from '../ownership/owner.tsx'

/** By a credential's ID: whether it is kept. */
export type Answers = Readonly<Record<string, boolean>>

const kindTitles: Record<Credential['kind'], string> = {
  ...factorTitles,
  ...resourceTitles,
  staff: t`Staff account`,
  pager: t`Pager`,
  device: t`Device`,
  token: t`Token`,
  grant: t`Script approval`,
  invitation: t`Invitation of a node`,
}

interface CredentialReviewProps {
  credentials: readonly Credential[]
  answers: Answers
  onChange: (answers: Answers) => void
}

/** No answer is preselected: keeping could leave a thief in the account, and revoking could silence the person's own pager. */
export function CredentialReview({ credentials, answers, onChange }: CredentialReviewProps) {
  return (
    <>
      <Alert isInline isLiveRegion component="p" variant="warning" title={t`Which of these are yours?`}>
        {t`Your password is not changed yet. Anyone who knew it could have added these, so keep only those that you recognise. A revoked pager no longer rings.`}
      </Alert>
      {credentials.map(({ id, kind, name, createdAt }) => (
        <FormGroup
          key={id}
          role="radiogroup"
          fieldId={id}
          label={[kindTitles[kind], name, createdAt && formatDateTime(createdAt)].filter(Boolean).join(' · ')}
        >
          {[true, false].map((isKept) => (
            <Radio
              key={String(isKept)}
              id={`${id}-${isKept}`}
              name={id}
              label={isKept ? t`Keep` : t`Revoke`}
              isChecked={answers[id] === isKept}
              onChange={() => onChange({ ...answers, [id]: isKept })}
            />
          ))}
        </FormGroup>
      ))}
    </>
  )
}

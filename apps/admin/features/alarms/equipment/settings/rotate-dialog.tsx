'use client'

import { type NewToken, type ProgramView, tokenOverlapMs } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { useState } from 'react'
import * as z from 'zod'
import { SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { lifeMsOf, lives } from '../programs/token-form.ts'
import { refreshSources } from '../use-sources.ts'
import { NewTokenDialog } from './new-token.tsx'

const overlaps = [
  { value: tokenOverlapMs.usual, label: t`In 7 days` },
  { value: 3_600_000, label: t`In 1 hour` },
  { value: 0, label: t`Immediately (it may be compromised)` },
]
const schema = z.object({ days: z.number(), overlapMs: z.number() })

/** Another token for the same program. */
export function RotateDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  const [made, setMade] = useState<NewToken | null>(null)
  const form = useSchemaForm({
    schema,
    values: { days: 0, overlapMs: program.isPaused ? 0 : tokenOverlapMs.usual },
    send: async ({ days, overlapMs }) => {
      setMade(await api.tokens.rotate.mutate({ program: program.id, lifeMs: lifeMsOf(days), overlapMs }))
      await refreshSources()
    },
  })
  if (made !== null) return <NewTokenDialog made={made} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`New token for ${{ name: program.name }}`}
      confirm={t`Create token`}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>Put the new token in place before the previous token expires.</Trans>
      </Content>
      <SelectField field={form.field('overlapMs')} label={t`Previous token expires`} options={overlaps} />
      <SelectField field={form.field('days')} label={t`New token lifetime`} options={lives} />
    </FormDialog>
  )
}

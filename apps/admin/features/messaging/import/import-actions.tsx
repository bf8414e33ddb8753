'use client'

import { type ImportView, importStart, isImportRunning } from '@holdfast/api/contract/imports'
import { t } from '@lingui/core/macro'
import { Alert, Button } from '@patternfly/react-core'
import { useState } from 'react'
import * as z from 'zod'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { storeImport } from './import-state.tsx'

const schema = z.object({ matchPeople: z.boolean(), source: importStart.shape.source.unwrap() })
type Options = Pick<ImportView, 'matchPeople' | 'source'>

/** Submitting starts a dry run. The real run has its own button and a confirmation. */
export function StartForm({ view }: { view: ImportView }) {
  const { id, state, fileName, matchPeople, source } = view
  const [confirming, setConfirming] = useState<Options | null>(null)
  const start = async (options: Options, dryRun: boolean) =>
    storeImport(await api.imports.start.mutate({ id, ...options, dryRun }))
  const form = useSchemaForm({
    schema,
    values: { matchPeople, source },
    send: async (options: Options) => void (await start(options, true)),
  })
  const isResume = state === 'failed' && !view.dryRun
  const isChecked = (state === 'planned' || isResume) && !form.isChanged
  return (
    <>
      <SchemaForm
        form={form}
        submit={t`Dry run`}
        variant={isChecked ? 'secondary' : 'primary'}
        actions={
          <>
            <Button
              variant={isChecked ? 'primary' : 'secondary'}
              onClick={form.handleSubmit((options) => setConfirming(options))}
            >
              {isResume ? t`Resume import…` : t`Import…`}
            </Button>
            <CancelButton view={view} />
          </>
        }
      >
        <CheckboxField
          field={form.field('matchPeople')}
          label={t`Match existing people by name`}
          description={t`An existing person gets the private channels and direct messages of the exported user with the same name. Otherwise that user is imported under another name.`}
        />
        <TextField
          field={form.field('source')}
          label={t`Source label`}
          help={t`Leave it empty unless you import from several servers. Then give each server its own label, and reuse it for newer exports.`}
        />
      </SchemaForm>
      {confirming && (
        <ConfirmDialog
          title={t`Import ${fileName}?`}
          confirm={t`Import`}
          run={() => start(confirming, false)}
          onClose={() => setConfirming(null)}
        >
          <p>{t`People, channels and messages are added to this facility. An import cannot be undone, so make a backup first.`}</p>
          {!isChecked && (
            <Alert
              variant="warning"
              isInline
              component="p"
              title={t`No dry run has checked these options.`}
            />
          )}
        </ConfirmDialog>
      )}
    </>
  )
}

export function CancelButton({ view }: { view: ImportView }) {
  const [isAsking, setIsAsking] = useState(false)
  const isPartial = !view.dryRun && (isImportRunning(view.state) || view.state === 'failed')
  return (
    <>
      <Button variant={isImportRunning(view.state) ? 'secondary' : 'link'} onClick={() => setIsAsking(true)}>
        {isPartial ? t`Cancel import…` : t`Delete upload…`}
      </Button>
      {isAsking && (
        <ConfirmDialog
          title={isPartial ? t`Cancel the import?` : t`Delete the upload?`}
          confirm={isPartial ? t`Cancel import` : t`Delete upload`}
          dismiss={t`Back`}
          isDanger
          run={async () => storeImport(await api.imports.cancel.mutate({ id: view.id }))}
          onClose={() => setIsAsking(false)}
        >
          {isPartial
            ? t`The upload is deleted. Imported content stays, and new channels stay archived until you import the file again.`
            : t`The file is deleted from the node, and a dry run in progress stops.`}
        </ConfirmDialog>
      )}
    </>
  )
}

'use client'

import { type AddedPager, pagerAdd } from '@holdfast/api/contract/pagers'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, ModalBody, ModalFooter } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { OnceDialog } from '../../../components/dialogs/dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../lib/api.ts'
import { recordBrowserLanguage } from '../../../session/use-account-language.ts'
import { PagerCoverage } from './pager-coverage.tsx'
import { PagerStatus } from './pager-status.tsx'
import css from './pagers.module.css'
import { SetupSteps } from './setup-steps.tsx'

/** Registers a pager, then shows its credentials once, with the setup steps. */
export default function ConnectPhoneDialog({ onClose }: { onClose: () => void }) {
  const [added, setAdded] = useState<AddedPager | null>(null)
  if (added === null) return <NameDialog onAdded={setAdded} onClose={onClose} />
  return <SetupDialog added={added} onClose={onClose} />
}

function NameDialog({ onAdded, onClose }: { onAdded: (pager: AddedPager) => void; onClose: () => void }) {
  const form = useSchemaForm({
    schema: pagerAdd,
    values: { name: '' },
    send: async (input) => {
      onAdded(await api.pagers.add.mutate(input))
      recordBrowserLanguage()
    },
  })
  return (
    <FormDialog form={form} title={t`Connect a phone`} confirm={t`Continue`} onClose={onClose}>
      <Content component="p">
        <Trans>
          You need an Android phone on the facility’s network. If you open this page on the phone itself, you
          can copy the password instead of typing it.
        </Trans>
      </Content>
      <TextField
        field={form.field('name')}
        label={t`Name of the phone`}
        help={t`For example, “Duty phone”. Administrators see this name.`}
        isRequired
      />
    </FormDialog>
  )
}

function SetupDialog({ added, onClose }: { added: AddedPager; onClose: () => void }) {
  const mine = useQuery(trpc.pagers.mine.queryOptions())
  const pager = mine.data?.find((each) => each.id === added.id) ?? { ...added, isConnected: false }
  const test = useMutation({ mutationFn: () => api.pagers.test.mutate({ id: added.id }) })
  return (
    <OnceDialog
      title={t`Connect a phone`}
      description={t`Complete all steps before you close this dialog.`}
      variant="medium"
    >
      <ModalBody>
        <SetupSteps pager={added} />
        <PagerCoverage pager={pager} />
      </ModalBody>
      <ModalFooter className={`hf-dialog-footer ${css.footer}`}>
        <div role="status" className={css.status}>
          <PagerStatus pager={pager} />
          {pager.status === 'pending' && (
            <span>
              <Trans>
                Give an administrator this approval code:{' '}
                <span className={`hf-code ${css.code}`}>{added.approvalCode}</span>
              </Trans>
            </span>
          )}
          {pager.status === 'approved' && !pager.isConnected && (
            <span>{t`After step 4, the app can take up to 2 minutes to connect.`}</span>
          )}
          {pager.isConnected && test.isSuccess && <span>{t`The phone should ring now.`}</span>}
        </div>
        <FailureAlert error={test.error} />
        <BusyButton isBusy={test.isPending} isDisabled={!pager.isConnected} onClick={() => test.mutate()}>
          <Trans>Ring this phone</Trans>
        </BusyButton>
        <Button variant="secondary" onClick={onClose}>
          <Trans>Done</Trans>
        </Button>
      </ModalFooter>
    </OnceDialog>
  )
}

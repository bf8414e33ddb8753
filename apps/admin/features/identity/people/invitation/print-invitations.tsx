'use client'

import { t } from '@lingui/core/macro'
import { Button, Flex, FormSelect, FormSelectOption } from '@patternfly/react-core'
import { PrintIcon } from '@patternfly/react-icons/dist/esm/icons/print-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { createPortal, flushSync } from 'react-dom'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { printAlone } from '../../../../components/print/print-alone.ts'
import { trpc } from '../../../../lib/api.ts'
import { invitationAddress } from './address.ts'
import css from './invitation.module.css'
import { InvitationSheet, type Invitee } from './invitation-sheet.tsx'

/** An import can have 50,000 people, which is more than a browser can lay out at once. */
const pagesPerJob = 200

/** Prints one page per person. It belongs in a dialog: once it is used, the browser prints only these pages until it unmounts. */
export function PrintInvitations({ people }: { people: readonly Invitee[] }) {
  const { data, error, refetch } = useQuery(trpc.setup.state.queryOptions())
  const [first, setFirst] = useState(0)
  const [printed, setPrinted] = useState<readonly Invitee[]>([])
  const print = () => {
    flushSync(() => setPrinted(people.slice(first, first + pagesPerJob)))
    window.print()
  }
  const starts = Array.from({ length: Math.ceil(people.length / pagesPerJob) }, (_, job) => job * pagesPerJob)
  return (
    <Flex gap={{ default: 'gapSm' }}>
      {data === undefined && <FailureAlert error={error} onRetry={() => void refetch()} />}
      <Button variant="secondary" icon={<PrintIcon />} isDisabled={data === undefined} onClick={print}>
        {people.length === 1 ? t`Print invitation` : t`Print invitations`}
      </Button>
      {starts.length > 1 && (
        <div>
          <FormSelect
            aria-label={t`Invitations to print`}
            value={first}
            onChange={(_event, value) => setFirst(Number(value))}
          >
            {starts.map((start) => (
              <FormSelectOption
                key={start}
                value={start}
                label={`${start + 1}–${Math.min(start + pagesPerJob, people.length)}`}
              />
            ))}
          </FormSelect>
        </div>
      )}
      {data !== undefined &&
        printed.length > 0 &&
        createPortal(
          <div ref={printAlone} className={css.sheets}>
            {printed.map((person) => (
              <InvitationSheet
                key={person.name}
                person={person}
                facility={data.facility ?? data.nodeName}
                address={invitationAddress(window.location.origin, data.host, data.sharedAddress)}
                caFingerprint={data.isSiteName ? null : data.caFingerprint}
              />
            ))}
          </div>,
          document.body,
        )}
    </Flex>
  )
}

'use client'
import { plural, t } from '@lingui/core/macro'
import { Alert, AlertActionLink } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { lazy, useState } from 'react'
import { OnDemand } from '../../components/on-demand.tsx'
import { trpc } from '../../lib/api.ts'

const SetAsideDialog = lazy(async () => ({
  default: (await import('./set-aside-dialog.tsx')).SetAsideDialog,
}))

/** Says that the facility does not have messages of this person that a node had confirmed, and lets them decide. */
export function SetAsideBanner() {
  const [isOpen, setOpen] = useState(false)
  const { data: messages = [] } = useQuery(trpc.messages.setAside.queryOptions())
  if (messages.length === 0) return null
  return (
    <>
      <Alert
        variant="warning"
        isInline
        title={plural(messages.length, {
          one: '# of your messages was not delivered',
          other: '# of your messages were not delivered',
        })}
        actionLinks={<AlertActionLink onClick={() => setOpen(true)}>{t`Review`}</AlertActionLink>}
      />
      {isOpen && (
        <OnDemand onFailure={() => setOpen(false)}>
          <SetAsideDialog messages={messages} onClose={() => setOpen(false)} />
        </OnDemand>
      )}
    </>
  )
}

'use client'

import type { AuditView } from '@holdfast/api/contract/audit'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { CodeBlock, CodeBlockCode, Content, ExpandableSection } from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { useMutation } from '@tanstack/react-query'
import { actionMeaning } from '../../../components/audit/action-text.ts'
import { BusyButton } from '../../../components/busy-button.tsx'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { Link } from '../../../components/link.tsx'
import { api } from '../../../lib/api.ts'
import { downloadText } from '../../../lib/download.ts'
import { formatDateTime, formatNumber } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { actionOfPage } from '../../../session/navigation.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** By the prefix of the target's ID. */
const targetPages = new Map([
  ['p', paths.people],
  ['d', paths.devices],
  ['c', paths.channels],
])

/** Links to the target if it still exists, and the user may open its page. */
function Target({ event }: { event: AuditView }) {
  const may = useAllowed()
  const { target, targetName } = event
  const text = targetName === undefined ? target : `${targetName} (${target})`
  const href = targetName && targetPages.get(target.split('_', 1)[0] ?? '')?.(target)
  return href && may(actionOfPage(href) ?? 'auth.me') ? <Link href={href}>{text}</Link> : text
}

/** Saves a proof that the event is in the log, which can be checked without a node. */
function ProofButton({ seq }: { seq: number }) {
  const prove = useMutation({
    mutationFn: () => api.audit.prove.query({ seq }),
    onSuccess: (proof) =>
      downloadText(`holdfast-proof-${seq}.json`, `${JSON.stringify(proof, null, 2)}\n`, 'application/json'),
  })
  return (
    <Content component="p">
      <FailureAlert error={prove.error} onRetry={() => prove.mutate()} />
      <BusyButton
        variant="link"
        isInline
        icon={<DownloadIcon />}
        isBusy={prove.isPending}
        onClick={() => prove.mutate()}
      >
        <Trans>Download inclusion proof</Trans>
      </BusyButton>
    </Content>
  )
}

/** Everything that one event holds, and what it means. */
export function AuditDetail({ event }: { event: AuditView }) {
  const meaning = actionMeaning(event.action)
  const may = useAllowed()
  const hasDetail = Object.keys(event.detail).length > 0
  return (
    <>
      {meaning !== null && <Content component="p">{meaning}</Content>}
      <Facts
        label={t`Event ${{ number: event.seq }}`}
        facts={[
          { term: t`Number`, value: formatNumber(event.seq) },
          { term: t`Time`, value: formatDateTime(event.at) },
          { term: t`Action`, value: <span className="hf-code">{event.action}</span> },
          { term: t`Actor`, value: `${event.actorName} (${event.actor})` },
          { term: t`Source`, value: event.remote },
          { term: t`Target`, value: event.target !== '' && <Target event={event} /> },
        ]}
      />
      {may('audit.prove') && <ProofButton seq={event.seq} />}
      {hasDetail && (
        <CodeBlock>
          <CodeBlockCode>{JSON.stringify(event.detail, null, 2)}</CodeBlockCode>
        </CodeBlock>
      )}
      <ExpandableSection toggleText={t`Technical details`}>
        <Facts
          label={t`Technical details`}
          facts={[
            { term: t`Event hash`, value: <CopyableText text={event.hash} label={t`hash`} isWrapped /> },
          ]}
        />
      </ExpandableSection>
    </>
  )
}

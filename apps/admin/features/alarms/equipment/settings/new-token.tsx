'use client'

import { heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import { hookAddress, type NewToken } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content, StackItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { CopyableText } from '../../../../components/copyable-text.tsx'
import { SecretDialog } from '../../../../components/dialogs/secret-dialog.tsx'
import { trpc } from '../../../../lib/api.ts'
import { HeartbeatCommand } from './heartbeat.tsx'
import { PreviousTokens } from './previous-tokens.tsx'

interface NewTokenDialogProps {
  made: NewToken
  onClose: () => void
}

/** The token, and the addresses by which a plain request posts with it. */
export function NewTokenDialog({ made: { token, program }, onClose }: NewTokenDialogProps) {
  const channels = program.can.includes('post') ? program.channels : []
  const origin = new URL(location.origin)
  const node = useQuery(trpc.setup.state.queryOptions()).data
  origin.hostname = node?.sharedAddress ?? origin.hostname
  const caOption = node?.isSiteName ? '' : ' --cacert ca.pem'
  return (
    <SecretDialog
      title={t`Token for ${{ name: program.name }}`}
      secret={token}
      what={t`token`}
      warning={t`Anyone who has this token has the permissions of ${{ name: program.name }}. Store it in a file that only the program can read.`}
      onClose={onClose}
    >
      {program.tokens.length > 1 && (
        <StackItem>
          <PreviousTokens tokens={program.tokens} />
        </StackItem>
      )}
      {channels.map(({ id, name }) => (
        <StackItem key={id}>
          <Content component="p">
            <Trans>A request to this URL posts its body to {name}:</Trans>
          </Content>
          <CopyableText
            text={`curl${caOption} -d 'Pump 3 is hot' ${hookAddress(origin.origin, id, token)}`}
            label={t`command for ${name}`}
            isWrapped
          />
        </StackItem>
      ))}
      {channels.length > 0 && (
        <StackItem>{t`To ring until someone acknowledges, add a deadline to the URL, such as ?ack=5m.`}</StackItem>
      )}
      {program.heartbeat && (
        <StackItem>
          <HeartbeatCommand url={heartbeatUrl(origin.origin, token)} isSiteName={node?.isSiteName} />
        </StackItem>
      )}
    </SecretDialog>
  )
}

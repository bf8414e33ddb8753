'use client'

import { type InputsView, type InputView, inputKinds } from '@holdfast/api/contract/node-config'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Card, CardBody, CardFooter, CardTitle, Flex } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { PortDialog, TurnOffDialog } from './input-dialogs.tsx'
import { endpointOf, inputTitles } from './input-text.ts'

interface InputProps {
  view: InputsView
  input: InputView
}

/** The addresses that devices send to. A container's own address is not reachable from the network. */
function Endpoints({ view, input: { key, port } }: InputProps) {
  if (view.platform === 'container') {
    const mapping = inputKinds[key].transports
      .map((each) => `-p ${port}:${port}/${each.toLowerCase()}`)
      .join(' ')
    return (
      <Trans>
        The container’s host, once the port is published: <code>{mapping}</code>
      </Trans>
    )
  }
  return view.addresses.map((address) => (
    <div key={address}>
      <CopyableText text={endpointOf(address, port)} label={t`address`} isWrapped />
      {address === view.sharedAddress && (
        <div className="hf-subtle">{t`Shared address: keeps working when a node fails.`}</div>
      )}
    </div>
  ))
}

function LastReceived({ last }: { last: InputView['lastReceived'] }) {
  if (last === null) return <span className="hf-subtle">{t`Nothing since the node started`}</span>
  const { at, program, address } = last
  return (
    <Trans>
      <RelativeTime at={at} /> from {program} ({address})
    </Trans>
  )
}

export function InputCard({ view, input }: InputProps) {
  const id = useId()
  const mayChange = useAllowed()('nodeConfig.set')
  const [dialog, setDialog] = useState<{ kind: 'port' | 'off'; input: InputView } | null>(null)
  const { key, port, state, error, lockReason, lastReceived } = input
  const title = inputTitles[key]
  const transports = inputKinds[key].transports.join(', ')
  const states = {
    off: t`Off`,
    listening: t`Listening on port ${port} (${transports})`,
    failed: t`Not listening`,
  }
  const Dialog = dialog?.kind === 'port' ? PortDialog : TurnOffDialog
  return (
    <Card component="section" aria-labelledby={id} isCompact isFullHeight>
      <CardTitle component="h2">
        <span id={id}>{title}</span>
      </CardTitle>
      <CardBody>
        {error !== null && (
          <Alert
            variant="danger"
            isInline
            component="h3"
            className="hf-gap-below"
            title={<RenderedText text={textOf(input, 'error')} />}
          />
        )}
        <Facts
          label={title}
          facts={[
            { term: t`Status`, value: states[state] },
            { term: t`Send to`, value: state === 'listening' && <Endpoints view={view} input={input} /> },
            { term: t`Last received`, value: state !== 'off' && <LastReceived last={lastReceived} /> },
            { term: t`Locked`, value: lockReason && <RenderedText text={textOf(input, 'lockReason')} /> },
          ]}
        />
      </CardBody>
      {mayChange && lockReason === null && (
        <CardFooter>
          <Flex gap={{ default: 'gapSm' }}>
            <Button variant="secondary" onClick={() => setDialog({ kind: 'port', input })}>
              {state === 'off' ? t`Turn on…` : t`Change port…`}
            </Button>
            {state !== 'off' && (
              <Button variant="link" onClick={() => setDialog({ kind: 'off', input })}>
                <Trans>Turn off…</Trans>
              </Button>
            )}
          </Flex>
        </CardFooter>
      )}
      {dialog && <Dialog view={view} input={dialog.input} onClose={() => setDialog(null)} />}
    </Card>
  )
}

'use client'

import type { InputView } from '@holdfast/api/contract/node-config'
import { type InputKey, inputKinds } from '@holdfast/api/contract/node-config'
import { textOf } from '@holdfast/api/contract/text-fields'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Alert, Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { CopyableText } from '../../../../components/copyable-text.tsx'
import { Facts } from '../../../../components/details/facts.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { paths } from '../../../../lib/paths.ts'
import { RenderedText } from '../../../../live/use-node-text.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { firewallNotes } from '../../inputs/input-text.ts'
import type { Inputs } from '../use-inputs.ts'
import { closedInputs, turnOn } from './create-equipment.ts'
import { destinationsOf, inputOf, isListening, suggestedPort } from './route.ts'

type Fact = { term: string; value: ReactNode }

const copyable = (term: string, text: string): Fact => ({
  term,
  value: <CopyableText text={text} label={term} isWrapped />,
})
const noLogin = { term: t`User and password`, value: t`None. If required, enter any.` }

/** The values to enter in the equipment, under the names that its own settings use. */
const protocolSettings: Record<InputKey, { server: string; facts: (program: ProgramView) => Fact[] }> = {
  syslogPort: {
    server: t`Syslog server`,
    facts: () => [{ term: t`Transport`, value: t`TCP if available, otherwise UDP` }],
  },
  snmpPort: {
    server: t`Trap receiver`,
    facts: ({ snmpUser }) =>
      snmpUser
        ? [{ term: t`Version`, value: t`SNMPv3 user ${{ name: snmpUser.name }}` }]
        : [{ term: t`Version`, value: t`v2c or v1; informs if available` }, copyable(t`Community`, 'public')],
  },
  smtpPort: {
    server: t`SMTP server`,
    facts: () => [
      copyable(t`From and To`, 'equipment@holdfast.internal'),
      { term: t`Encryption`, value: t`None or STARTTLS` },
      noLogin,
    ],
  },
  mqttPort: {
    server: t`MQTT broker`,
    facts: () => [
      { term: t`MQTT topic`, value: t`Any. Every message is posted, so send only alarms.` },
      { term: t`QoS`, value: '1' },
      noLogin,
    ],
  },
}

interface InputSettingsProps {
  input: InputKey
  site: string
  inputs: Inputs
  program: ProgramView
}

export function InputSettings({ input, site, inputs: { views }, program }: InputSettingsProps) {
  const { server, facts } = protocolSettings[input]
  const destinations = destinationsOf(views, input, site)
  const hasSeveral = destinations.length > 1
  const servers = destinations.map(({ node, addresses: [address, ...others], port }) => (
    <div key={node}>
      {address === undefined ? (
        t`The address of the container’s host`
      ) : (
        <CopyableText text={address} label={t`address`} isWrapped />
      )}
      <div className="hf-subtle">
        {node === null
          ? t`Shared address: keeps working when a node fails.`
          : hasSeveral && t`${node}, port ${port}`}
      </div>
      {others.length > 0 && (
        <div className="hf-subtle">{t`On other networks: ${{ addresses: others.join(', ') }}`}</div>
      )}
    </div>
  ))
  const [port, otherPort] = new Set(destinations.map((each) => each.port))
  const platform = views.find((view) => view.platform !== 'appliance')?.platform
  if (port === undefined) return <p className="hf-subtle">{t`The settings appear when the input is on.`}</p>
  return (
    <>
      <Facts
        label={t`Settings`}
        facts={[
          { term: server, value: servers },
          ...(otherPort ? [] : [copyable(t`Port`, String(port))]),
          ...facts(program),
        ]}
      />
      {hasSeveral && (
        <p>{t`Enter 2 nodes if the equipment allows it, so that alarms arrive when one fails.`}</p>
      )}
      {platform && (
        <p className="hf-subtle">
          {platform === 'container'
            ? firewallNotes.container
            : t`If the node’s machine has a firewall, allow this port (${{ transports: inputKinds[input].transports.join(', ') }}).`}
        </p>
      )}
    </>
  )
}

/** The nodes at which the equipment's alarms would be lost. */
export function InputProblems({
  input,
  inputs: { views, missing },
}: Pick<InputSettingsProps, 'input' | 'inputs'>) {
  const mayChange = useAllowed()('nodeConfig.set')
  const port = suggestedPort(views, input)
  const opening = useMutation({ mutationFn: () => turnOn(views, input, port) })
  const closed = views.filter((view) => !isListening(view, input))
  return (
    <>
      {missing.length > 0 && (
        <Alert
          variant="warning"
          isInline
          isPlain
          component="p"
          title={t`No response from ${{ nodes: missing.join(', ') }}. Check later that the input is on there.`}
        />
      )}
      {closed.map((view) => (
        <Alert
          key={view.node}
          variant="warning"
          isInline
          isPlain
          component="p"
          title={t`The input is off on ${{ node: view.node }}. Alarms sent there are lost.`}
        >
          <RenderedText text={whyOff(inputOf(view, input))} />{' '}
          {!mayChange && t`An owner, operator or installer can turn on an input.`}{' '}
          <a
            href={paths.nodes(view.node, 'inputs')}
            target="_blank"
            rel="noreferrer"
          >{t`Open the inputs in a new tab`}</a>
        </Alert>
      ))}
      {mayChange && closedInputs(views, input).length > 0 && (
        <div>
          <Button
            variant="secondary"
            size="sm"
            isDisabled={opening.isPending}
            onClick={() => opening.mutate()}
          >{t`Open port ${port}`}</Button>
          <FailureAlert error={opening.data?.[0] ?? null} />
        </div>
      )}
    </>
  )
}

export function WebhookSettings({ url, isSiteName }: { url: string; isSiteName: boolean }) {
  const { hostname } = new URL(url)
  const caOption = isSiteName ? '' : ' --cacert ca.pem'
  const ca = <a href={paths.caCertificate()} target="_blank" rel="noreferrer" download>{t`Download`}</a>
  return (
    <>
      <CopyableText text={url} label={t`URL`} isWrapped />
      {/^(localhost$|127\.|\[::1)/.test(hostname) && (
        <p>{t`On another machine, replace ${hostname} with the node’s name or address.`}</p>
      )}
      <p>
        <strong>{t`Copy this URL now: it is shown only once. Anyone who has it can post in the channel.`}</strong>
      </p>
      <Facts
        label={t`Settings`}
        facts={[
          { term: t`Method`, value: t`POST, with text or JSON` },
          { term: t`CA certificate`, value: isSiteName ? t`Your organization’s CA` : ca },
        ]}
      />
      <details>
        <summary>{t`Test from a terminal`}</summary>
        <CopyableText
          text={`curl${caOption} -d 'Pump 3 is hot' ${JSON.stringify(url)}`}
          label={t`command`}
          isWrapped
        />
      </details>
    </>
  )
}

const whyOff = (input: InputView | undefined) =>
  input && (textOf(input, 'error') ?? textOf(input, 'lockReason'))

'use client'

import type { ChannelDelivery } from '@holdfast/api/contract/alarm-health'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Alert, Button, Icon, ModalBody, ModalFooter, Spinner } from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Dialog, OnceDialog } from '../../../../components/dialogs/dialog.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../../lib/api.ts'
import { polling } from '../../../../lib/connection/polling.ts'
import { failureOf } from '../../../../lib/errors.ts'
import { useRouter } from '../../../../lib/failover/use-router.ts'
import { paths } from '../../../../lib/paths.ts'
import { HeartbeatCommand } from '../settings/heartbeat.tsx'
import { useInputs } from '../use-inputs.ts'
import { type Arrival, arrivalOf, reachOf } from './arrival.ts'
import css from './connect.module.css'
import type { Created } from './create-equipment.ts'
import { InputProblems, InputSettings, WebhookSettings } from './equipment-settings.tsx'
import type { Route } from './route.ts'
import { Steps } from './steps.tsx'
import { TestRefusals } from './test-refusals.tsx'

const refreshMs = 1500

interface TestStepProps {
  route: Route
  program: ProgramView
  /** Null for existing equipment. */
  created: Created | null
  onClose: () => void
}

function statusOf(arrival: Arrival, rings: boolean, isWebhook: boolean): [title: string, text: string] {
  if (arrival === 'alarm')
    return [t`The alarm arrived`, t`A member of the channel must acknowledge it, even if it was a test.`]
  if (arrival === 'none')
    return [
      rings ? t`Waiting for an alarm` : t`Waiting for a message`,
      isWebhook
        ? t`Send a test. The sender must trust the CA certificate and support TLS 1.3.`
        : t`Save the settings in the equipment, then trigger a test event.`,
    ]
  if (!rings)
    return [
      t`The message arrived`,
      t`It is not an alarm: nobody has to acknowledge it, and it does not escalate.`,
    ]
  return [
    t`A message arrived, but no alarm`,
    isWebhook
      ? t`Check that the whole URL was entered. Resolved and informational events do not ring.`
      : t`All-clears and events below the alarm rule’s priority do not ring. Trigger a fault.`,
  ]
}

/** Shows the equipment's settings, and waits until its alarm is stored in a channel. */
export function TestStep({ route: { protocol, site }, program, created, onClose }: TestStepProps) {
  const router = useRouter()
  const inputs = useInputs(site)
  const delivery = useQuery(
    trpc.alarms.delivery.queryOptions({ program: program.id }, { ...polling(refreshMs), gcTime: 0 }),
  )
  const [baseline, setBaseline] = useState<ChannelDelivery[] | null>(created ? [] : null)
  if (baseline === null && delivery.data) setBaseline(delivery.data)
  const rings = created?.rings ?? program.alarmRule !== null
  const arrival = arrivalOf(delivery.data ?? [], baseline ?? [])
  const isDone = arrival === 'alarm' || (arrival === 'message' && !rings)
  const [title, text] = statusOf(arrival, rings, protocol === 'webhook')
  const name = program.displayName
  const close = () => {
    onClose()
    if (created) router.push(paths.equipment(program.id))
  }
  const Frame = created?.url ? OnceDialog : Dialog
  return (
    <Frame
      title={created ? t`Connect ${name}` : t`Test ${name}`}
      variant="medium"
      {...(!created?.url && { onClose: close })}
    >
      <ModalBody className={css.stack ?? ''}>
        {created && <Steps current={3} />}
        {created !== null && created.rulesError !== null && (
          <Alert
            variant="warning"
            isInline
            component="p"
            title={t`The preset or the rule for logs was not saved. Check the rules on the next page.`}
          >
            {failureOf(created.rulesError).text}
          </Alert>
        )}
        <div className={css.status} role="status">
          {isDone ? (
            <Icon size="xl" status="success">
              <CheckCircleIcon />
            </Icon>
          ) : (
            <Spinner size="lg" aria-hidden />
          )}
          <div>
            <h2>{title}</h2>
            <p>{text}</p>
          </div>
        </div>
        <div className={css.columns}>
          <section className={css.stack}>
            <h3>{t`Enter in the equipment`}</h3>
            {created?.url && <WebhookSettings url={created.url} isSiteName={created.isSiteName} />}
            {created?.beatUrl && <HeartbeatCommand url={created.beatUrl} isSiteName={created.isSiteName} />}
            {protocol !== 'webhook' && (
              <InputSettings input={protocol} site={site} inputs={inputs} program={program} />
            )}
          </section>
          <section className={css.stack}>
            <h3>{t`Delivery`}</h3>
            <FailureAlert error={delivery.error} />
            {protocol !== 'webhook' && <InputProblems input={protocol} inputs={inputs} />}
            {!isDone && (
              <TestRefusals
                protocol={protocol}
                views={inputs.views}
                program={program}
                isNew={created !== null && arrival === 'none'}
              />
            )}
            {delivery.data?.length === 0 && (
              <Alert
                variant="danger"
                isInline
                isPlain
                component="p"
                title={t`${name} cannot post in any channel, so its alarms are lost.`}
              />
            )}
            {delivery.data?.map((channel) => (
              <Reach key={channel.id} channel={channel} site={site} />
            ))}
          </section>
        </div>
      </ModalBody>
      <ModalFooter className="hf-dialog-footer">
        <Button variant={isDone ? 'primary' : 'secondary'} onClick={close}>
          {isDone ? t`Done` : t`Close without a test`}
        </Button>
      </ModalFooter>
    </Frame>
  )
}

function Reach({ channel, site }: { channel: ChannelDelivery; site: string }) {
  const { isWarning, text } = reachOf(channel)
  const { id, name, sites } = channel
  return (
    <>
      {site !== '' && !sites.includes(site) && (
        <Alert
          variant="danger"
          isInline
          isPlain
          component="p"
          title={t`${site} does not replicate #${name}. Send to the main site, or use another channel.`}
        />
      )}
      <Alert variant={isWarning ? 'warning' : 'success'} isInline isPlain component="p" title={text}>
        {isWarning && <p>{t`Ringing needs a connected pager, or an open chat that can play sound.`}</p>}
        <a href={paths.channels(id)} target="_blank" rel="noreferrer">{t`Manage members in a new tab`}</a>
      </Alert>
    </>
  )
}

'use client'

import { overlaps } from '@holdfast/api/contract/networks'
import type { DropReason, InputsView } from '@holdfast/api/contract/node-config'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { nodeNow } from '../../../../lib/clock.ts'
import { RenderedText } from '../../../../live/use-node-text.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { dropReasons } from '../../inputs/input-text.ts'
import { equipmentAt, hasEditableAddresses } from '../addresses.ts'
import { refusalsOf } from '../senders/refusals.ts'
import { refreshSources } from '../use-sources.ts'
import css from './connect.module.css'
import type { Protocol } from './route.ts'

/** Covers a test that was sent just before this step, and clock differences between nodes. */
const lookBackMs = 60_000

const advice: Partial<Record<DropReason, string>> = {
  severity: t`The connection works. Test messages are often only informational: trigger a warning or an error.`,
  repeat: t`Wait 1 minute, or trigger a different event.`,
  unauthenticated: t`Use v2c, or set the SNMPv3 user in the source’s settings.`,
  malformed: t`Check the protocol and the encryption in the equipment’s settings.`,
}

interface TestRefusalsProps {
  protocol: Protocol
  views: InputsView[]
  program: ProgramView
  /** Its address has never sent an alarm, so Allow replaces it. */
  isNew: boolean
}

/** Refused, filtered or delayed input that may be the awaited alarm. */
export function TestRefusals({ protocol, views, program, isNew }: TestRefusalsProps) {
  const mayAllow = useAllowed()('tokens.setNetworks') && hasEditableAddresses(program)
  const [since] = useState(() => nodeNow() - lookBackMs)
  const programs = useQuery(trpc.tokens.list.queryOptions()).data ?? []
  const listed = useQuery(trpc.alerts.list.queryOptions())
  const { networks, name } = programs.find(({ id }) => id === program.id) ?? program
  const allow = useMutation({
    mutationFn: (address: string) =>
      api.tokens.setNetworks.mutate({
        program: program.id,
        networks: isNew ? [address] : [...networks, address],
      }),
    onSuccess: refreshSources,
  })
  const isOwn = (address: string) => networks.some((each) => overlaps(each, address))
  const refusals = refusalsOf(views).filter(
    ({ key, address, reason, lastAt }) =>
      lastAt >= since &&
      (isOwn(address) ||
        (key === protocol && reason === 'unknown-sender' && !equipmentAt(programs, address))),
  )
  const codes =
    protocol === 'webhook'
      ? [`webhook-refused:${name}`, 'webhook-unknown-token']
      : [`input-delayed:${name}`, `input-dropped:${name}`]
  const alerts = listed.data?.alerts.filter(({ code }) => codes.includes(code)) ?? []
  if (refusals.length + alerts.length === 0) return null
  const addresses = networks.join(', ')
  return (
    <>
      <ul className={css.refusals} aria-label={t`Refused senders`} aria-live="polite">
        {refusals.map(({ id, address, reason, lastAt }) => (
          <li key={id}>
            <div>
              <strong>
                {isOwn(address) && reason === 'unknown-sender' ? t`Now allowed` : dropReasons[reason]}
              </strong>
              <div className="hf-subtle" aria-live="off">
                {address} · <RelativeTime at={lastAt} />
              </div>
              {isOwn(address) &&
                (reason === 'unknown-sender'
                  ? t`Refused input is not kept. Send the alarm again.`
                  : advice[reason])}
              {!isOwn(address) &&
                mayAllow &&
                (isNew
                  ? t`If this is your equipment, allow it in place of ${addresses}.`
                  : t`If this is your equipment, allow it in addition to ${addresses}.`)}
            </div>
            {!isOwn(address) && mayAllow && (
              <Button
                variant="secondary"
                size="sm"
                aria-label={t`Allow ${address}`}
                isDisabled={allow.isPending}
                onClick={() => allow.mutate(address)}
              >{t`Allow`}</Button>
            )}
          </li>
        ))}
        {alerts.map((alert) => (
          <li key={`${alert.node} ${alert.code}`}>
            <RenderedText text={alert.text ?? alert.message} />
          </li>
        ))}
      </ul>
      <FailureAlert error={allow.error} />
    </>
  )
}

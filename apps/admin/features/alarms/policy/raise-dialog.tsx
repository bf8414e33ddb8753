'use client'
import type { AlarmTemplateView } from '@holdfast/api/contract/alarm-policy'
import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useEffect, useRef, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { ListDialog } from '../../../components/dialogs/list-dialog.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { RingsFirst } from '../duty/entry-points.tsx'
import { ackText } from './ack-text.ts'
import { AlarmChannels } from './alarm-channels.tsx'
import css from './alarm-policy.module.css'
import { useTemplates } from './use-templates.ts'

/** The second click of a double click on a template must not confirm it. */
const armMs = 500

interface RaiseDialogProps {
  /** Below the templates, it lists the channels in which the user can write an alarm. */
  listsChannels?: boolean
  onClose: () => void
}

export function RaiseDialog({ listsChannels, onClose }: RaiseDialogProps) {
  const templates = useTemplates()
  const [choice, setChoice] = useState<Pick<AlarmTemplateView, 'channel' | 'name'> | null>(null)
  const chosen = templates.find(({ channel, name }) => channel === choice?.channel && name === choice.name)
  // A changed text restarts the delay before the button works, and a removed template returns to the list.
  if (chosen !== undefined) return <Confirmation key={chosen.text} template={chosen} onClose={onClose} />
  return (
    <ListDialog title={t`Raise alarm`} variant="small" onClose={onClose}>
      {templates.length > 0 && (
        <>
          <p className={css.help}>{t`Choose an alarm. You confirm it in the next step.`}</p>
          <ul className={css.rows}>
            {templates.map((template) => (
              <li key={`${template.channel} ${template.name}`}>
                <button type="button" className={css.choice} onClick={() => setChoice(template)}>
                  <strong dir="auto">{template.name}</strong>{' '}
                  <small dir="auto">#{template.channelName}</small>
                </button>
              </li>
            ))}
          </ul>
        </>
      )}
      {listsChannels && <AlarmChannels onChosen={onClose} />}
    </ListDialog>
  )
}

function Confirmation({ template, onClose }: { template: AlarmTemplateView; onClose: () => void }) {
  const { name, channel, channelName, text, ack, priority, recipients } = template
  const messaging = useMessaging()
  const isConnected = useLive((state) => state.link.state === 'live')
  const isOutage = useLive((state) => state.coreLink?.isConnected === false)
  const [isArmed, setArmed] = useState(false)
  useEffect(() => {
    const timer = setTimeout(() => setArmed(true), armMs)
    return () => clearTimeout(timer)
  }, [])
  const isSent = useRef(false)
  const send = async () => {
    if (isSent.current) return
    isSent.current = true
    // With `fileIds`, the alarm neither takes the attachments of the channel's draft nor waits for them.
    messaging.send(channel, { body: text, priority, ack, reply: null, format: undefined })
    // Without a connection, the router would reload the page and could lose the alarm.
    changeQuery(paths.messages(channel))
  }
  return (
    <ConfirmDialog
      title={t`Raise “${name}”?`}
      confirm={t`Raise alarm`}
      isDanger
      isAlarm
      isReady={isArmed}
      run={send}
      onClose={onClose}
    >
      <dl className={css.facts}>
        <dt>{t`Channel`}</dt>
        <dd>
          <bdi>#{channelName}</bdi>
        </dd>
        <dt>{t`Message`}</dt>
        <dd dir="auto">{text}</dd>
        <dt>{t`Recipients`}</dt>
        <dd>{ack.onShift ? t`The members who are on shift` : formatNumber(recipients)}</dd>
        <dt>{t`Deadline`}</dt>
        <dd>{ackText(ack)}</dd>
      </dl>
      {(ack.from === 'any' || ack.eachRole) && <RingsFirst channel={channel} />}
      {!isConnected && (
        <Alert isInline variant="warning" title={t`You are offline. The alarm is sent when you reconnect.`} />
      )}
      {isConnected && isOutage && (
        <Alert
          isInline
          variant="warning"
          title={t`The link to the core is down. Until it is restored, the alarm reaches only this site.`}
        />
      )}
    </ConfirmDialog>
  )
}

'use client'
import type { QuietHours } from '@holdfast/api/contract/preferences'
import { localTimeZone, timeZoneChoices } from '@holdfast/api/contract/time-zone'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { ActionDialog } from '../../../components/dialogs/action-dialog.tsx'
import { api } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { enableSound, playChime } from '../../../live/notifications/alarm-sound.ts'
import {
  isOn,
  type Permission,
  requestPermission,
  turn,
  usePermission,
} from '../../../live/notifications/browser-settings.ts'
import { hasOwnSound, showNotification } from '../../../live/notifications/system-notifications.ts'
import { useIsSoundBlocked } from '../../../live/notifications/use-sound-blocked.ts'
import { TimeZoneWarning } from '../../../live/time-zone-warning.tsx'
import { useLive } from '../../../live/use-messaging.tsx'
import css from './dialog.module.css'

const permissionTexts: Record<Permission, string> = {
  granted: t`Allowed. Notifications appear while Holdfast is open and you are in another window. They never show the text.`,
  default: t`The browser will ask for your permission.`,
  denied: t`The browser is blocking notifications. Select the icon beside the address, allow notifications for this site, and reload the page.`,
  unsupported: t`This browser cannot show notifications. On an iPhone or iPad, add Holdfast to the Home Screen and open it from there.`,
}

export function NotificationsDialog({ onClose }: { onClose: () => void }) {
  const stored = useLive((state) => state.quietHours)
  const permission = usePermission()
  const isSoundBlocked = useIsSoundBlocked(0)
  const [wantsNotifications, setWantsNotifications] = useState(isOn('notifications'))
  const [hasSound, setHasSound] = useState(isOn('sound'))
  /** Undefined until the user changes them. */
  const [edited, setEdited] = useState<QuietHours | null>()
  const [testResult, setTestResult] = useState('')
  const quietHours = edited === undefined ? stored : edited
  const save = useMutation({
    mutationFn: async () => {
      turn('notifications', wantsNotifications)
      turn('sound', hasSound)
      if (edited !== undefined) await api.messages.setQuietHours.mutate({ quietHours: edited })
    },
    onSuccess: onClose,
  })
  const test = async () => {
    await requestPermission()
    const chimes = hasSound && hasOwnSound() && (await enableSound())
    if (chimes) playChime()
    const notification = { title: t`Test notification`, text: t`Notifications work in this browser.` }
    const target = { tag: 'test', url: paths.messages(), onOpen: () => {} }
    const isShown = await showNotification({ ...notification, ...target }, chimes || !hasSound)
    setTestResult(
      isShown
        ? t`Sent. If nothing appeared, check the system’s notification settings and Do Not Disturb.`
        : t`The browser did not show the notification.`,
    )
  }
  const isImpossible = permission === 'denied' || permission === 'unsupported'
  return (
    <ActionDialog
      title={t`Notifications`}
      confirm={t`Save`}
      isReady={quietHours === null || isPeriod(quietHours)}
      isPending={save.isPending}
      error={save.error}
      onSubmit={(event) => {
        event.preventDefault()
        if (quietHours === null || isPeriod(quietHours)) save.mutate()
      }}
      onClose={onClose}
    >
      <fieldset className={css.section}>
        <legend>{t`In this browser`}</legend>
        <Choice
          label={t`Show notifications`}
          isChecked={wantsNotifications && permission === 'granted'}
          isDisabled={isImpossible}
          onChange={(isChecked) => {
            setWantsNotifications(isChecked)
            if (isChecked) void requestPermission()
          }}
        />
        <p className={isImpossible ? css.problem : css.note}>{permissionTexts[permission]}</p>
        <Choice label={t`Play a sound for new messages`} isChecked={hasSound} onChange={setHasSound} />
        <p className={isSoundBlocked ? css.problem : css.note}>
          {isSoundBlocked
            ? t`The browser is blocking sound. Select the icon beside the address and allow sound for this site.`
            : t`After each reload, browsers block sound until you click or tap the page.`}
        </p>
        <Button variant="secondary" onClick={() => void test()}>
          {t`Send a test notification`}
        </Button>
        <p role="status">{testResult}</p>
      </fieldset>
      <fieldset className={css.section}>
        <legend>{t`On all your devices`}</legend>
        <Choice
          label={t`Quiet hours`}
          isChecked={quietHours !== null}
          onChange={(isChecked) =>
            setEdited(
              isChecked ? (stored ?? { from: '22:00', to: '07:00', timeZone: localTimeZone() }) : null,
            )
          }
        />
        <p
          className={css.note}
        >{t`Only alarms and urgent messages notify you during these hours, every day.`}</p>
        {quietHours !== null && <Period value={quietHours} onChange={setEdited} />}
      </fieldset>
    </ActionDialog>
  )
}

const isPeriod = ({ from, to }: QuietHours): boolean => from !== '' && to !== '' && from !== to

interface ChoiceProps {
  label: string
  isChecked: boolean
  isDisabled?: boolean
  onChange: (isChecked: boolean) => void
}

const Choice = ({ label, isChecked, isDisabled, onChange }: ChoiceProps) => (
  <label className={css.choice}>
    <input
      type="checkbox"
      checked={isChecked}
      disabled={isDisabled}
      onChange={({ target }) => onChange(target.checked)}
    />
    {label}
  </label>
)

function Period({ value, onChange }: { value: QuietHours; onChange: (value: QuietHours) => void }) {
  const [zones] = useState(() => timeZoneChoices(value.timeZone))
  const bind = (field: keyof QuietHours) => ({
    value: value[field],
    onChange: ({ target }: { target: { value: string } }) => onChange({ ...value, [field]: target.value }),
  })
  return (
    <>
      <div className={css.period}>
        <label>
          {t`Start`}
          <input type="time" {...bind('from')} />
        </label>
        <label>
          {t({ message: 'End', context: 'time of day' })}
          <input type="time" {...bind('to')} />
        </label>
        <label>
          {t`Time zone`}
          <select {...bind('timeZone')}>
            {zones.map((zone) => (
              <option key={zone} value={zone}>
                {zone.replaceAll('_', ' ')}
              </option>
            ))}
          </select>
        </label>
      </div>
      <TimeZoneWarning timeZone={value.timeZone} className={css.problem} />
      {!isPeriod(value) && (
        <p role="alert" className={css.problem}>{t`Enter a start and an end that differ.`}</p>
      )}
    </>
  )
}

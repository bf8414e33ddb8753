'use client'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { plural, t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useEffect, useState } from 'react'
import { storageOwner } from '../../../lib/storage/wipe.ts'
import { openOutbox } from '../../../live/outbox/open-outbox.ts'
import { isAtRisk, type UnsentOperation } from '../../../live/outbox/operation.ts'

/** Says what the previous session has left unsent. It names nobody and quotes nothing, because anyone may stand at this screen. */
export function UnsentAlert() {
  const [unsent, setUnsent] = useState<readonly UnsentOperation[]>([])
  useEffect(() => {
    const owner = storageOwner()
    if (owner === null) return
    const { store } = openOutbox(owner)
    const show = () => setUnsent(store.getState().operations.filter(isAtRisk))
    show()
    return store.subscribe(show)
  }, [])
  if (unsent.length === 0) return null
  const hasAlarm = unsent.some(({ frame }) =>
    frame.t === 'send' ? isTimeCritical(frame) : frame.t === 'acknowledge' && frame.answer === 'help',
  )
  const title = plural(unsent.length, {
    one: '# message or change was not sent',
    other: '# messages or changes were not sent',
  })
  return (
    <Alert
      variant={hasAlarm ? 'danger' : 'warning'}
      isInline
      role="alert"
      component="p"
      title={title}
      className="hf-gap-below"
    >
      {hasAlarm &&
        `${t`An alarm or urgent message from this browser has reached nobody.`} ${t`Call for help in another way if you can.`} `}
      {t`Holdfast sends what is waiting when its author signs in here again. If someone else signs in, it is deleted.`}
    </Alert>
  )
}

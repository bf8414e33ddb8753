'use client'

import { subscribeLink } from '@holdfast/api/contract/pager-link'
import type { AddedPager } from '@holdfast/api/contract/pagers'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { useNarrow } from '../../../components/hooks/use-media.ts'
import { QrPlace } from '../../../components/print/qr-code.tsx'
import { trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import css from './pagers.module.css'

/**
 * The labels in bold are those of ntfy for Android 1.25. The user must exist before the subscription: the link carries no
 * credentials, and the app does not reconnect when a user is added.
 */
export function SetupSteps({ pager }: { pager: AddedPager }) {
  const facility = useQuery(trpc.setup.state.queryOptions()).data?.facility ?? 'Holdfast'
  const copyable = (term: string, text: string) => ({
    term,
    value: <CopyableText text={text} label={term} isWrapped />,
  })
  return (
    <ol className={css.steps}>
      <Step title={t`Install the ntfy app`}>
        <p>
          <Trans>
            Open it and allow notifications. Without internet access,{' '}
            <a href={paths.manual('operating/pagers#get-the-app')} target="_blank" rel="noreferrer">
              ask an administrator for the APK file
            </a>
            .
          </Trans>
        </p>
      </Step>
      {!pager.isSiteName && (
        <Step title={t`Install the facility’s CA certificate`}>
          <PhoneLink href={`${pager.server}${paths.trust()}`} action={t`Open the certificate page`}>
            <Trans>
              Open the certificate page on the phone and follow its steps for Android. Skip this step if the
              phone already trusts the facility.
            </Trans>
          </PhoneLink>
        </Step>
      )}
      <Step title={t`Add the user in ntfy`}>
        <p>
          <Trans>
            Select <b>Settings</b>, <b>Manage users</b>, <b>Add new user</b>, and enter these values. The
            password is shown only once.
          </Trans>
        </p>
        <Facts
          label={t`Credentials`}
          facts={[
            copyable(t`Service URL`, pager.server),
            copyable(t`Username`, pager.user),
            copyable(t`Password`, pager.password),
          ]}
        />
      </Step>
      <Step title={t`Subscribe`}>
        <PhoneLink
          href={`${subscribeLink(pager.url)}?display=${encodeURIComponent(facility)}`}
          action={t`Subscribe in ntfy`}
        >
          <Trans>
            Open the link on the phone. Alternatively, select <b>+</b> and <b>Use another server</b> in ntfy,
            and enter the service URL and this topic.
          </Trans>
        </PhoneLink>
        <Facts label={t`Subscription`} facts={[copyable(t`Topic`, pager.topic)]} />
      </Step>
      <Step title={t`Keep the app connected and audible`}>
        <ul>
          <li>
            <Trans>
              Turn off battery optimisation for ntfy: select <b>Fix now</b> on its main screen.
            </Trans>
          </li>
          <li>
            <Trans>
              In <b>Settings</b>, turn on <b>Keep alerting for highest priority</b>. It plays at the phone’s
              alarm volume, so turn that up.
            </Trans>
          </li>
          <li>
            <Trans>
              In <b>Settings</b>, set <b>Alert when disconnected</b> to <b>After 5 minutes</b>.
            </Trans>
          </li>
        </ul>
      </Step>
      <Step title={t`Test the phone`}>
        <p>
          <Trans>
            Leave the topic’s screen in ntfy, where it does not ring, and select <b>Ring this phone</b>. To
            stop the sound, swipe the notification away. Then test the locked phone from another device.
          </Trans>
        </p>
      </Step>
    </ol>
  )
}

function Step({ title, children }: { title: string; children: ReactNode }) {
  return (
    <li>
      <h2>{title}</h2>
      {children}
    </li>
  )
}

/** A link for the phone: a button, with a QR code on larger screens. It opens a new tab, so that the password stays on screen. */
function PhoneLink({ href, action, children }: { href: string; action: string; children: ReactNode }) {
  const content = (
    <>
      <p className="hf-gap-below">{children}</p>
      <Button component="a" href={href} target="_blank" rel="noreferrer" variant="secondary">
        {action}
      </Button>
    </>
  )
  if (useNarrow()) return <div>{content}</div>
  return (
    <QrPlace text={href} label={t`QR code: ${action}`}>
      {content}
    </QrPlace>
  )
}

'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { QrPlace } from '../../../../components/print/qr-code.tsx'
import { paths } from '../../../../lib/paths.ts'

export interface Invitee {
  name: string
  displayName: string
  /** Null when it is not known: the node stores only a hash. */
  password: string | null
  mustChange: boolean
}

interface InvitationSheetProps {
  person: Invitee
  facility: string
  address: string
  /** Null: the address has a site certificate, so there is no CA to install. */
  caFingerprint: string | null
}

/** One printed page with everything that a person needs for their first sign-in. */
export function InvitationSheet({ person, facility, address, caFingerprint }: InvitationSheetProps) {
  const trustUrl = `${address}${paths.trust()}`
  return (
    <article>
      <h1 dir="auto">{t`Welcome to ${facility}`}</h1>
      <p dir="auto">{t`Holdfast invitation for ${{ name: person.displayName }}`}</p>
      {caFingerprint !== null && (
        <>
          <h2>
            <Trans>1. Trust the certificate authority (CA)</Trans>
          </h2>
          <QrPlace text={trustUrl} label={t`QR code of the CA instructions`}>
            <ol>
              <li>
                <Trans>
                  Connect to the facility’s network. Scan the QR code or open <code>{trustUrl}</code>
                </Trans>
              </li>
              <li>
                <Trans>
                  The browser warns about the certificate. Continue to the page, but enter no password yet.
                </Trans>
              </li>
              <li>
                <Trans>
                  Follow the steps for your device. Add the CA only if the certificate’s fingerprint matches
                  the one below.
                </Trans>
              </li>
            </ol>
          </QrPlace>
          <dl>
            <dt>{t`CA fingerprint`}</dt>
            <dd>{caFingerprint}</dd>
          </dl>
        </>
      )}
      <h2>{caFingerprint === null ? t`Sign in` : t`2. Sign in`}</h2>
      <QrPlace text={address} label={t`QR code of the address`}>
        <dl>
          <dt>{t`Address`}</dt>
          <dd>{address}</dd>
          <dt>{t`Login name`}</dt>
          <dd>{person.name}</dd>
          {person.password !== null && (
            <>
              <dt>{t`Password`}</dt>
              <dd>{person.password}</dd>
            </>
          )}
        </dl>
      </QrPlace>
      <p>
        {person.password === null
          ? t`If you have no password, ask your administrator.`
          : t`Keep this page private, and destroy it after you sign in.`}{' '}
        {person.mustChange && t`You will choose a new password when you sign in.`}
      </p>
    </article>
  )
}

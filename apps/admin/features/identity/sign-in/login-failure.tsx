'use client'

import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { OtherNodesLinks } from '../../../components/failures/other-nodes-links.tsx'
import { type Failure, failureOf } from '../../../lib/errors.ts'
import { formatDuration } from '../../../lib/format.ts'

interface LoginFailureProps {
  error: unknown
  /** Seconds until the node takes another attempt; 0 when it takes one now. */
  waitSeconds: number
  /** What is said of credentials that are wrong, where they are not name and password. */
  wrongTitle?: string
  /** And what to do then; the node's own sentence otherwise. */
  wrongText?: string
}

/** The node's sentence says no more than the title, and may not say which of the two it was. */
const wrongPassword = t`Check your login name and password, and that Caps Lock is off.`

const signInTitles: Partial<Record<Failure['code'], string>> = {
  'no-quorum': t`Sign-in is currently unavailable on this node`,
  forbidden: t`Sign-in was refused`,
}

/** The node reports a directory outage as `wrong-credentials`, so that the response does not reveal which names exist. */
const isDirectoryOutage = (error: unknown) =>
  error instanceof Error && error.message.includes('directory is unreachable')

/** A cluster member's message is written for signed-in users. Other `no-quorum` messages, such as an edge node's, apply here. */
const isForSignedInUsers = (error: unknown) =>
  error instanceof Error && error.message.includes('you can read')

/** Why a sign-in was refused; while locked out it counts the wait down. */
export function LoginFailure({ error, waitSeconds, wrongTitle, wrongText }: LoginFailureProps) {
  if (error === null) return null
  const failure = failureOf(error)
  if (failure.code === 'wrong-credentials' && wrongTitle === undefined && isDirectoryOutage(error))
    return (
      <Alert variant="danger" isInline title={t`The directory is unreachable`} role="alert">
        {t`The login name or password is incorrect, or could not be checked. During the outage, a directory account needs the password of its last sign-in. Try again later, or tell an administrator.`}
      </Alert>
    )
  const text = isForSignedInUsers(error)
    ? t`This node is read-only and cannot start a session. Try again later, or tell an administrator.`
    : failure.text
  const title = signInTitles[failure.code] ?? failure.title
  return (
    <Alert
      variant={failure.code === 'locked-out' ? 'warning' : 'danger'}
      isInline
      title={failure.code === 'wrong-credentials' ? (wrongTitle ?? title) : title}
      role="alert"
    >
      {failure.code === 'wrong-credentials'
        ? (wrongText ?? (wrongTitle === undefined ? wrongPassword : failure.text))
        : text}
      {failure.code === 'no-quorum' && (
        <p>
          <OtherNodesLinks reason="away" />
        </p>
      )}
      {waitSeconds > 0 && (
        <p>
          <Trans>
            You can try again in <strong>{ph({ duration: formatDuration(waitSeconds * 1000) })}</strong>.
          </Trans>
        </p>
      )}
    </Alert>
  )
}

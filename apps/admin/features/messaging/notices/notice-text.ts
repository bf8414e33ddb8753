/** What people are told about their own account, in words. */

import type { NoticeDetail, NoticeKind, NoticeView } from '@holdfast/api/contract/notices'
import { plural, t } from '@lingui/core/macro'
import { shownName } from '../../../lib/text/shown-name.ts'
import { describeUserAgent } from '../../../lib/user-agent.ts'

interface NoticeText {
  title: string
  text: string
}

const texts: { [K in NoticeKind]: (detail: NoticeDetail[K]) => NoticeText } = {
  'sign-in': ({ userAgent, remote }) => ({
    title: t`New sign-in`,
    text: t`Your account was signed in from a new location: ${{ client: describeUserAgent(userAgent) }} at ${remote}.`,
  }),
  device: ({ name, remote }) => ({
    title: t`New device`,
    text: t`“${name}” was enrolled for your account from ${remote}.`,
  }),
  password: ({ by }) => ({
    title: t`Your password was reset`,
    text: t`${by} set a new password for you, and all your sessions were ended. You cannot read older messages until you choose a password using a device or second factor that you already had, or an owner confirms that you chose it.`,
  }),
  'factor-added': ({ name, remote }) => ({
    title: t`New second factor`,
    text: t`“${name}” was added from ${remote} and can be used to sign in to your account.`,
  }),
  'factor-removed': ({ name, remote }) => ({
    title: t`A second factor was removed`,
    text: t`“${name}” was removed by a request from ${remote} and can no longer be used to sign in.`,
  }),
  'factors-reset': ({ by, isDone }) => ({
    title: isDone
      ? t`Your second factors were removed`
      : t`Someone requested the removal of your second factors`,
    text: isDone
      ? t`${by} removed them, so your password alone is enough to sign in. Add a new second factor.`
      : t`${by} reported that you lost them. If you did not, tell an owner or security officer. Signing in with a second factor cancels the request.`,
  }),
  'ways-in-ended': ({ devices, factors, recoveryCodes }) => {
    const removed = [
      devices > 0 && t`devices`,
      factors > 0 && t`second factors`,
      recoveryCodes > 0 && t`recovery codes`,
    ]
      .filter(Boolean)
      .join(', ')
    return {
      title: t`Other sign-in methods were removed`,
      text: t`The password change removed sign-in methods that were added after someone else set your password: ${removed}. If you added them, add them again. If not, tell an owner or security officer.`,
    }
  },
  'link-changed': ({ by, pagers }) => ({
    title: pagers > 0 ? t`Your pager was revoked` : t`Other sign-in methods were removed`,
    text: t`${by} changed how you sign in. Check your pagers, devices and second factors under My account, and add the missing ones again.`,
  }),
  recovery: ({ remote, codesLeft }) => ({
    title: t`A recovery code was used`,
    text: t`Someone at ${remote} signed in with it and chose a new password. ${plural(codesLeft, { one: '# code is left.', other: '# codes are left.' })}`,
  }),
  'recovery-codes-voided': ({ remote }) => ({
    title: t`Your previous recovery codes no longer work`,
    text: t`Your password was changed from ${remote}. If you have not saved new codes since then, create them under My account.`,
  }),
  'recovery-codes': ({ remote }) => ({
    title: t`New recovery codes`,
    text:
      remote === ''
        ? t`New codes were created locally on a node, and the previous codes no longer work. If this was not you, change your password and create new codes.`
        : t`New codes were created from ${remote}, and the previous codes no longer work. If this was not you, change your password and create new codes.`,
  }),
}

/** A node of a newer version may tell what this page does not know. */
export function noticeText({ kind, detail }: NoticeView): NoticeText {
  const text = (texts as Record<string, ((detail: unknown) => NoticeText) | undefined>)[kind]
  const shown =
    'by' in detail && typeof detail.by === 'string' ? { ...detail, by: shownName(detail.by) } : detail
  return text?.(shown) ?? { title: kind, text: t`Reload this page to see the details.` }
}

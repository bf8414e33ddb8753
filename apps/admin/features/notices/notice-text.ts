/** What people are told about their own account, in words. */
import type { NoticeDetail, NoticeKind, NoticeView } from '@holdfast/api/contract/notices'
import { describeUserAgent } from '../../lib/user-agent.ts'

interface NoticeText {
  title: string
  text: string
}

const texts: { [K in NoticeKind]: (detail: NoticeDetail[K]) => NoticeText } = {
  'sign-in': ({ userAgent, remote }) => ({
    title: 'New sign-in',
    text: `${describeUserAgent(userAgent)} at ${remote}, where you had not signed in before.`,
  }),
  device: ({ name, remote }) => ({
    title: 'New device',
    text: `“${name}” was enrolled as yours, from ${remote}.`,
  }),
  password: ({ by }) => ({
    title: 'Your password was set',
    text: `${by} gave you a new password. All your sessions were ended. Older messages are closed until you choose a password with a device or second factor that you had before, or an owner confirms that you chose it.`,
  }),
  'factor-added': ({ name, remote }) => ({
    title: 'New second factor',
    text: `“${name}” was added from ${remote}, and signs in as you.`,
  }),
  'factor-removed': ({ name, remote }) => ({
    title: 'A second factor was removed',
    text: `“${name}” was removed from ${remote}, and does not sign in as you any more.`,
  }),
  'factors-reset': ({ by, isDone }) => ({
    title: isDone ? 'Your second factors were removed' : 'Somebody asks to remove your second factors',
    text: isDone
      ? `${by} removed them; the password alone signs in as you. Add a new one.`
      : `${by} says that you lost them. If you did not, tell an owner or security officer; showing one at a sign-in ends the request.`,
  }),
  'ways-in-ended': ({ devices, factors, recoveryCodes }) => ({
    title: 'Other ways into your account have ended',
    text: `A new password ended what was added after somebody else had set one: ${[
      devices > 0 && 'devices',
      factors > 0 && 'second factors',
      recoveryCodes > 0 && 'recovery codes',
    ]
      .filter(Boolean)
      .join(', ')}. If you added them, add them again. If not, tell an owner or security officer.`,
  }),
  recovery: ({ remote, codesLeft }) => ({
    title: 'A recovery code was used',
    text: `Somebody at ${remote} signed in with it and chose a new password. ${codesLeft} codes are left.`,
  }),
  'recovery-codes': ({ remote }) => ({
    title: 'New recovery codes',
    text: `They were made ${remote === '' ? 'on the machine of a node' : `from ${remote}`}, and those before do not work any more. If it was not you, change your password and make others.`,
  }),
}

/** A node of a newer version may tell what this page does not know. */
export function noticeText({ kind, detail }: NoticeView): NoticeText {
  const text = (texts as Record<string, ((detail: unknown) => NoticeText) | undefined>)[kind]
  return text?.(detail) ?? { title: kind, text: 'Open this page again to read more.' }
}

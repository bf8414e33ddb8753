/** The client IDs of the direct messages that tell people of their duty. No schemas here, so that any client can load this file. */

/** `on` and `off`: the person's duty has begun or ended. `plan`: their future shifts have changed. */
export type DutyNoticeKind = 'on' | 'off' | 'plan'

/** The role's ID, the person's number, and the notice's number among theirs, or for `plan` a time. */
const pattern = /^(?:handover|replanned)-dr_[\da-z]{20}-\d+-\d+-(on|off|plan)$/

/** Any client may use such an ID, so the caller must also check that the sender is the built-in program. */
export const dutyNoticeKind = (clientId: string): DutyNoticeKind | undefined =>
  pattern.exec(clientId)?.[1] as DutyNoticeKind | undefined

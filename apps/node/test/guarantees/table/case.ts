/** The form of a case in the alarm table, and shorthands for writing one. */
import type { Priority } from '@holdfast/api/contract/names'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import type { Input } from './inputs.ts'

/** `a` and `b` are members of the case's channel, and `c` is the supervisor. A string such as `ab` names several. */
export type Person = 'a' | 'b' | 'c'

export const conditions = ['healthy node', 'full disk', 'lost quorum', 'cut link'] as const
export type Condition = (typeof conditions)[number]

export type Action =
  | { t: 'send'; inputs: Input[] }
  | { t: 'wait' | 'cancel' | 'removeRole' | 'stopBeats' | 'resumeBeats' | 'deleteMessage' }
  /** Confirms the new wording of the newest open alarm. */
  | { t: 'confirmWording' }
  | { t: 'outage'; isOn: boolean }
  /** `look` keeps the pager's buttons for a later `pressOld`. */
  | {
      t: 'acknowledge' | 'look' | 'pressOld' | 'acknowledgeListed' | 'markCleared'
      by: Person
      answer?: 'safe' | 'help'
    }
  | { t: 'disconnect' | 'connect' | 'mute' | 'removeMember' | 'suspend' | 'takeDuty'; by: Person }
  /** Without a signal, the pager's packets are dropped and its connection stays open. */
  | { t: 'loseSignal' | 'regainSignal'; by: Person }
  /** `deadlineS: null` sends an urgent message instead. */
  | { t: 'raise'; by: Person; text: string; rollCall?: true; isForEveryone?: true; deadlineS?: number | null }
  /** The button of an alarm that is not yet stored. */
  | { t: 'silencePager'; by: Person }
  | { t: 'shelve' | 'shelveTaken' | 'override'; by: Person; forS: number }
  | { t: 'silence'; forS: number; key?: string; isForEverySource?: true }
  /** Ends the case's oldest silence. */
  | { t: 'endSilence'; atCore?: true }

/** Every ring that a step does not allow is needless. */
export interface Step {
  action: Action
  /** The people whom the step must ring. */
  rings?: string
  /** Parts of the text that must ring them. */
  shows?: string[]
  /** The time for these rings. The next step follows it. */
  forS?: number
  /** The ring may instead come in the next step. */
  orNext?: true
  /** People who may get reminders, because an alarm still waits for them. */
  reminds?: string
  /** People who may be rung in any way. */
  may?: string
}

export interface Case {
  /** Names its channels. */
  id: string
  title: string
  /**
   * Default: a case with `outage` steps runs in every condition, and any other on a healthy node and at a site whose link is cut
   * throughout.
   */
  only?: Condition[]
  /** Default: `a`. */
  members?: string
  /** The holder of the channel's duty role. */
  holder?: Person
  /** Their pagers are at the core, also when the source is at the site. */
  atCore?: string
  /** Their pagers are at the site, also when the source is at the core. */
  atSite?: string
  /** The source is at the core, also when the pagers are at the site. */
  isSourceAtCore?: true
  /** The channel escalates to `c`. */
  escalates?: true | { times: number; afterMs: number }
  clearWithinMs?: number
  /** Default: a device rings with its own priority, and a webhook has no alarm rule. */
  alarmRule?: DeviceRule | null
  rules?: SourceRule[]
  presets?: string[]
  /** The wordings that staff have confirmed. */
  confirm?: { position: number; text: string }[]
  isLog?: true
  /** The members of the source's other channel. Its rules call the channels `first` and `second`. */
  secondChannel?: string
  /** The source has a heartbeat of 10 s, and beats in this way until `stopBeats`. */
  beats?: 'url' | 'mqtt-ping' | Input
  /** With an input as `beats`: a second machine sends it from the source's other address, and ignores `stopBeats`. */
  hasTwin?: true
  steps: Step[]
}

export const deadline = (seconds: number) => ({ withinMs: seconds * 1000, from: 'any' }) as const
export const ringing = (seconds = 600, minPriority: Priority = 'normal'): DeviceRule => ({
  ack: deadline(seconds),
  minPriority,
  keepsPriority: true,
})

type Options = Omit<Step, 'action' | 'rings' | 'shows'>
const actionOf = (subject: Action | Input): Action =>
  't' in subject ? subject : { t: 'send', inputs: [subject] }

export const ring = (
  rings: string,
  subject: Action | Input,
  shows: string | string[],
  options: Options = {},
): Step => ({
  ...{ action: actionOf(subject), rings, shows: [shows].flat() },
  ...options,
})
export const quiet = (subject: Action | Input, options: Options = {}): Step => ({
  action: actionOf(subject),
  ...options,
})

export const wait: Action = { t: 'wait' }
export const together = (...inputs: Input[]): Action => ({ t: 'send', inputs })
export const acknowledge = (by: Person = 'a', options: Options = {}): Step =>
  quiet({ t: 'acknowledge', by }, options)
export const pause = (forS: number, options: Options = {}): Step => quiet(wait, { forS, ...options })
export const silence = (forS = 3600, key?: string): Step => quiet({ t: 'silence', forS, ...(key && { key }) })
export const endSilence: Action = { t: 'endSilence' }
/** A node waits 5 s before it treats a refusal as an outage. */
export const outageStarts = (options: Options = {}): Step =>
  quiet({ t: 'outage', isOn: true }, { forS: 12, ...options })
export const outageEnd: Action = { t: 'outage', isOn: false }
/** The time for a site to reconnect and send its queue. */
export const recoveryS = 45
export const outageEnds = (options: Options = {}): Step => quiet(outageEnd, { forS: recoveryS, ...options })

export const containing = (
  phrase: string,
  action: SourceRule['do'],
  more: Partial<SourceRule> = {},
): SourceRule => ({
  when: { contains: [phrase] },
  do: action,
  ...more,
})
export const withField = (
  name: string,
  value: string,
  action: SourceRule['do'],
  more: Partial<SourceRule> = {},
): SourceRule => ({
  when: { fields: [{ name, values: [value] }] },
  do: action,
  ...more,
})

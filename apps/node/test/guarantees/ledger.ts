/**
 * Observations from outside the nodes, for `check` (checker.ts). All times are milliseconds on the observer's clock. People,
 * channels and devices have any unique names. A `place` is the name of a site; without one, it is the core.
 */
export type Priority = 'normal' | 'high' | 'urgent'

/** An alarm, a repeat or an edit. `at` is the start of the request. */
export interface Sent {
  id: string
  sender: string
  channel: string
  /** As plain text. Displays are matched by text, so only a repeat or a returning fault may reuse one. */
  text: string
  /** A part near the start of `text` that no other text contains, such as `F0017`. It identifies a damaged copy. */
  marker: string
  priority: Priority
  withinMs: number
  from: 'any' | 'all'
  key?: string | undefined
  occurrence?: string | undefined
  /** The source's rule says that it repeats while the fault is active. A repeat rings this long after the acknowledgement. */
  ringAgainMs?: number | undefined
  /** The source's rule says that a changed text is a reading. */
  isReading?: boolean | undefined
  /** The source's rule says that the alarm rings and escalates after its all-clear. */
  isLatching?: boolean | undefined
  /** The `id` of the message that this edit replaces. */
  edits?: string | undefined
  /** `nothing`: the protocol has no reply (syslog), so the sender relies on delivery. A refused alarm must ring too. */
  told: 'accepted' | 'nothing' | 'refused'
  place?: string | undefined
  /** Of a person's message: the node to which the sender is connected. */
  node?: string | undefined
}

/** A notification on a pager, or an alarm on a screen. */
export interface Shown {
  id: string
  person: string
  device: string
  /** All visible text. */
  text: string
  /** The text that 1 tap reveals, if `text` ends with an ellipsis. */
  expanded?: string | undefined
  kind: 'alarm' | 'reminder' | 'escalation' | 'list'
  /** The device sounded an alarm. On a pager: a new notification of ntfy priority 4 or 5. */
  rings: boolean
  hasButton: boolean
  /** Its 1 button claims to acknowledge every alarm in `text`. */
  coversAll?: boolean | undefined
  priority?: Priority | undefined
}

/** The alarm of a message, as a node reports it at the end, after all outages. */
export interface FinalState {
  /** The `id` of the `Sent`. */
  message: string
  state: 'open' | 'acknowledged' | 'cleared' | 'cancelled' | 'expired' | 'absent'
  text?: string | undefined
  priority?: Priority | undefined
  takenBy?: string | undefined
  place?: string | undefined
}

/** From this record until the text's next one, exactly these people are to be rung for the text. */
export interface Audience extends Pick<Sent, 'marker' | 'text'> {
  /** The place of the message, or of the action that changes its audience. */
  place?: string | undefined
  people: readonly string[]
  /** For the report. */
  cause: string
  /** It applies after this delay, which an outage may extend. */
  afterMs?: number
  /** Maintenance, which holds even if a holder is unreachable. */
  isSilence?: boolean
  /** The text is no alarm, so a notification of any priority counts. */
  isMention?: boolean
}

interface Observations {
  sent: Sent
  /** An all-clear that was not refused. */
  cleared: { sender: string; channel: string; key: string; place?: string | undefined }
  cancelled: { message: string }
  shown: Shown
  /** `shown` is the `id` of the display with the button. A request that timed out may have been applied: `unknown`. */
  pressed: { shown: string; told: 'accepted' | 'refused' | 'unknown'; answer?: 'safe' | 'help' | undefined }
  /** `isActive` is false after a removal or a suspension. */
  member: { person: string; channel: string; isActive: boolean }
  /** The channel has at least 1 escalation step. `targets` are the channels of all steps. */
  policy: { channel: string; targets?: readonly string[] }
  /** A device is disconnected until its first record. */
  device: { device: string; person: string; isConnected: boolean; place?: string | undefined }
  /**
   * The start or end of an outage: of the link to `place`, or else of the core. `alert` is the start of the alert code that it
   * must raise. `isCrash`: it begins with a killed node. `survivor`: the only node that still runs, without a quorum.
   */
  outage: {
    name: string
    isDown: boolean
    place?: string | undefined
    alert?: string | undefined
    isCrash?: true
    survivor?: string
  }
  /**
   * The node of a device that must fail over has failed. The device is excused for `lengthMs`, its stated pause. Its own
   * disconnections then excuse nothing.
   */
  pause: { name: string; device: string; lengthMs: number }
  /** An escalation was posted. Not needed for one that is recorded as `shown`. */
  escalated: { text: string }
  /** `channel`: the alert says that this channel's alarms reach nobody. */
  alert: { code: string; isActive: boolean; channel?: string | undefined }
  /** A node reported the person as reachable. */
  reachable: { person: string }
  final: FinalState
  /** A timeline states `times` rings within `lengthMs`. `markers` are those of all the alarm's texts. */
  recorded: {
    alarm: string
    markers: readonly string[]
    person: string
    isPager: boolean
    times: number
    lengthMs: number
  }
  audience: Audience
  /** The clock of a node was set wrong, or corrected. */
  clock: { isWrong: boolean }
}

export type Kind = keyof Observations
export type Entry<K extends Kind> = Observations[K] & { at: number }

export class Ledger {
  readonly entries: { kind: Kind; entry: Entry<Kind> }[] = []
  readonly now: () => number

  constructor(now: () => number = Date.now) {
    this.now = now
  }

  /** Returns the stored entry, so that the caller can set `told` when the reply arrives. */
  record<K extends Kind>(kind: K, observation: Observations[K], at = this.now()): Entry<K> {
    const entry = { ...observation, at }
    this.entries.push({ kind, entry })
    return entry
  }

  /** In order of time. */
  all<K extends Kind>(kind: K): Entry<K>[] {
    return this.entries
      .flatMap((each) => (each.kind === kind ? [each.entry as unknown as Entry<K>] : []))
      .sort((a, b) => a.at - b.at)
  }
}

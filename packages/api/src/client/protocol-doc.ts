/**
 * Makes the tables of docs/reference/client-protocol.md from the schemas: `npm run docs` writes them,
 * and a test fails while they are not current. Everything else in that file is written by hand.
 */
import * as z from 'zod'
import { errorStatus } from '../contract/errors.ts'
import { type ClientFrameType, clientFrames } from '../contract/frames.ts'
import { limits, queryLimits } from '../contract/limits.ts'

const onAlarm = {
  channel: 'Channel ID.',
  id: 'Client-generated ID of the change.',
  queued: 'Sender and ID of a queued message, in place of its sequence.',
  seq: 'Sequence of the alarm’s message, or of a message that joined it.',
}
const onRole = { channel: 'ID of the role’s channel.', id: onAlarm.id, role: 'ID of the duty role.' }

/** What each field is for, where its name and type do not say it all. */
const meanings: {
  [T in ClientFrameType]: Record<Exclude<keyof (typeof clientFrames)[T]['shape'], 't'>, string>
} = {
  auth: {
    token: 'Session token; omitted in a browser, which sends its cookie.',
    proof:
      'DPoP proof of the device key over the nonce from `hello`; required for sessions bound to a device.',
    client: 'Client name and version.',
    branch: 'Timeline of the client’s stored positions, from `ready`; see [timelines](#timelines-branches).',
    memberChanges: 'With `false`, the node can omit the `channel` frame when another member joins or leaves.',
    probes: 'The client answers `probe` with [`sound`](#sound), and is reachable only while it can sound.',
    previews:
      'Asks for each channel’s last message (`last`) in `ready`. A channel without one gets a time to sort by (`activeAt`).',
    ordered: 'Stops later writes from overtaking a write that failed temporarily; see [order](#order).',
    kinds:
      'Entry kinds that the client knows; it gets a `notice` in place of any optional kind that it does not list.',
  },
  sync: {
    id: 'Echoed in the `synced` or `error`.',
    since: 'The newest sequence the client has, by channel ID; 0 for none.',
    lost: 'First and last entry that the client discarded from another timeline, by channel ID.',
  },
  send: {
    channel: 'Channel ID.',
    id: 'Client-generated ID of the message.',
    queued:
      'Sender and ID of a queued message, in place of its sequence; see [outages](#during-an-edge-outage).',
    body: 'The text.',
    priority: '`normal` when absent.',
    reply: 'Sequence of the entry replied to.',
    threadOnly:
      'Shows the reply only in its thread. Ignored for alarms, all-clears, urgent messages and `@channel`.',
    forward:
      'The message to [forward](#forwards): its `channel`, with its `seq` or with its `from` and `id`.',
    files: 'IDs of up to 20 uploaded files; see [files](#files).',
    ack: 'Asks for acknowledgement within `withinMs`, from `any` recipient or from `all`; with `all`, `rollCall` makes it a roll call, `onShift` asks only the members who hold a duty role, and `eachRole` needs only 1 answer for each duty role of the channel. Without `priority`, the message is then urgent.',
    alarmKey:
      'The sender’s name for the condition. A message with the key of an open alarm joins that alarm.',
    occurrence:
      'The source’s name for one period of the condition, such as its start time. Another value makes a repeat a new fault.',
    fault: 'The result of a source’s rules, which a node adds to the input of equipment and webhooks.',
    escalates: 'Reserved for the escalation steps that a node posts; rejected from any other sender.',
    allClear: 'Closes the sender’s open alarm with this `alarmKey`.',
    format: '`markdown`: clients render the text as Markdown. Absent: plain text.',
  },
  edit: {
    channel: 'Channel ID.',
    id: 'Client-generated ID of the change.',
    queued:
      'Sender and ID of a queued message, in place of its sequence; see [outages](#during-an-edge-outage).',
    seq: 'Sequence of the text entry to change.',
    body: 'The new text.',
    format: '`markdown`, as in `send`. Absent: the message keeps its format.',
    seen: 'The channel’s head when the edit was written. If the message has a later edit, this one is refused with `conflict`.',
  },
  delete: {
    channel: 'Channel ID.',
    id: 'Client-generated ID of the change.',
    queued:
      'Sender and ID of a queued message, in place of its sequence; see [outages](#during-an-edge-outage).',
    seq: 'Sequence of the text entry to delete.',
  },
  pin: {
    channel: 'Channel ID.',
    id: 'Client-generated ID of the change.',
    queued:
      'Sender and ID of a queued message, in place of its sequence; see [outages](#during-an-edge-outage).',
    seq: 'Sequence of the text entry. A pin stores no entry; its `ack` repeats this sequence.',
    pinned: '`false` unpins.',
  },
  react: {
    channel: 'Channel ID.',
    id: 'Client-generated ID of the change.',
    queued:
      'Sender and ID of a queued message, in place of its sequence; see [outages](#during-an-edge-outage).',
    seq: 'Sequence of the text entry.',
    emoji: 'One fully qualified emoji (Unicode `RGI_Emoji`).',
    remove: '`true` removes the sender’s reaction.',
  },
  prefer: {
    channel: 'Channel ID.',
    id: 'Client-generated ID of the change.',
    queued: 'Sender and ID of a queued message, in place of `seq`.',
    notify: 'Notification level.',
    favourite: 'Whether the channel is a favourite.',
    unreadFrom: 'Marks the channel as unread from this sequence on; 0 clears the mark.',
    threadRead:
      'Marks the thread of this reply as read up to it. Its `last` removes the item from `unreadThreads`.',
    seq: 'Sequence of the text entry that `saved` refers to.',
    saved: '`true` saves the message, `false` removes it from the saved messages.',
    ageMs: 'How long the client has held the change, in milliseconds. Default: 0.',
  },
  acknowledge: {
    ...onAlarm,
    shown:
      'The alarm’s `revision`, or the ID of the message or edit, that the user saw. If the alarm has changed since, the error is `conflict`. Absent: the current text at this node.',
    answer: 'For an alarm that waits for everyone: `help` requests help, and `safe` withdraws that request.',
  },
  remind: onAlarm,
  cancelAlarm: onAlarm,
  clearAlarm: onAlarm,
  handBackAlarm: { ...onAlarm, shown: 'The alarm’s `revision` that the user saw.' },
  escalateAlarm: {
    ...onAlarm,
    step: 'The alarm’s `step` that the user saw. If a later one is due already, nothing changes. Absent: its current step.',
  },
  markSafe: {
    ...onAlarm,
    person: 'ID of a recipient of the roll call.',
    shown:
      'The roll call’s `revision` that the user saw. If it has asked again since, the error is `conflict`.',
    endsHelp: 'Also ends the person’s request for help. Without it, such a request gives `conflict`.',
    remove: '`true` undoes the mark.',
  },
  reopenAlarm: onAlarm,
  takeDuty: { ...onRole, forMs: 'Duration. Absent: until the next planned handover, if there is one.' },
  releaseDuty: { ...onRole, holder: 'For a manager: ID of the person who took the role.' },
  silence: {
    channel: 'Channel ID.',
    id: 'Client-generated ID, which becomes that of the silence.',
    source: 'ID of a program or device. Give this, `key` or both.',
    key: 'An `alarmKey`.',
    forMs: 'Duration. It replaces that of a silence with the same source and key.',
    reason: 'Shown to the channel’s members, and audited.',
  },
  endSilence: { channel: 'Channel ID.', id: onAlarm.id, silence: 'ID of the silence.' },
  sign: {
    id: 'ID of the queued entry.',
    proof: 'A DPoP proof with the entry’s digest as its nonce.',
  },
  mark: {
    channel: 'Channel ID.',
    delivered: 'All entries up to this sequence were delivered to the device.',
    read: 'All entries up to this sequence were read; implies `delivered`.',
  },
  history: {
    id: 'Echoed in the `page` or `error`.',
    channel: 'Channel ID.',
    before: 'The newest entries with a sequence below this.',
    after: 'The oldest entries with a sequence above this.',
    limit: 'Maximum number of entries; 50 when absent.',
    unreadUrgent:
      'Only urgent messages from other people that are unread and not deleted, among the newest 50,000 entries.',
  },
  presence: { state: 'Whether the user is active on this device.' },
  watch: {
    presence: 'Starts or stops `presence` frames.',
    devices:
      'With `false`, each user’s `devices` list is empty, which saves most of the data, and a long list of users comes in several frames.',
  },
  query: {
    id: 'Echoed in each `result`. It replaces an open query with the same ID.',
    path: 'A query of the [API](http.md), such as `channels.get`.',
    input: 'The query’s input.',
    subscribe: 'Asks for each later result that differs; see [live queries](#live-queries).',
    background: 'Asks for them while the page is hidden too.',
    version: 'The `version` of the result that the client has.',
    delayMs: 'The shortest wait between a change and its result.',
  },
  unsubscribe: { id: 'The ID of the `query`.' },
  sound: {
    state:
      '`ready`: the client can sound an alarm now. `blocked`: it cannot play sound. `frozen`: it is about to stop running.',
  },
  visibility: { hidden: 'While `true`, the node holds back changed results and sends no `typing`.' },
  typing: { channel: 'Channel ID.' },
  ping: { id: 'Echoed in the `pong`.' },
}

interface JsonSchema {
  type?: string
  const?: unknown
  enum?: unknown[]
  minimum?: number
  maximum?: number
  minLength?: number
  maxLength?: number
  pattern?: string
  anyOf?: JsonSchema[]
  additionalProperties?: JsonSchema | boolean
  prefixItems?: JsonSchema[]
  properties?: Record<string, JsonSchema>
  required?: string[]
}

const idPattern = '^[a-z]{1,3}_[0-9a-z]{20}$'

function typeText(schema: JsonSchema): string {
  if (schema.anyOf) return [...new Set(schema.anyOf.map(typeText))].join(' or ')
  if (schema.enum) return schema.enum.map((value) => `\`${JSON.stringify(value)}\``).join(', ')
  if (schema.type === 'integer') {
    const { minimum = Number.MIN_SAFE_INTEGER, maximum = Number.MAX_SAFE_INTEGER } = schema
    return maximum === Number.MAX_SAFE_INTEGER
      ? `integer from ${minimum}`
      : `integer, ${minimum} to ${maximum}`
  }
  if (schema.type === 'object' && typeof schema.additionalProperties === 'object')
    return `map of IDs to ${typeText(schema.additionalProperties)}`
  if (schema.prefixItems) return `[${schema.prefixItems.map(({ type }) => type).join(', ')}]`
  if (schema.type !== 'string') return schema.type ?? 'any'
  if (schema.type === undefined) return 'any JSON value'
  if (schema.pattern === idPattern) return 'id'
  const { minLength, maxLength } = schema
  if (maxLength === limits.bodyBytes)
    return `string, 1 to ${maxLength} bytes in UTF-8, well-formed Unicode without U+0000`
  const length = maxLength === undefined ? '' : `, ${minLength ?? 0} to ${maxLength} characters`
  return `string${length}${schema.pattern === undefined ? '' : `, \`${schema.pattern}\``}`
}

function clientFrameTable(type: ClientFrameType): string {
  const schema = z.toJSONSchema(clientFrames[type], { io: 'input' }) as JsonSchema
  const described: Record<string, string> = meanings[type]
  const rows = Object.entries(schema.properties ?? {})
    .filter(([name]) => name !== 't')
    .map(([name, field]) => {
      const must = schema.required?.includes(name) ? 'yes' : 'no'
      return `| \`${name}\` | ${typeText(field)} | ${must} | ${described[name] ?? ''} |`
    })
  return ['| Field | Type | Required | Meaning |', '|---|---|---|---|', ...rows].join('\n')
}

function limitTable(): string {
  const rows: [string, string][] = [
    [
      `${limits.frameBytes} bytes`,
      'one WebSocket message from a client; a larger one closes the connection with 1009',
    ],
    [`${limits.framesPerArray}`, 'frames in one array from a client'],
    [`${limits.bodyBytes} bytes`, 'a message’s text in UTF-8'],
    [
      `${limits.inflightSends}`,
      'unacknowledged sends, edits and deletes per connection; further ones are refused with `busy`',
    ],
    [`${limits.syncChannels}`, 'channels in one `sync`; send several for more'],
    [
      `${limits.inflightReads}`,
      'unanswered `sync` and `history` frames; further ones are refused with `busy`',
    ],
    [`${queryLimits.openQueries}`, 'subscriptions and unanswered `query` frames per connection'],
    [`${queryLimits.queryInputBytes} bytes`, 'the `input` of a `query`'],
    [`${limits.pageEntries}`, 'entries in one page'],
    [`${limits.pageBytes} bytes`, 'size of a page’s entries after which it ends early, with `more`'],
    [`${limits.connectionQueueBytes} bytes`, 'bytes queued on a connection before the node skips entries'],
    [`${limits.authTimeoutMs / 1000} s`, 'time from connecting to `auth`'],
    [`${limits.silenceMs / 1000} s`, 'idle time before the node pings; it disconnects after twice this time'],
    [`${limits.connections}`, 'connections per node'],
    [`${limits.connectionsPerPerson}`, 'connections per person'],
  ]
  return [
    '| Limit | Applies to |',
    '|---|---|',
    ...rows.map(([bound, what]) => `| ${bound} | ${what} |`),
  ].join('\n')
}

function codeList(): string {
  return `${Object.keys(errorStatus)
    .map((code) => `\`${code}\``)
    .join(', ')}.`
}

/** Every generated part by its name. */
export function protocolTables(): Map<string, string> {
  const parts = new Map<string, string>()
  for (const type of Object.keys(clientFrames) as ClientFrameType[])
    parts.set(`frame ${type}`, clientFrameTable(type))
  parts.set('limits', limitTable())
  parts.set('error codes', codeList())
  return parts
}

/** The document with its generated parts replaced: everything between `<!-- NAME -->` and `<!-- end -->`. */
export function renderProtocolDoc(document: string): string {
  const parts = protocolTables()
  const used = new Set<string>()
  const rendered = document.replaceAll(
    /<!-- (?!end)([^>]+) -->\n[\s\S]*?<!-- end -->/g,
    (_, name: string) => {
      const part = parts.get(name)
      if (part === undefined) throw new Error(`The document refers to the unknown section "${name}".`)
      used.add(name)
      return `<!-- ${name} -->\n${part}\n<!-- end -->`
    },
  )
  const missing = [...parts.keys()].filter((name) => !used.has(name))
  if (missing.length > 0) throw new Error(`The document lacks the sections ${missing.join(', ')}.`)
  return rendered
}

if (import.meta.main) {
  const { readFile, writeFile } = await import('node:fs/promises')
  const path = new URL('../../../../docs/reference/client-protocol.md', import.meta.url)
  await writeFile(path, renderProtocolDoc(await readFile(path, 'utf8')))
  console.log(`Wrote ${path.pathname}`)
}

/** The read paths that answer a request. Each probe asks for every conversation, whether or not the reader is in it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Phone } from '../../pager-client.ts'
import { nextId, type RawClient } from '../../raw-client.ts'
import { readAlarmReport } from './alarm-report-probe.ts'
import { programs } from './facility.ts'
import { searchWord } from './message-operations.ts'
import {
  get,
  inHistory,
  isRecipient,
  listedSilences,
  type Message,
  managesTokens,
  readableCalendars,
  ringsPager,
  undeliveredMarkers,
} from './model.ts'
import { currentMarker, type Reader } from './reader.ts'

export interface Probe {
  uses: 'token' | 'pager'
  /** The responses as text. A refusal counts as a response. */
  read(reader: Reader): Promise<string>
  /** The markers that the responses must have. */
  expects(reader: Reader): string[]
}

const pageLimit = 200
const searchLimit = 100

const accountOf = ({ model, credential }: Reader) => model.accounts.get(credential.account)
const isPerson = (reader: Reader) => accountOf(reader)?.kind === 'person'
const channelIds = ({ facility }: Reader) =>
  [...facility.model.channels.keys()].map((name) => facility.id(name))
const askedAlarms = (r: Reader) =>
  r.model.messages.filter(
    (each) => isRecipient(r.model, r.credential.id, each) && (!r.isIsolated || isStoredAt(r, each)),
  )
const allMessages = ({ facility }: Reader) => facility.model.messages

export async function request(reader: Reader, path: string, body?: string): Promise<string> {
  const authorization = `Bearer ${get(reader.facility.tokens, reader.credential.id)}`
  const headers = { authorization, 'content-type': 'application/json' }
  for (;;) {
    const answer = await reader.place.http.call(path, {
      headers,
      ...(body !== undefined && { method: 'POST', body }),
    })
    if (answer.status !== 429) return JSON.stringify(answer.headers) + answer.body
    await sleep(1000 * Number(answer.headers['retry-after'] ?? 1))
  }
}

/** People use tRPC. Programs use the plain JSON API, except during an outage: an edge node forwards its queries. */
export function call(reader: Reader, procedure: string, input: object, type = 'query'): Promise<string> {
  const json = JSON.stringify(input)
  if (reader.credential.kind === 'token' && !reader.isIsolated)
    return request(reader, `/api/v1/${procedure}`, json)
  if (type === 'mutation') return request(reader, `/trpc/${procedure}`, json)
  return request(reader, `/trpc/${procedure}?input=${encodeURIComponent(json)}`)
}

async function each<T>(items: readonly T[], read: (item: T) => Promise<string>): Promise<string> {
  let text = ''
  for (const item of items) text += await read(item)
  return text
}

/** The connection is closed if the node refuses the credential. */
export async function connect(reader: Pick<Reader, 'facility' | 'credential' | 'place'>): Promise<RawClient> {
  const client = await reader.place.node.raw()
  client.send({
    t: 'auth',
    token: get(reader.facility.tokens, reader.credential.id),
    previews: true,
    kinds: ['reaction'],
  })
  await client.next('ready').catch(() => null)
  return client
}

/** Sends requests on a new connection. @returns all frames that the node sent on it */
async function frames(reader: Reader, requests: Record<string, unknown>[]): Promise<string> {
  const client = await connect(reader)
  for (const frame of requests) {
    if (client.closedWith !== null) break
    const id = frame.id ?? nextId()
    const answered = new Promise<void>((resolve) => {
      const look = () => {
        if (
          !client.frames.some(
            (each) => 'id' in each && each.id === id && !('more' in each && frame.t === 'sync'),
          )
        )
          return
        client.socket.off('message', look)
        resolve()
      }
      client.socket.on('message', look)
    })
    client.send({ ...frame, id })
    await Promise.race([answered, client.closed])
  }
  client.terminate()
  return JSON.stringify(client.frames)
}

/** Whether the node has the message itself. An edge node forwards API calls while its link is up. */
export const isStoredAt = (
  { place, facility }: Pick<Reader, 'place' | 'facility'>,
  { channel, seq }: Message,
): boolean => seq > 0 && (place.name === 'core' || channel !== facility.unreplicated)

function history(reader: Reader, source: 'api' | 'socket' = 'api'): Message[] {
  const isLocal = source === 'socket' || reader.isIsolated
  return reader.model.messages.filter(
    (message) =>
      inHistory(reader.model, reader.credential.id, message) && (!isLocal || isStoredAt(reader, message)),
  )
}

const texts = (messages: Message[]) => messages.map(currentMarker)
const files = (messages: Message[]) =>
  messages.flatMap(({ file, markers }) => (file ? markers.slice(0, 1) : []))

const storedFileNames = (r: Reader) =>
  !r.isIsolated && ['owner', 'security', 'operator'].includes(accountOf(r)?.role ?? '')
    ? files(history(r))
    : []

const availableMarkers = (r: Reader, items: { channel: string; marker: string }[]) =>
  items
    .filter(({ channel }) => !r.isIsolated || channel !== r.facility.unreplicated)
    .map(({ marker }) => marker)

/** The device's inputs whose every copy the reader may read. The device reports to the core, so an isolated site has none. */
function deviceInputs(r: Reader, roles: readonly string[]): string[] {
  if (r.isIsolated || !roles.includes(accountOf(r)?.role ?? '')) return []
  const readable = history(r)
  const copies = Map.groupBy(
    r.model.messages.filter(({ isInput }) => isInput),
    currentMarker,
  )
  return [...copies].flatMap(([marker, all]) => (all.every((each) => readable.includes(each)) ? marker : []))
}

export const probes = {
  page: {
    uses: 'token',
    read: (r) => each(channelIds(r), (channel) => call(r, 'messages.page', { channel, limit: pageLimit })),
    expects: (r) => texts(history(r)),
  },
  history: {
    uses: 'token',
    read: (r) =>
      frames(
        r,
        channelIds(r).map((channel) => ({ t: 'history', channel, limit: pageLimit })),
      ),
    expects: (r) => texts(history(r, 'socket')),
  },
  /** An edge node, and the core for a large result, answer only that the client must use HTTP. Programs are refused. */
  queryFrame: {
    uses: 'token',
    read: (r) =>
      frames(
        r,
        channelIds(r).map((channel, id) => ({ t: 'query', id, path: 'messages.page', input: { channel } })),
      ),
    expects: (r) => (r.place.name === 'core' && isPerson(r) ? texts(history(r).filter(r.isRecent)) : []),
  },
  sync: {
    uses: 'token',
    read: (r) => frames(r, [{ t: 'sync', since: Object.fromEntries(channelIds(r).map((id) => [id, 0])) }]),
    expects: (r) => texts(history(r, 'socket').filter(r.isRecent)),
  },
  previews: {
    uses: 'token',
    read: (r) => frames(r, []),
    expects: (r) => {
      const newest = new Map(r.model.messages.map((message) => [message.channel, message]))
      const isNewest = (message: Message) => newest.get(message.channel) === message
      return texts(
        history(r, 'socket').filter((each) => r.isRecent(each) && isNewest(each) && each.mentioned),
      )
    },
  },
  search: {
    uses: 'token',
    async read(r) {
      let text = ''
      for (let offset = 0; ; offset += searchLimit) {
        const page = await call(r, 'messages.search', { text: searchWord, offset, limit: searchLimit })
        text += page
        if (!page.includes('"more":true')) return text
      }
    },
    expects: (r) => texts(history(r)),
  },
  thread: {
    uses: 'token',
    read: (r) =>
      each(
        allMessages(r).filter(({ replyTo }) => replyTo),
        ({ channel, seq }) => call(r, 'messages.thread', { channel: r.facility.id(channel), seq }),
      ),
    expects: (r) => texts(history(r).filter(({ replyTo }) => replyTo)),
  },
  mentions: {
    uses: 'token',
    read: (r) => call(r, 'messages.mentions', { limit: pageLimit }),
    expects: (r) =>
      texts(
        history(r).filter(
          (each) => each.mentioned?.includes(r.credential.account) && each.sender !== r.credential.account,
        ),
      ),
  },
  alarms: {
    uses: 'token',
    read: (r) => call(r, 'alarms.list', { state: 'all' }),
    expects: (r) => texts(askedAlarms(r)),
  },
  faults: {
    uses: 'token',
    read: async (r) =>
      (await call(r, 'alarms.faults', { limit: pageLimit, withSources: true, withKeys: true })) +
      (await call(r, 'alarms.faults', { limit: pageLimit, state: 'ended' })),
    expects: (r) => texts(askedAlarms(r)),
  },
  alarmReport: {
    uses: 'token',
    read: (r) => readAlarmReport(r, call),
    expects: (r) => texts(history(r).filter(({ alarm }) => alarm)),
  },
  alarmTimeline: {
    uses: 'token',
    read: (r) =>
      each(
        allMessages(r).filter(({ alarm }) => alarm),
        ({ channel, seq }) => call(r, 'alarms.timeline', { channel: r.facility.id(channel), seq }),
      ),
    expects: (r) => texts(history(r).filter(({ alarm }) => alarm)),
  },
  alarmRecipients: {
    uses: 'token',
    read: (r) =>
      each(
        allMessages(r).filter(({ alarm }) => alarm),
        ({ channel, seq }) => call(r, 'alarms.recipients', { channel: r.facility.id(channel), seq }),
      ),
    expects: (r) => texts(history(r).filter(({ alarm, sender }) => alarm && sender === r.credential.account)),
  },
  fileList: {
    uses: 'token',
    read: (r) =>
      each([...new Set(allMessages(r).flatMap(({ file, channel }) => (file ? [channel] : [])))], (channel) =>
        call(r, 'files.list', { channel: r.facility.id(channel) }),
      ),
    expects: (r) => (isPerson(r) ? files(history(r)) : []),
  },
  download: {
    uses: 'token',
    read: (r) =>
      each(
        allMessages(r).filter(({ file }) => file),
        ({ file }) => request(r, `/files/${file}`),
      ),
    // During an outage, a file opens only if it is cached.
    expects: (r) => (r.isIsolated ? [] : files(history(r))),
  },
  storedFiles: {
    uses: 'token',
    read: (r) => call(r, 'storedFiles.list', {}),
    expects: storedFileNames,
  },
  storedFile: {
    uses: 'token',
    read: (r) =>
      each(
        allMessages(r).filter(({ file }) => file),
        ({ file }) => call(r, 'storedFiles.get', { id: file }),
      ),
    expects: storedFileNames,
  },
  /** An export names a range of sequences, which stands for the messages in it. */
  export: {
    uses: 'token',
    read: (r) =>
      each([...r.facility.model.channels.keys()], async (name) => {
        const answer = await call(r, 'messages.export', { channel: r.facility.id(name) }, 'mutation')
        const [first = 1, last = 0] = ['first', 'last'].map((key) =>
          Number(new RegExp(`"${key}":(\\d+)`).exec(answer)?.[1]),
        )
        const isInRange = ({ channel, seq, isDeleted }: Message) =>
          channel === name && seq >= first && seq <= last && !isDeleted
        return `${answer} ${texts(allMessages(r).filter(isInRange)).join(' ')}`
      }),
    expects: (r) => {
      const account = accountOf(r)
      return !r.isIsolated && account && managesTokens(account) ? texts(history(r)) : []
    },
  },
  silences: {
    uses: 'token',
    read: (r) =>
      each(
        [undefined, ...new Set(r.model.silences.map(({ channel }) => r.facility.id(channel)))],
        (channel) => call(r, 'silences.list', { channel }),
      ),
    expects: (r) => availableMarkers(r, listedSilences(r.model, r.credential.id)),
  },
  dutyCalendar: {
    uses: 'token',
    read: (r) =>
      each([...r.model.dutyRoles.values()], async ({ name, marker }) =>
        (await call(r, 'duty.calendar', { role: name, days: 1 })).replace('"shifts":', marker),
      ),
    expects: (r) => availableMarkers(r, readableCalendars(r.model, r.credential.id)),
  },
  dutyPlan: {
    uses: 'token',
    read: (r) =>
      each([...r.model.dutyRoles.values()], async ({ name, marker }) =>
        (await call(r, 'duty.plan', { role: name })).replace('"allowsGaps":', marker),
      ),
    expects: (r) => availableMarkers(r, readableCalendars(r.model, r.credential.id)),
  },
  dutyPreview: {
    uses: 'token',
    read: (r) =>
      each([...r.model.dutyRoles.values()], async ({ name, marker }) =>
        (await call(r, 'duty.preview', { role: name }, 'mutation')).replace('"firstChange":', marker),
      ),
    // The core answers it, and only to people.
    expects: (r) =>
      r.isIsolated || !isPerson(r) ? [] : availableMarkers(r, readableCalendars(r.model, r.credential.id)),
  },
  /** Everyone sees the holders, but the role's channel is as private as its calendar. */
  dutyList: {
    uses: 'token',
    read: async (r) =>
      [...r.model.dutyRoles.values()].reduce(
        (text, { channel, marker }) => text.replace(r.facility.id(channel), marker),
        await call(r, 'duty.list', {}),
      ),
    expects: (r) => availableMarkers(r, readableCalendars(r.model, r.credential.id)),
  },
  equipmentInputs: {
    uses: 'token',
    read: (r) => call(r, 'equipment.inputs', { source: programs.device }),
    expects: (r) => deviceInputs(r, ['owner', 'security', 'operator', 'helpdesk']),
  },
  equipmentPreview: {
    uses: 'token',
    read: (r) => call(r, 'equipment.preview', { source: programs.device, rules: [] }, 'mutation'),
    expects: (r) => deviceInputs(r, ['owner', 'security']),
  },
  equipmentReview: {
    uses: 'token',
    read: (r) => call(r, 'equipment.review', {}),
    // It shows 1 text for all inputs with the same wording.
    expects: () => [],
  },
  undelivered: {
    uses: 'token',
    read: async (r) =>
      (await call(r, 'messages.setAside', {})) + (await call(r, 'messages.undeliveredOfPrograms', {})),
    expects: (r) => (r.isIsolated ? [] : undeliveredMarkers(r.model, r.credential.id)),
  },
  pagerPoll: {
    uses: 'pager',
    read: async ({ place, facility, credential }) =>
      (await new Phone(place.node, get(facility.pagers, credential.id)).get('/TOPIC/json?poll=1&since=all'))
        .body,
    // A poll only counts the older messages of a long backlog.
    expects: (r) =>
      texts(
        r.model.messages.filter(
          (each) =>
            r.isRecent(each) &&
            ringsPager(r.model, r.credential.id, each) &&
            (!r.isIsolated || each.seq === 0),
        ),
      ),
  },
} satisfies Record<string, Probe>

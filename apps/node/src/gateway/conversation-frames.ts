import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { type OperationFrame, operationNames } from '@holdfast/api/contract/operations'
import type { AlarmSpool } from '../services/messaging/messages/alarm-spool.ts'
import type { Conversations, EntriesPage } from '../services/messaging/messages/conversations.ts'
import type { LostEntries } from '../services/messaging/messages/lost-entries.ts'
import type { Stored } from '../state/apply/entries.ts'
import type { Directory } from '../state/directory.ts'
import { withPlaceholders } from '../state/operations/placeholders.ts'
import type { Connection } from './connection.ts'
import { pendingText } from './core-link-notices.ts'
import type { FrameOf, Frames } from './frames.ts'
import type { Gateway } from './gateway.ts'
import type { Typing } from './typing.ts'

export interface ConversationFramesOptions {
  gateway: Gateway
  directory: Directory
  conversations: Conversations
  typing: Pick<Typing, 'tell'>
  /** Hears what clients had that is not here; null at an edge node, where the core judges that. */
  lost: Pick<LostEntries, 'heard'> | null
  spool: AlarmSpool
}

/** Frames about messages: to calls of the service, and the answers back to frames. */
export class ConversationFrames {
  readonly frames: Frames = {
    ...Object.fromEntries(operationNames.map((name) => [name, this.write.bind(this)])),
    sign: ({ personNo }, { id, proof }) => this.o.gateway.remoteCore?.sign({ personNo, clientId: id, proof }),
    mark: (connection, frame) => this.o.conversations.mark(connection, frame),
    sync: (connection, frame) => {
      this.o.lost?.heard(connection.personNo, frame)
      this.read(connection, frame.id, () => this.sync(connection, frame))
    },
    history: (connection, frame) => this.read(connection, frame.id, () => this.history(connection, frame)),
    typing: (connection, { channel }) =>
      this.o.typing.tell(this.o.conversations.joined(channel, connection.personNo), connection),
  }
  private readonly o: ConversationFramesOptions

  constructor(options: ConversationFramesOptions) {
    this.o = options
  }

  /** Hands an entry to the conversation and acknowledges the frame when it is durable, or says why it is not. */
  private write(connection: Connection, frame: OperationFrame): void {
    const { id, channel } = frame
    const { gateway, spool } = this.o
    const sending = frame.t === 'send' && { by: connection, frame }
    let isRefused = false
    const refuse = (error: HoldfastError) => {
      if (isRefused) return
      isRefused = true
      // An alarm rings even if its sender has left, or an earlier message holds it up.
      const spooled = sending ? spool.keep(sending, error) : null
      if (connection.closed) return
      connection.order?.refused(id, error)
      gateway.replies.fail(connection, spooled ?? error, id, spooled ? { spooled: true } : {})
    }
    const endWatch = sending ? spool.watch(sending, refuse) : null
    try {
      connection.order?.admit(id)
      if (connection.inflight >= limits.inflightSends) throw tooManyWrites()
      this.o.conversations.perform(connection, frame, (error, stored, at) => {
        connection.inflight -= 1
        endWatch?.()
        if (error) return refuse(error)
        if (connection.closed || isRefused) return
        const signs = gateway.remoteCore?.offline.has(connection.sessionId)
        const text = stored.pending
          ? pendingText(this.o.directory, stored.pending, signs ? { sign: true } : {})
          : ackText(id, channel, stored, at)
        gateway.replies.push(connection, text)
      })
      connection.inflight += 1
    } catch (error) {
      endWatch?.()
      if (!(error instanceof HoldfastError)) throw error
      refuse(error)
    }
  }

  /** Reads of one connection run one after the other, each when the client has taken what came before. */
  private read(connection: Connection, id: number | string | undefined, job: () => Promise<void>): void {
    if (connection.reads >= limits.inflightReads)
      throw new HoldfastError('busy', `At most ${limits.inflightReads} page requests can be pending.`)
    connection.reads += 1
    const previous = connection.lastRead
    const run = async (): Promise<void> => {
      if (previous) await previous
      try {
        if (!connection.closed) await job()
      } catch (error) {
        const { gateway } = this.o
        if (error instanceof HoldfastError) gateway.replies.fail(connection, error, id)
        else gateway.boundaryOf(connection, id).fail(error)
      }
      connection.reads -= 1
      if (connection.reads === 0) connection.lastRead = null
    }
    connection.lastRead = run()
  }

  private answer(connection: Connection, text: string): void {
    this.o.gateway.pace.answered(connection, text.length)
    connection.sendText(text)
  }

  /** Sends pages of everything after the client's newest sequences, one channel after the other, then `synced`. */
  private async sync(connection: Connection, { since, id }: FrameOf<'sync'>): Promise<void> {
    await connection.drained()
    for await (const page of this.o.conversations.missed(connection.personNo, since)) {
      this.answer(connection, pageText(connection, page))
      await connection.drained()
      if (connection.closed) return
    }
    connection.send(id === undefined ? { t: 'synced' } : { t: 'synced', id })
  }

  private async history(
    connection: Connection,
    { id, channel, before, after, limit = 50, unreadUrgent }: FrameOf<'history'>,
  ): Promise<void> {
    await connection.drained()
    const range = { before, after, limit, unreadUrgent }
    const page = await this.o.conversations.page(connection.personNo, channel, range)
    this.answer(connection, pageText(connection, page, id))
  }
}

const tooManyWrites = () =>
  new HoldfastError('busy', `At most ${limits.inflightSends} messages can be unacknowledged at a time.`)

function ackText(id: string, channelId: string, { seq, duplicate }: Stored, at: number): string {
  return `{"t":"ack","id":${JSON.stringify(id)},"channel":"${channelId}","seq":${seq},"at":${at}${duplicate ? ',"duplicate":true' : ''}}`
}

function pageText(
  { kinds }: Connection,
  { channel, text, floor, head, more }: EntriesPage,
  id?: number | string,
): string {
  const answers = id === undefined ? '' : `"id":${JSON.stringify(id)},`
  return `{"t":"page","channel":"${channel}",${answers}"entries":[${withPlaceholders(text, kinds)}],"floor":${floor},"head":${head},"more":${more}}`
}

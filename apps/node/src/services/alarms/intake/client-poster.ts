/** Stores a client's spooled message as it was sent. One that is refused now returns to its sender as undelivered. */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { priorities } from '@holdfast/api/contract/names'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import { undeliveredContent, wasUndeliveredSql } from '../../../state/apply/undelivered.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import { operationOf } from '../../../state/operations/codec.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import type { Received } from './alarm.ts'
import { historyLimits } from './history/entry.ts'
import { noteAfterMs } from './message-fields.ts'
import type { PostReportOptions } from './post-report.ts'

export interface ClientPosterOptions extends Omit<PostReportOptions, 'messages'> {
  directory: Directory
  db: Database.Database
  conversations: Pick<Conversations, 'perform' | 'sentBefore'>
  proposer: Pick<Proposer, 'propose'>
  folder: { readonly identity: { readonly nodeName: string } }
  isEdge: boolean
}

type FromClient = Received & { client: NonNullable<Received['client']> }

/** This node must have applied everything that the cluster has committed. @throws the refusal, if the sender cannot be told of it */
export async function postForClient(
  options: ClientPosterOptions,
  alarm: FromClient,
  isTemporary: (error: unknown) => boolean,
): Promise<void> {
  const { db, conversations, timeline, isEdge } = options
  const { programId: from, program, client, at } = alarm
  const { id, channel, ack } = client.frame
  // After a recovery, its sender decides whether it is posted.
  if (prepared(db, wasUndeliveredSql).get({ from, id }) !== undefined) return
  if (client.hasNewId && hasRetry(options, alarm)) return
  try {
    // The sender's retry may have stored it at another node, while this one's disk is still full.
    if (conversations.sentBefore(channel, program.no, id) === null) await store(options, alarm)
  } catch (error) {
    // An edge node cannot write to the list of undelivered messages.
    if (isTemporary(error) || isEdge) throw error
    return await returnToSender(options, alarm, (error as Error).message)
  }
  if (ack) timeline.note(alarmId({ from, id }), { event: 'spooled', reason: null }, at)
}

function store(
  { directory, conversations, clock, isEdge }: ClientPosterOptions,
  { program: { id: personId, no: personNo }, client: { frame, sessionId = '' }, receivedAt }: FromClient,
): Promise<void> {
  // The core checks the session of a message that an edge node has queued.
  if (!isEdge && !directory.sessions.has(sessionId))
    throw new HoldfastError(
      'forbidden',
      'Your session expired or was revoked while this message was queued. Resend it only if you wrote it.',
    )
  const by = { personNo, personId, sessionId, ownRead: new Map(), closed: false, edge: undefined }
  const waitedMs = clock.monotonic() - receivedAt
  // An old call for help must not look new.
  const facts =
    isEdge || waitedMs < noteAfterMs ? undefined : { writtenAt: Math.round(clock.now() - waitedMs) }
  return new Promise((resolve, reject) =>
    conversations.perform(by, frame, (error) => (error === null ? resolve() : reject(error)), facts),
  )
}

/** The state machine leaves out a message that the sender's retry has stored. */
async function returnToSender(
  { proposer, folder }: ClientPosterOptions,
  { program, client: { frame }, priority, at }: FromClient,
  reason: string,
): Promise<void> {
  const operation = { ...operationOf(frame, 0, program.no), priority: priorities.indexOf(priority) }
  await proposer.propose('message.setAside', systemActor, {
    node: folder.identity.nodeName,
    messages: [{ ...undeliveredContent(operation), from: program.id, channel: frame.channel, at, reason }],
  })
}

/** Whether another node has stored the sender's retry, under an ID of its own. */
function hasRetry({ directory, db }: ClientPosterOptions, { program, client, at }: FromClient): boolean {
  const { channel, body } = client.frame
  const no = directory.channels.get(channel)?.no ?? 0
  const sql = `SELECT 1 FROM (SELECT * FROM message WHERE key > ? AND key < ? ORDER BY key DESC LIMIT ${historyLimits.requestScan})
    WHERE sender = ? AND kind = 0 AND at >= ? AND body = ?`
  return prepared(db, sql).get(messageKey(no, 0), messageKey(no + 1, 0), program.no, at, body) !== undefined
}

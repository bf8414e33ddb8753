/**
 * Files of a cluster: every member has all of them. 1 A node hears by the log of a file that it lacks and reads it, as it lies on the
 * disk, from a member that has it, the newest file first; cut off, it goes on where it stopped · 2 it counts once every segment has
 * been opened · 3 before a message with files is proposed, as many voters must have them as have to confirm the message ·
 * 4 who asks a node for a file that it still lacks gets the content from another one.
 */

import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { quorumOf } from '@holdfast/api/contract/quorum'
import * as z from 'zod'
import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import type { Authority } from '../../../data/authority.ts'
import { memberCall } from '../../../data/calls/definition.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { sizeOnDisk } from '../../../trust/age-format.ts'
import type { Files } from '../files.ts'
import { type AskNodes, aboutCall, stateCall } from '../stored-files.ts'
import { demandRoom } from '../upload/room.ts'
import type { FileCopies } from './file-copies.ts'
import { receiveFile } from './receive-file.ts'
import { spread } from './spread.ts'

const haveCall = memberCall(
  'files.have',
  z.object({ ids: z.array(z.string().max(64)).max(100) }),
  z.boolean(),
)
/** A file as it lies on the disk, from a byte on. */
const storedStream = 'file'
/** Content, from one byte up to another. */
const contentStream = 'file-content'

/** Files that are read from others at once. */
const pullsAtOnce = 2
/** Between two looks for files that are missing here. */
const lookEveryMs = 60_000
/** A member that is still fetching the files of a message says so after this time. */
const copyingMs = 10_000
/** A file that is still unknown to the log here after so long is not waited for. */
const knownMs = 10_000

const placeSchema = z.object({
  id: z.string(),
  start: z.coerce.number().int().min(0),
  end: z.coerce.number().int().min(0),
})

interface Known {
  size: number
  digest: string
}

export class MemberFiles implements Part, FileCopies {
  readonly name = 'file-copies'
  readonly #core: Authority
  readonly #cluster: ClusterNode
  readonly #files: Files
  /** Files to be read from others, the newest last, each with the member that surely has it. */
  readonly #missing = new Map<string, string | null>()
  readonly #pulls = new Map<string, Promise<void>>()
  readonly #stopping = new AbortController()
  readonly jobs = [
    new Job({ name: 'file-replication', everyMs: lookEveryMs, runsAtStart: true, run: () => this.#look() }),
  ]
  /** A member can check a copy only once it has the CA key, which decrypts the files' keys. */
  readonly hears = { certificates: () => this.jobs[0]?.wake() }

  constructor(core: Authority, cluster: ClusterNode, files: Files) {
    this.#core = core
    this.#cluster = cluster
    this.#files = files
    files.copies = this
    core.nodeCalls.handle(haveCall, ({ ids }, { nodeId }) => this.#have(ids, nodeId))
    const { storedFiles } = files.api
    core.nodeCalls.handle(stateCall, () => storedFiles.state())
    core.nodeCalls.handle(aboutCall, ({ id }) => storedFiles.about(id))
    cluster.streams[storedStream] = async (question) => {
      const { id, start } = placeSchema.parse(Object.fromEntries(question))
      return (await this.isHere(id)) ? createReadStream(this.#path(id), { start }) : null
    }
    cluster.streams[contentStream] = async (question) => {
      const { id, start, end } = placeSchema.parse(Object.fromEntries(question))
      const known = this.#known(id)
      return known !== null && (await this.isHere(id))
        ? files.readable.readHere(id, known.size, start, end)
        : null
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.allSettled(this.#pulls.values())
  }

  added(ids: readonly string[]): void {
    for (const id of ids) this.#missing.set(id, null)
    void this.#pullNext()
  }

  async spread(ids: readonly string[]): Promise<void> {
    const areKnown = () => ids.every((id) => this.#known(id) !== null)
    // They may have been uploaded at another node just now.
    if (!areKnown())
      await this.#core.log.readIndex().catch((cause: unknown) => {
        throw new HoldfastError('no-quorum', 'Too few nodes are responding. Send the message again.', {
          cause,
        })
      })
    const voters = this.#cluster.etcdMembers.filter(({ learner }) => !learner).map(({ name }) => name)
    const others = this.#cluster.peers().filter(({ nodeId }) => voters.includes(nodeId))
    const isHere = (await Promise.all(ids.map((id) => this.isHere(id)))).every(Boolean)
    await spread({
      needed: quorumOf(Math.max(1, voters.length)) - (isHere ? 1 : 0),
      takers: others.map(({ nodeId }) => ({
        name: this.#nameOf(nodeId),
        take: (timeoutMs) => this.#core.nodeCalls.call({ ...haveCall, timeoutMs }, nodeId, { ids: [...ids] }),
      })),
      // What a message names of files that are gone is for the state machine to judge: it may be stored already.
      isWanted: areKnown,
      now: () => performance.now(),
      pause: (ms) => sleep(ms, undefined, { signal: this.#stopping.signal }),
    })
  }

  async renew(id: string): Promise<boolean> {
    const known = this.#known(id)
    if (known === null) return true
    await this.#pull(id, null)
    return (await this.#files.store.ask('check', { id, ...known })) === 'sound'
  }

  readonly ask: AskNodes = (call, payload) =>
    Promise.all(
      this.#cluster.peers().map(async (peer) => {
        const answer = await this.#core.nodeCalls.call(call, peer, payload).catch(() => null)
        return { node: this.#nameOf(peer.nodeId), answer }
      }),
    )

  async *read(id: string, start: number, end: number): AsyncGenerator<Uint8Array> {
    let at = start
    for (const peer of this.#cluster.peers()) {
      using client = this.#cluster.clientOf(peer)
      try {
        const question = { id, start: String(at), end: String(end) }
        for await (const bytes of await client.openStream(contentStream, question, this.#stopping.signal)) {
          at += (bytes as Uint8Array).length
          yield bytes as Uint8Array
        }
        if (at >= end) return
      } catch (error) {
        this.#core.logger.debug({ err: error, file: id }, 'another node could not send a file')
      }
    }
    throw new HoldfastError('not-found', 'No reachable node has the content of this file.')
  }

  /** @returns true: they are here; false: not yet, but more of them has come. @throws when they cannot be got */
  async #have(ids: readonly string[], from: string): Promise<boolean> {
    const bytes = async () => {
      const sizes = await Promise.all(
        ids.flatMap((id) => [this.#files.incoming(id), this.#path(id)]).map(sizeOf),
      )
      return sizes.reduce((all, size) => all + size, 0)
    }
    const before = await bytes()
    const whole = Promise.all(ids.map((id) => this.#ensure(id, from))).then(() => true)
    if (await Promise.race([whole, sleep(copyingMs, false, { ref: false })])) return true
    return (await bytes()) > before ? false : whole
  }

  /** Ends when the file is here. @throws when it cannot be got */
  async #ensure(id: string, from: string): Promise<void> {
    for (let waited = 0; this.#known(id) === null; waited += 50) {
      if (waited > knownMs) throw new HoldfastError('not-found', 'This node has no record of the file.')
      await sleep(50)
    }
    if (await this.isHere(id)) return
    this.#missing.delete(id)
    await this.#pull(id, from)
    if (await this.isHere(id)) return
    demandRoom(dirname(this.#files.incoming(id)), this.#known(id)?.size)
    throw new HoldfastError('not-found', 'The file could not be read.')
  }

  /** Finds what is missing, also after a restart or a repair. */
  async #look(): Promise<void> {
    const here = new Set((await this.#files.store.ask('list', null)).files)
    const ids = this.#core.db.prepare('SELECT id FROM file ORDER BY at').pluck().all() as string[]
    this.added(ids.filter((id) => !here.has(id)))
  }

  async #pullNext(): Promise<void> {
    while (this.#pulls.size < pullsAtOnce && !this.#stopping.signal.aborted) {
      const next = [...this.#missing].at(-1)
      if (next === undefined) return
      const [id, from] = next
      this.#missing.delete(id)
      if (!(await this.isHere(id))) void this.#pull(id, from).then(() => this.#pullNext())
    }
  }

  #pull(id: string, from: string | null): Promise<void> {
    const running = this.#pulls.get(id) ?? this.#get(id, from).finally(() => this.#pulls.delete(id))
    this.#pulls.set(id, running)
    return running
  }

  /** Tries each member once; what is still missing then is found by the next look. */
  async #get(id: string, from: string | null): Promise<void> {
    const peers = this.#cluster
      .peers()
      .toSorted((a, b) => Number(b.nodeId === from) - Number(a.nodeId === from))
    for (const peer of peers) {
      const known = this.#known(id)
      // Its last message may have gone meanwhile.
      if (known === null || this.#stopping.signal.aborted) return
      using client = this.#cluster.clientOf(peer)
      try {
        const path = this.#files.incoming(id)
        const start = await sizeOf(path)
        demandRoom(dirname(path), sizeOnDisk(known.size) - start)
        if (start < sizeOnDisk(known.size)) {
          const question = { id, start: String(start), end: '0' }
          const bytes = await client.openStream(storedStream, question, this.#stopping.signal)
          await receiveFile(bytes, path, from !== null)
        }
        if (await this.#files.store.ask('adopt', { id, ...known, recipients: this.#files.keys.recipients() }))
          return
      } catch (error) {
        this.#core.logger.debug(
          { err: error, file: id, node: peer.nodeId },
          'a file could not be read from another node',
        )
      }
    }
  }

  #known(id: string): Known | null {
    const row = this.#core.db.prepare('SELECT size, hex(digest) AS digest FROM file WHERE id = ?').get(id) as
      | Known
      | undefined
    return row === undefined ? null : { size: row.size, digest: row.digest.toLowerCase() }
  }

  readonly #nameOf = (nodeId: string): string => this.#core.directory.nodes.get(nodeId)?.name ?? nodeId
  readonly #path = (id: string): string => join(this.#files.folder, id)
  readonly isHere = async (id: string): Promise<boolean> => (await sizeOf(this.#path(id))) > 0
}

const sizeOf = (path: string): Promise<number> =>
  stat(path).then(
    ({ size }) => size,
    () => 0,
  )

/** A folder on an SFTP server. */
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { SftpTarget } from '@holdfast/api/contract/backup-target'
import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Client, FileEntry, ServerHostKeyAlgorithm, SFTPWrapper } from 'ssh2'
import { lengthOfAll } from '../backup-files.ts'
import {
  networkProblems,
  type RemoteFile,
  type RemoteFolder,
  TargetError,
  targetFullText,
  targetLimits,
} from './remote-folder.ts'
import { explainSshError, type HostKey, hostKeyError } from './sftp-problems.ts'
import { type Content, isSameContent } from './verify-copy.ts'

/** By key type, in the order of preference. */
const hostKeyAlgorithms: Record<string, ServerHostKeyAlgorithm[]> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256', 'ssh-rsa'],
}
/** Every server accepts reads and writes of this size. Those of one chunk are pipelined. */
const packetBytes = 32 * 1024

type Done<Result> = (error?: Error | null, result?: Result) => void

export class SftpFolder implements RemoteFolder {
  /** Fingerprint of the key that the server presented. */
  hostKey: string | null = null
  readonly #target: SftpTarget
  readonly #secret: string
  readonly #signal: AbortSignal
  readonly #pending = new Set<(error: Error) => void>()
  readonly #cancel = () => this.#close(new TargetError(msg`The copy was cancelled.`))
  #client: Client | null = null
  #session: Promise<SFTPWrapper> | null = null
  #closed: Error | null = null

  /** @param secret the password or the private key, according to `target.auth` */
  constructor(target: SftpTarget, secret: string, signal: AbortSignal) {
    this.#target = target
    this.#secret = secret
    this.#signal = signal
    signal.addEventListener('abort', this.#cancel)
  }

  async list(prefix: string): Promise<RemoteFile[]> {
    const entries = await this.#request<FileEntry[]>((sftp, done) => sftp.readdir(this.#path('.'), done))
    return entries
      .filter(({ filename }) => filename.startsWith(prefix))
      .map(({ filename, attrs }) => ({ name: filename, bytes: attrs.size }))
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    const file = await this.#request<Buffer>((sftp, done) => sftp.open(this.#path(name), 'w', done))
    let position = 0
    try {
      for await (const chunk of content) {
        const writes: Promise<void>[] = []
        for (let start = 0; start < chunk.length; start += packetBytes) {
          const [packet, at] = [chunk.subarray(start, start + packetBytes), position + start]
          writes.push(
            this.#request(
              (sftp, done) => sftp.write(file, packet, 0, packet.length, at, done),
              targetFullText,
            ),
          )
        }
        await Promise.all(writes)
        position += chunk.length
      }
      await this.#request((sftp, done) => {
        try {
          sftp.ext_openssh_fsync(file, done)
        } catch {
          // The server lacks this extension.
          done()
        }
      }, targetFullText)
    } finally {
      await this.#request((sftp, done) => sftp.close(file, done), targetFullText)
    }
  }

  matches(name: string, content: Content): Promise<boolean> {
    return isSameContent(this.#read(name, lengthOfAll(content)), content)
  }

  rename(from: string, to: string): Promise<void> {
    return this.#request((sftp, done) => sftp.rename(this.#path(from), this.#path(to), done))
  }

  remove(name: string): Promise<void> {
    return this.#request((sftp, done) => sftp.unlink(this.#path(name), done))
  }

  [Symbol.dispose](): void {
    this.#signal.removeEventListener('abort', this.#cancel)
    this.#cancel()
  }

  #path(name: string): string {
    return posix.join(this.#target.folder, name)
  }

  async *#read(name: string, bytes: number): AsyncGenerator<Buffer> {
    const file = await this.#request<Buffer>((sftp, done) => sftp.open(this.#path(name), 'r', done))
    const readPacket = async (at: number) => {
      const packet = Buffer.allocUnsafe(Math.min(packetBytes, bytes - at))
      let filled = 0
      // A server may answer with fewer bytes than requested.
      for (let got = -1; got !== 0 && filled < packet.length; filled += got)
        got = await this.#request<number>((sftp, done) =>
          sftp.read(file, packet, filled, packet.length - filled, at + filled, done),
        )
      return packet.subarray(0, filled)
    }
    try {
      for (let at = 0; at < bytes;) {
        const reads: Promise<Buffer>[] = []
        for (const end = Math.min(bytes, at + targetLimits.chunkBytes); at < end; at += packetBytes)
          reads.push(readPacket(at))
        yield* await Promise.all(reads)
      }
    } finally {
      await this.#request((sftp, done) => sftp.close(file, done))
    }
  }

  /** @param failureText the likely meaning of the generic failure status for this request */
  async #request<Result = void>(
    send: (sftp: SFTPWrapper, done: Done<Result>) => void,
    failureText?: Text,
  ): Promise<Result> {
    this.#session ??= this.#connect()
    const sftp = await this.#session
    return await this.#wait<Result>((done) => send(sftp, done), failureText)
  }

  /** Settles also when the connection closes or stalls. */
  async #wait<Result>(start: (done: Done<Result>) => void, failureText?: Text): Promise<Result> {
    if (this.#closed !== null) throw this.#closed
    const { promise, resolve, reject } = Promise.withResolvers<Result>()
    const { host, port } = this.#target
    const stalled = () => this.#close(new TargetError(networkProblems.unreachable(host, port)))
    const timer = setTimeout(stalled, targetLimits.idleMs)
    this.#pending.add(reject)
    try {
      start((error, result) =>
        error ? reject(explainSshError(error, this.#target, failureText)) : resolve(result as Result),
      )
      return await promise
    } finally {
      clearTimeout(timer)
      this.#pending.delete(reject)
    }
  }

  /** A server has a key of each type but presents only 1 per connection, so the pinned key may take several connections. */
  async #connect(): Promise<SFTPWrapper> {
    const mismatches: HostKey[] = []
    for (;;) {
      const known = mismatches.length
      try {
        return await this.#open(mismatches)
      } catch (error) {
        const hasFoundKey = this.hostKey === this.#target.hostKey
        if (this.#closed !== null || hasFoundKey || mismatches.length === 0) throw error
        if (mismatches.length > known && mismatches.length < Object.keys(hostKeyAlgorithms).length) continue
        this.hostKey = mismatches[0]?.fingerprint ?? null
        throw hostKeyError(this.#target, mismatches)
      }
    }
  }

  /** @param mismatches the keys that are not the pinned one; their types are skipped, and another such key is appended */
  async #open(mismatches: HostKey[]): Promise<SFTPWrapper> {
    const client = (await import('./ssh.ts')).createSshClient()
    const { host, port, user, auth, hostKey } = this.#target
    const serverHostKey = Object.entries(hostKeyAlgorithms).flatMap(([type, algorithms]) =>
      mismatches.some((each) => each.type === type) ? [] : algorithms,
    )
    this.#client?.destroy()
    this.#client = client
    return await this.#wait<SFTPWrapper>((done) => {
      let isOpen = false
      const fail = (error: Error) =>
        isOpen ? this.#close(explainSshError(error, this.#target)) : done(error)
      client
        .on('ready', () =>
          client.setNoDelay(true).sftp((error, sftp) => {
            isOpen = !error
            done(error, sftp?.on('error', fail))
          }),
        )
        .on('keyboard-interactive', (_name, _text, _language, prompts, answer) =>
          answer(prompts.map(() => this.#secret)),
        )
        .on('close', () => fail(new TargetError(msg`${host} closed the connection. Check the server’s log.`)))
        .on('error', fail)
        .connect({
          host,
          port,
          username: user,
          ...(auth === 'key' ? { privateKey: this.#secret } : { password: this.#secret, tryKeyboard: true }),
          readyTimeout: targetLimits.connectMs,
          algorithms: { serverHostKey },
          // It runs before authentication, so a server with another key never sees the password.
          hostVerifier: (key: Buffer) => {
            const fingerprint = `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`
            this.hostKey = fingerprint
            if (hostKey === undefined || hostKey === fingerprint) return true
            // RFC 4253, section 6.6: a key begins with the length and name of its type.
            const type =
              Object.keys(hostKeyAlgorithms).find((name) => key.indexOf(name) === 4) ?? 'unknown type'
            mismatches.push({ type, fingerprint })
            return false
          },
        })
    })
  }

  #close(reason: Error): void {
    this.#closed ??= reason
    for (const reject of this.#pending) reject(this.#closed)
    this.#client?.destroy()
  }
}

/** A folder on an SFTP server. */
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { SftpTarget } from '@holdfast/api/contract/backup-target'
import type { Client, FileEntry, SFTPWrapper } from 'ssh2'
import {
  networkProblems,
  type RemoteFile,
  type RemoteFolder,
  TargetError,
  targetFullText,
  targetLimits,
} from './remote-folder.ts'

/** Status codes of SFTP version 3, which has none for a full disk. */
const statusCodes = { noSuchFile: 2, permissionDenied: 3, failure: 4 } as const
/** Every server accepts writes of this size. The writes of one chunk are pipelined. */
const packetBytes = 32 * 1024

type Done<Result> = (error?: Error | null, result?: Result) => void

export class SftpFolder implements RemoteFolder {
  /** Fingerprint of the key that the server presented. */
  hostKey: string | null = null
  readonly #target: SftpTarget
  readonly #secret: string
  readonly #signal: AbortSignal
  readonly #pending = new Set<(error: Error) => void>()
  readonly #cancel = () => this.#close(new TargetError('The copy was cancelled.'))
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

  /** @param failureText the likely meaning of the generic failure status for this request */
  async #request<Result = void>(
    send: (sftp: SFTPWrapper, done: Done<Result>) => void,
    failureText?: string,
  ): Promise<Result> {
    this.#session ??= this.#connect()
    const sftp = await this.#session
    return await this.#wait<Result>((done) => send(sftp, done), failureText)
  }

  /** Settles also when the connection closes or stalls. */
  async #wait<Result>(start: (done: Done<Result>) => void, failureText?: string): Promise<Result> {
    if (this.#closed !== null) throw this.#closed
    const { promise, resolve, reject } = Promise.withResolvers<Result>()
    const { host, port } = this.#target
    const stalled = () => this.#close(new TargetError(networkProblems.unreachable(host, port)))
    const timer = setTimeout(stalled, targetLimits.idleMs)
    this.#pending.add(reject)
    try {
      start((error, result) =>
        error ? reject(this.#explain(error, failureText)) : resolve(result as Result),
      )
      return await promise
    } finally {
      clearTimeout(timer)
      this.#pending.delete(reject)
    }
  }

  async #connect(): Promise<SFTPWrapper> {
    const client = (await import('./ssh.ts')).createSshClient()
    const { host, port, user, auth, hostKey } = this.#target
    this.#client = client
    return await this.#wait<SFTPWrapper>((done) => {
      client
        .on('ready', () =>
          client.setNoDelay(true).sftp((error, sftp) => done(error, sftp?.on('error', fail))),
        )
        .on('keyboard-interactive', (_name, _text, _language, prompts, answer) =>
          answer(prompts.map(() => this.#secret)),
        )
        .on('close', () => this.#close(new TargetError(`${host} closed the connection.`)))
      const fail = (error: Error) => this.#close(this.#explain(error))
      client.on('error', fail).connect({
        host,
        port,
        username: user,
        ...(auth === 'key' ? { privateKey: this.#secret } : { password: this.#secret, tryKeyboard: true }),
        readyTimeout: targetLimits.connectMs,
        // It runs before authentication, so a server with another key never sees the password.
        hostVerifier: (key: Buffer) => {
          this.hostKey = `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`
          return hostKey === undefined || hostKey === this.hostKey
        },
      })
    })
  }

  #close(reason: Error): void {
    this.#closed ??= reason
    for (const reject of this.#pending) reject(this.#closed)
    this.#client?.destroy()
  }

  #explain(error: Error & { code?: string | number; level?: string }, failureText?: string): TargetError {
    const { host, port, user, folder, auth, hostKey } = this.#target
    const { code, level } = error
    const place = folder === '' ? 'the home folder' : `the folder ${folder}`
    if (hostKey !== undefined && this.hostKey !== null && this.hostKey !== hostKey)
      return new TargetError(
        `The host key of ${host} is ${this.hostKey}, but ${hostKey} is pinned. If the server’s key was replaced, enter the new fingerprint.`,
      )
    if (level === 'client-authentication')
      return new TargetError(
        auth === 'key'
          ? `${host} rejected the SSH key. Add the public key to the authorized keys of ${user}.`
          : `${host} rejected the user name or password.`,
      )
    if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
      return new TargetError(networkProblems.unknownHost(host))
    if (code === 'ECONNREFUSED') return new TargetError(networkProblems.refused(host, port))
    if (level === 'client-timeout' || level === 'client-socket')
      return new TargetError(networkProblems.unreachable(host, port))
    if (code === statusCodes.noSuchFile)
      return new TargetError(`${host} does not have ${place}. Create it first.`)
    if (code === statusCodes.permissionDenied)
      return new TargetError(`The user ${user} lacks permission to write to ${place}.`)
    if (code === statusCodes.failure && failureText !== undefined) return new TargetError(failureText)
    return new TargetError(`SFTP to ${host} failed: ${error.message.slice(0, 200)}.`)
  }
}

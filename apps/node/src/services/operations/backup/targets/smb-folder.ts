/** A folder on an SMB share, through Samba's smbclient(1). Each operation is one process; the password goes through a pipe. */
import { spawn } from 'node:child_process'
import { createHash, type Hash } from 'node:crypto'
import { tmpdir } from 'node:os'
import type { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { SmbTarget } from '@holdfast/api/contract/backup-target'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { readParts } from '../backup-files.ts'
import {
  networkProblems,
  PermissionError,
  type RemoteFile,
  type RemoteFolder,
  TargetError,
  targetFullText,
  targetLimits,
} from './remote-folder.ts'
import { type Content, sha256Of } from './verify-copy.ts'

const maxOutputLength = 1024 * 1024
/** A line of `ls`: name, attributes, size and date. */
const listLine = /^ {2}(\S+) +[A-Za-z]* +(\d+) {2}\w{3} \w{3} /gm
const noMatch = 'NT_STATUS_NO_SUCH_FILE'

interface Transfer {
  content?: AsyncIterable<Buffer>
  /** Receives standard output, which is then the file's content. */
  download?: Hash
}

export class SmbFolder implements RemoteFolder {
  readonly #target: SmbTarget
  readonly #password: string
  readonly #signal: AbortSignal
  /** After a timeout, cleaning up would only wait again. */
  #timeout: TargetError | null = null

  constructor(target: SmbTarget, password: string, signal: AbortSignal) {
    this.#target = target
    this.#password = password
    this.#signal = signal
  }

  async list(prefix: string): Promise<RemoteFile[]> {
    const output = await this.#run(`ls "${prefix}*"`)
    return [...output.matchAll(listLine)].map(([, name = '', bytes]) => ({ name, bytes: Number(bytes) }))
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    await this.#run(`put - "${name}"`, { content })
  }

  async matches(name: string, content: Content): Promise<boolean> {
    const download = createHash('sha256')
    await this.#run(`get "${name}" -`, { download })
    return download.digest('hex') === (await sha256Of(readParts(content)))
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#run(`rename "${from}" "${to}"`)
  }

  async remove(name: string): Promise<void> {
    await this.#run(`del "${name}"`)
  }

  [Symbol.dispose](): void {}

  async #run(command: string, { content, download }: Transfer = {}): Promise<string> {
    if (this.#timeout !== null) throw this.#timeout
    const { host, port, share, folder, user } = this.#target
    const child = spawn(
      'smbclient',
      [
        `//${host}/${share}`,
        `--port=${port}`,
        `--user=${user}`,
        ...(folder === '' ? [] : [`--directory=${folder}`]),
        `--command=${command}`,
        `--timeout=${targetLimits.idleMs / 1000}`,
        ...(download ? ['--stderr'] : []),
        '--configfile=/dev/null',
        '--use-kerberos=off',
        '--name-resolve=host',
        // Samba's own folders are read-only in the hardened unit, and absent from the container.
        ...['lock', 'state', 'cache'].map((kind) => `--option=${kind} directory=${tmpdir()}`),
      ],
      {
        env: { PATH: process.env.PATH, LC_ALL: 'C.UTF-8', PASSWD_FD: '3' },
        stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
        signal: this.#signal,
        killSignal: 'SIGKILL',
      },
    )
    const idle = setTimeout(() => {
      this.#timeout = new TargetError(networkProblems.unreachable(host, port))
      child.kill('SIGKILL')
    }, targetLimits.idleMs)
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (chunk: Buffer) => {
        idle.refresh()
        if (download && stream === child.stdout) download.update(chunk)
        else if (output.length < maxOutputLength) output += chunk.toString()
      })
    const exited = new Promise<number | null>((resolve, reject) =>
      child.on('close', resolve).on('error', reject),
    )
    // smbclient's output explains a broken pipe, and the size check finds a short upload.
    if (child.pid !== undefined) {
      pipeline([`${this.#password}\n`], child.stdio[3] as Writable).catch(() => {})
      pipeline(async function* () {
        for await (const chunk of content ?? []) {
          idle.refresh()
          yield chunk
        }
      }, child.stdin as Writable).catch(() => {})
    }
    try {
      const code = await exited
      // Some commands, such as `del`, fail with exit code 0.
      const status = /NT_STATUS_\w+/.exec(output)?.[0]
      if (status === noMatch || (code === 0 && status === undefined)) return output
      const Failure = status === 'NT_STATUS_ACCESS_DENIED' ? PermissionError : TargetError
      const cause = new Error(output.trim().slice(-200))
      throw this.#timeout ?? new Failure(this.#explain(status, output), { cause })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
      throw new TargetError(
        msg`smbclient is not installed on this node. Install the package smbclient, or use SFTP.`,
      )
    } finally {
      clearTimeout(idle)
    }
  }

  #explain(status: string | undefined, output: string): NodeText {
    const { host, port, share, folder, user } = this.#target
    switch (status?.slice('NT_STATUS_'.length)) {
      case 'LOGON_FAILURE':
        return msg`${host} rejected the user name or password.`
      case 'ACCOUNT_DISABLED':
      case 'ACCOUNT_EXPIRED':
      case 'ACCOUNT_LOCKED_OUT':
        return msg`The account ${user} is disabled, expired or locked on ${host}. Enable it, or change the user name.`
      case 'PASSWORD_EXPIRED':
      case 'PASSWORD_MUST_CHANGE':
        return msg`The password of ${user} has expired. Change it on ${host}, then enter the new password.`
      case 'SHARING_VIOLATION':
      case 'CANNOT_DELETE':
        return msg`A file on the share ${share} is read-only, or open in another program such as a virus scanner.`
      case 'INVALID_NETWORK_RESPONSE':
      case 'CONNECTION_DISCONNECTED':
      case 'CONNECTION_RESET':
        return msg`${host} closed the connection, or does not offer SMB 2 or later on port ${port}. Check the port and the server’s log.`
      case 'BAD_NETWORK_NAME':
        return msg`${host} has no share named ${share}.`
      case 'OBJECT_NAME_NOT_FOUND':
      case 'OBJECT_PATH_NOT_FOUND':
      case 'NOT_A_DIRECTORY':
        if (folder === '') return msg`The share ${share} cannot hold files. Check the share's name.`
        return msg`The folder ${folder} does not exist on the share ${share}. Create it first.`
      case 'ACCESS_DENIED':
      case 'MEDIA_WRITE_PROTECTED':
        return msg`The user ${user} lacks permission to write, rename or delete files on the share ${share}.`
      case 'DISK_FULL':
      case 'QUOTA_EXCEEDED':
        return targetFullText
      case 'CONNECTION_REFUSED':
        return networkProblems.refused(host, port)
      case 'IO_TIMEOUT':
      case 'HOST_UNREACHABLE':
      case 'NETWORK_UNREACHABLE':
        return networkProblems.unreachable(host, port)
      default:
        if (/Connection to .* failed \(Error NT_STATUS_(UNSUCCESSFUL|NOT_FOUND)/.test(output))
          return networkProblems.unknownHost(host)
        return msg`${host} did not complete an SMB request${status ? ` (${status})` : ''}. Check the port, the share, the permissions of ${user} and the server’s log.`
    }
  }
}

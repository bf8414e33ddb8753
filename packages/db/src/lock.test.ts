import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { LockedError, OpenError } from './errors.ts'
import { temporaryFolder } from './folder-fixture.ts'
import { acquireLock } from './lock.ts'

const program = join(import.meta.dirname, 'hold-lock-fixture.ts')

/** Starts a process that takes the lock; resolves with what it says first. */
async function start(
  folder: string,
): Promise<{ child: ChildProcessByStdio<null, Readable, null>; says: string }> {
  const child = spawn(process.execPath, ['--expose-gc', program, folder], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [line] = await once(child.stdout.setEncoding('utf8'), 'data')
  return { child, says: String(line).trim() }
}

async function kill(child: ChildProcessByStdio<null, Readable, null>): Promise<void> {
  const ended = once(child, 'exit')
  child.kill('SIGKILL')
  await ended
}

function refusal(folder: string): LockedError {
  try {
    acquireLock(folder).release()
  } catch (error) {
    if (error instanceof LockedError) return error
    throw error
  }
  throw new Error('the folder was free')
}

describe('acquireLock', () => {
  it('refuses a second process, names the first, and is free after kill -9', async () => {
    using dataFolder = temporaryFolder()
    const { child, says } = await start(dataFolder.path)
    expect(says).toBe('held')
    try {
      const error = refusal(dataFolder.path)
      expect(error.holderPid).toBe(child.pid)
      expect(error.message).toContain(
        `${dataFolder.path} is in use by another Holdfast instance, process ${child.pid} on `,
      )
      expect(error.message).toContain('stop it first')
      expect(error.message).not.toContain('\n')
      const second = await start(dataFolder.path)
      expect(second.says).toContain(`LockedError: ${error.message}`)
    } finally {
      await kill(child)
    }
    const lock = acquireLock(dataFolder.path)
    expect(lock.folder).toBe(dataFolder.path)
    lock.release()
  })

  it('holds within one process too, until it is released', () => {
    using dataFolder = temporaryFolder()
    {
      using _lock = acquireLock(dataFolder.path)
      expect(refusal(dataFolder.path).holderPid).toBe(process.pid)
      expect(refusal(dataFolder.path).holderPid).toBe(process.pid)
    }
    const lock = acquireLock(dataFolder.path)
    lock.release()
    lock.release()
    expect(readdirSync(dataFolder.path)).toEqual(['holdfast.lock'])
  })

  it('decides by the lock and not by the note', () => {
    using dataFolder = temporaryFolder()
    writeFileSync(
      join(dataFolder.path, 'holdfast.pid'),
      JSON.stringify({ pid: process.ppid, since: 'x', host: 'y' }),
    )
    using _lock = acquireLock(dataFolder.path)
    rmSync(join(dataFolder.path, 'holdfast.pid'))
    expect(refusal(dataFolder.path).message).toContain('an unidentified process')
    writeFileSync(join(dataFolder.path, 'holdfast.pid'), '{"pid": "7"}')
    expect(refusal(dataFolder.path).holderPid).toBeNull()
  })

  it('lets exactly one of many that start at once have it', async () => {
    using dataFolder = temporaryFolder()
    const all = await Promise.all(Array.from({ length: 4 }, () => start(dataFolder.path)))
    try {
      expect(all.filter(({ says }) => says === 'held')).toHaveLength(1)
      expect(all.filter(({ says }) => says.startsWith('LockedError'))).toHaveLength(3)
    } finally {
      await Promise.all(all.filter(({ says }) => says === 'held').map(({ child }) => kill(child)))
    }
  })

  it('says that the folder is missing', () => {
    using dataFolder = temporaryFolder()
    const folder = join(dataFolder.path, 'missing')
    expect(() => acquireLock(folder)).toThrow(OpenError)
    expect(() => acquireLock(folder)).toThrow(`${folder} cannot be locked`)
    expect(existsSync(folder)).toBe(false)
  })
})

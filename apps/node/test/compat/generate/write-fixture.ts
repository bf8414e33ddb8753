import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { archiveOf } from '../fixture.ts'
import { Recording } from './recording.ts'

const tarFlags = [
  ...['--create', '--sort=name', '--owner=0', '--group=0', '--numeric-owner'],
  // etcd preallocates its write-ahead log in files of 64 MB.
  ...['--sparse', '--hole-detection=raw'],
  // The ballast is only reserved disk space, which a node creates at its start. Logs contain this machine's paths.
  ...['--exclude=ballast', '--exclude=logs'],
]

/**
 * The main function of a recorder, whose arguments are VERSION, COMMIT and the release's PROGRAM. It ends the process.
 * @param options.suffix follows the version in the archive's name
 * @param scenario returns the manifest
 */
export async function writeFixture(
  { suffix, startMs }: { suffix: string; startMs: number },
  scenario: (recording: Recording) => Promise<object>,
): Promise<never> {
  const [version = '', commit = '', program = ''] = process.argv.slice(2)
  const scratch = mkdtempSync(join(tmpdir(), 'holdfast-fixture-'))
  try {
    const folder = join(scratch, 'fixture')
    mkdirSync(folder, { mode: 0o700 })
    const recording = new Recording({ version, program, folder, scratch, startMs })
    const manifest = { version, commit, ...(await scenario(recording)) }
    writeFileSync(recording.paths.manifest, JSON.stringify(manifest, null, 2))
    const tar = execFileSync('tar', [...tarFlags, ...readdirSync(folder)], {
      cwd: folder,
      maxBuffer: 256 * 1024 ** 2,
    })
    writeFileSync(archiveOf(version + suffix), gzipSync(tar, { level: 9 }))
  } catch (error) {
    console.error(error)
    process.exitCode = 1
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
  // Kills any node that a failed step left running.
  process.exit()
}

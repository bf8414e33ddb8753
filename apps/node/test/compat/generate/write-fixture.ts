import { execFileSync } from 'node:child_process'
import { copyFileSync, globSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { archiveOf } from '../fixture.ts'
import { Recording } from './recording.ts'

const tarFlags = [
  ...['--create', '--sort=name', '--owner=0', '--group=0', '--numeric-owner'],
  '--use-compress-program=gzip -9n',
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
    const recording = new Recording({ program, folder, scratch, startMs })
    const manifest = { version, commit, ...(await scenario(recording)) }
    writeFileSync(recording.paths.manifest, JSON.stringify(manifest, null, 2))
    // tar looks for holes only in files that have some, and a file system may allocate all of a preallocated file.
    for (const file of globSync('*/etcd/**/wal/*', { cwd: folder }))
      execFileSync('fallocate', ['--dig-holes', file], { cwd: folder })
    const archive = join(scratch, 'fixture.tar.gz')
    execFileSync('tar', [...tarFlags, '--file', archive, ...readdirSync(folder)], { cwd: folder })
    copyFileSync(archive, archiveOf(version + suffix))
  } catch (error) {
    console.error(error)
    process.exitCode = 1
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
  // Kills any node that a failed step left running.
  process.exit()
}

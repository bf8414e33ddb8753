import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { type Clamav, debianClamav, takeSignatures } from '../../machine/signatures.ts'
import { CommandError, UsageError } from '../errors.ts'
import { print } from '../output.ts'

export function signaturesCommand(): Command {
  return new Command('signatures')
    .description(
      'Install malware signatures for clamd on this machine, from a folder (for example on a USB stick) or an update bundle. Requires root. Each file is tested first, and clamd uses it immediately.',
    )
    .argument('<source>', 'folder with main.cvd, daily.cvd and bytecode.cvd, or an update bundle file')
    .option('--database <folder>', "clamd's signature database folder", debianClamav.database)
    .option('--clamd <file>', "clamd's configuration file", debianClamav.clamd)
    .option('--release-root <file>', 'vendor certificate, if this installation does not include one')
    .action(take)
}

async function take(source: string, flags: Clamav & { releaseRoot?: string }): Promise<void> {
  const about = statSync(source, { throwIfNoEntry: false })
  if (about === undefined) throw new CommandError(`${source} does not exist.`)
  const unpacked = about.isFile() ? await unpack(source, flags.releaseRoot) : null
  try {
    const { found, taken } = await takeSignatures(unpacked ?? source, flags)
    if (found.length === 0)
      throw new UsageError(`${source} contains no signature files, such as main.cvd or daily.cvd.`)
    if (taken.length === 0) print('clamd already has these signatures or newer ones.')
    else print(`Installed signatures for clamd: ${taken.join(', ')}.`)
  } finally {
    if (unpacked !== null) rmSync(unpacked, { recursive: true })
  }
}

/** @returns a new folder with what the bundle brings */
async function unpack(file: string, releaseRoot?: string): Promise<string> {
  const { readBundle, extractSignatures } = await import('../../machine/bundle/bundle.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const bundle = await readBundle(resolve(file), releaseRoot ?? appliancePaths().releaseRoot)
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-bundle-'))
  await extractSignatures(bundle, folder)
  return folder
}

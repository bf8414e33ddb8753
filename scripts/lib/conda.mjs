// Programs that slow tests need in a newer version than Debian has.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { condaPackages as packages } from './pins.mjs'
import { must, StepError, step } from './run.mjs'

/** Installs them from conda-forge into .tools/conda. */
export async function installCondaPrograms(root) {
  const folder = join(root, '.tools/conda')
  if (['go', 'ntfy'].every((name) => existsSync(join(folder, 'bin', name)))) return
  if (spawnSync('micromamba', ['--version']).status !== 0)
    throw new StepError(
      `These tests need ${packages.join(', ')} from conda-forge. Install micromamba and run this again, or run: conda create -p ${folder} --override-channels -c conda-forge ${packages.join(' ')}`,
    )
  await step(`Installing ${packages.join(', ')}`, () =>
    must(
      'micromamba',
      ['create', '-y', '-q', '-p', folder, '--override-channels', '-c', 'conda-forge', ...packages],
      {
        advice: 'see that micromamba reaches conda-forge, then run this again',
      },
    ),
  )
}

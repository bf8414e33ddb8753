// Programs that slow tests need, and that Debian lacks or has in an older version.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { condaPackages, kubernetesPackages } from './pins.mjs'
import { must, StepError, step } from './run.mjs'

export const installCondaPrograms = (root) =>
  install(join(root, '.tools/conda'), condaPackages, ['go', 'ntfy'])

/** Kubernetes has its own folder, so that CI does not download it. */
export const installKubernetes = (root) =>
  install(join(root, '.tools/kubernetes'), kubernetesPackages, [
    'kube-apiserver',
    'kubelet',
    'kubectl',
    'helm',
    'coredns',
  ])

/** Installs the packages from conda-forge, unless the folder has all the programs. */
async function install(folder, packages, programs) {
  if (programs.every((name) => existsSync(join(folder, 'bin', name)))) return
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

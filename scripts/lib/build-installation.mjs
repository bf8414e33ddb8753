// Builds the sources around this file into the same tree that the Debian package holds, without systemd units.
// node scripts/lib/build-installation.mjs FOLDER; scripts/install.mjs runs it in a temporary copy of the package.
import { stage } from '../../appliance/lib/stage.mjs'
import { fetchedEtcd, installEtcd } from './etcd.mjs'
import { buildAdmin, installPackages, root } from './prepare.mjs'
import { StepError, step } from './run.mjs'

try {
  await installPackages()
  await installEtcd(root, { required: false })
  await buildAdmin()
  // Absent when the machine has its own etcd, or when the download failed: a single node needs none.
  const etcd = fetchedEtcd(root)?.program ?? null
  await step('Bundling the daemon', () =>
    stage({
      to: process.argv[2],
      epochSeconds: Math.floor(Date.now() / 1000),
      etcd,
      units: false,
      strip: false,
    }),
  )
} catch (error) {
  console.error(error instanceof StepError ? error.message : error)
  process.exit(1)
}

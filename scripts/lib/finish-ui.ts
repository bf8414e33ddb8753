// The last part of a build, which a running node does not need at once: the manual and the UI's Brotli copies.
// prepare.mjs runs it under a file lock. An interrupted run continues with the next one.
import { cpSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { isUiFinished, manual, root, runNode, servedManual, whenChanged } from './prepare.mjs'
import { allFinished, StepError, step } from './run.mjs'

/** Outside `out`, which a UI build empties. */
const built = join(root, 'apps/admin/manual/dist')
const compress = (...args: string[]): Promise<unknown> => runNode('scripts/lib/compress-ui.mjs', ...args)

// The previous holder of the lock has done the work.
if (isUiFinished()) process.exit(0)
try {
  await allFinished([
    step('Compressing the admin UI', () => compress('apps/admin/out')),
    whenChanged({
      ...manual,
      title: 'Building the manual',
      work: async () => {
        rmSync(built, { recursive: true, force: true })
        await runNode('apps/admin/manual/build.ts')
        // Every supported browser accepts Brotli, and gzip copies would add 1.6 MB to each package.
        await compress(built, '--fast', '--only', '.br')
      },
    }),
  ])
  // The UI may have been rebuilt meanwhile.
  await compress('apps/admin/out')
  // The manual appears last and atomically: a running node then lists the UI's files again.
  const staged = join(root, 'apps/admin/generated/manual')
  rmSync(staged, { recursive: true, force: true })
  cpSync(built, staged, { recursive: true })
  rmSync(servedManual, { recursive: true, force: true })
  renameSync(staged, servedManual)
} catch (error) {
  if (!(error as { interrupted?: boolean }).interrupted)
    console.error(error instanceof StepError ? error.message : error)
  process.exit(1)
}

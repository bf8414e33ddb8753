import { mkdirSync, statSync } from 'node:fs'
import { appliancePort } from '../local-node.ts'
import type { AppliancePaths } from '../paths.ts'
import { runningSlot } from '../release.ts'
import { runTool } from '../tools.ts'
import { openPort } from '../update/health.ts'
import { Slots } from '../update/rauc.ts'
import { settleUpdate } from '../update/settle-update.ts'
import { UpdateJournal } from '../update/update-state.ts'
import { setUpUnattended } from './unattended.ts'

/** What has to be right before the daemon starts. Runs as root, once per start of the machine. */
export async function prepareMachine(options: {
  paths: AppliancePaths
  credentials: string | null
  say: (line: string) => void
}): Promise<void> {
  const { paths, credentials, say } = options
  mkdirSync(paths.update, { recursive: true, mode: 0o755 })
  const { uid, gid } = statSync(paths.node)
  const owner = { uid, gid }
  const slot = runningSlot(paths)
  const slots = new Slots()
  const journal = new UpdateJournal(paths.update)
  const update = await settleUpdate({
    journal,
    slot,
    nodeFolder: paths.node,
    owner,
    say,
    giveUpNew: () =>
      giveUpNew(slots).catch((error: Error) =>
        say(`Could not disable the new version; will retry once the node is serving: ${error.message}`),
      ),
  })
  const trial = update?.phase === 'trial' && update.slot === slot
  // Clients of a version on trial wait until it proved healthy.
  if (!trial) await openPort(runTool, appliancePort)
  await setUpUnattended({ paths, credentials, run: runTool, owner, say })
}

async function giveUpNew(slots: Slots): Promise<void> {
  // Loaded later: most starts need it only for the health check.
  await runTool('systemctl', ['start', 'boot-efi.mount'])
  await slots.keepRunning()
  await slots.giveUpOther()
}

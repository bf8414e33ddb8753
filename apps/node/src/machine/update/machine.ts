/** Builds the updater for this kind of machine. */
import { existsSync } from 'node:fs'
import { DebianPackage } from '../debian/deb.ts'
import { PackageMachine } from '../debian/package-machine.ts'
import { PackageNode, PackageService } from '../debian/package-node.ts'
import { LocalNode } from '../local-node.ts'
import type { AppliancePaths } from '../paths.ts'
import { installs } from '../release.ts'
import { debianClamav, takeSignatures } from '../signatures.ts'
import { runTool } from '../tools.ts'
import { reboot, Slots } from './rauc.ts'
import { UpdateJournal } from './update-state.ts'
import { nodeService, Updater } from './updater.ts'

export interface Machine {
  paths: AppliancePaths
  journal: UpdateJournal
  updater: Updater
}

/** @param say receives the progress, a line at a time */
export function machine(paths: AppliancePaths, say: (line: string) => void): Machine {
  if (installs(paths) === 'deb') {
    const { updater } = packageMachine(paths, say)
    return { paths, journal: new UpdateJournal(paths.update), updater }
  }
  const journal = new UpdateJournal(paths.update)
  const updater = new Updater({
    paths,
    node: new LocalNode(paths),
    slots: new Slots(),
    journal,
    service: nodeService(runTool),
    reboot,
    say,
  })
  return { paths, journal, updater }
}

export function packageMachine(paths: AppliancePaths, say: (line: string) => void): PackageMachine {
  return new PackageMachine({
    paths,
    node: new PackageNode(paths, runTool),
    service: new PackageService(runTool),
    deb: new DebianPackage(runTool),
    journal: new UpdateJournal(paths.update),
    takeSignatures: existsSync(debianClamav.clamd) ? (folder) => takeSignatures(folder, debianClamav) : null,
    say,
  })
}

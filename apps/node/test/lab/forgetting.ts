/** Faults after which a member has forgotten what it confirmed: its Raft log is gone, or its machine was set back. */
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { Fault } from './fault.ts'
import type { Field } from './field.ts'
import type { LabNode } from './lab-node.ts'

/** Long enough for the others to have heard of what is then forgotten. */
const knownMs = 4000

/** How a member that does not run loses what it had. */
export type Loss = (node: LabNode) => void

export const loseLog: Loss = (node) => rmSync(join(node.dataDir, 'etcd'), { recursive: true })

/** A copy of its folder, as a snapshot of its machine has it, which is put back later. */
export async function snapshotOf(field: Field, node: LabNode): Promise<Loss> {
  const copy = join(node.lab.folder, `${node.host}.snapshot`)
  await node.kill()
  rmSync(copy, { recursive: true, force: true })
  cpSync(node.dataDir, copy, { recursive: true })
  await node.start()
  // Before it votes nobody hears of its log, and then nobody could know what it forgets.
  await field.voting(node)
  await later(knownMs)
  return () => {
    node.wipe()
    cpSync(copy, node.dataDir, { recursive: true })
  }
}

/** While the others go on. */
export async function forgotten(field: Field, node: LabNode, lose: Loss): Promise<Fault> {
  await node.kill()
  lose(node)
  return new Fault(`${node.host} forgot its log`, async () => {
    await node.start()
    await field.voting(node)
  })
}

/** Beside one that is behind, while the only member that has everything is away: the two must elect nobody. */
export async function forgottenBesideOneBehind(field: Field, node: LabNode, lose: Loss): Promise<Fault> {
  const leader = await field.leader()
  // It may have been elected since it was chosen; then another one is all that has everything.
  const away = leader === node ? field.nodes.find((each) => each !== node)! : leader
  const behind = field.nodes.filter((each) => each !== node && each !== away)
  await Promise.all(behind.map((each) => each.kill()))
  await later(knownMs)
  await Promise.all([away.kill(), node.kill()])
  lose(node)
  await Promise.all([node, ...behind].map((each) => each.start()))
  return new Fault(
    `${node.host} forgot its log, beside one that is behind, without ${away.host}`,
    async () => {
      await away.start()
      // The one that was away may be the odd one out, and join again.
      for (const each of field.nodes) await field.voting(each)
    },
  )
}

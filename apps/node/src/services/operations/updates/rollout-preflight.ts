/** What an update of the whole cluster needs of every other member: looked at before it begins, and before each node. */
import { mayPause, type PreflightFinding, type VoterCount } from '../../../machine/update/preflight.ts'
import { compareVersions } from '../../../platform/versions.ts'
import type { MachineState } from './rollout-member.ts'

/** A node may be this many log entries behind and still count as up to date. */
const maxLag = 1_000

/** Another member, as this node hears of it. */
export interface MemberFacts {
  name: string
  /** Whether it was heard of lately. */
  isThere: boolean
  /** Whether it applies the log as it comes, and takes no state from another node. */
  isOnline: boolean
  /** Entries of the log that it lacks. */
  lag: number
  votes: boolean
}

/** A member, and what its machine answered; null: it did not. */
export interface AskedMember extends MemberFacts {
  machine: MachineState | null
}

interface Trouble {
  found: string
  mend: string
}

const wait = 'Wait until it has caught up. Check with: holdfast cluster status.'

/** Why a member cannot take part now; null: it can. */
export function troubleOf({ name, isThere, isOnline, lag, votes }: MemberFacts): Trouble | null {
  if (!isThere)
    return {
      found: `${name} is not available`,
      mend: `Bring ${name} back online, or remove it permanently: holdfast cluster remove ${name}.`,
    }
  if (!isOnline) return { found: `${name} copies its state from another node`, mend: wait }
  if (lag > maxLag) return { found: `${name} has not caught up`, mend: wait }
  if (!votes) return { found: `${name} does not vote yet`, mend: wait }
  return null
}

/**
 * Why the cluster cannot spare one of its nodes now; null: it can.
 * @param allowPause whether nobody may be able to write meanwhile
 */
export function whyNotSpare(
  others: readonly MemberFacts[],
  cluster: VoterCount,
  { name, allowPause }: { name: string; allowPause: boolean },
): string | null {
  for (const other of others) {
    const trouble = troubleOf(other)
    if (trouble !== null) return trouble.found
  }
  const left = Math.max(0, cluster.healthy - 1)
  if (left > cluster.voters / 2 || (allowPause && mayPause(cluster))) return null
  return `without ${name} ${left} of ${cluster.voters} nodes would remain, too few to continue`
}

/** What is found of the other members before an update to `version` begins. */
export function memberFindings(others: readonly AskedMember[], version: string): PreflightFinding[] {
  if (others.length === 0) return []
  const troubles = others.flatMap((other) => troubleOf(other) ?? machineTrouble(other, version) ?? [])
  if (troubles.length > 0)
    return troubles.map(({ found, mend }) => ({ check: 'members', level: 'stop', found: `${found}.`, mend }))
  const names = others.map(({ name }) => name).join(', ')
  return [{ check: 'members', level: 'ok', found: `${names}: available and up to date`, mend: null }]
}

function machineTrouble({ name, machine }: AskedMember, version: string): Trouble | null {
  if (machine === null)
    return {
      found: `${name} is not responding`,
      mend: `Check that this node can reach port 7444/tcp on ${name}: holdfast cluster status.`,
    }
  if (!machine.installs)
    return {
      found: `${name} cannot install bundles`,
      mend: 'Update the nodes of this cluster one at a time, each with the method used to install it.',
    }
  if (compareVersions(machine.version, version) > 0)
    return {
      found: `${name} already runs the newer version ${machine.version}`,
      mend: `Use the bundle for ${machine.version} or later.`,
    }
  return null
}

// `npm run bench -- directory`: time of directory syncs against OpenLDAP, compared with `ldapsearch` reading the same entries.
import { execFileSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import type { LdapSyncChangeKind, LdapSyncPreview, LdapSyncReport } from '@holdfast/api/contract/ldap-sync'
import { type Slapd, startSlapd } from '../apps/node/test/identity/slapd.ts'
import { crewNames } from '../apps/node/test/identity/test-directory.ts'
import { BenchError } from './lib/bench-error.ts'
import { printGoals } from './lib/goals.ts'
import { initHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'

const goals = { people: 2000, seconds: 20 }

const options = parseArgs({
  options: { people: { type: 'string', default: '2000' }, rounds: { type: 'string', default: '3' } },
}).values
const people = Number(options.people)

/** Reads the users and the groups' members over LDAPS, with paging. */
function ldapsearch({ config, bindPassword, caFile }: Slapd): void {
  const { urls, bindDn, userBase, userFilter, groupFilter } = config
  const output = execFileSync(
    'ldapsearch',
    [
      ...['-x', '-LLL', '-H', urls.join(), '-D', bindDn, '-w', bindPassword, '-E', 'pr=500/noprompt'],
      ...['-b', userBase.replace(/^[^,]+,/, ''), `(|${userFilter}${groupFilter})`],
      ...[config.idAttribute, config.nameAttribute, config.displayNameAttribute, config.memberAttribute],
    ],
    // libldap compares the certificate for localhost with the machine's host name, so the check would fail.
    {
      env: { ...process.env, LDAPTLS_CACERT: caFile, LDAPTLS_REQCERT: 'allow' },
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
    },
  )
  if (output.match(/^uid: crew/gm)?.length !== people) throw new BenchError('ldapsearch missed users')
}

/** @returns the seconds of each step, on a new server and a new node */
async function measure(folder: string): Promise<Record<string, number>> {
  await using slapd = await startSlapd({ crew: people })
  await using node = await startHoldfast(initHoldfast(folder))
  const { admin } = node
  const seconds: Record<string, number> = {}
  const timed = async <T>(step: string, work: () => T | Promise<T>): Promise<T> => {
    const startedAt = performance.now()
    const result = await work()
    seconds[step] = (performance.now() - startedAt) / 1000
    return result
  }
  const sync = async (step: string, kind: LdapSyncChangeKind, count: number, confirm?: string) => {
    const { outcome, counts } = await timed(step, () =>
      admin.mutate<LdapSyncReport>('ldapSync.run', { confirm }),
    )
    if (outcome !== 'applied' || counts[kind] !== count)
      throw new BenchError(`${step}: the sync was ${outcome} with ${JSON.stringify(counts)}`)
  }
  const group = await admin.mutate<{ id: string }>('groups.create', { name: 'crew' })
  await admin.mutate('channels.create', { name: 'crew', kind: 'group', groups: [group.id] })
  const members = crewNames(people).map(slapd.userDn)
  await slapd.setGroup('officers', [slapd.groupDn('crew')])
  const config = {
    ...slapd.config,
    userFilter: '(uid=crew*)',
    createAccounts: true,
    mappings: [{ external: slapd.groupDn('officers'), group: group.id }],
  }
  await admin.mutate('ldap.set', { version: 0, config, bindPassword: slapd.bindPassword })

  await timed('ldapsearch', () => ldapsearch(slapd))
  await sync('first sync', 'create', people)
  await sync('no changes', 'update', 0)
  const half = Math.floor(people / 2)
  await slapd.setGroup('crew', members.slice(half))
  await sync('half leave the group', 'update', half)
  await slapd.removeUser(...crewNames(people).slice(half))
  const { hold } = await timed('preview', () => admin.mutate<LdapSyncPreview>('ldapSync.preview', {}))
  await sync('half are suspended', 'suspend', people - half, hold?.confirmation)
  return seconds
}

using workspace = new Workspace()
const machine = describeMachine(workspace.directory('node'))
printMachine(machine)
const rounds: Record<string, number>[] = []
while (rounds.length < Number(options.rounds))
  rounds.push(await measure(workspace.directory(`node-${rounds.length}`)))

const steps = Object.keys(rounds[0] ?? {}).map((step) => {
  const sorted = rounds.map((round) => round[step]!).sort((a, b) => a - b)
  return { step, median: sorted[Math.floor(sorted.length / 2)]!, slowest: sorted.at(-1)! }
})
printTable(`Directory sync of ${integer(people)} people`, steps, [
  { title: 'step', value: ({ step }) => step },
  { title: 'median s', value: ({ median }) => median.toFixed(2) },
  { title: 'slowest s', value: ({ slowest }) => slowest.toFixed(2) },
  { title: 'against ldapsearch', value: ({ median }) => times(median / steps[0]!.median) },
])
const slowest = Math.max(...steps.slice(1).map((step) => step.slowest))
printGoals([
  {
    goal: `every sync of ${integer(goals.people)} people in ≤ ${goals.seconds} s`,
    value: `${slowest.toFixed(1)} s`,
    reached: people === goals.people ? slowest <= goals.seconds : null,
  },
])
writeReport('directory', { machine, people, rounds })

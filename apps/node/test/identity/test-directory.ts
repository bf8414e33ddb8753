/** The users and helpers that the OpenLDAP and Active Directory counterparts share. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Api } from '@holdfast/api/client/api'
import type { LdapConfig, LdapSettings } from '@holdfast/api/contract/ldap'

export interface DirectoryUser {
  name: string
  displayName: string
  password: string
  isDisabled?: boolean
}

/** All 3 are in the group `watch`, which is nested in `officers`. */
export const directoryUsers = {
  kari: { name: 'kari', displayName: 'Kari Nordmann', password: 'Fjord-2026-kari' },
  ase: { name: 'åse', displayName: 'Berg, Åse (vakt)', password: 'Fjørd-2026-åse' },
  olav: { name: 'olav', displayName: 'Olav Gone', password: 'Fjord-2026-olav', isDisabled: true },
} as const satisfies Record<string, DirectoryUser>

/** The members of the group `crew`: crew0000, crew0001, … */
export const crewNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `crew${String(index).padStart(4, '0')}`)

export interface TestDirectory extends AsyncDisposable {
  /** A working configuration over LDAPS, without mappings or a scheduled sync. */
  config: LdapConfig
  bindPassword: string
  startTlsUrl: string
  caFile: string
  groupDn(name: string): string
}

/** Saves the directory in a node. @param api an owner's */
export async function connectDirectory(
  api: Api,
  { config, bindPassword }: Pick<TestDirectory, 'config' | 'bindPassword'>,
  changes: Partial<LdapConfig> = {},
): Promise<LdapSettings> {
  const { version } = await api.ldap.get.query()
  return await api.ldap.set.mutate({ version, config: { ...config, ...changes }, bindPassword })
}

export async function runProgram(program: string, args: readonly string[], input = ''): Promise<void> {
  const child = spawn(program, args)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  child.stdin.on('error', () => {}).end(input)
  const [code] = await once(child, 'close')
  if (code !== 0) throw new Error(`${program} exited with ${code}: ${output.slice(-2000)}`)
}

/** Starts a server, waits until it listens, and returns the function that kills it. */
export async function startServer(
  program: string,
  args: readonly string[],
  address: { host: string; port: number },
): Promise<() => Promise<void>> {
  const child = spawn(program, args, { stdio: ['pipe', 'ignore', 'ignore'] })
  const exited = once(child, 'exit')
  const killAtExit = () => child.kill('SIGKILL')
  process.once('exit', killAtExit)
  await untilListening(child, address)
  return async () => {
    process.off('exit', killAtExit)
    child.kill('SIGKILL')
    await exited
  }
}

async function untilListening(child: ChildProcess, address: { host: string; port: number }): Promise<void> {
  while (child.exitCode === null && child.signalCode === null) {
    const socket = connect(address)
    const isOpen = await once(socket, 'connect').then(Boolean, () => false)
    socket.destroy()
    if (isOpen) return
    await sleep(20)
  }
  throw new Error(`${child.spawnfile} exited with ${child.exitCode ?? child.signalCode}`)
}

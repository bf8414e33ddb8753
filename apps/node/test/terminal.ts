/** The command line of a user who is signed in at a node. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { runCommand } from './command.ts'
import { type TestNode, testPassword } from './harness.ts'

/** A folder that is removed when the test ends. */
export function tempFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

export function caFile(node: TestNode): string {
  const path = join(tempFolder(), 'ca.pem')
  writeFileSync(path, node.ca)
  return path
}

/** Signs in, and returns a function that runs a command. A command that exits with an error rejects. */
export async function terminal(node: TestNode, user: string, ...loginFlags: string[]) {
  const folder = tempFolder()
  const password = join(folder, 'password')
  writeFileSync(password, testPassword, { mode: 0o600 })
  const result = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
  const run = async (...args: string[]): Promise<string> => {
    const { code, out, err } = await result(...args)
    if (code !== 0) throw new Error(err + out)
    return out
  }
  /** The objects that the command prints with `--json`. */
  const json = async (...args: string[]) =>
    (await run(...args, '--json')).split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]))
  const who = ['--user', user, '--password-file', password, ...loginFlags]
  const login = () => run('login', '--url', node.url, '--ca', caFile(node), ...who)
  await login()
  return Object.assign(run, { login, json, result, configHome: folder })
}

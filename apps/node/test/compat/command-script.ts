/** A script of the usual commands, as an operator would have written it for 0.1.0 and extended it later. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import semver from 'semver'
import { eventually, type TestNode, testPassword } from '../harness.ts'
import { type Finished, holdfast } from '../node-process.ts'

export interface Step {
  /** Split at spaces. `$URL` is the node's address, and `$DIR` the script's folder. */
  line: string
  /** The exit code; 0 by default. */
  exit?: number
  /** The first release that has the command. */
  since?: string
  /** The last release for which the line was valid. This version must run it regardless. */
  until?: string
  /** Repeats the command until it prints something. */
  waits?: true
}

const login = 'login --url $URL --ca $DIR/ca.pem --json'
export const importLine = 'person import $DIR/people.csv'
export const keepLine = 'person set-password sigrid --keep --password-file $DIR/new-password --json'

/** Changes that need recent authentication come first, within 5 minutes of the sign-in. */
export const script: Step[] = [
  { line: `${login} --user olga --password-file $DIR/password` },
  { line: 'settings set lockoutAttempts 7 --json' },
  { line: 'person add sigrid --display-name Sigrid --password-file $DIR/password --json' },
  { line: 'person add pump --service --password-file $DIR/password --json' },
  { line: 'person set-password pump --keep --password-file $DIR/new-password --json', until: '0.1.0' },
  { line: keepLine, until: '0.1.0' },
  { line: 'person set-role sigrid auditor --json' },
  { line: 'backup key create --out $DIR/recovery.key --json' },
  { line: 'channel create traffic --kind group --members pump --retention-days 30 --json' },
  { line: 'token create wall --channels traffic --can read --json', since: '0.2.0' },
  { line: 'edge invite pier --json', since: '0.2.0' },
  { line: importLine },
  // The list has the same name and other people now.
  { line: `${importLine} --json`, until: '0.1.0' },
  {
    line: `${login} --user pump --password-file $DIR/new-password --no-device --profile pump`,
    until: '0.1.0',
  },
  { line: 'person list --json' },
  { line: 'person suspend sigrid --json' },
  { line: 'person show olga --json' },
  { line: 'person show nobody --json', exit: 1 },
  { line: 'group create crew --members pump --json' },
  { line: 'group list --json' },
  { line: 'channel add traffic --groups crew --json' },
  { line: 'channel list --json' },
  { line: 'channel show traffic --json' },
  { line: 'send traffic Aurelia --id first --priority high --json' },
  { line: 'send traffic Answer --reply 1 --json' },
  { line: 'send traffic Late --priority never', exit: 2 },
  { line: 'send @pump Hello --json' },
  { line: 'edit traffic 1 Borealis --json' },
  { line: 'delete traffic 2 --json' },
  { line: 'send traffic --file $DIR/ca.pem --json', since: '0.2.0' },
  { line: 'files list traffic --json', since: '0.2.0' },
  { line: 'tail traffic --since 0 --no-follow --json' },
  { line: 'search Borealis --json', waits: true },
  { line: 'who --all --json' },
  { line: 'device list --json' },
  { line: 'settings get --json' },
  { line: 'status --json' },
  { line: 'cluster status --json' },
  { line: 'backup create --json' },
  { line: 'backup list --json' },
  { line: 'audit search --action person. --json' },
  { line: 'audit checkpoint --new --json' },
  { line: 'audit verify --json' },
  { line: 'logout --json' },
  { line: 'status --json', exit: 1 },
]

export const stepsOf = (version: string): Step[] =>
  script.filter(({ since = version, until = version }) => semver.satisfies(version, `${since} - ${until}`))

/** @param program a release's bin/holdfast; this checkout's by default */
export async function runScript(
  steps: Step[],
  node: TestNode,
  program?: string,
): Promise<Map<Step, Finished>> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-script-'))
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text, { mode: 0o600 })
  const options = { env: { XDG_CONFIG_HOME: folder }, ...(program && { program: [program] }) }
  try {
    write('ca.pem', node.ca)
    write('password', testPassword)
    write('new-password', 'another-long-password')
    const results = new Map<Step, Finished>()
    let imports = 0
    for (const step of steps) {
      if (step.line.startsWith(importLine)) write('people.csv', `name,role\nimported-${++imports},member\n`)
      const args = step.line.split(' ').map((word) => word.replace('$URL', node.url).replace('$DIR', folder))
      const result = await eventually(step.line, async () => {
        const finished = await holdfast(args, options)
        return (!step.waits || finished.code !== 0 || finished.stdout !== '') && finished
      })
      results.set(step, result)
    }
    return results
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Runs the README's command-line example against a real node. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { ownerName, startNode, testPassword } from '../harness.ts'
import { repoRoot } from '../source-files.ts'

test("the README's commands work in the order shown", async () => {
  await using node = await startNode()
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-readme-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'password'), testPassword, { mode: 0o600 })
  writeFileSync(join(folder, 'ca.pem'), node.ca)
  /** Options that replace the answers and the Ctrl+C of a user at a terminal. */
  const unattended: Record<string, string[]> = {
    login: ['--password-file', join(folder, 'password'), '--ca', join(folder, 'ca.pem')],
    tail: ['--since', '0', '--no-follow'],
  }
  const lines = readFileSync(join(repoRoot, 'README.md'), 'utf8').match(/(?<=^holdfast ).*/gm) ?? []
  const output: Record<string, string> = {}
  for (const line of lines) {
    const local = line.replace('https://localhost:7443', node.url).replace('ingrid', ownerName)
    const [name = '', ...args] = [...local.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word)
    const { code, out, err } = await runCommand([name, ...args, ...(unattended[name] ?? [])], {
      env: { XDG_CONFIG_HOME: folder },
    })
    expect({ line, code, err }).toMatchObject({ code: 0 })
    output[name] = out
  }
  expect(output.tail).toContain('Aurelia Star abeam the fairway buoy')
})

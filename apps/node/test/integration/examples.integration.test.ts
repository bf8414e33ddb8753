/** The personnel sync in examples/ and the README's commands, against a real node. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { command, runCommand } from '../command.ts'
import { ownerName, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'

const shared = sharedNode()

test('hr-sync.py: people who are new are added, those who left are suspended, and nobody else is touched', async () => {
  const { node } = shared
  const { people } = node.owner.api
  await people.add.mutate({ name: 'hr', role: 'helpdesk', kind: 'service', password: testPassword })
  await people.add.mutate({ name: 'watch', role: 'operator' })
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-hr-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'ca.pem'), node.ca)
  writeFileSync(join(folder, 'hr.password'), testPassword, { mode: 0o600 })
  const env = {
    ...process.env,
    PATH: `${dirname(command)}:${process.env.PATH}`,
    XDG_CONFIG_HOME: folder,
  }
  const sync = (rows: string) => {
    writeFileSync(join(folder, 'people.csv'), rows)
    const args = [join(repoRoot, 'examples/hr-sync.py'), node.url, 'people.csv']
    return promisify(execFile)('/usr/bin/python3', args, { cwd: folder, env })
  }
  const standing = async () =>
    (await people.list.query({})).rows.map(({ name, displayName, status }) => [name, displayName, status])
  const others = [
    ['hr', 'hr', 'active'],
    [node.owner.name, expect.any(String), 'active'],
    ['watch', 'watch', 'active'],
  ]

  await sync('name,displayName\nanna,Anna Berg\nben,"Ben, the younger"\n')
  expect(await standing()).toEqual([
    ['anna', 'Anna Berg', 'active'],
    ['ben', 'Ben, the younger', 'active'],
    ...others,
  ])
  await sync('name,displayName\nben,"Ben, the younger"\n')
  expect(await standing()).toContainEqual(['anna', 'Anna Berg', 'suspended'])
  await expect(sync('name,displayName\n')).rejects.toMatchObject({ stderr: expect.stringContaining('empty') })
  expect(await standing()).toContainEqual(['ben', 'Ben, the younger', 'active'])

  // Names are compared as the node stores them, and a refused name blocks nobody else.
  await sync('Name;Display Name\r\nCMoe;Cara Moe\r\nBen;Ben\r\n')
  await expect(sync('name\tdisplayName\nCMoe\tCara Moe\nbad/name\tX\ndag\tDag\n')).rejects.toMatchObject({
    stderr: expect.stringContaining('not added or suspended: bad/name.'),
  })
  await expect(sync('name,displayName\ndag,"Dag\ncmoe,Cara Moe\n')).rejects.toMatchObject({
    stderr: expect.stringContaining('line 3'),
  })
  expect((await standing()).slice(1, 4)).toEqual([
    ['ben', 'Ben, the younger', 'suspended'],
    ['cmoe', 'Cara Moe', 'active'],
    ['dag', 'Dag', 'active'],
  ])
})

test("the README's commands work in the order shown", async () => {
  const { node } = shared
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

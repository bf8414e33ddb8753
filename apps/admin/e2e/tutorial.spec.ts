/** Runs the commands of the command-line tour in a terminal. setup.spec.ts covers its first step. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { signIn } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { holdfast, owner, startNode } from './node.ts'
import { message } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

const tutorial = readFileSync(join(import.meta.dirname, '../../../docs/operating/tutorial.md'), 'utf8')

/** Runs a block with the variables of the earlier ones, and answers the password prompt. */
async function runInTerminal(folder: string, block = '') {
  const commands = `set -ae; touch variables; . ./variables\n${block}export -p > variables`
  const child = spawn('script', ['-qefc', commands, '/dev/null'], {
    cwd: folder,
    env: { PATH: process.env.PATH, SHELL: '/bin/sh', XDG_CONFIG_HOME: folder, NO_COLOR: '1' },
  })
  let output = ''
  child.stdout.on('data', (chunk) => {
    output += chunk
    if (/password[^\n]*: $/i.test(output)) child.stdin.write(`${owner.password}\r`)
  })
  const [code] = await once(child, 'close')
  expect(code, output).toBe(0)
  return output
}

test("the tour's alarm rings, escalates, and is acknowledged and cleared", async ({ page }, testInfo) => {
  await using node = await startNode()
  const folder = testInfo.outputPath('checkout')
  mkdirSync(folder)
  symlinkSync(dirname(holdfast), join(folder, 'bin'))
  const blocks = [...tutorial.matchAll(/^```sh\n(.*?)^```/gms)].map(([, block = '']) =>
    block.replaceAll('https://localhost:7443', node.url).replaceAll('ingrid', owner.name),
  )
  expect(blocks).toHaveLength(7)
  const [login, approve, prepare, raise, list, acknowledge, clear] = blocks

  const [, device] =
    /This device is awaiting approval \((\w+)\)/.exec(await runInTerminal(folder, login)) ?? []
  expect(await runInTerminal(folder, approve?.replace('ID', `${device}`))).toContain(
    'The session is bound to the key of this device',
  )
  await runInTerminal(folder, prepare)
  await page.addInitScript(countTones)
  await signIn(page.context(), node)
  await page.goto(node.url)
  await page.getByRole('link', { name: 'Messages' }).click()
  await page.getByRole('button', { name: 'supervisors' }).click()

  expect(await runInTerminal(folder, raise)).toMatch(/"seq":2,.*"ok":true/)
  const banner = page.getByRole('alert').filter({ hasText: /to acknowledge/ })
  await expect(banner).toContainText('1 alarm to acknowledge')
  await expect.poll(() => playedTones(page)).toBeGreaterThan(0)
  const copy = message(page, 'Pump 3 is hot')
  await expect(copy).toContainText('Holdfast alarms', { timeout: 60_000 })
  await expect(banner).toContainText(/1 alarm to acknowledge.*Escalated to you/)
  expect(await runInTerminal(folder, list)).toMatch(/^supervisors .*^pumps /ms)

  expect(await runInTerminal(folder, acknowledge)).toContain('taken by')
  await expect(banner).toBeHidden()
  expect(await runInTerminal(folder, clear)).toMatch(
    /There are no active faults.*escalated.*acknowledged.*ended/s,
  )
})

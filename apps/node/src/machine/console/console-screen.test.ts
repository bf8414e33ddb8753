import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { keyUses } from '../boot/key-uses.ts'
import { appliancePaths, renewalRequest } from '../paths.ts'
import { ConsoleScreen } from './console-screen.ts'

let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'holdfast-console-'))
})
afterEach(() => rmSync(root, { recursive: true, force: true }))

const paths = () => appliancePaths(root)

/** Answers each question in turn; a program that is run answers with `output`. @returns what was shown and run */
async function typing(answers: readonly (readonly [RegExp, string])[], output = '', options = {}) {
  const [input, shown] = [new PassThrough(), new PassThrough()]
  const ran: string[][] = []
  let text = ''
  shown.on('data', (chunk: Buffer) => {
    text += chunk.toString()
  })
  const run = async (program: string, args: readonly string[]) => {
    ran.push([program, ...args])
    return output
  }
  const screen = new ConsoleScreen(paths(), input, shown, { run, ...options })
  const running = screen.run()
  let from = 0
  for (const [question, answer] of answers) {
    await expect.poll(() => text.slice(from)).toMatch(question)
    from = text.length
    input.write(`${answer}\n`)
  }
  input.end()
  await running
  return { text, ran }
}

const goesOn = [/Press Enter to continue/, ''] as const

test('key 1 opens the network menu', async () => {
  const { ran } = await typing([
    [/Type a number, then press Enter/, '1'],
    [/Network:/, 't'],
    [/Time servers \[none]/, '10.0.0.2'],
    goesOn,
  ])
  expect(ran).toContainEqual(['systemctl', '--no-block', 'restart', 'systemd-timesyncd.service'])
})

test('the log of all units of the machine is shown, and does not drive the terminal', async () => {
  const log = 'one\nSET-UP-REFUSED \x1b[2Jtwo\n'
  const { text, ran } = await typing(
    [[/Type a number, then press Enter/, '3'], [/Recover:/, '2'], goesOn],
    log,
  )
  expect(ran[0]?.join(' ')).toContain('-u holdfast* ')
  expect(text).toContain('one\r\nSET-UP-REFUSED \\x1b[2Jtwo')
})

test.each(['2', '3', '4', '5'])(
  'an encrypted machine refuses recovery choice %s without its key',
  async (choice) => {
    mkdirSync(paths().encryptedData, { recursive: true })
    const { ran } = await typing([
      [/Type a number, then press Enter/, '3'],
      [/Recover:/, choice],
      [/Disk recovery key/, 'OWNER'],
      [/you typed 0.*Disk recovery key/s, ''],
    ])
    expect(ran).toEqual([])
  },
)

test('a node restarts to rejoin only after the word is typed', async () => {
  mkdirSync(paths().node, { recursive: true })
  const menu = [
    [/Type a number/, '3'],
    [/Recover:/, '5'],
  ] as const
  expect((await typing([...menu, [/Type REJOIN/, 'yes']])).ran).toEqual([])
  expect(existsSync(renewalRequest(paths().node))).toBe(false)
  const { ran } = await typing([...menu, [/Type REJOIN/, 'REJOIN'], goesOn])
  expect(ran).toEqual([['systemctl', '--no-block', 'restart', 'holdfast.service']])
  expect(existsSync(renewalRequest(paths().node))).toBe(true)
})

test('an encrypted machine shows its log before set-up, when nobody has its key', async () => {
  for (const folder of [paths().encryptedData, paths().node]) mkdirSync(folder, { recursive: true })
  writeFileSync(join(paths().node, 'setup-code'), 'FAE4-XX9Z')
  const { ran } = await typing([[/Type a number, then press Enter/, '3'], [/Recover:/, '2'], goesOn])
  expect(ran[0]?.[0]).toBe('journalctl')
})

test('a serial console hides the recovery key, and records its use', async () => {
  for (const folder of [paths().encryptedData, paths().disk, join(root, 'run')])
    mkdirSync(folder, { recursive: true })
  const { ran } = await typing(
    [[/Type a number/, '3'], [/Recover:/, '2'], [/Disk recovery key.*not shown/, '1'.repeat(48)], goesOn],
    '',
    { serialPort: '/dev/ttyS0' },
  )
  expect(ran.map((words) => (words[0] === 'stty' ? words[3] : words[0]))).toEqual([
    '-echo',
    'echo',
    'cryptsetup',
    'journalctl',
  ])
  expect(keyUses(paths())).toMatchObject([{ place: 'console' }])
})

test('an unanswered recovery function returns to the menu', async () => {
  const { text } = await typing(
    [
      [/Type a number/, '3'],
      [/Recover:/, '3'],
      [/Type OWNER.*Type a number/s, '2'],
      [/Restart:/, ''],
    ],
    '',
    { lockAfterMs: 1 },
  )
  expect(text).not.toContain('Failed')
})

test('it says that it switches off', async () => {
  const { text, ran } = await typing([[/Type a number, then press Enter/, '2'], [/Restart:/, '3'], goesOn])
  expect(ran[0]).toContain('poweroff')
  expect(text).toContain('Powering off.')
})

test('the clock is set to what is typed, and to nothing that is no time', async () => {
  mkdirSync(join(root, 'run'))
  const menu = [/Type a number, then press Enter/, '6'] as const
  const { ran } = await typing([
    menu,
    [/Date and time in UTC/, '2026-12-18 17:05'],
    [/Is today Fri, 18 Dec 2026/, 'yes'],
    goesOn,
  ])
  expect(ran).toEqual([
    ['date', '--utc', '--set', `@${Date.UTC(2026, 11, 18, 17, 5) / 1000}.000`],
    ['busybox', 'hwclock', '--systohc', '--utc'],
  ])
  const wrong = await typing([menu, [/Date and time in UTC/, 'noon'], goesOn])
  expect(wrong.text).toContain('Enter the date and time as YYYY-MM-DD HH:MM')
  expect(wrong.ran).toEqual([])
  const typo = await typing([menu, [/Date and time in UTC/, '2062-12-18 17:05'], [/Dec 2062/, ''], goesOn])
  expect(typo.ran).toEqual([])
})

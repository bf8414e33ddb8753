/** Lists of people as spreadsheets save them, imported by the command into a real node; and confirming a person. */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { readPeopleFile } from '@holdfast/api/client/people-file'
import { workbook } from '@holdfast/api/client/people-import/workbook-fixture'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { command, runCommand } from '../../../test/command.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../../../test/harness.ts'

let node: TestNode
let home: string

const file = (name: string) => join(home, name)
const holdfast = (args: string[], input = '') => runCommand(args, { input, env: { XDG_CONFIG_HOME: home } })
const importFile = (path: string, ...more: string[]) => holdfast(['person', 'import', path, ...more])

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'holdfast-import-'))
  writeFileSync(file('password'), testPassword, { mode: 0o600 })
  node = await startNode()
  writeFileSync(file('ca.pem'), node.ca)
  const who = ['--url', node.url, '--user', ownerName, '--password-file', file('password')]
  expect(await holdfast(['login', ...who, '--ca', file('ca.pem'), '--no-device'])).toMatchObject({ code: 0 })
})

afterAll(async () => {
  await node[Symbol.asyncDispose]()
  rmSync(home, { recursive: true, force: true })
})

test('tells the made passwords and the refused lines, and goes on with the file of passwords', async () => {
  const passwords = file('made.csv')
  const list = 'name,displayName,role\ndave,Dave,member\nbad/name,X,member\n'
  const result = await holdfast(['person', 'import', '-', '--json', '--passwords', passwords], list)
  expect(result.code).toBe(1)
  const { added, refused } = JSON.parse(result.out)
  expect({ added, refused }).toMatchObject({
    added: [{ name: 'dave', password: expect.any(String) }],
    refused: [{ line: 3 }],
  })
  expect(readFileSync(passwords, 'utf8')).toContain(`dave,Dave,member,${added[0].password}`)
  expect(await importFile(passwords)).toMatchObject({ code: 0, out: '1 person added.\n' })
})

test('regression: names in an old encoding are shown before anybody is added', async () => {
  writeFileSync(file('excel.csv'), Buffer.from('name;displayName\nrene;René Müller\n', 'latin1'))
  expect(await importFile(file('excel.csv'))).toMatchObject({
    code: 1,
    err: expect.stringContaining('René Müller'),
  })
  await importFile(file('excel.csv'), '--encoding', 'windows-1252')
  const found = await holdfast(['person', 'list', '--text', 'rene', '--json'])
  expect(JSON.parse(found.out)).toMatchObject({ displayName: 'René Müller' })
})

test('regression: the file of passwords has nobody whom the import refused', async () => {
  const passwords = file('crew-passwords.csv')
  expect(await holdfast(['person', 'add', 'greta'])).toMatchObject({ code: 0 })
  writeFileSync(file('crew.csv'), 'name\ngreta\nhanna\n')
  expect(await importFile(file('crew.csv'))).toMatchObject({ code: 1 })
  const sheet = readFileSync(passwords, 'utf8')
  expect(sheet).toContain('hanna')
  expect(sheet).not.toContain('greta')

  // The same list again: the passwords of the first time stay.
  expect(await importFile(file('crew.csv'), '--passwords', passwords)).toMatchObject({
    code: 1,
    err: expect.stringContaining('passwords of a previous import'),
  })
  expect(readFileSync(passwords, 'utf8')).toBe(sheet)
  rmSync(passwords)
  expect(await importFile(file('crew.csv'))).toMatchObject({ out: 'No people were added.\n' })
  expect(existsSync(passwords)).toBe(false)
})

test('the passwords are written to a new file for each import, and printed only to a terminal or on request', async () => {
  writeFileSync(file('new.csv'), 'name\nida\n')
  const piped = await importFile(file('new.csv'))
  const sheet = readFileSync(file('new-passwords.csv'), 'utf8')
  expect(sheet).toMatch(/^name,displayName,role,password,id\r\nida,ida,member,[^,]+,p_/)
  expect(piped).toEqual({
    code: 0,
    out: `1 person added.\n1 password in ${file('new-passwords.csv')}: hand them out, then delete the file.\n`,
    err: '',
  })

  writeFileSync(file('new.csv'), 'name\njon\n')
  // script(1) gives the command a terminal.
  const { stdout } = await promisify(execFile)(
    'script',
    ['-qefc', `'${command}' person import new.csv --bom`, '/dev/null'],
    { cwd: home, env: { ...process.env, XDG_CONFIG_HOME: home } },
  )
  const [, password] = /^jon +(\S+)/m.exec(stdout) ?? []
  expect(readFileSync(file('new-passwords-2.csv'), 'utf8')).toContain(
    `\uFEFFname,displayName,role,password,id\r\njon,jon,member,${password},`,
  )

  writeFileSync(file('bare.csv'), 'name\nkai\n')
  expect((await importFile(file('bare.csv'), '--no-passwords-file')).out).toMatch(/^kai +\S+$/m)
  expect(existsSync(file('bare-passwords.csv'))).toBe(false)
})

test('an interrupted import without a password file prints a list with working passwords', async () => {
  const names = Array.from({ length: 5000 }, (_, n) => `cut-${n}`)
  writeFileSync(file('cut.csv'), ['name', ...names].join('\n'))
  const running = promisify(execFile)(command, ['person', 'import', file('cut.csv'), '--no-passwords-file'], {
    env: { ...process.env, XDG_CONFIG_HOME: home },
  })
  const ended = running.catch((error) => error)
  await eventually(
    'the first person is added',
    async () => (await node.owner.api.people.list.query({ text: 'cut-0' })).total > 0,
  )
  running.child.kill('SIGINT')
  const { code, stdout } = await ended
  expect(code).toBe(130)
  const people = readPeopleFile(stdout).people.map(({ person }) => person)
  expect(people.map(({ name }) => name)).toEqual(names)
  expect(await node.signIn('cut-0', people[0]!.password)).toMatchObject({ sessionId: expect.any(String) })
})

test('a doubt about the login names offers both columns', async () => {
  const { err } = await holdfast(['person', 'import', '-'], 'Name;DisplayName;Login\ndora;Dora D;u4\n')
  expect(err.match(/--column name=#\d/g)).toEqual(['--column name=#1', '--column name=#3'])
})

test('a job whose password file cannot be written adds nobody', async () => {
  // The password file's name exceeds 255 bytes.
  const path = file(`${'x'.repeat(250)}.csv`)
  writeFileSync(path, 'name\nunwritten\n')
  expect(await importFile(path)).toEqual({ code: 1, out: '', err: expect.stringContaining('--passwords') })
  expect((await node.owner.api.people.list.query({ text: 'unwritten' })).total).toBe(0)
})

test('regression: a request that is repeated while the first still runs refuses nobody', async () => {
  const people = readPeopleFile('name\ntwice-a\ntwice-b\ntwice-c').people.map(({ person }) => person)
  const send = () => node.owner.api.people.addMany.mutate({ people })
  expect(await Promise.all([send(), send()])).toEqual([{ refused: [] }, { refused: [] }])
  expect((await node.owner.api.people.list.query({ text: 'twice-' })).total).toBe(3)
  for (const { name, password } of people) await node.signIn(name, password)
})

test('a dry run changes nothing, and refuses the same lines as the import', async () => {
  const [present, erased] = [await node.newPerson(), await node.newPerson()]
  await node.owner.api.people.erase.mutate({ id: erased.id })
  const rows = ['pavel,,', `${present.name},,`, `${erased.name},,`, 'раvel,,', 'weak,short,', 'gone,,no']
  writeFileSync(file('dry.csv'), ['Username,Password,Status', ...rows].join('\n'))
  const dry = await importFile(file('dry.csv'), '--dry-run', '--json')
  const lines = [3, 4, 5, 6].map((line) => ({ line }))
  const expected = { added: [{ name: 'pavel' }], refused: lines, skipped: [{ line: 7 }] }
  expect([dry.code, JSON.parse(dry.out)]).toMatchObject([1, { ...expected, dryRun: true, passwords: null }])
  expect(existsSync(file('dry-passwords.csv'))).toBe(false)
  expect((await node.owner.api.people.list.query({ text: 'pavel' })).total).toBe(0)
  expect(JSON.parse((await importFile(file('dry.csv'), '--json')).out)).toMatchObject(expected)
})

test("beside Holdfast's own titles, a disabled person is skipped, and an unused password column is named", async () => {
  const list = 'name,displayName,Passwort,Enabled\nkari,Kari Lund,,True\nleif,Leif Tveit,,False\n'
  const { code, out, err } = await holdfast(['person', 'import', '-', '--json', '--no-passwords-file'], list)
  expect([code, JSON.parse(out)]).toMatchObject([0, { added: [{ name: 'kari' }], skipped: [{ line: 3 }] }])
  expect(err).toContain('--column password=#3')
})

test('a workbook without login names adds nobody until their source is chosen', async () => {
  const rows = [['Personal'], [], ['Name', 'Vorname', 'E-Mail'], ['Böhm', 'Xenia', 'x.boehm@site.example']]
  writeFileSync(file('staff.xlsx'), workbook({ Personal: rows }))
  expect(await importFile(file('staff.xlsx'))).toMatchObject({
    code: 1,
    out: 'No people were added.\n',
    err: expect.stringMatching(/line 4: .*"Böhm".*--column name=#3/s),
  })
  expect(await importFile(file('staff.xlsx'), '--column', 'name=E-Mail')).toMatchObject({ code: 0 })
  const { rows: found } = await node.owner.api.people.list.query({ text: 'boehm' })
  expect(found).toMatchObject([{ name: 'x.boehm', displayName: 'Xenia Böhm' }])
})

test('a file above the size limit is refused', async () => {
  writeFileSync(file('huge.csv'), 'name\n')
  truncateSync(file('huge.csv'), 4 * 1024 ** 3)
  expect(await importFile(file('huge.csv'))).toMatchObject({ code: 1, err: expect.stringContaining('16 MB') })
})

test('set-password --keep works for a service, and is refused for a person with the reason', async () => {
  writeFileSync(file('given'), `${testPassword} given`, { mode: 0o600 })
  const keep = (name: string) =>
    holdfast(['person', 'set-password', name, '--keep', '--json', '--password-file', file('given')])
  await holdfast(['person', 'add', 'pump', '--service'])
  expect(JSON.parse((await keep('pump')).out)).toMatchObject({ mustChange: false })
  const { name } = await node.newPerson()
  expect(await keep(name)).toMatchObject({
    code: 1,
    err: expect.stringContaining('Only a service account can keep it'),
  })
  await node.signIn(name, testPassword)
})

test('regression: a long import tells how far it is, also where nobody sees a terminal', async () => {
  const list = ['name', ...Array.from({ length: 30 }, (_, index) => `mate${index}`)].join('\n')
  const { out, err } = await holdfast(['person', 'import', '-', '--passwords', file('mates.csv')], list)
  expect(out).toMatch(/^30 people added\.$/m)
  expect(err).toMatch(/^holdfast: 25 of 30\nholdfast: 30 of 30$/m)
})

test('older messages are opened only when it is said that the person chose the password', async () => {
  const [helpdesk, { id, name }] = [await node.newPerson({ role: 'helpdesk' }), await node.newPerson()]
  const given = `${testPassword} given`
  await helpdesk.api.people.setPassword.mutate({ id, password: given })
  const confirm = (...more: string[]) => holdfast(['person', 'confirm', name, ...more])
  // Regression: it asked about a password that the person had not chosen yet.
  expect(await confirm()).toMatchObject({
    code: 1,
    err: expect.stringContaining('choose a new password first'),
  })
  const entered = await node.signIn(name, given)
  await entered.api.auth.changePassword.mutate({ current: given, next: `${testPassword} chosen` })
  expect(await confirm()).toMatchObject({ code: 1, err: expect.stringContaining('Use --yes') })
  expect((await holdfast(['person', 'show', name])).out).toMatch(/^Older messages: +locked since /m)
  expect(JSON.parse((await confirm('--yes', '--json')).out)).toMatchObject({ pastClosedAt: null })
})

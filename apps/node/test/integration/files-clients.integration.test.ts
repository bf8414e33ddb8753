/** Transfers by the command and by pages of other origins. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { command, runCommand } from '../command.ts'
import { ask } from '../file-client.ts'
import { eventually, testPassword } from '../harness.ts'
import { changeSettings, sharedFacility } from '../shared-facility.ts'
import { folder } from './backup-steps.ts'

const shared = sharedFacility()

test('a page of an allowed origin may read and send the headers that resume an upload', async () => {
  const { node } = shared
  const origin = 'https://wall.internal'
  await changeSettings(node, { allowedOrigins: origin })
  const answer = await ask(node, node.owner, '/files/uploads', { method: 'OPTIONS', headers: { origin } })
  expect(answer?.headers['access-control-allow-headers']?.split(',')).toContain('upload-checksum')
  expect(answer?.headers['access-control-expose-headers']?.split(',')).toEqual(
    expect.arrayContaining(['upload-length', 'upload-expires', 'tus-resumable']),
  )
})

test('regression: the command copes with unusual names, metadata and a file that shrinks', async () => {
  const { node } = shared
  const person = await node.newPerson()
  const home = folder()
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const file = (name: string, content: string) => {
    const path = Buffer.from(join(home, name), 'latin1')
    writeFileSync(path, content, { mode: 0o600 })
    return path.toString()
  }
  const access = ['--password-file', file('password', testPassword), '--ca', file('ca.pem', node.ca)]
  expect(await holdfast('login', '--url', node.url, '--user', person.name, ...access)).toMatchObject({
    code: 0,
  })
  const channel = await node.newChannel([person])
  const image = 'GIF89a\0\0\0\0\0\0\0;'
  const paths = [file('Prüfung.txt', 'passed'), file('.env', 'A=1'), file('pump.jpg', `${image} 58N 8E`)]
  expect(await holdfast('send', channel, '--file', ...paths)).toMatchObject({ code: 0 })
  const { files } = await node.owner.api.files.list.query({ channel })
  expect(files.map(({ name }) => name)).toEqual(['Prüfung.txt', '.env', 'pump.jpg'])
  const out = join(home, '水'.repeat(85))
  expect(await holdfast('files', 'get', files[0]?.id ?? '', '--out', out)).toMatchObject({ code: 0 })
  expect(readFileSync(out, 'utf8')).toBe('passed')
  expect(await holdfast('files', 'get', files[2].id, '--out', '-')).toMatchObject({ out: image })

  // A TIFF cannot be cleaned. It is sent only on request, and does not hold back an alarm.
  const scans = await node.newChannel([person])
  const scan = file('scan.txt', 'II*\0 58N 8E')
  const refusal = { code: 1, err: expect.stringContaining('add --keep-metadata') }
  expect(await holdfast('send', scans, '--file', paths[2], scan)).toMatchObject(refusal)
  expect(await holdfast('send', scans, 'Leak', '--require-ack', '1h', '--file', scan)).toMatchObject({
    ...refusal,
    out: '1\n',
  })
  const answering = async (answer: string) => {
    // script(1) gives the command a terminal.
    const child = spawn('script', ['-qefc', `${command} send ${scans} --file ${scan}`, '/dev/null'], {
      env: { ...process.env, XDG_CONFIG_HOME: home },
    })
    child.stdout.on('data', (text) => text.includes('[y/N]') && child.stdin.write(`${answer}\r`))
    return (await once(child, 'close'))[0]
  }
  expect([await answering(''), await answering('y')]).toEqual([1, 0])
  expect(await holdfast('send', scans, '--keep-metadata', '--file', paths[2])).toMatchObject({ code: 0 })
  expect((await node.owner.api.files.list.query({ channel: scans })).files).toMatchObject([
    { name: 'pump.jpg', size: image.length + 7 },
    { name: 'scan.txt' },
  ])

  const log = file('pump.log', '')
  truncateSync(log, 200_000_000)
  const others = readdirSync(join(node.dataDir, 'uploads'))
  const uploads = () => readdirSync(join(node.dataDir, 'uploads')).filter((name) => !others.includes(name))
  let isOver = false
  const sending = holdfast('send', channel, '--file', log).finally(() => {
    isOver = true
  })
  while (!isOver && uploads().length === 0) await turn()
  truncateSync(log, 0)
  expect(await sending).toMatchObject({ code: 1, err: expect.stringContaining('pump.log changed') })
  await eventually('the upload is removed', async () => uploads().length === 0)

  // An alarm is sent although its upload fails, and repeating the command adds the file once.
  truncateSync(log, 200_000_000)
  const alarm = (id: string) =>
    holdfast('send', channel, 'Leak', '--require-ack', '1h', '--id', id, '--file', log)
  isOver = false
  const failing = alarm('leak').finally(() => {
    isOver = true
  })
  while (!isOver && uploads().length === 0) await turn()
  truncateSync(log, 0)
  expect(await failing).toMatchObject({ code: 1, out: '2\n', err: expect.stringContaining('--id leak') })
  for (let i = 0; i < 2; i++) expect(await alarm('leak')).toMatchObject({ code: 0, out: '2\n' })
  const { entries } = await node.owner.api.messages.page.query({ channel, after: 1 })
  expect(entries).toMatchObject([
    { body: 'Leak\n\n1 file follows: pump.log', priority: 'urgent' },
    { target: 2, files: [{ name: 'pump.log' }] },
  ])

  for (const seconds of ['0', '90'])
    await holdfast(
      'send',
      channel,
      'Fire',
      '--priority',
      'urgent',
      '--files-wait',
      seconds,
      '--file',
      paths[1],
    )
  expect((await node.owner.api.messages.page.query({ channel, after: 3 })).entries).toMatchObject([
    { body: 'Fire\n\n1 file follows: .env' },
    { target: 4, files: [{ name: '.env' }] },
    { body: 'Fire', files: [{ name: '.env' }] },
  ])
})

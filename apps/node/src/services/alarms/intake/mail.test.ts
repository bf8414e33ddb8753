import { once } from 'node:events'
import { type AddressInfo, connect } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ErrorBoundary } from '../../../platform/error-boundary.ts'
import { alarmOfMail } from './mail-content.ts'
import { DeviceSmtpServer } from './smtp-dialect.ts'

const read = (mail: string) => alarmOfMail(Buffer.from(mail, 'latin1'), 'ups2')
const multipart = (kind: string, ...parts: string[]) =>
  `Subject: NAS\nContent-Type: multipart/${kind}; boundary=b\n\n${parts.map((part) => `--b\n${part}\n`).join('')}--b--\n`
const image = (base64: string) =>
  `Content-Type: image/jpeg; name="gate.jpg"\nContent-Transfer-Encoding: base64\n\n${base64}`

const boundaryOf = () => new ErrorBoundary({ error: () => expect.unreachable() }, { transport: 'smtp' })

test.each([
  [
    'a blank plain part',
    multipart('alternative', '\n \n', 'Content-Type: text/html\n\n<p>Volume 1 is degraded</p>'),
    'NAS: Volume 1 is degraded',
  ],
  [
    'a plain part that only refers to the HTML part',
    multipart('alternative', '\nUse an HTML viewer.', 'Content-Type: text/html\n\n<p>Disk 3 FAILED</p>'),
    'NAS: Disk 3 FAILED',
  ],
  ['only an HTML part', 'Content-Type: text/html\n\nO2 <19.5%, CO >30 ppm', 'O2 <19.5%, CO >30 ppm'],
  [
    'an HTML part and a plain footer',
    multipart('mixed', 'Content-Type: text/html\n\nO2 <19.5%, CO >30 ppm', '\nSent by gas-2'),
    'NAS: O2 <19.5%, CO >30 ppm\nSent by gas-2',
  ],
  [
    'text behind an attachment',
    multipart('mixed', image(`${'a'.repeat(76)}\n`.repeat(6000)), '\nfirst\nsecond'),
    'NAS: first\nsecond',
  ],
  ['only an attachment', `From: cam@site\n${image('/9j/2Q==')}`, 'Mail from cam@site: gate.jpg'],
  ['no content', 'Date: today\n\n', 'Mail from ups2: (empty)'],
  ['no headers', 'Alarm: pump 3\nis hot\n', 'Alarm: pump 3\nis hot'],
  ['no empty line', 'Subject: Pump\nTemperature: 85\n', 'Pump: Temperature: 85'],
  [
    'a raw subject',
    'Subject: \xc4\xe0\n \xc4\xe0\nContent-Type: text/plain; charset=windows-1251\n\n\xc4\xe0',
    'Да Да: Да',
  ],
  ['an encoded subject', 'Subject: =?latin1?q?T=FCr?= 2\n\nT\xc3\xbcr', 'Tür 2: Tür'],
  ['a charset in its HTML', 'Content-Type: text/html\n\n<meta charset="koi8-r">\xe4\xc1', 'Да'],
  [
    'a short report that mentions HTML',
    multipart(
      'alternative',
      '\nService: File index.html\nEvent: OK -> CRIT',
      'Content-Type: text/html\n\n<p>CRIT</p>',
    ),
    'NAS: Service: File index.html\nEvent: OK -> CRIT',
  ],
  ['UTF-8 declared as ASCII', 'Content-Type: text/plain; charset=us-ascii\n\nT\xc3\xbcr', 'Tür'],
])('the text of a mail with %s', async (_, mail, text) => {
  expect((await read(mail)).text).toBe(text)
})

test('attachments keep their bytes, and a mail whose parts are not found is attached whole', async () => {
  expect((await read(image('/9j/2Q=='))).files).toEqual([
    { name: 'gate.jpg', type: 'image/jpeg', content: new Uint8Array([0xff, 0xd8, 0xff, 0xd9]) },
  ])
  const { files } = await read(multipart('mixed', '\ntext').replace('boundary=b', 'boundary=other'))
  expect(files).toMatchObject([{ name: 'original.eml' }])
})

test('the icons of an HTML part are no attachments, but an embedded camera image is', async () => {
  const inline = (name: string, type: string) =>
    `Content-Type: image/${type}; name="${name}"\nContent-ID: <${name}>\nContent-Disposition: inline\n\nx`
  const parts = ['Content-Type: text/html\n\nCRIT', inline('logo.png', 'png'), inline('gate.jpg', 'jpeg')]
  expect((await read(multipart('related', ...parts))).files).toMatchObject([{ name: 'gate.jpg' }])
})

test('HTML beyond the limit is marked and attached', async () => {
  const html = `Fire<img src="${'a'.repeat(300_000)}">in hall 2`
  const { text, files } = await read(`Content-Type: text/html\n\n${html}`)
  expect(text).toBe('Fire\n[truncated]')
  expect(files).toMatchObject([{ name: 'full-text.html' }])
})

test.each([
  ['Priority: urgent', 'high'],
  ['X-MSMail-Priority: High', 'high'],
  ['X-Priority: 2 (High)', 'high'],
  ['Importance: High', 'high'],
  ['Priority: non-urgent', 'normal'],
])('%s is %s', async (header, priority) => {
  expect((await read(`${header}\n\ntext`)).priority).toBe(priority)
})

test.each([
  [['HELO', 'MAIL FROM:<ups2>', 'RCPT TO:<alarms>'], 'ups2 alarms'],
  [['HELO Main UPS', 'MAIL FROM:ups@site SIZE=10', 'RCPT TO: alarms@site'], 'ups@site alarms@site'],
  [['mail from: Main UPS <ups@UPS_2> BODY=BINARYMIME', 'rcpt to:<>'], 'ups@UPS_2 @'],
  [['EHLO', 'AUTH LOGIN', '', '', 'MAIL FROM <>', 'RCPT TO <a b>'], ' a b'],
  [['AUTH LOGIN dQ==', 'cA==', 'AUTH PLAIN', 'x', 'AUTH NTLM x', 'MAIL FROM:a', 'RCPT TO:b'], 'a b'],
])('the envelope %j is accepted, even before the greeting', async (commands, expected) => {
  const seen: string[] = []
  const server = new DeviceSmtpServer(
    {
      ...{ disabledCommands: ['STARTTLS'], disableReverseLookup: true },
      onRcptTo: ({ address }, { envelope: { mailFrom } }, done) => {
        seen.push(`${mailFrom ? mailFrom.address : null} ${address}`)
        done()
      },
    },
    (address, code) => seen.push(`${address} ${code}`),
    boundaryOf,
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = connect((server.server.address() as AddressInfo).port, '127.0.0.1')
  socket.write([...commands, 'NONSENSE', 'QUIT', ''].join('\r\n'))
  await readText(socket)
  await new Promise<void>((resolve) => server.close(resolve))
  expect(seen).toEqual([expected, '127.0.0.1 500'])
})

test.each([
  [['hot\n.\nQUIT\n'], 'hot'],
  [['hot\r\n.\nQUIT\n'], 'hot'],
  [['hot\n', '.', '\r', '\n', 'QUIT\n'], 'hot'],
  [['hot\n..5 bar\n.\n', 'QUIT\n'], 'hot\r\n.5 bar'],
  [['hot\n.', '.', '.', '5 bar\n.\n', 'QUIT\n'], 'hot\r\n..5 bar'],
  [['hot\n.\nstop it\r\n.\r\nQUIT\r\n'], 'hot\n.\nstop it'],
])('the mail %j with bare line feeds is accepted whole', async (chunks, expected) => {
  const mails: string[] = []
  const server = new DeviceSmtpServer(
    {
      ...{ disabledCommands: ['STARTTLS'], disableReverseLookup: true },
      onData: async (stream, _, done) => {
        mails.push((await readText(stream)).trim())
        done()
      },
    },
    () => {},
    boundaryOf,
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = connect((server.server.address() as AddressInfo).port, '127.0.0.1').setNoDelay()
  await once(socket, 'readable')
  for (const chunk of ['MAIL FROM:a\nRCPT TO:b\nDATA\n', ...chunks]) await sleep(5, socket.write(chunk))
  expect(await readText(socket)).toMatch(/\n354 .*\r\n250 /)
  await new Promise<void>((resolve) => server.close(resolve))
  expect(mails).toEqual([expected])
})

test('a command that begins before the greeting and ends after it is accepted', async () => {
  const server = new DeviceSmtpServer(
    { disabledCommands: ['STARTTLS'], disableReverseLookup: true },
    () => {},
    boundaryOf,
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = connect((server.server.address() as AddressInfo).port, '127.0.0.1')
  socket.write('HELO ups')
  await once(socket, 'readable')
  socket.write('\r\nQUIT\r\n')
  expect((await readText(socket)).match(/^\d+/gm)).toEqual(['220', '250', '221'])
  await new Promise<void>((resolve) => server.close(resolve))
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { redactField, redactText } from './redact-text.ts'

/** The parts between « and » are credentials. */
test.each([
  'Camera offline\npassword: «hunter2»\nzone: 3',
  'Camera offline: Password: «correct horse battery»\r\nZone: 3',
  'Admin password: «letmein»',
  'auth failed password "«two words 7»" for admin',
  'Password for admin: «letmein»',
  'Kennwort (Admin)   : «geheim»',
  'Mot de passe : «bonjour»',
  'API key: «abc»',
  'PIN: «47 11»',
  'Door 3, PIN code: «4711», zone: 2',
  'pass: «letmein»',
  'login user: bob password: «hunter2» FIRE in zone 3',
  'The camera at gate 2 uses the password: «letmein»',
  'Wrong password: «hunter2» at door 3',
  'user=bob password=«hunter2» FIRE in zone 3',
  'user=bob;pwd=«a&b»;zone=3',
  'SMTP_PASSWORD = «two words»',
  'run --password=«hunter2» failed',
  'Door (user=bob, password=«hunter2»)',
  'Door [login@1 password="«a \\" b»" zone="3"]',
  'got {"password": "«hunter2»", "zone": 3}',
  'Authorization: «Basic dTpw»',
  '<cam><ns:Password type="a">«hunter2»</ns:Password><zone>3</zone></cam>',
  '<pwd>«<![CDATA[a<b]]>»</pwd>',
  '<p name="password">«x»</p><p name="pin" value="«4711»"/><c secret="«x»"/>',
  'No video from rtsp://admin:«p@ss»@10.0.1.7/live?token=«abc»&ch=1 since 10:00',
  'https://token:«abc»@nas/share',
  'Wrong password: door 3',
  'Wrong password: 3 attempts at door 3',
  'Falsches Passwort: Tür 3',
  'Passwortfehler: Tür 3',
  'Password expired: user bob',
  'Password: rejected at door 3',
  'Token: expired',
  'Failed password for root: 3 times',
  'Self-test pass: complete',
  'pass: none left',
  'pin=4711 was entered at gate 2',
  'Shear pin: broken',
  'Bypass: open, code: 4711, key: pump-3, pin: 17',
  'Password:\nFIRE in zone 3',
  '<pin>17</pin><bypass>open</bypass>',
])('%j', (marked) => {
  const expected = marked.replaceAll(/«.*?»/g, '[redacted]')
  expect(redactText(marked.replaceAll(/[«»]/g, ''))).toBe(expected)
  expect(redactText(expected)).toBe(expected)
})

test('a field is judged like its line', () => {
  expect(redactField(['Password', 'two words'])).toEqual(['Password', '[redacted]'])
  expect(redactField(['Wrong password', 'door 3'])).toEqual(['Wrong password', 'door 3'])
  expect(redactField(['pwd=a1 Zone', '3'])).toEqual(['pwd=[redacted] Zone', '3'])
})

test('a password with a digit never survives its line, and the other lines stay whole', async () => {
  const password = fc.stringMatching(/^[a-zA-Z]{0,8}\d[\w!$%+*]{5,12}$/)
  const form = fc.constantFrom('password: ', 'Passwort=', 'db_pwd = ', 'Wrong password: ', 'secret:')
  await fc.assert(
    fc.property(form, password, (name, value) => {
      expect(redactText(`Fire\n${name}${value}\nZone: 3`)).toBe(`Fire\n${name}[redacted]\nZone: 3`)
    }),
  )
})

test.each([
  'pwd',
  'pwd=',
  'pass: ',
  'pwd: no ',
  'pwd="',
  "pin='",
  '<pwd>',
  '<a ',
  '<pwd><![CDATA[',
  ' ',
  '://',
  ')',
])('a long run of %j does not hang the redaction', (unit) =>
  expect(redactText(`Fire\npwd=${unit.repeat(100_000)}`)).toMatch(/^Fire\n/),
)

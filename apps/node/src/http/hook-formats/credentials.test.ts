import { expect, test } from 'vitest'
import { hookMessage } from './message.ts'

const form = 'application/x-www-form-urlencoded'
const json = 'application/json'

async function textOf(body: string, contentType?: string, isGotify = false) {
  const request = { channel: 'alarms', query: new URLSearchParams(), bytes: Buffer.from(body) }
  return (await hookMessage({ ...request, contentType, isGotify })).post.text
}

const part = (name: string, value: string, more = '') =>
  `--b\r\nContent-Disposition: form-data; name="${name}"${more}\r\n\r\n${value}\r\n`

/** The posted texts of every kind of request that shows a field. */
function postedTexts(name: string, value: string): Promise<string[]> {
  const pair = `${encodeURIComponent(name)}=${value}`
  const object = JSON.stringify({ note: 'Fire', [name]: value })
  const parts = part('text', 'Fire') + part(name, value)
  const multipart = 'multipart/form-data; boundary=b'
  const longWhenRendered = { note: 'Fire', [name]: value, ['k'.repeat(200)]: Array(500).fill({ v: 1 }) }
  return Promise.all([
    textOf(`text=Fire&${pair}`, form),
    textOf(`text=Fire&${pair}&${pair}`, form),
    textOf(`${pair}&message=Fire`, form),
    textOf(`${pair}&text=Fire in hall 2`, form),
    textOf(`text=Fire&${pair}`),
    textOf(`payload={"text":"Fire"}&${pair}`, form),
    textOf(`text=a&data=${encodeURIComponent(object)}`, form),
    textOf(`data=${encodeURIComponent(object)}`, form),
    textOf(`message=Fire&${pair}`, form, true),
    textOf(`${parts}--b--\r\n`, multipart),
    textOf(parts.replaceAll('\r', ''), multipart),
    textOf(`${part('text', 'Fire')}${part(name, value, '; filename="blob"')}--b--\r\n`, multipart),
    textOf(object, form),
    textOf(object, json),
    textOf(object.slice(0, -1), 'text/json'),
    textOf(JSON.stringify({ text: 'Fire', [name]: value }), 'text/json'),
    textOf(JSON.stringify({ message: 'Fire', extras: { [name]: value } }), json, true),
    textOf(JSON.stringify({ message: 'Fire', rows: [{ [name]: [Number(value)] }] }), json),
    textOf(JSON.stringify({ message: 'Fire', [name]: { value } }), json),
    textOf(JSON.stringify({ message: 'Fire', fields: [{ name, value }] }), json),
    textOf(JSON.stringify({ note: 'Fire', params: [{ key: name, value }] }), form),
    textOf(JSON.stringify({ message: 'Fire', url: `https://sms.internal/send?${pair}&to=1` }), json),
    textOf(JSON.stringify({ message: 'Fire', query: `to=1&${pair}` }), json),
    textOf(JSON.stringify(longWhenRendered), 'text/json'),
  ])
}

test.each([
  ...[
    'pass',
    'PASS',
    'pass2',
    'pwd',
    'pw',
    'psw',
    'passwd',
    'Passwort',
    'kennwort',
    'passphrase',
    'passcode',
  ],
  ...['pin', 'PIN_code', 'PINcode', 'userPin', 'userpin', 'pinNumber', 'sim-pin', 'lobby_pin', 'input_pin'],
  ...['api_password', 'smspassword', 'password_confirm', 'standby_password', 'intercom_pass', 'ftppass'],
  ...['auth', 'auth[pass]', 'auth.pw', 'secret', 'secret_key', 'token', 'X-Api-Key', 'credentials'],
  ...['passw', 'pass_admin', 'pin_entered', 'password_temp'],
])('the value of the field %s reaches no channel', async (name) => {
  const texts = await postedTexts(name, '4711')
  expect(texts.filter((text) => text.includes('4711'))).toEqual([])
  expect(texts.filter((text) => !text.includes('Fire') || !text.includes('[redacted]'))).toEqual([])
})

test.each([
  ...['bypass', 'by_pass', 'bypass_warning', 'BypassCode', 'compass', 'gyrocompass', 'passenger', 'passage'],
  ...['lowPass', 'Engpass', 'ping', 'spindle', 'spin', 'pinion', 'Atropin', 'pwm', 'power', 'secretary'],
  ...['author', 'auth_server', 'key', 'code', 'signature', 'pass_rate', 'pin_state', 'password_expires'],
  ...['pin_load', 'first_pass_yield'],
])('the value of the field %s stays whole', async (name) => {
  const texts = await postedTexts(name, '4711')
  expect(texts.filter((text) => !text.includes('4711') || text.includes('[redacted]'))).toEqual([])
})

test.each([
  ['text=Hi&user=svc&pass=hunter2&pin=4711', form, 'Hi\nuser: svc\npass: [redacted]\npin: [redacted]'],
  [
    'text=Hi&pin=17&pin=GPIO4&pass=no&password=17',
    form,
    'Hi\npin: GPIO4\npass: no\npassword: [redacted]\npin: 17',
  ],
  [
    'text=Hi&amp;pass=hunter2&zone=1&login:pw=hunter2',
    form,
    'Hi&amp;pass=[redacted]\nzone: 1&login:pw=[redacted]',
  ],
  ['pass=two words&more&msg=L1+L2 at 5%', form, 'pass=[redacted]&msg=L1+L2 at 5%'],
  ['{"at":"ftp://svc:hun@ter@nas/a@b"}', json, 'at: ftp://svc:[redacted]@nas/a@b'],
  [
    '{"secret": {"v": ["a\\"", 1.10]}, "bar": 1.10}',
    form,
    '{"secret": {"v": ["[redacted]", "[redacted]"]}, "bar": 1.10}',
  ],
])('%s is posted without its credentials', async (body, type, text) => {
  expect(await textOf(body, type)).toBe(text)
})

test.each([
  [{ twistlock_pin: 'not engaged', shear_pin: 'broken' }, 'twistlock_pin: not engaged\nshear_pin: broken'],
  [{ pin_alarm: 'Duress at door 412' }, 'pin_alarm: Duress at door 412'],
  [{ PW: '12.5 bar', pass: '71.5%', pin_temp: '412 C' }, 'PW: 12.5 bar\npass: 71.5%\npin_temp: 412 C'],
  [{ pin: { number: 17, label: 'Smoke hall 2' } }, 'pin.number: 17\npin.label: Smoke hall 2'],
  [{ auth: { door: 'Gate 4', key: 'k3y' } }, 'auth.door: Gate 4\nauth.key: [redacted]'],
  [{ name: 'Token ring', value: 'down' }, 'name: Token ring\nvalue: down'],
  [
    { pin: '47 11', userPin: 'a1b2', pw: '1234 5678' },
    'pin: [redacted]\nuserPin: [redacted]\npw: [redacted]',
  ],
])('the value decides in %j', async (fields, text) => {
  expect(await textOf(JSON.stringify(fields), json)).toBe(text)
})

test.each([
  'pin=4711 was entered at gate 2',
  'Wrong password: 3 attempts & pin=4711',
  '[ALARM] "pin": 17 is high',
  '[Gate 4] Gas leak, see https://wiki.internal/a?b=c.',
  '-- pass: none left',
])('the plain text %s stays whole', async (text) => {
  expect(await textOf(text, form)).toBe(text)
})

test.each(['&', '?', '=', 'a=', '&a', 'A', '://', ':', '\\"', '"', '[', '\n', ' ', '%', '--\n'])(
  'a long run of %j does not hang the redaction',
  async (unit) => {
    for (const start of ['', 'a=', '{"', 'x://', '--b\ncontent-']) {
      const long = start + unit.repeat(100_000)
      expect(await textOf(JSON.stringify({ message: 'Fire', [long]: 1, value: long }), json)).toMatch(/^Fire/)
      expect(await textOf(JSON.stringify({ message: 'Fire', value: long }), json)).toMatch(/^Fire/)
      expect(await textOf(`${long.slice(0, 30_000)}.`)).toMatch(/\.$/)
    }
  },
)

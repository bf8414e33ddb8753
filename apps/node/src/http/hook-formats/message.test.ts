import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { cases } from '../../../test/effort.ts'
import { hookMessage } from './message.ts'

const form = 'application/x-www-form-urlencoded'

async function raw(body: string | Buffer, contentType?: string, query = '') {
  const request = {
    channel: 'alarms',
    query: new URLSearchParams(query),
    contentType,
    bytes: Buffer.from(body),
  }
  const { channel: _, ...post } = (await hookMessage(request)).post
  return post
}
const json = (value: unknown, query = '') => raw(JSON.stringify(value), 'application/json', query)

const alert = (status: string, labels: object, annotations: object = {}) => ({
  status,
  labels: { alertname: 'PumpHot', ...labels },
  annotations,
  endsAt: '0001-01-01T00:00:00Z',
})
const kuma = (status: number, tags: object[] = []) => ({
  heartbeat: { status, msg: 'timeout' },
  monitor: { id: 3, name: 'Gate 4', basic_auth_pass: 'secret', tags },
  msg: '[Gate 4] timeout',
})

describe("Holdfast's own format", () => {
  test('text is never altered', async () => {
    const text = ' <https://a.internal|a> &amp; *b*\n'
    const post = { text, priority: 'high', id: 'a', reply: 3 }
    expect(await json({ ...post, channel: 'other' }, 'priority=urgent&id=b')).toEqual(post)
    expect(await json({ priority: 'high' }, 'text=hot')).toEqual({ text: 'hot', priority: 'high' })
    for (const body of [
      'hot & loud=yes',
      'level=5&unit=m',
      'a+b%20',
      '{"text":"x"}',
      'payload=3 t',
      'see a&text=b',
    ])
      expect(await raw(`${body}\n`, form)).toEqual({ text: body })
    expect(await raw('text=hot', 'text/plain')).toEqual({ text: 'text=hot' })
  })

  test('unknown fields and parameters are ignored, and an id may be a number of any size', async () => {
    expect(await json({ text: 'hot', id: 1714 }, 'source=plc')).toEqual({
      text: 'hot',
      id: '1714',
    })
    expect(await json({ text: 'hot', id: 'a b', priority: 7, files: 2, host: 'a' })).toEqual({ text: 'hot' })
    expect(await json({ text: 41, id: null, priority: 'URGENT' })).toEqual({ text: '41', priority: 'urgent' })
    expect((await raw('{"text":"a","id":9007199254740993}', 'application/json')).id).toBe('9007199254740993')
  })

  test('beside unknown fields, an id drops a retry but not the recovery of the same event', async () => {
    const problem = { id: 55, text: 'Pump 4 is down', status: 'PROBLEM' }
    const first = await json(problem)
    expect(first).toEqual({ text: problem.text, id: expect.any(String) })
    expect(await json(problem)).toEqual(first)
    expect((await json({ id: 55, text: 'Pump 4 is up', status: 'RESOLVED' })).id).not.toBe(first.id)
  })

  test.each([
    ['{"text":"a","priority":"hot"}', /^priority: /],
    ['{"text":"a","id":"a b"}', /^id: /],
    ['{"text":""}', /no text/],
    ['{}', /no text/],
    ['null', /no text/],
    ['{"text"', /not valid JSON/],
  ])('%s is refused', (body, reason) => expect(raw(body, 'application/json')).rejects.toThrow(reason))
})

describe('Alertmanager and Grafana', () => {
  test('a group lists every alert, the most important first', async () => {
    const alerts = [
      alert('resolved', { pump: '1', severity: 'critical' }),
      alert('firing', { pump: '2', severity: 'warning' }, { summary: 'Warm', description: '61 °C' }),
      { ...alert('firing', { Severity: 'CRITICAL' }, { runbook: 'R4' }), generatorURL: 'http://prom/g' },
    ]
    expect(await json({ status: 'firing', truncatedAlerts: 4, alerts })).toEqual({
      priority: 'urgent',
      text: [
        '[FIRING:2, RESOLVED:1] PumpHot\nAlerts omitted by the sender: 4',
        '[FIRING] PumpHot\nrunbook: R4\nLabels: Severity=CRITICAL\nhttp://prom/g',
        '[FIRING] PumpHot: Warm\n61 °C\nLabels: pump=2, severity=warning',
        '[RESOLVED] PumpHot\nLabels: pump=1, severity=critical',
      ].join('\n\n'),
    })
  })

  test.each([
    ['firing', 'critical', '', 'urgent'],
    ['firing', 'warning', '', 'high'],
    ['firing', 'info', '', 'normal'],
    ['firing', undefined, '', 'high'],
    ['firing', 'info', 'priority=urgent', 'urgent'],
    ['resolved', 'critical', '', undefined],
    ['resolved', 'critical', 'priority=urgent', undefined],
  ])('%s with severity %s and query "%s" is %s', async (status, severity, query, priority) => {
    expect((await json({ alerts: [alert(status, { severity })] }, query)).priority).toBe(priority)
  })

  test("Grafana's default message is rewritten, and a custom one is kept", async () => {
    const alerts = [
      { ...alert('firing', { __alert_rule_uid__: 'x' }, { summary: 'Hot' }), values: { B: 85 } },
    ]
    const body = { title: '[FIRING:1] PumpHot ', state: 'alerting', alerts }
    expect(await json({ ...body, message: '**Firing**\n\nValue: B=85\nLabels:\n' })).toEqual({
      text: '[FIRING:1] PumpHot\n\n[FIRING] PumpHot: Hot\nValues: B=85',
      priority: 'high',
    })
    expect((await json({ ...body, message: 'Call 112' })).text).toBe('[FIRING:1] PumpHot\nCall 112')
  })

  test("Grafana's legacy alerting", async () => {
    const evalMatches = [{ metric: 'temp', value: 85, tags: null }]
    const body = { title: '[Alerting] Pump', ruleId: 1, ruleName: 'Pump', message: 'Hot', evalMatches }
    expect(await json({ ...body, state: 'alerting' })).toEqual({
      text: '[Alerting] Pump\nHot\ntemp: 85',
      priority: 'high',
    })
    const tags = { severity: 'critical' }
    expect((await json({ ...body, tags, state: 'no_data' })).priority).toBe('urgent')
    expect((await json({ ...body, tags, state: 'ok' })).priority).toBeUndefined()
  })

  test('a large group is cut between characters, with a mark', async () => {
    const alerts = Array.from({ length: 200 }, () => alert('firing', {}, { summary: '警'.repeat(100) }))
    const { text, priority } = await json({ alerts: [...alerts, alert('firing', { severity: 'critical' })] })
    expect(text).toMatch(/^\[FIRING:201\][^\ufffd]*severity=critical[^\ufffd]*\n\[truncated\]$/)
    expect(Buffer.byteLength(text)).toBeGreaterThan(limits.bodyBytes - 4)
    expect(priority).toBe('urgent')
  })
})

test('Uptime Kuma: down, up, a test, and multipart', async () => {
  const text = '[Gate 4] timeout'
  expect(await json(kuma(0))).toEqual({ text, priority: 'high' })
  expect(await json(kuma(0, [{ name: 'severity', value: 'critical' }]))).toEqual({ text, priority: 'urgent' })
  expect(await json(kuma(1))).toEqual({ text })
  expect(await json({ heartbeat: null, monitor: null, msg: 'Testing' })).toEqual({ text: 'Testing' })
  const part = `--Ab\r\nContent-Disposition: form-data; name="data"\r\n\r\n${JSON.stringify(kuma(0))}\r\n--Ab--\r\n`
  expect(await raw(part, 'Multipart/Form-Data; boundary=Ab')).toEqual({ text, priority: 'high' })
})

describe('Slack and Mattermost', () => {
  test('links, mentions and escapes', async () => {
    const text = '<!here> <https://a.internal/?x=1&amp;y=2|Pool> &lt;80 &amp;lt; <#C1|ops> <none>'
    expect(await json({ text, username: 'nas', channel: '' })).toEqual({
      text: '@here Pool (https://a.internal/?x=1&y=2) <80 &lt; #ops <none>',
    })
  })

  test('attachments', async () => {
    const fields = [{ title: 'Ping', value: 0, short: true }]
    const attachments = [
      {
        pretext: 'New',
        title: 'Pump',
        text: '*Hot*: rm *.a *.b',
        fallback: 'unused',
        fields,
        color: '#e01e5a',
      },
      { fallback: 'Only this', text: '', color: 'good' },
    ]
    expect(await json({ text: 'Plant', attachments })).toEqual({
      text: 'Plant\nNew\nPump\nHot: rm *.a *.b\nPing: 0\n\nOnly this',
      priority: 'high',
    })
  })

  test.each([
    [{ color: 'danger' }, 'high'],
    [{ color: '#D63232' }, 'high'],
    [{ color: '#439FE0' }, undefined],
    [{ color: '#2eb886', fields: [{ title: 'Severity', value: 'Disaster' }] }, 'urgent'],
    [{ fields: [{ title: 'Severity', value: 'Disaster' }] }, 'urgent'],
    [{ color: 'danger', title: '[FIRING:1] PumpHot (a critical)' }, 'urgent'],
    [{ color: 'danger', title: '[FIRING:1] PumpHot (info)' }, 'normal'],
    [
      {
        title: '[FIRING:1, RESOLVED:1] Pump',
        text: ' - severity = warning\n**Resolved**\n - severity = critical',
      },
      'high',
    ],
    [{ color: 'good', title: '[RESOLVED] PumpHot (critical)' }, undefined],
  ])('the attachment %j is %s', async (attachment, priority) => {
    expect((await json({ attachments: [{ text: 'a', ...attachment }] })).priority).toBe(priority)
  })

  test('blocks', async () => {
    const words = [
      { type: 'text', text: 'See ' },
      { type: 'link', url: 'https://a.internal' },
    ]
    const blocks = [
      { type: 'header', text: { type: 'plain_text', text: 'Pump' } },
      { type: 'divider' },
      { type: 'section', fields: [{ type: 'mrkdwn', text: '*State:*\nhot' }] },
      {
        type: 'context',
        elements: [
          { type: 'image', image_url: 'https://i' },
          { type: 'mrkdwn', text: 'Hall 2' },
        ],
      },
      { type: 'rich_text', elements: [{ type: 'rich_text_section', elements: words }] },
      {
        type: 'actions',
        elements: [{ type: 'button', text: { type: 'plain_text', text: 'Open' }, url: 'https://b' }],
      },
    ]
    expect(await json({ text: 'Pump', blocks })).toEqual({
      text: 'Pump\nState:\nhot\nHall 2\nSee https://a.internal\nOpen (https://b)',
    })
  })

  test.each([
    ['urgent', 'urgent'],
    ['important', 'high'],
    ['', undefined],
  ])("Mattermost's priority '%s' is %s", async (priority, expected) => {
    for (const body of [{ text: 'a' }, { attachments: [{ text: 'a' }] }])
      expect(await json({ ...body, priority: { priority, requested_ack: true } })).toEqual({
        text: 'a',
        priority: expected,
      })
  })
})

test('unknown JSON is posted as text, and its id is no idempotency key', async () => {
  const body = {
    id: 7,
    host: { name: 'a', ports: [1, 2], apiKey: 'k' },
    message: 'Hot',
    severity: 'Major',
    rows: [{ v: 0 }],
  }
  expect(await json(body)).toEqual({
    text: 'Hot\nid: 7\nhost.name: a\nhost.ports: 1, 2\nhost.apiKey: [redacted]\nseverity: Major\nrows[0].v: 0',
    priority: 'high',
  })
  expect(await json([{ a: 1 }, { b: false }])).toEqual({ text: 'a: 1\n\nb: false' })
  expect(await json({ username: 'bot', content: 'Hot', alerts: 3 })).toEqual({
    text: 'Hot\nusername: bot\nalerts: 3',
  })
  expect(await json('Hot')).toEqual({ text: 'Hot' })
  expect((await raw(`${'['.repeat(50_000)}${']'.repeat(50_000)}`, 'application/json')).text).toMatch(/…$/)
})

test.each<[string, string | Buffer, string]>([
  [form, 'payload=%7B%22text%22%3A%22T%C3%BCr+%26amp%3B+1%2B1%22%7D', 'Tür & 1+1'],
  [form, 'payload={"text": "a+b &c=d"}', 'a+b &c=d'],
  [`${form}; charset=latin1`, 'host=a&text=T%FCr+offen', 'Tür offen\nhost: a'],
  [form, 'text=+5 °C & rising', '+5 °C & rising'],
  ['Application/JSON', '\ufeff{"text":"a"}', 'a'],
  ['application/vnd.alarm+json', '{"text":"a"}', 'a'],
  ['application/json', '{\n"text":"a \\"\nb"\n}', 'a "\nb'],
  ['application/json', '{"v": [NaN, -Infinity, ], "w": "NaN,]",\n}', 'v: NaN, -Infinity\nw: NaN,]'],
  [`${form}; charset=shift_jis`, 'text=%83%7C%83%93%83v', 'ポンプ'],
  ['text/plain; charset=us-ascii', 'Tür', 'Tür'],
  ['text/plain; Charset="ISO-8859-15"', Buffer.from([0x35, 0xa4]), '5€'],
  ['text/plain; charset=windows-1251', Buffer.from([0xc4, 0xe0]), 'Да'],
  ['text/plain; charset=iso-8859-1', Buffer.from([0x54, 0xfc, 0x72, 0x80]), 'Tür€'],
  ['application/json; charset=utf-16', Buffer.from('\ufeff{"text":"Tür"}', 'utf16le').swap16(), 'Tür'],
  ['application/json; charset=utf-16', Buffer.from('{"text":"a"}', 'utf16le'), 'a'],
  [
    'multipart/form-data; boundary=b; charset=latin1',
    Buffer.from(
      '--b\r\nContent-Disposition: form-data; name="text"\r\n\r\nTür\r\n--b\r\nContent-Disposition: form-data; name="f"; filename="a.jpg"\r\n\r\n\0\r\n--b--\r\n',
      'latin1',
    ),
    'Tür\n[Files not stored: a.jpg]',
  ],
])('body %# of type %s', async (type, body, text) => expect(await raw(body, type)).toEqual({ text }))

test('any JSON gives a message or a refusal', async () => {
  const key = fc.constantFrom(
    ...['text', 'alerts', 'labels', 'attachments', 'blocks', 'fields', 'elements', 'type', 'priority', 'id'],
    ...['heartbeat', 'monitor', 'msg', 'state', 'ruleName', 'ruleId', 'color', 'toString', '__proto__'],
  )
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      fc.jsonValue({ maxDepth: 1 }),
      fc.array(tie('value'), { maxLength: 3 }),
      fc.dictionary(key, tie('value')),
    ),
  }))
  const property = fc.property(value, async (body) => {
    await json(body).catch((error: unknown) => expect(error).toBeInstanceOf(HoldfastError))
  })
  await fc.assert(property, { numRuns: cases(300) })
})

test('regression: a severity beside `text` sets the priority, and a Teams card keeps its facts', async () => {
  expect(await json({ text: 'Pump 4 down', severity: 'disaster' })).toMatchObject({
    text: 'Pump 4 down',
    priority: 'urgent',
  })
  const card = {
    '@type': 'MessageCard',
    title: 'Pump 4',
    text: 'down',
    sections: [{ facts: [{ name: 'Hall', value: 'B' }] }],
  }
  expect((await json(card)).text).toMatch(/^Pump 4\ndown\n.*Hall.*: B$/s)
})

test.each([
  ['{"version":1.10,"at":[2.50,1e3,-0]}', 'version: 1.10\nat: 2.50, 1e3, -0'],
  [
    '{"count":12345678901234567890,"ratio":0.12345678901234567890}',
    'count: 12345678901234567890\nratio: 0.12345678901234567890',
  ],
  ['{"text":1.10}', '1.10'],
  ['12345678901234567890', '12345678901234567890'],
])('the numbers of %s keep their digits', async (body, text) => {
  expect(await raw(body, 'application/json')).toEqual({ text })
})

test('a numeric option counts by its value', async () => {
  const post = await raw('{"text":"ok","key":7.0,"clear":1.0}', 'application/json')
  expect(post).toEqual({ text: 'ok', alarmKey: '7', allClear: true })
})

test.for([
  [{ text: '<!channel> db down' }, '@channel db down'],
  [{ text: '<!here> db down', username: 'z' }, '@here db down'],
  [{ text: '<!channel|channel> db down', username: 'z' }, '@channel db down'],
  [{ text: 'db<!everyone>down &amp; out' }, 'db @everyone down & out'],
  [
    { text: 'TrueNAS @ nas\n\nPool &quot;tank&quot; isn&#x27;t up' },
    'TrueNAS @ nas\n\nPool "tank" isn\'t up',
  ],
  [{ text: 'write &quot; in <!DOCTYPE html>' }, 'write &quot; in <!DOCTYPE html>'],
] as const)("Slack's markup in %j", async ([body, text]) => {
  expect(await json(body)).toEqual({ text })
})

test.for<[string, string, string, object]>([
  [
    'application/json',
    '{"title":"Chiller 2 is down","text":"since 10:02","apiKey":"k"}',
    'since 10:02',
    { details: 'title: Chiller 2 is down\napiKey: [redacted]' },
  ],
  [
    form,
    'device=Core+switch&value=+5%25&load=5%AC&message=a%0Astatus:+Up&password=k',
    'device=Core+switch&value=+5%25&load=5%AC&message=a%0Astatus:+Up&password=[redacted]',
    { decoded: 'device: Core switch\nvalue: +5%\nload: 5%AC\nmessage: a status: Up\npassword: [redacted]' },
  ],
  [form, 'phases=L1+L2', 'phases=L1+L2', { decoded: undefined }],
])(
  'an alarm shows the fields that the message of %s %s does not',
  async ([contentType, body, text, shown]) => {
    const request = { channel: 'alarms', query: new URLSearchParams(), contentType, bytes: Buffer.from(body) }
    const { post, facts } = await hookMessage(request)
    expect(post.text).toBe(text)
    expect({ details: facts.details, decoded: facts.decoded }).toEqual(shown)
  },
)

test.each(['application/json', 'text/json'])(
  'an alarm in %s keeps its options beside a deeply nested field',
  async (type) => {
    const deep = `${'['.repeat(50_000)}12345678901234567890${']'.repeat(50_000)}`
    expect(await raw(`{"extra":${deep},"text":"Fire","priority":"urgent"}`, type)).toMatchObject({
      text: expect.stringMatching(/^Fire/),
      priority: 'urgent',
    })
  },
)

test.each([20, 70])('regression: a text that is nested %i levels deep is shown', async (levels) => {
  const body = `${'{"a":'.repeat(levels)}{"state":"W7 hot","password":"hunter2"}${'}'.repeat(levels)}`
  const { text } = await raw(body, 'application/json')
  expect(text).toContain('W7 hot')
  expect(text).not.toContain('hunter2')
})

test('a deeply nested field leaves room for the next one', async () => {
  const body = `{"x":${'['.repeat(50_000)}${']'.repeat(50_000)},"pump":"W4 hot"}`
  expect((await raw(body, 'application/json')).text).toMatch(/^x(\[0\])+: \[{1000}…\npump: W4 hot$/)
})

test('the text and the options count after any number of other fields', async () => {
  const names = Array.from({ length: 20_000 }, (_, index) => `k${index}`)
  const bodies = [
    [`${names.join('=1&')}=1&text=Fire&priority=urgent`, form],
    [`{"${names.join('":1,"')}":1,"text":"Fire","priority":"urgent"}`, 'text/json'],
  ] as const
  for (const [body, type] of bodies)
    expect(await raw(body, type)).toMatchObject({
      text: expect.stringMatching(/^Fire\nk0: 1\n.*\[truncated\]$/s),
      priority: 'urgent',
    })
})

import { describe, expect, test } from 'vitest'
import { exportStartsAt as at, ExportBuilder } from '../../../../test/import/export-builder.ts'
import { idOf } from '../../../state/machine-fixture.ts'
import { keyOf } from './entry-keys.ts'
import { TestFacility } from './import-fixture.ts'
import { plant } from './mattermost/staging-fixture.ts'

const time = (offset: number, fields = {}) => ({ create_at: at + offset, ...fields })
const thumb = (user: string) => ({ reactions: [{ user, emoji_name: '+1', create_at: at + 5 }] })
const reply = (user: string, message: string, offset: number) => ({
  replies: [{ user, message, ...time(offset) }],
})

test('the import does not succeed while a stored attachment lacks its copies', async () => {
  using facility = new TestFacility()
  const builder = plant().post('ops', 'bob', 'plan', { attachments: [{ path: 'plan.txt' }] })
  const run = facility.import(builder.file('plan.txt', 'the plan'), {
    zip: true,
    replicate: (files) => Promise.reject(new Error(`no copy of ${files.map((file) => file.id)}`)),
  })
  await expect(run).rejects.toThrow(`no copy of ${idOf('f', 1)}`)
  expect(facility.db.prepare('SELECT id FROM file').pluck().all()).toEqual([idOf('f', 1)])
})

test('each skipped message is counted under its reason', async () => {
  using facility = new TestFacility()
  const first = plant().user('cy').user('di').post('ops', 'cy', 'kept')
  await facility.import(first)
  await facility.propose('person.eraseAndKeepName', { id: facility.person('cy').id })
  const { messages } = await facility.import(
    first
      .post('ops', 'ann', 'long '.repeat(10_000))
      .post('ops', 'cy', 'by an erased person')
      .directPost(['cy', 'di'], 'di', 'to an erased person', reply('di', 'again', 1e6))
      .raw('{"type":"post","post":{')
      .raw('{"type":"user","user":{')
      .line('post', { replies: [{}, {}] }),
  )
  expect(messages).toMatchObject({ total: 9, added: 1, existing: 1, skipped: 7 })
  expect(messages.reasons.map(({ code, count }) => `${count} ${code}`)).toEqual([
    ...['3 invalid-field', '2 skipped-conversation', '1 invalid-json', '1 erased-author'],
  ])
})

describe('a repeated import', () => {
  const mill = () =>
    new ExportBuilder()
      .team('plant', { allow_open_invite: false })
      .channel('ops')
      .user('ann', ['ops'])
      .user('bob', ['ops'])
      .post('ops', 'ann', 'old')

  test.each([
    ['no team', { teams: null }],
    ['another team', { teams: [{ name: 'other' }] }],
  ])('suspends a new user with %s, and keeps the open channel whole', async (_, fields) => {
    using facility = new TestFacility()
    await facility.import(mill())
    const newer = mill().user('cy', [], fields).post('ops', 'bob', 'new')
    const { messages, rows } = await facility.import(newer)
    expect(messages).toMatchObject({ total: 2, added: 1, existing: 1 })
    expect(rows).toEqual([
      expect.stringMatching(/^user cy: Imported as suspended: the user is not in the team/),
    ])
    expect(facility.lines()).toEqual(['ops ann: old', 'ops bob: new'])

    await facility.propose('person.resume', { id: facility.person('cy').id })
    await facility.import(newer.post('ops', 'bob', 'newest'))
    expect(facility.messages().at(-1)).toMatchObject({ channel: 'ops-2', readers: ['ann', 'bob'] })
  })

  test('continues a channel that became private, also for edits', async () => {
    using facility = new TestFacility()
    const source = (type: string, text: string, fields = {}) =>
      new ExportBuilder()
        .team()
        .channel('ops', { type })
        .user('ann', ['ops'])
        .user('bob')
        .post('ops', 'ann', text, fields)
    await facility.import(source('O', 'public'))
    expect((await facility.import(source('P', 'public'))).counts.channels.added).toBe(0)
    const newer = source('P', 'public, now with a secret', { edit_at: at + 9 }).post('ops', 'ann', 'secret')
    const { rows } = await facility.import(newer)
    expect(rows).toEqual([
      'channel plant/ops: It is private in this export, but ops and its earlier messages stay open.',
      'channel plant/ops: New messages go to the private channel ops-2, because it is private in this export, and ops is open.',
    ])
    expect((await facility.import(newer)).messages).toMatchObject({ added: 0, existing: 2 })
    expect(facility.messages().map(({ body, readers }) => `${readers}: ${body}`)).toEqual([
      ...['olga,ann,bob: public', 'ann: public, now with a secret', 'ann: secret'],
    ])
  })

  test('suspends a deactivated user, unless an administrator has resumed them', async () => {
    using facility = new TestFacility()
    await facility.import(plant())
    const newer = plant().user('bob', ['ops'], { delete_at: at })
    await facility.import(newer)
    expect(facility.person('bob').status).toBe('suspended')
    await facility.propose('person.resume', { id: facility.person('bob').id })
    expect((await facility.import(newer)).rows).toEqual([expect.stringContaining('the person stays active')])
    expect(facility.person('bob').status).toBe('active')
  })

  test('leaves a deactivated user active who already works in Holdfast', async () => {
    using facility = new TestFacility()
    await facility.import(plant())
    facility.sessionOf(facility.person('bob').id)
    await facility.import(plant().user('bob', ['ops'], { delete_at: at }))
    expect(facility.person('bob').status).toBe('active')
  })

  test('replaces no text if it cannot tell which of 2 simultaneous messages was edited', async () => {
    using facility = new TestFacility()
    const source = (...texts: string[]) =>
      texts.reduce((builder, text) => builder.post('ops', 'ann', text, time(1e6)), plant())
    await facility.import(source('twin A', 'twin B'))
    for (const _ of [1, 2]) await facility.import(source('twin B edited'))
    const sql = "SELECT body FROM message WHERE body LIKE 'twin%' ORDER BY key"
    expect(facility.db.prepare(sql).pluck().all()).toEqual(['twin A', 'twin B', 'twin B edited'])
  })

  test('applies edits, but neither from an older export nor over a change in Holdfast', async () => {
    using facility = new TestFacility()
    const source = (gate: number) =>
      plant().post('ops', 'ann', `gate ${gate}`).post('ops', 'bob', `door ${gate}`)
    await facility.import(source(4))
    facility.db.exec(`INSERT INTO message (key, sender, clientId, at, kind, target, body)
      SELECT key + 1, sender, 'own-edit', at, 1, 2, '' FROM message WHERE body = 'door 4';
      UPDATE message SET body = 'mine', revision = 3 WHERE body = 'door 4'; UPDATE channel SET head = 3`)
    facility.restart()
    const { messages } = await facility.import(source(9).post('ops', 'ann', 'later'))
    expect(messages).toMatchObject({ added: 1, existing: 2 })
    const older = await facility.import(source(4))
    expect(older.rows[0]).toContain('an earlier import had newer messages than this export.')
    expect(older.warnings).toContainEqual(expect.stringContaining('although this export has another: 2.'))
    expect(facility.lines()).toEqual(['ops ann: gate 9', 'ops bob: mine', 'ops ann: later'])
  })

  test('corrects the Slack text that an earlier import stored, and doubles nothing', async () => {
    using facility = new TestFacility()
    const slack = () => new ExportBuilder().channel('ops').user('ann', ['ops'])
    await facility.import(slack())
    const stored = ['`&lt;module&gt;`', '<https://example.org/a>']
    const entries = stored.map((body, slot) => ({
      ...{ kind: 'message', channelNo: 1, personNo: facility.person('ann').no, at, body },
      clientId: keyOf('["channel","plant","ops"]', 'ann', at, slot),
    }))
    await facility.propose('import.addEntries', { entries })
    const builder = slack()
    for (const text of stored) builder.post('ops', 'ann', text, time(0))
    expect((await facility.import(builder)).messages).toMatchObject({ added: 0, existing: 2 })
    expect(facility.lines()).toEqual(['ops ann: `<module>`', 'ops ann: https://example.org/a'])
  })

  test('tells messages in the same millisecond apart', async () => {
    using facility = new TestFacility()
    await facility.import(
      plant()
        .post('ops', 'ann', 'a', time(0, thumb('bob')))
        .post('ops', 'ann', 'b', time(0)),
    )
    await facility.import(
      plant().post('ops', 'ann', 'b', time(0, { ...thumb('bob'), ...reply('bob', 'to b', 9) })),
    )
    const third = plant()
    for (const text of 'cba') third.post('ops', 'ann', text, time(0))
    expect((await facility.import(third)).messages).toMatchObject({ added: 1, existing: 2 })
    expect(facility.messages().map(({ body, root }) => [body, root])).toEqual([
      ...[
        ['a', null],
        ['b', null],
        ['to b', 'b'],
        ['c', null],
      ],
    ])
    expect(facility.db.prepare('SELECT target FROM message WHERE kind = 4').pluck().all()).toEqual([1, 2])
  })

  test('adds missing attachments once, as replies', async () => {
    using facility = new TestFacility()
    const attachments = [{ path: '1/a.txt' }, { path: '2/a.txt' }]
    const builder = plant()
      .post('ops', 'ann', 'plans', { attachments })
      .file('1/a.txt', '1')
      .file('2/a.txt', '2')
    await facility.import(builder)
    for (const files of [
      { added: 2, existing: 0 },
      { added: 0, existing: 2 },
    ])
      expect((await facility.import(builder, { zip: true })).counts).toMatchObject({
        files,
        messages: { added: 0 },
      })
    expect(facility.messages().map(({ root }) => root)).toEqual([null, 'plans', 'plans'])
  })

  test('follows a renamed user, and gives nothing to the next holder of the name', async () => {
    using facility = new TestFacility()
    const source = (name: string) =>
      new ExportBuilder()
        .team()
        .user(name)
        .user('bob')
        .directPost([name, 'bob'], 'bob', 'private', thumb(name))
    await facility.import(source('ann'))
    const newer = source('anna').user('ann').directPost(['ann', 'bob'], 'bob', 'welcome')
    for (const added of [1, 0])
      expect((await facility.import(newer)).counts).toMatchObject({
        messages: { added },
        reactions: { added: 0 },
      })
    expect(facility.messages().map(({ body, readers }) => `${readers}: ${body}`)).toEqual([
      ...['ann,bob: private', 'bob,ann-2: welcome'],
    ])
  })

  test('does not take the export of another server for a rename', async () => {
    using facility = new TestFacility()
    await facility.import(plant().post('ops', 'ann', 'hello'))
    const other = new ExportBuilder().team().channel('yard').user('cy', ['yard']).post('yard', 'cy', 'hello')
    await facility.import(other, { source: 'other' })
    expect(facility.lines()).toEqual(['ops ann: hello', 'yard cy: hello'])
  })
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { findMentions, mentionsUser } from './mentions.ts'

const known = new Set(['bo', 'bo.berg', 'josé', 'night-watch', 'channel', '田中', '田中太郎', '例'])
const find = (text: string) => findMentions(text, (name) => (known.has(name) ? name : undefined))

test.each([
  ['@bo look', ['bo']],
  ['ask @Bo, @bo.berg or (@night-watch).', ['bo', 'bo.berg', 'night-watch']],
  ['@bo... @channel!', ['bo', 'channel']],
  ['**@bo** _@bo_', ['bo', 'bo']],
  ['@jose\u0301', ['josé']],
  ['@bob @bo.x @', []],
  ['anna@bo anna_@bo @bo@example.org https://example.org/?to=@bo /home/@bo', []],
  ['`@bo` ``a ` @bo`` @channel', ['channel']],
  ['a ` b @bo', ['bo']],
  ['a ` b\n\n@bo `', ['bo']],
  ['```sh\n@bo\n\n@bo\n```\n@channel', ['channel']],
  ['> ~~~\n> @bo', []],
  ['```@bo``` @channel', ['channel']],
  ['@cy/@bo/@channel @cy+@bo', ['bo', 'channel', 'bo']],
  ['lib/@types/@bo anna@cy/@bo', []],
  ['@boさん、確認お願いします', ['bo']],
  ['请@bo 看一下', ['bo']],
  ['ポンプP3@boさん 確認1@bo お願い 宛先は1@bo.example', ['bo', 'bo']],
  ['@bo님 확인', ['bo']],
  ['＠bo 確認 ＠ＢＯ', ['bo', 'bo']],
  ['请@bo.berg和@bo看一下config.yaml', ['bo.berg', 'bo']],
  ['ユーザー@bo_确认 ถึง@boครับ', ['bo', 'bo']],
  ['@田中さんと@田中太郎様@田中OK', ['田中', '田中太郎', '田中']],
  [`@bo${'请'.repeat(100)}`, ['bo']],
  ['https://a.lan/x，请@bo看', ['bo']],
  ['@bobさん @boé メールはanna@boまで anna＠bo', []],
  ['田中@bo.example 田中@bo.例子.中国 张三@例子.中国 田中@bo商事.jp', []],
  ['```\nerror 12```\n@bo look', ['bo']],
  ['log: ```\nerror 12\n```\n@bo look', ['bo']],
  ['a: ```\n@channel\n```\n@bo b: ```x\n\n@channel``` @bo', ['bo', 'bo']],
  ['```\nuse ``` here\n@bo\n```', []],
  ['type ``` first, @bo:\n```\n@channel\n```', ['bo']],
  ['````\n```\n@bo\n```\n````', []],
])('%j mentions %j', (text, names) => {
  expect(find(text).map(({ name }) => name)).toEqual(names)
})

test('offsets point at the names in any text', async () => {
  const piece = fc.constantFrom(
    '@bo',
    '@',
    '`',
    '```',
    '~~~',
    '\n',
    '\r\n',
    ' ',
    '.',
    'x',
    '😀',
    '> ',
    '请',
    '𠮷',
    '/',
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      const text = pieces.join('')
      for (const { start, end } of find(text)) expect(text.slice(start, end)).toBe('@bo')
    }),
    { numRuns: 500 },
  )
})

test('a message mentions a user directly, by group or by @channel, but never its author', () => {
  const user = { id: 'p_bo', groups: ['g_ops'] }
  const from = (author: string, mentions: object) =>
    mentionsUser({ from: author, kind: 'text', data: { mentions } }, user)
  for (const mentions of [{ people: ['p_bo'] }, { groups: ['g_x', 'g_ops'] }, { channel: true }])
    expect([from('p_al', mentions), from('p_bo', mentions)]).toEqual([true, false])
  expect(from('p_al', { people: ['p_cy'], groups: ['g_x'] })).toBe(false)
})

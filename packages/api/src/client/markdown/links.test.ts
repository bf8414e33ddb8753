import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { linkParts } from './links.ts'

const links = (text: string) =>
  linkParts(text)
    .filter((part) => part.kind === 'link')
    .map((part) => part.text)

describe('links', () => {
  test('are found without the punctuation of their sentence', () => {
    expect(links('See https://holdfast.lan/a?b=1, then (http://b.lan).')).toEqual([
      'https://holdfast.lan/a?b=1',
      'http://b.lan',
    ])
  })
  test.each([
    ['', 'https://wiki.example/Pump_(north)', ''],
    ['(see ', 'https://wiki.example/Pump_(north)', ').'],
    ['手順は', 'https://wiki.example/pump', '。確認してください'],
    ['请看（', 'https://wiki.example/valve', '），然后关闭'],
    ['「', 'https://wiki.example/佐々木', '」を参照'],
    ['', "https://wiki.example/Salle_d'eau", ''],
    ["'", "https://wiki.example/Salle_d'eau", "',then"],
    ['„', 'https://wiki.example/a', '“'],
    ['', 'https://wiki.example/a', '، ثم'],
    ['', 'http://[fd00::7]', ''],
    ['[', 'http://[fd00::7]:8080/?id[]=1', ']'],
    ['', 'https://sso.example/?next=https://wiki.example/a', '!'],
    ['http://. ', 'http://plc', '...'],
  ])('end correctly in %s%s%s', (before, link, after) => {
    expect(links(before + link + after)).toEqual([link])
  })
  test('in Markdown syntax are 2 links', () => {
    expect(links('[http://a.lan](http://b.lan)')).toEqual(['http://a.lan', 'http://b.lan'])
  })
  test('of other schemes are text', () => {
    expect(links('javascript:alert(1) data:text/html,x file:///etc/passwd')).toEqual([])
  })
  test('lose nothing of the text', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), fc.webUrl(), fc.string(), (a, url, b) => {
        const text = `${a} ${url} ${b}`
        expect(
          linkParts(text)
            .map((part) => part.text)
            .join(''),
        ).toBe(text)
      }),
    )
  })
})

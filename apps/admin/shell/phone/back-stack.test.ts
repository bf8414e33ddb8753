import { expect, test } from 'vitest'
import { BackStack } from './back-stack.ts'

/** A history whose traversals complete in `settle`, as asynchronously as a browser's. */
function open(start: string) {
  const first = { search: start, trail: [] as string[], overlays: 0 }
  const entries = [first]
  const traversals: number[] = []
  let overlays = 0
  const stack = new BackStack({
    read: () => entries.at(-1) ?? first,
    write: (mode, search, entry) => {
      if (mode === 'replace') entries.pop()
      entries.push({ ...entry, search })
    },
    back: (steps) => traversals.push(steps),
    overlayCount: () => overlays,
    closeOverlays: (keep) => {
      overlays = keep
    },
  })
  stack.addAncestors()
  const settle = () => {
    while (traversals.length > 0) {
      entries.length -= traversals.shift() ?? 0
      stack.onTraversed()
    }
    return entries.map(({ search }) => search)
  }
  return {
    stack,
    go: (...addresses: string[]) => {
      for (const address of addresses) stack.navigate(address)
      return settle()
    },
    back: () => {
      traversals.push(1)
      return [settle().at(-1), overlays]
    },
    setOverlays: (count: number) => {
      overlays = count
      stack.addOverlays()
    },
  }
}

const thread = '?id=a&panel=thread'

test('after a deep link and a reload, Back closes each overlay, the panel and the conversation', () => {
  const { stack, back, setOverlays } = open(thread)
  stack.addAncestors()
  setOverlays(2)
  expect([back(), back(), back(), back()]).toEqual([
    [thread, 1],
    [thread, 0],
    ['?id=a', 0],
    ['', 0],
  ])
})

test('siblings and ancestors add no entries, also on a double tap', () => {
  const { go } = open('')
  expect(go('?view=alarms', '?panel=saved')).toEqual(['', '?panel=saved'])
  expect(go('?id=b', '?id=a', '?id=a&seq=4')).toEqual(['', '?panel=saved', '?id=a&seq=4'])
  expect(go('', '')).toEqual([''])
  expect(go(thread)).toEqual(['', '?id=a', thread])
  expect(go('?id=a', '?id=b')).toEqual(['', '?id=b'])
})

test('the entry of a closed overlay is reused or skipped', () => {
  const { go, back, setOverlays } = open('?id=a')
  const openAndClose = () => [1, 0].map(setOverlays)
  openAndClose()
  expect(go(thread)).toEqual(['', '?id=a', thread])
  openAndClose()
  expect(back()).toEqual(['?id=a', 0])
  openAndClose()
  expect(go('?id=b')).toEqual(['', '?id=b'])
})

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { clientFrames } from '@holdfast/api/contract/frames'
import { policy } from '@holdfast/api/contract/policy'
import { expect, test } from 'vitest'
import { newId } from '../../../src/platform/random.ts'
import { repoRoot, sourceFiles } from '../../source-files.ts'
import { actions, notSwept, routes, serverFrames } from './coverage.ts'
import { probes } from './probes.ts'
import { streamNames } from './streams.ts'
import { inputsOf, queries } from './sweep.ts'

const classified = ({ probed, withoutContent }: typeof actions) =>
  [...Object.keys(probed), ...Object.values(withoutContent).flat()].toSorted()

test('every procedure and client frame is classified once', () => {
  expect(classified(actions)).toEqual(Object.keys(policy).toSorted())
  expect(classified(actions)).toEqual(
    expect.arrayContaining([...queries, ...Object.keys(clientFrames).map((type) => `frame.${type}`)]),
  )
})

test('every HTTP route of the server’s source and of the manual is classified once', () => {
  const inSource = sourceFiles()
    .filter(({ path }) => path.startsWith('apps/node/src/http/') && !/\.test\.ts$|-fixture\.ts$/.test(path))
    .flatMap(({ text }) => [...text.matchAll(/'(\/[a-z.][\w.-]*)[^']*'/g)])
  const manual = readFileSync(join(repoRoot, 'docs/reference/http.md'), 'utf8')
  const pathCells = /^## Endpoints$.*?^#/ms.exec(manual)?.[0].match(/^\|[^|]*/gm) ?? []
  const inManual = [...pathCells.join().matchAll(/`(\/[\w.-]*)[^`]*`/g)].filter(
    ([, path]) => !['/json', '/ws'].includes(path ?? ''),
  )
  const found = new Set([...inSource, ...inManual].map(([, path]) => path))
  expect(classified(routes)).toEqual([...found].toSorted())
})

test('the table names only probes and streams that exist', () => {
  const named = [actions.probed, routes.probed, serverFrames].flatMap((table) => Object.values(table))
  expect([null, ...Object.keys(probes), ...streamNames]).toEqual(expect.arrayContaining(named))
})

test('the sweep has valid arguments for every query', () => {
  const candidates = [{ channel: newId('c'), seq: 1, seqs: [1], id: newId('p'), people: [newId('p')] }]
  expect(
    queries.filter((query) => !notSwept.includes(query) && inputsOf(query, candidates).length === 0),
  ).toEqual([])
  expect(queries).toEqual(expect.arrayContaining(notSwept))
})

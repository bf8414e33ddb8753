import { expect, test } from 'vitest'
import { coreScope } from '../../../state/site-certificate.ts'
import { coverageFindings } from './warnings.ts'

test('a certificate needs no name per node behind a load balancer', () => {
  const names = ['chat.example.org']
  const settings = new Map<string, unknown>([
    ['certificate.files', { a: { names }, b: { names } }],
    [`certificate:${coreScope}`, { installed: null, acme: null }],
  ])
  const state = {
    nodes: new Map(['a', 'b'].map((id) => [id, { id, name: id, address: `${id}.svc` }])),
    settings: { get: (key: string) => settings.get(key) ?? null },
  }
  const codes = (failover: 'clients' | 'load-balancer') =>
    coverageFindings(state as never, coreScope, { failover }).map(({ code }) => code)
  expect(codes('clients')).toEqual(['site-certificate-failover'])
  expect(codes('load-balancer')).toEqual([])
})

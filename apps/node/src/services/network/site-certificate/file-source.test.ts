import { expect, test } from 'vitest'
import { FileSource } from './file-source.ts'

const names = ['chat.example.org']

test.each([
  [
    'has no certificate, but another node has',
    { current: null, fileError: 'Refused.' },
    { b: { names } },
    true,
  ],
  ['keeps its previous certificate', { current: { names }, fileError: 'Refused.' }, { b: { names } }, false],
  ['waits with all others for the first certificate', { current: null, fileError: 'Refused.' }, {}, false],
  ['has no files configured', { current: null, fileError: null }, { b: { names } }, false],
])('traffic to a node that %s', (_, siteCertificate, reported, isRefused) => {
  const settings = { 'certificate.files': reported, domain: null }
  const directory = {
    nodes: new Map(['a', 'b'].map((id) => [id, { id, address: `${id}.svc` }])),
    settings: { get: (key: string) => (key in settings ? settings[key] : { installed: null }) },
  }
  const options = { directory, siteCertificate, folder: { identity: { nodeId: 'a' } }, config: {} }
  expect(new FileSource(options as never).status().noTraffic !== null).toBe(isRefused)
})

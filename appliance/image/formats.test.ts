import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fixContentId, ovf } from './formats.mjs'

const vmdk = (id: string) =>
  ['KDMV', `# Disk DescriptorFile\nversion=1\nCID=${id}\nparentCID=ffffffff\n`, 'data']
    .map((sector) => sector.padEnd(512, '\0'))
    .join('')

test.each(['9a3c51e7', 'a3c51e7', '7'])('only the content id %s is replaced in a VMDK', (id) => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-vmdk-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'disk.vmdk')
  writeFileSync(file, vmdk(id))
  fixContentId(file)
  expect(readFileSync(file, 'latin1')).toBe(vmdk('686f6c64'))
})

test('regression: the OVA’s disk is on an LSI Logic SCSI controller, which vCenter accepts', () => {
  const items = ovf({ disk: 'disk.vmdk', bytes: 1, capacity: 1, version: '1.0.0' })
    .split('<Item>')
    .map((item) =>
      Object.fromEntries([...item.matchAll(/<rasd:(\w+)>([^<]*)/g)].map((each) => each.slice(1))),
    )
  const disk = items.find(({ HostResource }) => HostResource === 'ovf:/disk/disk1')
  expect(items.find(({ InstanceID }) => InstanceID === disk.Parent)).toMatchObject({
    ResourceType: '6',
    ResourceSubType: 'lsilogic',
  })
})

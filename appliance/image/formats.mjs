// The disk in the forms that hypervisors take.
import {
  closeSync,
  openSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { sha256, tool } from './lib.mjs'

/** Size of a virtual disk. It takes no room on the host that is not written; the data partition grows into it. */
const diskGib = 32

export async function makeQcow2(raw, to) {
  await tool('qemu-img', ['convert', '-O', 'qcow2', '-c', raw, to])
  await tool('qemu-img', ['resize', '-q', to, `${diskGib}G`])
}

/** With 1 MB blocks, which Microsoft recommends for Linux guests. */
export async function makeVhdx(raw, to) {
  await tool('qemu-img', ['create', '-q', '-f', 'vhdx', '-o', 'block_size=1M', to, `${diskGib}G`])
  await tool('qemu-img', ['convert', '-n', '--target-is-zero', '-f', 'raw', '-O', 'vhdx', raw, to])
  fixVhdxIds(to)
}

/** qemu-img draws sequence numbers and GUIDs; the same disk gets the same ones (MS-VHDX 2.2.2, 2.6.2.3). */
function fixVhdxIds(vhdx) {
  const id = Buffer.from('holdfast-disk-id')
  const virtualDiskIdItem = Buffer.from('ab12cabee6b2234593efc309e000c746', 'hex')
  const handle = openSync(vhdx, 'r+')
  try {
    const head = Buffer.alloc(4 * 1024 ** 2)
    const length = readSync(handle, head, 0, head.length, 0)
    for (const sequence of [1, 2]) {
      const header = head.subarray(sequence * 65536).subarray(0, 4096)
      header.fill(0, 4, 16).fill(id, 16, 48).writeUInt32LE(sequence, 8)
      // The log has been replayed: drop its GUID and its entries.
      header.fill(0, 48, 64)
      head.subarray(Number(header.readBigUInt64LE(72))).fill(0, 0, header.readUInt32LE(68))
      header.writeUInt32LE(crc32c(header), 4)
    }
    const table = head.indexOf('metadata')
    const entry = head.indexOf(virtualDiskIdItem, table)
    if (table < 0 || entry < 0) throw new Error(`${vhdx} has no virtual disk id`)
    id.copy(head, table + head.readUInt32LE(entry + 16))
    writeSync(handle, head, 0, length, 0)
  } finally {
    closeSync(handle)
  }
}

function crc32c(bytes) {
  let crc = -1
  for (const byte of bytes) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0)
  }
  return ~crc >>> 0
}

/** An OVA: description, manifest and stream-optimised disk in one tar (DMTF DSP0243 2.1). */
export async function makeOva({ raw, to, version, date }) {
  const folder = dirname(to)
  const name = basename(to, '.ova')
  const file = (suffix) => join(folder, `${name}${suffix}`)
  const disk = `${name}-disk1.vmdk`
  const large = file('.large')
  await tool('cp', ['--sparse=always', raw, large])
  truncateSync(large, diskGib * 1024 ** 3)
  await tool('qemu-img', [
    'convert',
    '-O',
    'vmdk',
    '-o',
    'subformat=streamOptimized,adapter_type=lsilogic',
    large,
    join(folder, disk),
  ])
  fixContentId(join(folder, disk))
  writeFileSync(
    file('.ovf'),
    ovf({ disk, bytes: statSync(join(folder, disk)).size, capacity: statSync(large).size, version }),
  )
  const sums = []
  for (const each of [`${name}.ovf`, disk])
    sums.push(`SHA256(${each})= ${await sha256(join(folder, each))}\n`)
  writeFileSync(file('.mf'), sums.join(''))
  const tar = [
    '--format=ustar',
    '--owner=0',
    '--group=0',
    '--numeric-owner',
    '--mode=0644',
    `--mtime=@${date}`,
  ]
  await tool('tar', [...tar, '-C', folder, '-cf', to, `${name}.ovf`, `${name}.mf`, disk])
  for (const each of [file('.ovf'), file('.mf'), join(folder, disk), large]) rmSync(each)
}

/** qemu-img draws the content id of a VMDK; the same disk gets the same one. */
export function fixContentId(vmdk) {
  const handle = openSync(vmdk, 'r+')
  try {
    const head = Buffer.alloc(64 * 1024)
    const length = readSync(handle, head, 0, head.length, 0)
    const at = head.subarray(0, length).indexOf('\nCID=')
    if (at < 0) throw new Error(`${vmdk} has no content id`)
    // qemu-img omits leading zeros, so the rest of the NUL-padded descriptor may have to move.
    const rest = head.toString('latin1', head.indexOf('\n', at + 1), head.indexOf(0, at))
    writeSync(handle, `\nCID=686f6c64${rest}`, at, 'latin1')
  } finally {
    closeSync(handle)
  }
}

const item = (fields) =>
  `<Item>${Object.entries(fields)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `<rasd:${name}>${value}</rasd:${name}>`)
    .join('')}</Item>`

/** vCenter refuses VirtualBox's name for a SATA controller. Both import LSI Logic SCSI, whose driver is mptspi. */
export function ovf({ disk, bytes, capacity, version }) {
  return `<?xml version="1.0" encoding="UTF-8"?>
<Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1" xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1" xmlns:rasd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData" xmlns:vmw="http://www.vmware.com/schema/ovf" xmlns:vssd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_VirtualSystemSettingData">
<References><File ovf:id="file1" ovf:href="${disk}" ovf:size="${bytes}"/></References>
<DiskSection><Info>Disks</Info><Disk ovf:diskId="disk1" ovf:fileRef="file1" ovf:capacity="${capacity}" ovf:format="http://www.vmware.com/interfaces/specifications/vmdk.html#streamOptimized"/></DiskSection>
<NetworkSection><Info>Networks</Info><Network ovf:name="LAN"><Description>The LAN of the facility</Description></Network></NetworkSection>
<VirtualSystem ovf:id="holdfast"><Info>Holdfast ${version}</Info><Name>holdfast</Name>
<OperatingSystemSection ovf:id="96" vmw:osType="debian10_64Guest"><Info>Debian 64-bit</Info></OperatingSystemSection>
<VirtualHardwareSection><Info>Hardware</Info>
<System><vssd:ElementName>Hardware</vssd:ElementName><vssd:InstanceID>0</vssd:InstanceID><vssd:VirtualSystemIdentifier>holdfast</vssd:VirtualSystemIdentifier><vssd:VirtualSystemType>vmx-13</vssd:VirtualSystemType></System>
${item({ ElementName: '2 processors', InstanceID: 1, ResourceType: 3, VirtualQuantity: 2 })}
${item({ AllocationUnits: 'byte * 2^20', ElementName: '2048 MB of memory', InstanceID: 2, ResourceType: 4, VirtualQuantity: 2048 })}
${item({ Address: 0, ElementName: 'SCSI controller', InstanceID: 3, ResourceSubType: 'lsilogic', ResourceType: 6 })}
${item({ AddressOnParent: 0, ElementName: 'disk', HostResource: 'ovf:/disk/disk1', InstanceID: 4, Parent: 3, ResourceType: 17 })}
${item({ AutomaticAllocation: 'true', Connection: 'LAN', ElementName: 'network', InstanceID: 5, ResourceSubType: 'E1000', ResourceType: 10 })}
<vmw:Config ovf:required="false" vmw:key="firmware" vmw:value="efi"/>
<vmw:Config ovf:required="false" vmw:key="bootOptions.efiSecureBootEnabled" vmw:value="true"/>
</VirtualHardwareSection></VirtualSystem></Envelope>
`
}

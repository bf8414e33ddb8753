/** What QEMU is told for a machine of a test: no acceleration, one processor, nothing that was not asked for. */
import { copyFileSync, existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SlowClock } from './slow-clock.ts'
import type { LanPlug } from './vm-lan.ts'

export interface VmOptions {
  /** Names its logs. */
  name: string
  /** Folder of overlay, variables and logs. */
  folder: string
  /** Disk image; use `overlayOf` to keep the original as it is. */
  disk: string
  /** QEMU's name of the SCSI controller of `disk`. The default is a virtio disk. */
  controller?: 'mptsas1068' | 'pvscsi'
  /** `secure-boot` has Microsoft's keys. Each kind keeps its own variables. */
  firmware?: 'bios' | 'uefi' | 'secure-boot'
  /** Names its TPM, whose state stays in the folder. */
  tpm?: string | undefined
  /** An ISO in a CD drive, which boots first. */
  cdrom?: string | undefined
  /** Connects `card0` and `card1` to the same network. */
  secondCard?: boolean
  /** Further arguments of QEMU. */
  extra?: readonly string[]
  memoryMib?: number
  /** Raw images that show as USB sticks. An empty list adds only the USB controller. */
  sticks?: readonly string[]
  /** Strings of SMBIOS type 11. */
  smbios?: readonly string[]
  /** Another disk, such as the target of an installer. */
  secondDisk?: string
  /** Its place on a LAN; without it it is alone with this host. */
  plug?: LanPlug
  /** Alone, but QEMU offers a way to elsewhere: a router and a name server. */
  outside?: boolean
  /** Further options of QEMU's user network, such as its addresses. */
  network?: string
  /** Name of a snapshot in its disk, with memory, from which it goes on instead of starting. */
  snapshot?: string
  /** Without it, the machine runs on the host's clock. */
  clock?: SlowClock
}

/** Without the features that QEMU emulates slowly, the appliance boots in about 20 % less time. */
const cpuModel = 'max,erms=off,fsrm=off,la57=off,smap=off,avx=off,avx2=off,mpx=off'
const httpsPort = 443
/** Of each packet its headers are kept. */
const capturedBytes = 128

export const formatOf = (file: string) => /\.(qcow2|vhdx|vmdk)$/.exec(file)?.[1] ?? 'raw'

export const monitorOf = ({ folder, name }: VmOptions) => join(folder, `${name}.monitor`)

export const agentOf = ({ folder, name }: VmOptions) => join(folder, `${name}.agent`)
export const tpmSocketOf = ({ folder, name }: VmOptions) => join(folder, `${name}.tpm`)

/**
 * @param place.port of this host, which leads to the machine's HTTPS
 * @param place.capture file that gets every packet, in pcap format
 * @returns the command with its arguments
 */
export function qemu(options: VmOptions, { port, capture }: { port: number; capture: string }): string[] {
  const { name, folder, disk, plug, memoryMib = 1024, sticks = [], smbios = [] } = options
  const command = [...(plug?.within ?? []), ...(options.clock?.commandPrefix() ?? [])]
  command.push('qemu-system-x86_64', '-nodefaults', '-display', 'none')
  command.push('-accel', 'tcg', '-cpu', cpuModel, '-smp', '1', '-m', `${memoryMib}`, '-serial', 'stdio')
  const drive = (file: string) => `format=${formatOf(file)},file=${file},cache=unsafe`
  if (options.controller) {
    command.push('-drive', `if=none,id=disk,${drive(disk)}`)
    // Linux ignores a SAS disk without an address, which QEMU takes from the WWN.
    command.push('-device', options.controller, '-device', 'scsi-hd,drive=disk,wwn=0x5000c50000000001')
  } else command.push('-drive', `if=virtio,${drive(disk)}`)
  if (options.secondDisk) command.push('-drive', `if=virtio,${drive(options.secondDisk)}`)
  const alone = `user,hostfwd=tcp:127.0.0.1:${port}-:${httpsPort}${options.outside ? '' : ',restrict=on'}`
  command.push('-netdev', `${plug?.netdev ?? alone},id=lan${options.network ? `,${options.network}` : ''}`)
  if (options.secondCard) {
    command.push('-netdev', 'hubport,id=uplink,hubid=0,netdev=lan')
    for (const index of [0, 1]) {
      command.push('-netdev', `hubport,id=port${index},hubid=0`)
      command.push(
        '-device',
        `virtio-net-pci,id=card${index},netdev=port${index},mac=52:54:00:12:34:${56 + index}`,
      )
    }
  } else command.push('-device', `virtio-net-pci,netdev=lan${plug ? `,mac=${plug.mac}` : ''}`)
  command.push('-object', `filter-dump,id=capture,netdev=lan,file=${capture},maxlen=${capturedBytes}`)
  command.push('-device', 'virtio-rng-pci')
  // Another generation id with each process, as hypervisors give one to a machine that is set back.
  command.push('-device', 'vmgenid,guid=auto', '-monitor', `unix:${monitorOf(options)},server,nowait`)
  if (options.snapshot !== undefined) command.push('-loadvm', options.snapshot)
  if (options.sticks) command.push('-device', 'qemu-xhci')
  for (const [index, stick] of sticks.entries()) {
    command.push('-drive', `if=none,id=stick${index},format=raw,file=${stick}`)
    command.push('-device', `usb-storage,id=usb${index},drive=stick${index},removable=on`)
  }
  for (const [index, text] of smbios.entries()) {
    // In a file, as the handbook has it: arguments are for everybody to read.
    const file = join(folder, `${name}.smbios-${index}`)
    writeFileSync(file, text, { mode: 0o600 })
    command.push('-smbios', `type=11,path=${file}`)
  }
  if (options.cdrom) {
    command.push('-drive', `if=none,id=cdrom,media=cdrom,format=raw,file=${options.cdrom}`)
    command.push('-device', 'ide-cd,drive=cdrom,bootindex=0')
  }
  if (options.tpm) {
    command.push('-chardev', `socket,id=tpm,path=${tpmSocketOf(options)}`)
    command.push('-tpmdev', 'emulator,id=tpm,chardev=tpm', '-device', 'tpm-tis,tpmdev=tpm')
  }
  command.push('-chardev', `socket,id=agent,path=${agentOf(options)},server=on,wait=off`)
  command.push(
    '-device',
    'virtio-serial',
    '-device',
    'virtserialport,chardev=agent,name=org.qemu.guest_agent.0',
  )
  return [...command, ...firmwareArguments(options), ...(options.extra ?? [])]
}

function firmwareArguments({ folder, name, firmware = 'bios' }: VmOptions): string[] {
  if (firmware === 'bios') return []
  const isSecure = firmware === 'secure-boot'
  const ovmf = (part: string) => `/usr/share/OVMF/OVMF_${part}_4M${isSecure ? '.ms' : ''}.fd`
  const variables = join(folder, `${name}.${firmware}.vars`)
  if (!existsSync(variables)) copyFileSync(ovmf('VARS'), variables)
  return [
    ...(isSecure
      ? ['-machine', 'q35,smm=on', '-global', 'driver=cfi.pflash01,property=secure,value=on']
      : []),
    ...['-drive', `if=pflash,unit=0,format=raw,readonly=on,file=${ovmf('CODE')}`],
    ...['-drive', `if=pflash,unit=1,format=raw,file=${variables}`],
  ]
}

/** Where an installed machine keeps what the programs beside the daemon need. A test gives another root. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface AppliancePaths {
  /** The data partition: all that lasts. */
  data: string
  /** The device that it is opened as, if it is encrypted. */
  encryptedData: string
  /** The disk's recovery key. The daemon may add files; joins, restores and backups leave the folder alone. */
  disk: string
  /** See `boot/boot-status.ts`; in memory. */
  bootStatus: string
  bootLoaderState: string
  /** The EFI system partition. */
  esp: string
  /** Prefix of root's folders for a key that was typed at the console; in memory. */
  typedKey: string
  /** The node's own data folder. */
  node: string
  /** State and history of updates, copies of databases, packages to go back to; root's. */
  update: string
  /** While it is there the daemon lets no client in: its version is on trial. Gone after a start of the machine. */
  trial: string
  /** Bundles that the daemon received; the daemon's. */
  uploads: string
  /** What the daemon asks root to set the clock to; the daemon's. */
  clockRequest: string
  /** What somebody at the machine set the clock to; in memory. */
  clockSet: string
  /** Code of a cluster that this machine is to join; in memory. */
  joinOffer: string
  /** Result of an unattended set-up, for the console; in memory. */
  setupState: string
  /** The device of a stick with a set-up file, while it is plugged in. */
  setupStick: string
  /** What the daemon asks root to do with a stick; the daemon's. */
  stickRequest: string
  /** What root answers; in memory. */
  stickAnswers: string
  /** The daemon's request to change the network, time servers or power state; the daemon's. */
  machineRequest: string
  /** Root's answers to those requests; in memory. */
  machineStatus: string
  /** The daemon's files for the shared address; in memory, and absent where root cannot provide one. */
  sharedAddress: string
  /** Root's files for the shared address; in memory. */
  keepalived: string
  keepalivedProgram: string
  arpingProgram: string
  /** The saved network settings and time servers. */
  network: string
  /** The network settings in effect, as files of systemd-networkd; in memory. */
  networkd: string
  /** networkd's DHCP leases, by interface index; in memory. */
  leases: string
  /** The kernel's list of network interfaces. */
  cards: string
  /** The product: Node, the daemon, the UI. */
  product: string
  /** Version of what runs. */
  release: string
  /** Certificates of the release root and of the signer of set-up files. */
  releaseRoot: string
  setupRoot: string
  commandLine: string
}

export function appliancePaths(root = '/'): AppliancePaths {
  const at = (path: string) => join(root, path)
  const release = at('usr/lib/holdfast/release.json')
  return {
    data: at('data'),
    encryptedData: at('dev/mapper/data'),
    disk: at('data/disk'),
    bootStatus: at('run/holdfast-boot.json'),
    bootLoaderState: at('run/holdfast-boot-loader'),
    esp: at('boot/efi'),
    typedKey: at('run/holdfast-typed-key-'),
    node: at('var/lib/holdfast'),
    update: at(isPackage(release) ? 'var/lib/holdfast-update' : 'data/update'),
    trial: at('run/holdfast-update/trial'),
    uploads: at('var/lib/holdfast/updates'),
    clockSet: at('run/holdfast-clock.json'),
    clockRequest: at('var/lib/holdfast/set-clock.json'),
    joinOffer: at('run/holdfast-join.json'),
    setupState: at('run/holdfast-setup.state'),
    setupStick: at('dev/disk/by-label/HOLDFAST'),
    stickRequest: at('var/lib/holdfast/stick-request.json'),
    stickAnswers: at('run/holdfast-stick'),
    machineRequest: at('var/lib/holdfast/machine-request.json'),
    machineStatus: at('run/holdfast-machine.json'),
    sharedAddress: at('run/holdfast-address'),
    keepalived: at('run/holdfast-keepalived'),
    keepalivedProgram: at('usr/sbin/keepalived'),
    arpingProgram: at('usr/bin/arping'),
    network: at('data/network'),
    networkd: at('run/systemd/network'),
    leases: at('run/systemd/netif/leases'),
    cards: at('sys/class/net'),
    product: at('usr/lib/holdfast'),
    release,
    releaseRoot: at('usr/lib/holdfast/keys/release-ca.pem'),
    setupRoot: at('usr/lib/holdfast/keys/setup-ca.pem'),
    commandLine: at('proc/cmdline'),
  }
}

/** A machine with a package may have a /data that is its own. */
function isPackage(release: string): boolean {
  try {
    return JSON.parse(readFileSync(release, 'utf8')).kind === 'package'
  } catch {
    return false
  }
}

/** The console's request that the node starts as a new one, and keeps its previous state. */
export const renewalRequest = (dataDir: string): string => join(dataDir, 'set-up-again')

'use client'

import type { MachinePlatform } from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'

type Subject = 'network' | 'time' | 'power'

const titles: Record<Subject, string> = {
  network: t`The network is configured outside Holdfast`,
  time: t`Time servers are configured outside Holdfast`,
  power: t`The machine is controlled outside Holdfast`,
}

const advice: Record<Exclude<MachinePlatform, 'appliance'>, Record<Subject, string>> = {
  debian: {
    network: t`Use Debian’s network configuration: /etc/network/interfaces, systemd-networkd or NetworkManager.`,
    time: t`Set them in /etc/systemd/timesyncd.conf or /etc/chrony/chrony.conf.`,
    power: t`Run “systemctl reboot” or “systemctl poweroff” on the machine.`,
  },
  container: {
    network: t`Set addresses and published ports in the Compose file or in the options of Docker or Podman.`,
    time: t`A container uses its host’s clock. Set the time servers on the host.`,
    power: t`Stop or restart the container with Docker or Podman.`,
  },
  kubernetes: {
    network: t`Kubernetes assigns the pod’s address. Configure the Service in the Helm chart’s values.`,
    time: t`A pod uses its host’s clock. Set the time servers on the Kubernetes nodes.`,
    power: t`Use kubectl to delete the pod or to scale its StatefulSet.`,
  },
  other: {
    network: t`Use the network settings of the operating system.`,
    time: t`Use the time settings of the operating system.`,
    power: t`Reboot or shut down the machine through its operating system.`,
  },
}

/** Says where a setting is made on platforms other than the appliance. */
export function PlatformNotice({ platform, subject }: { platform: MachinePlatform; subject: Subject }) {
  if (platform === 'appliance') return null
  return (
    <Alert variant="info" isInline isPlain component="p" title={titles[subject]}>
      {advice[platform][subject]}
    </Alert>
  )
}

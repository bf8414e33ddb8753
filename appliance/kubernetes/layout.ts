/** The folders and addresses of the test cluster. machine.sh repeats the addresses. */
import { join } from 'node:path'
import { root } from '../../scripts/lib/prepare.mjs'

/** Exists while the cluster runs. Each checkout has at most 1 cluster. */
export const stateFolder = join(root, '.appliance/kubernetes')
/** The logs of the daemons and of all pods. They remain until the next start. */
export const logFolder = join(root, 'test-results/kubernetes')

export const apiServer = 'https://10.77.0.1:6443'
/** The source address of every client on the LAN. */
export const clientAddress = '10.77.0.2'
/** The load balancer addresses, and their names on the LAN. */
export const https = { name: 'chat.example.lan', address: '10.78.0.10' }
export const devices = { name: 'devices.example.lan', address: '10.78.0.11' }

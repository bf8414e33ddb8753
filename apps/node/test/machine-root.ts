/** Root's side of an appliance in a folder, for browser specs, which may not import the daemon's sources. */
export { hasMachineRequest, machineStatus } from '../src/machine/machine-request.ts'
export { NetworkMachine } from '../src/machine/network/network-fixture.ts'
export { savedCards, savedTimeServers } from '../src/machine/network/saved-network.ts'
export { serveMachineRequest } from '../src/machine/serve-machine-request.ts'

/** Root's side of an appliance in a folder, for browser specs. */
import { hasMachineRequest, machineStatus } from '../src/machine/machine-request.ts'
import { NetworkMachine } from '../src/machine/network/network-fixture.ts'
import { savedCards, savedTimeServers } from '../src/machine/network/saved-network.ts'
import { serveMachineRequest } from '../src/machine/serve-machine-request.ts'

export class MachineRoot extends NetworkMachine {
  hasRequest = () => hasMachineRequest(this.paths)
  /** Stands in for the path unit. */
  serve = () => serveMachineRequest({ ...this, graceMs: 0, confirmMs: 200_000 })
  status = () => machineStatus(this.paths)
  savedCards = () => savedCards(this.paths)
  savedTimeServers = () => savedTimeServers(this.paths)
}

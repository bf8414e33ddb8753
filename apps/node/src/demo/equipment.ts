/** The sources of the demo's alarm history. */

interface Equipment {
  name: string
  displayName: string
  /** Relative frequency of its alarms. */
  weight: number
  fault: string
  allClear: string
}

export const equipmentChannel = 'equipment-alarms'

export const equipment: readonly Equipment[] = [
  {
    name: 'reefer-rack-c',
    displayName: 'Reefer rack C',
    weight: 10,
    fault: 'Reefer rack C: return air is 4 °C above the set point.',
    allClear: 'Reefer rack C is back at the set point.',
  },
  {
    name: 'crane-2-plc',
    displayName: 'Crane 2 PLC',
    weight: 6,
    fault: 'Crane 2: hoist brake is overheating.',
    allClear: 'Crane 2: hoist brake has cooled down.',
  },
  {
    name: 'gate-barrier',
    displayName: 'Gate barrier, lane 3',
    weight: 4,
    fault: 'Lane 3: barrier does not close.',
    allClear: 'Lane 3: barrier is closed.',
  },
  {
    name: 'drainage-pump',
    displayName: 'Drainage pump, quay 4',
    weight: 3,
    fault: 'Quay 4: sump level is above 80 %.',
    allClear: 'Quay 4: sump level is normal.',
  },
  {
    name: 'radar-ups',
    displayName: 'Radar tower UPS',
    weight: 1,
    fault: 'Radar tower runs on battery; 50 min remain.',
    allClear: 'Radar tower has mains power again.',
  },
]

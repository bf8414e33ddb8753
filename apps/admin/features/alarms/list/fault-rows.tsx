'use client'
import { memo, useRef } from 'react'
import { contentKey, isCleared, isRinging, isRollCall, isWaiting } from '../../../live/alarms/alarm.ts'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import type { Fault } from '../card/fault.ts'
import css from './list.module.css'
import { ListedAlarm } from './listed-alarm.tsx'
import { type OnScreenListener, useOnScreen } from './use-on-screen.ts'
import { useHeldOrder, useRowFocus, useRowPositions } from './use-steady-rows.ts'

/** "I am safe" is never part of a batch. */
export const isBatchable = (fault: Fault): boolean =>
  isWaiting(fault) && !isRollCall(fault) && !fault.unstored && (isRinging(fault) || isCleared(fault))

interface FaultRowsProps {
  label: string
  faults: readonly Fault[]
  /** Hears which rows a batch may acknowledge. */
  onScreen?: OnScreenListener
}

const ignore = () => {}

export function FaultRows({ label, faults, onScreen = ignore }: FaultRowsProps) {
  const list = useRef<HTMLUListElement>(null)
  const rows = useHeldOrder(list, faults)
  const positions = useRowPositions(list, rows)
  useRowFocus(list)
  return (
    <ul ref={list} className={css.rows} aria-label={label} tabIndex={-1}>
      {rows.map((fault, index) => (
        <Row key={fault.key} fault={fault} position={positions[index] ?? 0} onScreen={onScreen} />
      ))}
    </ul>
  )
}

const Row = memo(function Row({
  fault,
  position,
  onScreen,
}: {
  fault: Fault
  position: number
  onScreen: OnScreenListener
}) {
  const row = useRef<HTMLLIElement>(null)
  const escalation = useAlarms((_state, store) => fault.escalation && store?.of(fault.escalation))
  useOnScreen(row, isBatchable(fault) ? contentKey(fault) : null, onScreen)
  return (
    <li ref={row}>
      <ListedAlarm
        alarm={fault}
        position={position}
        escalation={escalation && isWaiting(escalation) ? escalation : undefined}
      />
    </li>
  )
})

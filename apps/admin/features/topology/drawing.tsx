'use client'

import type { TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { ExchangeAltIcon } from '@patternfly/react-icons/dist/esm/icons/exchange-alt-icon'
import { NetworkWiredIcon } from '@patternfly/react-icons/dist/esm/icons/network-wired-icon'
import { ServerIcon } from '@patternfly/react-icons/dist/esm/icons/server-icon'
import { type KeyboardEvent, type PointerEvent, useLayoutEffect, useRef, useState } from 'react'
import { useNow } from '../../components/use-now.ts'
import { midSentence } from '../../lib/format.ts'
import { layOut, nameMargin, type Point, type Scene } from './layout.ts'
import { linksOf } from './links.ts'
import { describeNode, kindTitles } from './node-text.ts'
import css from './topology.module.css'

interface DrawingProps {
  view: TopologyView
  /** Data URL of the picture behind it. */
  picture: string | null
  selected: string | null
  onSelect: (id: string) => void
  /** Given while nodes are put into place: shares of the sheet. */
  onMove?: ((id: string, place: [number, number]) => void) | undefined
}

/** A step of an arrow key, as a share of the sheet; with Shift a larger one. */
const steps = { small: 0.01, large: 0.05 }
const arrows: Record<string, [number, number]> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
}
const icons = { member: ServerIcon, edge: NetworkWiredIcon, relay: ExchangeAltIcon }

/** The nodes, their networks and the lines between them. Each node is a button, so the drawing works without a mouse. */
export function Drawing({ view, picture, selected, onSelect, onMove }: DrawingProps) {
  const { nodes, drawing } = view
  const loneAddress = nodes.length === 1 ? nodes[0]?.address : undefined
  const holder = useRef<HTMLDivElement>(null)
  const [room, setRoom] = useState(0)
  useLayoutEffect(() => {
    const element = holder.current
    if (element === null) return
    const measure = () => setRoom(element.clientWidth)
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    measure()
    return () => observer.disconnect()
  }, [])
  const scene = room === 0 ? null : layOut(nodes, drawing, room, onMove !== undefined)
  return (
    // Where the sheet is wider than a phone it is scrolled, by the keyboard too: the nodes in it take the focus.
    <div ref={holder} className={css.holder}>
      {scene !== null && (
        <section
          aria-label={t`Topology diagram`}
          className={css.scene}
          style={{ width: scene.width, height: scene.height }}
        >
          <Lines
            view={view}
            scene={scene}
            picture={scene.boxes.length === 0 ? picture : null}
            selected={selected}
            isBlank={onMove !== undefined}
          />
          {scene.boxes.map(({ network, x, y, nameWidth }) => {
            const name = drawing.networks[network] ?? (network || loneAddress || t`Unknown network`)
            return (
              <span
                key={`${network} ${x} ${y}`}
                className={css.network}
                style={{ left: x + nameMargin, top: y, maxWidth: nameWidth }}
                title={name}
                dir="auto"
              >
                {name}
              </span>
            )
          })}
          {nodes.map((node) => (
            <Card
              key={node.id}
              node={node}
              view={view}
              scene={scene}
              isSelected={node.id === selected}
              onSelect={onSelect}
              onMove={onMove}
            />
          ))}
        </section>
      )}
    </div>
  )
}

interface LinesProps extends Pick<DrawingProps, 'view' | 'picture' | 'selected'> {
  scene: Scene
  isBlank: boolean
}

function Lines({ view, scene, picture, selected, isBlank }: LinesProps) {
  const { width, height, sheetHeight, boxes } = scene
  return (
    <svg className={css.lines} width={width} height={height} aria-hidden="true">
      {(isBlank || picture !== null) && (
        <rect className={css.sheet} width={width} height={sheetHeight} rx={6} />
      )}
      {picture !== null && (
        <image
          className={css.picture}
          href={picture}
          width={width}
          height={sheetHeight}
          preserveAspectRatio="none"
        />
      )}
      {boxes.map((box) => (
        <rect
          key={`${box.network} ${box.x} ${box.y}`}
          className={css.box}
          x={box.x + 0.5}
          y={box.y + 0.5}
          width={box.width - 1}
          height={box.height - 1}
          rx={8}
        />
      ))}
      {linksOf(view, scene).map(({ key, d, state, ends }) => (
        <path
          key={key}
          className={css.link}
          data-state={state}
          data-faint={selected !== null && !ends.includes(selected)}
          d={d}
        />
      ))}
    </svg>
  )
}

interface CardProps extends Pick<DrawingProps, 'view' | 'onSelect' | 'onMove'> {
  node: TopologyNode
  scene: Scene
  isSelected: boolean
}

function Card({ node, view, scene, isSelected, onSelect, onMove }: CardProps) {
  const now = useNow()
  const grip = useRef<Point | null>(null)
  const { text, look } = describeNode(node, view, now)
  const { width, sheetHeight, card, places } = scene
  const { x, y } = places.get(node.id) ?? { x: 0, y: 0 }
  const Icon = icons[node.kind]
  const moveTo = (to: Point) => {
    const share = (value: number, size: number) =>
      Math.round(Math.min(1, Math.max(0, value / size)) * 10_000) / 10_000
    onMove?.(node.id, [share(to.x, width), share(to.y, sheetHeight)])
  }
  const press = (event: KeyboardEvent) => {
    const arrow = arrows[event.key]
    if (onMove === undefined || arrow === undefined) return
    event.preventDefault()
    const step = event.shiftKey ? steps.large : steps.small
    moveTo({ x: x + arrow[0] * step * width, y: y + arrow[1] * step * sheetHeight })
  }
  const drag = {
    onPointerDown: (event: PointerEvent<HTMLElement>) => {
      event.currentTarget.setPointerCapture(event.pointerId)
      grip.current = { x: event.clientX - x, y: event.clientY - y }
    },
    onPointerMove: ({ clientX, clientY }: PointerEvent) => {
      if (grip.current !== null) moveTo({ x: clientX - grip.current.x, y: clientY - grip.current.y })
    },
    onPointerUp: () => {
      grip.current = null
    },
    onPointerCancel: () => {
      grip.current = null
    },
  }
  return (
    <button
      type="button"
      className={css.card}
      data-look={look}
      data-movable={onMove !== undefined}
      aria-pressed={isSelected}
      aria-label={`${node.name}, ${midSentence(kindTitles[node.kind])}: ${text}`}
      title={`${node.name}: ${text}`}
      style={{ left: x - card.width / 2, top: y - card.height / 2, width: card.width, height: card.height }}
      onClick={() => onSelect(node.id)}
      onKeyDown={press}
      {...(onMove !== undefined && drag)}
    >
      <Icon className={css.icon} />
      <span className={css.words}>
        <span className={css.name} dir="auto">
          {node.name}
        </span>
        <span className={css.state}>{text}</span>
      </span>
    </button>
  )
}

'use client'

import type { TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { ExchangeAltIcon } from '@patternfly/react-icons/dist/esm/icons/exchange-alt-icon'
import { NetworkWiredIcon } from '@patternfly/react-icons/dist/esm/icons/network-wired-icon'
import { ServerIcon } from '@patternfly/react-icons/dist/esm/icons/server-icon'
import { StarIcon } from '@patternfly/react-icons/dist/esm/icons/star-icon'
import { type KeyboardEvent, type PointerEvent, useLayoutEffect, useRef, useState } from 'react'
import { Link } from '../../../components/link.tsx'
import { formatMs, midSentence } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { layOut, nameMargin, type Point, type Scene } from './layout.ts'
import { linksOf } from './links.ts'
import css from './topology.module.css'

export interface Caption {
  role: string
  text: string
  look: 'ok' | 'info' | 'warning' | 'alert' | 'offline'
  isLeader: boolean
}

interface DrawingProps {
  view: TopologyView
  /** Data URL of the picture behind it. */
  picture: string | null
  /** By node ID. */
  captions: ReadonlyMap<string, Caption>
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

/** The nodes, their networks and the lines between them. Each node links to its page, or is a button while it can be moved. */
export function Drawing({ view, picture, captions, onMove }: DrawingProps) {
  const { nodes, drawing } = view
  const [selected, setSelected] = useState<string | null>(null)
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
          {scene.boxes.map(({ network, isCore, x, y, nameWidth }) => {
            const name =
              [isCore && t`Core`, drawing.networks[network] ?? network].filter(Boolean).join(' · ') ||
              t`Remote sites`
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
              caption={captions.get(node.id)}
              scene={scene}
              onSelect={setSelected}
              onMove={onMove}
            />
          ))}
        </section>
      )}
    </div>
  )
}

interface LinesProps extends Pick<DrawingProps, 'view' | 'picture'> {
  /** The node whose links are highlighted. */
  selected: string | null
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

interface CardProps extends Pick<DrawingProps, 'onMove'> {
  node: TopologyNode
  scene: Scene
  caption: Caption | undefined
  onSelect: (id: string | null) => void
}

function Card({ node, caption, scene, onSelect, onMove }: CardProps) {
  const grip = useRef<Point | null>(null)
  if (caption === undefined) return null
  const { role, text, look, isLeader } = caption
  const { width, sheetHeight, card, positions } = scene
  const { x, y } = positions.get(node.id) ?? { x: 0, y: 0 }
  const Icon = isLeader ? StarIcon : icons[node.kind]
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
  const shared = {
    className: css.card,
    'data-look': look,
    // The label has the card's words in their visible order, for voice control.
    'aria-label':
      look === 'ok'
        ? `${node.name}, ${midSentence(role)}: ${text}`
        : `${node.name}: ${text}, ${midSentence(role)}`,
    title: `${node.name}: ${text}`,
    style: { left: x - card.width / 2, top: y - card.height / 2, width: card.width, height: card.height },
    children: (
      <>
        <Icon className={css.icon} />
        <span className={css.words}>
          <span className={css.name} dir="auto">
            {node.name}
          </span>
          <span className={css.state}>
            {look === 'ok' ? `${role} · ${node.delayMs === null ? text : formatMs(node.delayMs)}` : text}
          </span>
        </span>
      </>
    ),
  }
  if (onMove !== undefined)
    return <button type="button" data-movable onKeyDown={press} {...shared} {...drag} />
  const [select, deselect] = [() => onSelect(node.id), () => onSelect(null)]
  return (
    <Link
      href={paths.nodes(node.name)}
      onMouseEnter={select}
      onMouseLeave={deselect}
      onFocus={select}
      onBlur={deselect}
      {...shared}
    />
  )
}

'use client'

import 'uplot/dist/uPlot.min.css'
import './live-chart.css'
import { t } from '@lingui/core/macro'
import { useEffect, useRef, useState } from 'react'
import uPlot from 'uplot'
import { formatDate, formatDateTime, formatTime, formatTimeWithSeconds } from '../lib/format.ts'
import { useTheme } from '../lib/theme.ts'

interface ChartSeries {
  label: string
  /** Place in the chart palette. */
  color: keyof typeof palette.light
  /** One value per moment; null where nothing was measured. */
  values: (number | null)[]
  isFilled?: boolean
  /** Of a daily chart: the value for the whole period. */
  overall?: number | null
}

export interface LiveChartProps {
  title: string
  /** Milliseconds since 1970, oldest first. */
  times: number[]
  series: ChartSeries[]
  format: (value: number) => string
  /** The axis reaches at least this high, so that noise near zero does not look like a mountain. */
  atLeast: number
  heightPx?: number
  /** Distances that lines of the axis may have, for units that do not count in tens. */
  steps?: number[]
  /** Draws bars, and `times` are local midnights. A second series is drawn inside the bars of the first. */
  isDaily?: boolean
}

/** A canvas cannot use the variables of palette.css. Each shade has a contrast of 3:1 on the page (WCAG 1.4.11). */
const palette = {
  light: { teal: '#147878', amber: '#a86e00' },
  dark: { teal: '#7fcdd0', amber: '#f4c25b' },
}
const ink = { light: { text: '#566463', grid: '#dde2df' }, dark: { text: '#a3b1af', grid: '#323d3e' } }
const fillAlpha = '22'
const barAlpha = '44'
const axisFont = '11px sans-serif'
/** Width of the longest time label, which is centred on its moment: half of it stands beside the plot at its end. */
const timeLabelPx = 80
const daySeconds = 86_400
const dayTickSteps = [1, 2, 3, 7, 15, 30, 60, 90, 180].map((days) => days * daySeconds)
const maxBarPx = 48

/** The inner bar is narrower, so that colour is not the only difference. */
function barStyle(color: string, isInner: boolean): uPlot.Series {
  const scale = isInner ? 0.5 : 1
  const paths = uPlot.paths.bars?.({ size: [0.8 * scale, maxBarPx * scale] })
  return {
    ...(paths && { paths }),
    width: isInner ? 0 : 1,
    fill: isInner ? color : `${color}${barAlpha}`,
    points: { show: false },
  }
}

/** Leaves room for the first and the last bar. */
const dayRange = ({ data: [seconds] }: uPlot): uPlot.Range.MinMax => [
  (seconds[0] ?? 0) - daySeconds / 2,
  (seconds[seconds.length - 1] ?? 0) + daySeconds / 2,
]

function timeLabel(second: number, tickSeconds: number): string {
  if (tickSeconds >= daySeconds) return formatDate(second * 1000)
  return second % 60 === 0 ? formatTime(second * 1000) : formatTimeWithSeconds(second * 1000)
}

/** Indexes of the values between 2 gaps, which a line cannot show. */
function isolatedPoints(plot: uPlot, seriesIndex: number): number[] {
  const values = Array.from<number | null | undefined>(plot.data[seriesIndex] ?? [])
  const has = (index: number) => typeof values[index] === 'number'
  return [...values.keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1))
}

/** A line or bar chart on a canvas, described in words for screen readers. The caption shows the newest or overall values, or those under the pointer. */
export function LiveChart(props: LiveChartProps) {
  const { title, times, series, format, atLeast, heightPx = 150, steps, isDaily = false } = props
  const holder = useRef<HTMLDivElement>(null)
  const chart = useRef<uPlot | null>(null)
  const [pointed, setPointed] = useState<number | null>(null)
  const pointedAt = pointed === null ? undefined : times[pointed]
  const scheme = useTheme((theme) => theme.isDark) ? 'dark' : 'light'
  const data: uPlot.AlignedData = [times.map((at) => at / 1000), ...series.map((each) => each.values)]
  const latest = useRef(data)
  latest.current = data
  const looks = useRef({ format, series, steps })
  looks.current = { format, series, steps }
  const shape = series.map((each) => `${each.label}:${each.color}`).join('|')

  // biome-ignore lint/correctness/useExhaustiveDependencies: `shape` stands for the series, whose values change every second
  useEffect(() => {
    const element = holder.current
    if (element === null) return
    const axis = { stroke: ink[scheme].text, font: axisFont, ticks: { show: false } }
    const plot = new uPlot(
      {
        width: element.clientWidth,
        height: heightPx,
        padding: [8, timeLabelPx / 2, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false, y: false }, points: { size: 6 } },
        hooks: { setCursor: [({ cursor }) => setPointed(cursor.idx ?? null)] },
        scales: {
          x: isDaily ? { range: dayRange } : {},
          y: { range: (_plot, _min, max) => [0, Math.max(atLeast, (max ?? 0) * 1.15)] },
        },
        axes: [
          {
            ...axis,
            grid: { show: false },
            size: 26,
            space: timeLabelPx,
            ...(isDaily && { incrs: dayTickSteps }),
            values: (_plot, seconds, _axis, _space, tickSeconds) =>
              seconds.map((second) => timeLabel(second, tickSeconds)),
          },
          {
            ...axis,
            grid: { stroke: ink[scheme].grid, width: 1 },
            size: 64,
            space: 34,
            values: (_plot, values) => values.map((value) => looks.current.format(value)),
            ...(looks.current.steps ? { incrs: looks.current.steps } : {}),
          },
        ],
        series: [
          {},
          ...looks.current.series.map((each, index) => ({
            label: each.label,
            stroke: palette[scheme][each.color],
            width: 1.75,
            spanGaps: false,
            points: { show: false, filter: isolatedPoints, size: 4, fill: palette[scheme][each.color] },
            ...(each.isFilled ? { fill: `${palette[scheme][each.color]}${fillAlpha}` } : {}),
            ...(isDaily && barStyle(palette[scheme][each.color], index > 0)),
          })),
        ],
      },
      latest.current,
      element,
    )
    chart.current = plot
    const observer = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: heightPx }))
    observer.observe(element)
    return () => {
      observer.disconnect()
      plot.destroy()
      chart.current = null
    }
  }, [scheme, shape, heightPx, atLeast, isDaily])

  useEffect(() => {
    chart.current?.setData(data)
  })

  const words = series.map((each) => {
    const last = each.values.findLast((value) => value !== null)
    const { label } = each
    if (typeof each.overall === 'number') return `${label}: ${format(each.overall)}`
    return last === undefined || last === null
      ? t`${label}: no data yet`
      : t`${label}: now ${{ value: format(last) }}`
  })
  return (
    <figure className="hf-chart">
      <figcaption className="hf-chart-caption">
        <span className="hf-chart-title">
          {pointedAt === undefined ? title : (isDaily ? formatDate : formatDateTime)(pointedAt)}
        </span>
        {series.map((each) => {
          const last = isDaily && pointed === null ? each.overall : each.values.at(pointed ?? -1)
          return (
            <span key={each.label} className="hf-chart-key">
              <svg width="12" height="4" aria-hidden="true">
                <rect width="12" height="4" rx="2" fill={palette[scheme][each.color]} />
              </svg>
              {each.label} <strong>{last === null || last === undefined ? '–' : format(last)}</strong>
            </span>
          )
        })}
      </figcaption>
      <div
        ref={holder}
        role="img"
        aria-label={`${title}. ${words.join('; ')}.`}
        className="hf-chart-canvas"
      />
    </figure>
  )
}
